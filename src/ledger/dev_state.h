// State that no transaction created. When developers try contracts, they set accounts as they need
// them. The changes are part of the next block, before its first transaction. Until then, only a
// view shows them. No payload can contain them, so they never occur in a ledger with several nodes.
#pragma once

#include "env/state_store.h"
#include "ledger/overrides.h"
#include "ledger/state/journaled_state.h"

namespace holdfast::ledger {

/// Changes for one block.
struct DevOverrides {
    BlockOverride block;  ///< gas limit, base fee and randomness; the rest is from the payload
    std::vector<AccountOverride> accounts;  ///< `clears_storage` is ignored
};

void give(JournaledState& state, const std::vector<AccountOverride>& accounts);
void give(chain::Header& header, const BlockOverride& block);

/// Stored with the block, so that it can be executed again. [replay.h]
void put_dev_overrides(env::Batch& batch, Height height,
                       const std::vector<AccountOverride>& accounts);
std::vector<AccountOverride> overrides_at(const env::StateView& view, Height height);
/// What was set while the block at `height` was the newest. The state after this block shows it
/// from then on, as with anvil and Hardhat: clients compare a balance with that of the block
/// before. Only proofs leave it out, since state roots do.
std::vector<AccountOverride> set_after(const env::StateView& view, Height height, Height head);

/// A view of the newest state as the next block will find it.
std::shared_ptr<const env::StateView> with_dev_overrides(
    std::shared_ptr<const env::StateView> view, const std::vector<AccountOverride>& accounts);

}  // namespace holdfast::ledger
