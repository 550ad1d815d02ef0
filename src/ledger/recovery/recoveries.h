// Recoveries after a lost quorum (chain/members/recovery.h), as they are stored. One above the head
// waits until the ledger reaches its block.
#pragma once

#include "chain/members/recovery.h"
#include "env/state_store.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

namespace errc {
/// The old members and those of the recovery have each certified other blocks.
inline constexpr Errc histories_conflict{"ledger.went_both_ways"};
}  // namespace errc

/// All that this store knows.
chain::Recoveries recoveries(const env::StateView& view);
/// How many of them the ledger has reached and applied.
size_t recoveries_reached(const env::StateView& view);
/// What peers send in greetings, and what journals name: the name of the newest recovery, or
/// without one `genesis`, the hash of the genesis object.
Hash32 newest_instance(const env::StateView& view, const Hash32& genesis);

/// The recoveries that peers are sent: chain::encode_recoveries; null if there are none.
Buffer greeting(const env::StateView& view);

/// True if `all` starts with all of `known`.
bool follows(const chain::Recoveries& all, const chain::Recoveries& known);
/// Checks that a store can follow `all`, and has not followed other ones. Errors:
/// errc::histories_conflict.
Status check_way(const LedgerView& reader, const chain::Recoveries& all);

/// The block that the restart of a private ledger names as certified: the head, or else the block
/// before the oldest change of members without a certificate. Only such a change needs a
/// certificate of its own, since the approvals cover all other blocks. So nodes with different
/// certificates still plan the same restart.
Height before_uncertified_change(const LedgerView& reader);

/// In force in the state after `height`, until the next set.
void put_members(env::Batch& batch, Height height, const chain::MemberSet& members);
/// Replaces a shorter list.
void put_recoveries(env::Batch& batch, const chain::Recoveries& all);
void put_recoveries_reached(env::Batch& batch, size_t count);

/// The members whose operators decide on `all[index]`; null: not known here.
std::optional<chain::MemberSet> deciding_members(const env::StateView& view,
                                                 const chain::Recoveries& all, size_t index);

}  // namespace holdfast::ledger
