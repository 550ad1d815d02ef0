// A transaction without a signature, for a sender whose key is not here: where contracts are tried
// out, any account may be the sender. It replaces the signature, and s is zero, which
// check_transaction refuses: so no ledger with several members accepts one.
#pragma once

#include "chain/transactions/transaction.h"

namespace holdfast::chain {

RecoveredTransaction unsigned_transaction(Transaction transaction, const Address& sender);
bool is_unsigned(const Transaction& transaction);

}  // namespace holdfast::chain
