// Decides whether to keep waiting for a large reply after its time-out. On a slow line, a second
// request would only share the line with the first. So a node waits as long as parts of the reply
// arrive, but not without a limit, because a dishonest peer may send slowly on purpose.
#pragma once

#include "node/shared/context.h"

namespace holdfast::node {

class ReplyWatch {
  public:
    /// While a reply is arriving, judge it again after this time.
    static constexpr Duration look_interval = 1s;
    /// A reply is slow if it takes this long. The cause may be the peer or this node's own line.
    static constexpr Duration slow_reply = 1s;
    /// After this time, a peer with slow replies is replaced between two requests. That wastes
    /// nothing on a slow line, and it finds a faster peer if there is one.
    static constexpr Duration slow_turn = 30s;

    struct Request {
        NodeId peer;
        Instant sent_at;
        uint64_t bytes = 0;  ///< the transport's count for the peer, at the last look
        Instant last_seen;   ///< when that count last changed, or `sent_at`
        std::optional<Instant> arriving_since;
    };
    enum class Verdict : uint8_t { arriving, silent, too_slow };

    explicit ReplyWatch(const Context& context) : context_(context) {}

    /// Call it when a request is sent.
    [[nodiscard]] Request begin(NodeId peer) const;
    /// Whether any part of a large message has come from the peer since the request.
    [[nodiscard]] bool has_begun(const Request& request) const;
    /// Call it when the request's usual time-out has passed.
    [[nodiscard]] Verdict judge(Request& request);
    /// Call it for each reply, if an abandoned request is always repeated at the next peer. A quick
    /// reply to the repetition shows that the abandoned peer was slow, and not the line.
    void on_reply(const Request& request);

  private:
    const Context& context_;
    /// Until then the line counts as slow, because a reply has outlasted its time-out.
    Instant slow_until_ = {};
    /// How long one reply may keep arriving. It grows with each reply that needs longer.
    Duration timeout_{};
    bool has_abandoned_ = false;  ///< a reply that was too slow, since the last one arrived
};

}  // namespace holdfast::node
