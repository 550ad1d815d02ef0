// An observer that has failed is tried again after a pause, which grows while it keeps failing.
#include "node/observers/feed_source.h"

#include "node/members/observing.h"

namespace holdfast::node {
namespace {

constexpr Duration upstream_pause_min = 8s, upstream_pause_max = 120s;

}  // namespace

// Observers with consecutive ids begin with different members.
FeedSource::FeedSource(const Context& context)
    : context_(context),
      after_(
          context.members.members[context.config.self.value % context.members.members.size()].id),
      upstream_retry_({.first = upstream_pause_min, .cap = upstream_pause_max},
                      context.config.self.value) {}

NodeId FeedSource::choose() const {
    const NodeId upstream = upstream_of(context_);
    if (is_connected(upstream) && context_.now() >= upstream_again_at_) return upstream;
    const NodeId first = context_.next_member(after_);
    NodeId member = first;
    while (!is_connected(member)) {
        member = context_.next_member(member);
        if (member == first) return is_connected(upstream) ? upstream : NodeId{};
    }
    return member;
}

void FeedSource::give_up(NodeId peer, std::string_view why) {
    if (gate_.pass(context_.now()))
        context_.log().warn("sync", "node {} {}; trying another", peer, why);
    leave(peer, why);
}

void FeedSource::leave_slow(NodeId peer) {
    constexpr std::string_view why = "or the line to it is slow";
    if (slow_gate_.pass(context_.now()))
        context_.log().info("sync", "node {} {}; trying another", peer, why);
    leave(peer, why);
}

void FeedSource::leave(NodeId peer, std::string_view why) {
    const Instant now = context_.now();
    if (peer != upstream_of(context_)) {
        after_ = peer;
        return;
    }
    if (now > upstream_again_at_ + upstream_pause_max) upstream_retry_.reset();
    upstream_again_at_ = now + upstream_retry_.next();
    upstream_failure_ = why;
}

std::string FeedSource::note() const {
    const NodeId wanted = context_.config.observer.follow;
    if (wanted == NodeId{} || wanted == context_.feeder || is_promoted(context_)) return {};
    const std::string why = upstream_of(context_) != wanted ? "is not an observer"
                            : !is_connected(wanted)         ? "is not connected"
                                                            : upstream_failure_;
    return fmt::format("observer.follow: node {} {}, so this node follows the members", wanted,
                       why);
}

}  // namespace holdfast::node
