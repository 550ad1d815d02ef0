// The hashes of past blocks, stored in the state itself. So a node that started from a snapshot
// returns the same BLOCKHASH as all others. The contract is Ethereum's, and returns the last 8,191.
// [EIP-2935]
#pragma once

#include "ledger/state/host.h"

namespace holdfast::ledger {

inline constexpr uint64_t block_hashes_kept = 8'191;

Address block_hashes_address();
/// Creates the contract if it does not exist.
void keep_block_hash(Host& host, Height number, const Hash32& hash);
/// Each block starts with this.
void keep_parent_hash(Host& host, const Hash32& parent);
/// Only for the last 8,191 blocks: others have the slot of one of these. Zero if there is none.
Hash32 kept_block_hash(Host& host, uint64_t number);

}  // namespace holdfast::ledger
