// What a node does when it learns that its ledger recovered as another instance while it was away
// (chain/members/recovery.h).
#pragma once

#include <set>

#include "base/log_gate.h"
#include "node/shared/context.h"

namespace holdfast::node {

class MissedRecovery {
  public:
    struct Hooks {
        std::function<bool()> can_vote;          ///< this node votes
        std::function<bool()> never_could_vote;  ///< not even before its journal was lost
        std::function<void(const Error&)> stop;
    };
    MissedRecovery(const Context& context, Hooks hooks)
        : context_(context), hooks_(std::move(hooks)) {}

    /// A peer greeted with another instance, and sent these: chain::encode_recoveries.
    void on_announced(NodeId from, ByteView recoveries);

  private:
    /// Whether the operators' approval of `all[next]` is valid here. Those before it are.
    [[nodiscard]] Status check(NodeId from, const chain::Recoveries& all, size_t next);
    void warn(NodeId from, const chain::Recovery& next, const Error& why);

    const Context& context_;
    Hooks hooks_;
    std::map<Hash32, std::set<NodeId>> reporters_;
    LogGate gate_{60s, 3};
};

}  // namespace holdfast::node
