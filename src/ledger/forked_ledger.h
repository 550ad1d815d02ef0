// A ledger that continues from a block of another network, for development. The store fetches that
// network's accounts and slots when they are first read, and keeps them outside the tries (see
// dev/fork). So the state root of a block here covers only accounts that changed since the fork,
// and there are no proofs.
#pragma once

#include <optional>

#include "chain/block.h"
#include "chain/genesis/genesis.h"
#include "env/state_store.h"

namespace holdfast::ledger {

namespace errc {
inline constexpr Errc forked{"ledger.forked"};  ///< there are no proofs
}  // namespace errc

struct ForkPoint {
    uint64_t chain_id = 0;  ///< of the other network
    Hash32 hash;
    /// What the next block and simulated calls read of the block. Other fields are not used.
    chain::Header header;
};

/// Replaces Ledger::create: block 0 of the new ledger is the other network's block. The accounts in
/// `genesis.alloc` get their balances and keep their nonces, but not their code: on public networks
/// others have put code into accounts with public keys. [EIP-7702] Contracts in `genesis.alloc` are
/// added if the other network lacks them.
void create_forked(env::StateStore& store, const chain::Genesis& genesis, const ForkPoint& point);

/// The block that the ledger in the store continues from. Null: it is no fork.
struct ForkedFrom {
    uint64_t chain_id = 0;
    Height height;
    Hash32 hash;
};
std::optional<ForkedFrom> forked_from(const env::StateView& view);

}  // namespace holdfast::ledger
