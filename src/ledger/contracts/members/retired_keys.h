// Former voting keys of members. They are needed as long as lies can be punished that were signed
// with them.
//
// Slots by area 11 and {id, n}: n = 0: field 0 the number of keys; others: field 0 the n-th key, 1
// the last block in which it was in force.
#pragma once

#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

void retire_key(Storage& storage, NodeId id, const crypto::NodePublicKey& key);
/// The key with which `id` signed in that epoch; null: the one that followed, which is still in
/// use.
std::optional<crypto::NodePublicKey> retired_key(Storage& storage, const Rules& rules, NodeId id,
                                                 uint64_t epoch);

}  // namespace holdfast::ledger
