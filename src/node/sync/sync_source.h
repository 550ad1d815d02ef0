// The peer that a node catches up from: which one it is, what it is asked for, and when to ask
// again. One request is pending at a time. After silence or a useless reply, the next peer is
// asked. A reply that is still arriving gets more time (node/shared/reply_watch.h).
#pragma once

#include "base/retry.h"
#include "node/shared/reply_watch.h"

namespace holdfast::node {

class SyncSource {
  public:
    enum class SyncGoal : uint8_t {
        nothing,
        news,    ///< to learn whether the peer has blocks that follow the head
        blocks,  ///< to fetch and execute those blocks
        snapshot
    };

    explicit SyncSource(const Context& context) : context_(context), watch_(context) {}

    [[nodiscard]] NodeId id() const { return id_; }
    [[nodiscard]] SyncGoal wanted() const { return wanted_; }
    void want(SyncGoal wanted) { wanted_ = wanted; }
    /// Whether a reply with blocks from this peer is still of interest.
    [[nodiscard]] bool expects_blocks(NodeId from) const {
        return (wanted_ == SyncGoal::news || wanted_ == SyncGoal::blocks) && is_source(from);
    }
    [[nodiscard]] bool expects_snapshot(NodeId from) const {
        return wanted_ == SyncGoal::snapshot && is_source(from);
    }

    /// Makes this peer the source. A null id chooses the next peer in turn.
    void start_with(NodeId id);
    void next();
    /// Ignores the source from now on, and ends a snapshot from it. When the timer expires, the
    /// next peer is asked for blocks.
    void drop();
    /// The same, with a warning in the log, if the source is to blame.
    void give_up(std::string_view why);
    /// Call it between two requests. It chooses the next peer if this one has had its turn, and its
    /// last reply was slow.
    void leave_if_slow();

    void send_request(const Message& message) {
        context_.send(id_, env::Priority::bulk, message);
        retry_later();
        request_ = watch_.begin(id_);
    }
    void retry_later() {
        request_.reset();
        next_request_at_ = context_.now() + std::max(retry_interval, retry_.next());
    }
    /// Brings the timer forward, but never postpones it. Otherwise a peer could remain the source
    /// forever by repeating an empty reply.
    void retry_within(Duration delay) {
        request_.reset();
        const Instant then = context_.now() + delay;
        next_request_at_ = std::min(then, next_request_at_.value_or(then));
    }
    /// Stops the timer, because a reply has come, or because a lane is checking it. Whatever
    /// follows must start the timer again, or end the goal.
    void stop_waiting() {
        request_.reset();
        next_request_at_.reset();
    }
    /// Call it when the timer has expired. If the reply is still arriving, the timer starts again.
    /// Otherwise it stops.
    [[nodiscard]] ReplyWatch::Verdict on_timeout();
    [[nodiscard]] bool is_receiving() const { return request_ && watch_.has_begun(*request_); }
    [[nodiscard]] bool is_waiting() const { return next_request_at_.has_value(); }
    [[nodiscard]] std::optional<Instant> deadline() const { return next_request_at_; }

    void on_useful_reply();
    /// Call it first. Blocks that come quickly show that this node's own line is not slow.
    void on_blocks() {
        if (request_) watch_.on_reply(*request_);
    }
    void on_block() { rounds_ = 0; }

  private:
    [[nodiscard]] bool is_source(NodeId id) const {
        return id == id_ && !is_given_up_ && !context_.stopped();
    }

    static constexpr Duration retry_interval = 2s;
    static constexpr unsigned rounds_alone_max = 2;

    const Context& context_;
    ReplyWatch watch_;
    NodeId id_;
    Instant chosen_at_ = {};
    /// The request for which the timer runs. Null: the timer only delays the next request.
    std::optional<ReplyWatch::Request> request_;
    bool was_slow_ = false;  ///< the last useful reply
    /// Set by `give_up`, and cleared when a source is chosen. The replies of that peer are ignored
    /// meanwhile, so that it cannot begin another attempt by itself.
    bool is_given_up_ = false;
    SyncGoal wanted_ = SyncGoal::nothing;
    /// When the pending request counts as lost, or the next one is due. Null: the node is idle, or
    /// a lane is working on the last reply.
    std::optional<Instant> next_request_at_;
    /// Lengthens the time-out with each request that has no useful reply, since a busy peer may
    /// need longer to begin its reply.
    Retry retry_{{.first = retry_interval, .cap = 4 * retry_interval}, 0};
    /// The source is outside the usual round of members: it is a follower, or a member from which
    /// this node receives nothing.
    bool is_aside_ = false;
    /// Where the round of members continues after such a source, and which such source was last.
    NodeId last_member_, last_aside_;
    /// Rounds through the reachable members since a block last arrived. After `rounds_alone_max` of
    /// them, the unreachable members are asked too.
    unsigned rounds_ = 0;
};

}  // namespace holdfast::node
