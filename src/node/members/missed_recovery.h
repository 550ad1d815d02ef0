// What a node does when it learns that its ledger recovered as another instance while it was away
// (chain/members/recovery.h).
#pragma once

#include <set>

#include "base/log.h"
#include "node/shared/context.h"

namespace holdfast::node {

/// Following a recovery voids this node's journal and changes the members, so a peer's claim alone
/// must not cause it. A node that can vote follows only an approval that it has checked itself. The
/// application then stores the recoveries and opens the node again (Events::on_turn). If the store
/// has not reached the recovery's block, the node catches up without its engine first.
class MissedRecovery {
  public:
    struct Hooks {
        /// Whether this node is a member whose engine votes now.
        std::function<bool()> can_vote;
        /// Whether the journal is this node's first one. Then no lost journal can hold votes in the
        /// new instance.
        std::function<bool()> never_could_vote;
        std::function<void(const Error&)> stop;
    };
    MissedRecovery(const Context& context, Hooks hooks)
        : context_(context), hooks_(std::move(hooks)) {}

    /// A peer has greeted this node with another instance, and has sent its recoveries in the
    /// encoding of chain::encode_recoveries. If they contradict the approved recoveries or the
    /// blocks that are here, the node stops.
    void on_announced(NodeId from, ByteView recoveries);
    /// Null unless this node has stopped on blocks that another recovery can keep.
    [[nodiscard]] const std::optional<Problem>& conflict() const { return conflict_; }

  private:
    /// Whether this node may follow `all[next]`. All recoveries before that one are accepted
    /// already.
    [[nodiscard]] Status check(NodeId from, const chain::Recoveries& all, size_t next);
    void warn(NodeId from, const chain::Recovery& next, const Error& why);

    const Context& context_;
    Hooks hooks_;
    /// The peers that have reported each recovery whose approval this node could not check, by the
    /// recovery's name. Only a node without a vote collects them. It follows once the reporters
    /// include an honest member. The map is cleared when it is full, since any peer can invent
    /// names.
    std::map<Hash32, std::set<NodeId>> reporters_;
    LogGate gate_{60s, 3};
    std::optional<Problem> conflict_;
};

}  // namespace holdfast::node
