// Which rules the peers know (chain/rule_set.h), so that operators do not vote for rules that some
// nodes cannot execute. Peers of the first release report nothing, and ignore these messages.
#pragma once

#include <map>

#include "node/shared/context.h"

namespace holdfast::node {

class KnownRules {
  public:
    explicit KnownRules(const Context& context) : context_(context) {}

    void on_announced(NodeId from, const RulesKnown& announced) {
        announced_[from] = {announced.newest, context_.now()};
    }
    /// Notifies the peers, now and then.
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const { return next_; }
    /// By peers that have spoken of late, by ascending id.
    [[nodiscard]] std::vector<std::pair<NodeId, chain::RuleSet>> all() const;

  private:
    struct Announcement {
        chain::RuleSet newest;
        Instant at;
    };
    const Context& context_;
    std::map<NodeId, Announcement> announced_;
    Instant next_;
};

}  // namespace holdfast::node
