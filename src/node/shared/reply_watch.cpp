// A node cannot tell a slow line from a slow peer. So it asks another peer when a reply takes too
// long, and gives that one more time.
#include "node/shared/reply_watch.h"

namespace holdfast::node {
namespace {

/// The first is enough for a usual reply at 600 kbit/s, and the last for the largest at 40 kbit/s.
constexpr Duration reply_timeout_min = 30s, reply_timeout_max = 64 * reply_timeout_min;
/// The next reply shares the line with the rest of the abandoned one, so twice would be too little.
constexpr int64_t reply_timeout_factor = 4;
/// On a slow line, the parts of a reply may be this far apart.
constexpr Duration reply_gap_max = 8s;
constexpr Duration slow_line_remembered = 300s;

}  // namespace

ReplyWatch::Request ReplyWatch::begin(NodeId peer) const {
    const Instant now = context_.now();
    return {.peer = peer,
            .sent_at = now,
            .bytes = context_.ports.transport.bulk_bytes_from(peer),
            .last_seen = now,
            .arriving_since = std::nullopt};
}

bool ReplyWatch::has_begun(const Request& request) const {
    return request.arriving_since ||
           context_.ports.transport.bulk_bytes_from(request.peer) != request.bytes;
}

ReplyWatch::Verdict ReplyWatch::judge(Request& request) {
    const Instant now = context_.now();
    if (now >= slow_until_) timeout_ = reply_timeout_min;
    const uint64_t bytes = context_.ports.transport.bulk_bytes_from(request.peer);
    if (std::exchange(request.bytes, bytes) != bytes) {
        request.last_seen = now;
        request.arriving_since = request.arriving_since.value_or(now);
        slow_until_ = now + slow_line_remembered;
    }
    if (now >= slow_until_ || now >= request.last_seen + reply_gap_max) return Verdict::silent;
    if (now < request.arriving_since.value_or(now) + timeout_) return Verdict::arriving;
    timeout_ = std::min(reply_timeout_factor * timeout_, reply_timeout_max);
    has_abandoned_ = true;
    return Verdict::too_slow;
}

void ReplyWatch::on_reply(const Request& request) {
    const Duration took = context_.now() - request.sent_at;
    if (std::exchange(has_abandoned_, false) && reply_timeout_factor * took < reply_timeout_min)
        timeout_ = reply_timeout_min;
}

}  // namespace holdfast::node
