// Nodes that may follow the ledger without a seat: candidates that stand by or are in jail, and
// future members. Members accept their connections, but they have no vote. Reads the state, and
// does not change it.
#pragma once

#include "ledger/ledger_view.h"

namespace holdfast::ledger {

/// At most this many, those with the most stake: otherwise the members' connections could be used
/// up cheaply.
inline constexpr size_t followers_max = 64;

/// At the reader's head, by ascending id: listed candidates that are not members now, have at least
/// `stake_min`, and are not excluded permanently. Of equal stakes, the lower id wins. Without
/// stakes: approved members that have no seat yet. Reads a few slots of each.
std::vector<chain::Member> followers(const LedgerView& reader, const chain::Genesis& genesis);

/// The newest `followers_max` members that a recovery gave up, by ascending id. They may connect,
/// so that they learn of it, but may read nothing. It includes recoveries that the store has not
/// reached. None with stakes: there they are candidates in jail, whose stake lets them follow.
std::vector<chain::Member> given_up(const LedgerView& reader, const chain::Genesis& genesis);
/// The last block before the recovery that gave up this member. Null with stakes, as above.
std::optional<Height> given_up_after(const LedgerView& reader, const chain::Genesis& genesis,
                                     NodeId id);

/// By ascending id, each with the weight 0. They are not among the followers, because members trust
/// nothing that they send.
std::vector<chain::Member> observers(const LedgerView& reader);
/// True also after its removal or promotion.
bool was_observer(const LedgerView& reader, NodeId id);

/// A member, follower, observer or given-up member with this id, as in the ledger's state.
std::optional<chain::Member> named_peer(const LedgerView& reader, const chain::Genesis& genesis,
                                        NodeId id);

/// Approved members that have not arrived yet: ledger/contracts/members/arrivals.h.
std::vector<chain::Member> expected_members(const LedgerView& reader);
/// One of them, or a candidate with stake that gets no seat before it has arrived.
std::optional<chain::Member> expected_member(const LedgerView& reader,
                                             const chain::Genesis& genesis, NodeId id);

/// Ends the note of a node that will never have a seat again. `holdfast doctor` looks for it, also
/// in the notes of released nodes, so it cannot change.
inline constexpr std::string_view stop_advice = "stop this node";
/// Why this candidate cannot get a seat now, and what to do; empty if it can.
std::string why_barred(const LedgerView& reader, const chain::Genesis& genesis, NodeId id);

/// Whether this block can have changed the followers or observers, by its logs. Rewards move stakes
/// too, but count only at the end of the epoch.
bool may_change_followers(const chain::Block& block, const std::vector<chain::Receipt>& receipts,
                          const chain::Genesis& genesis);

}  // namespace holdfast::ledger
