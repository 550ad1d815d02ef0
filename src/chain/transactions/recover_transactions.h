// Lists of transactions from outside: to recover their senders together costs a fraction of
// recovering them one by one.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "chain/transactions/transaction.h"

namespace holdfast::chain {

/// The results of `recover_transaction`, in the same order.
std::vector<Result<RecoveredTransaction>> recover_transactions(std::span<const ByteView> raw,
                                                               const TxRules& rules);
/// The same, as pointers for pools and blocks.
std::vector<Result<std::shared_ptr<const RecoveredTransaction>>> recover_shared(
    std::span<const ByteView> raw, const TxRules& rules);

}  // namespace holdfast::chain
