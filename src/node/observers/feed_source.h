// Which peer sends an observer its blocks: the observer that it is set to follow, and otherwise a
// member. Only peers with a connection count.
#pragma once

#include "base/log.h"
#include "base/retry.h"
#include "node/shared/context.h"

namespace holdfast::node {

class FeedSource {
  public:
    explicit FeedSource(const Context& context);

    /// Null id: there is none.
    [[nodiscard]] NodeId choose() const;
    /// The next choice is another peer, if there is one.
    void give_up(NodeId peer, std::string_view why);
    /// The same for a peer whose blocks arrive slowly. It may not be to blame.
    void leave_slow(NodeId peer);
    /// For the operator, if this node does not follow the observer that it should. Else empty.
    [[nodiscard]] std::string note() const;
    [[nodiscard]] bool is_connected(NodeId peer) const {
        return std::ranges::binary_search(context_.neighbours, peer);
    }

  private:
    void leave(NodeId peer, std::string_view why);

    const Context& context_;
    NodeId after_;  ///< the first member after this id is chosen
    Retry upstream_retry_;
    Instant upstream_again_at_ = {};
    std::string upstream_failure_;
    LogGate gate_{60s, 3}, slow_gate_{60s, 1};
};

}  // namespace holdfast::node
