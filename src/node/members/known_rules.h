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
    /// Announces this node's rules every few seconds, and forgets peers that have been silent for
    /// long.
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const { return next_; }
    /// The newest rules that each peer has announced recently, by ascending id.
    [[nodiscard]] std::vector<std::pair<NodeId, chain::RuleSet>> all() const;
    /// However long ago that was. A member announces nothing after it has stopped on newer rules.
    [[nodiscard]] std::optional<chain::RuleSet> last_announced_by(NodeId member) const;

  private:
    struct Announcement {
        chain::RuleSet newest;
        Instant at;
        bool is_recent = true;
    };
    const Context& context_;
    std::map<NodeId, Announcement> announced_;
    Instant next_;
};

}  // namespace holdfast::node
