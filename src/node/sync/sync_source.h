// The peer that a node catches up from: which one it is, what it is asked for, and when to ask
// again. One request is out at a time. After silence or a useless answer, the next peer is asked.
#pragma once

#include "base/retry.h"
#include "node/shared/context.h"

namespace holdfast::node {

class SyncSource {
  public:
    enum class SyncGoal : uint8_t {
        nothing,
        news,    ///< whether the peer has blocks that follow the head
        blocks,  ///< they are fetched and executed
        snapshot
    };

    explicit SyncSource(const Context& context) : context_(context) {}

    [[nodiscard]] NodeId id() const { return id_; }
    [[nodiscard]] SyncGoal wanted() const { return wanted_; }
    void want(SyncGoal wanted) { wanted_ = wanted; }
    /// Whether such an answer of this peer is still of interest.
    [[nodiscard]] bool expects_blocks(NodeId from) const {
        return (wanted_ == SyncGoal::news || wanted_ == SyncGoal::blocks) && is_source(from);
    }
    [[nodiscard]] bool expects_snapshot(NodeId from) const {
        return wanted_ == SyncGoal::snapshot && is_source(from);
    }

    /// This peer has the blocks; if the id is null, the next one may.
    void start_with(NodeId id);
    void next();
    /// The source is of no use: it is no longer heard, and another one is asked for blocks later.
    void give_up(std::string_view why);

    void send_request(const Message& message) {
        context_.send(id_, env::Priority::bulk, message);
        retry_later();
    }
    void retry_later() {
        next_request_at_ = context_.now() + std::max(retry_interval, retry_.next());
    }
    /// Never later than is planned, or a peer could postpone it forever.
    void retry_within(Duration delay) {
        const Instant then = context_.now() + delay;
        next_request_at_ = std::min(then, next_request_at_.value_or(then));
    }
    /// An answer came, or a lane is busy with it.
    void stop_waiting() { next_request_at_.reset(); }
    [[nodiscard]] bool is_waiting() const { return next_request_at_.has_value(); }
    [[nodiscard]] std::optional<Instant> deadline() const { return next_request_at_; }

    void on_useful_reply() { retry_.reset(); }
    void on_block() { rounds_ = 0; }

  private:
    [[nodiscard]] bool is_source(NodeId id) const {
        return id == id_ && !is_given_up_ && !context_.stopped();
    }

    static constexpr Duration retry_interval = 2s;
    static constexpr unsigned rounds_alone_max = 2;

    const Context& context_;
    NodeId id_;
    bool is_given_up_ = false;
    SyncGoal wanted_ = SyncGoal::nothing;
    std::optional<Instant> next_request_at_;
    Retry retry_{{.first = retry_interval, .cap = 4 * retry_interval}, 0};
    bool is_aside_ = false;  ///< the source is a follower, or a member that this node does not hear
    NodeId last_member_, last_aside_;
    unsigned rounds_ = 0;  ///< of the members that this node hears, since the last block
};

}  // namespace holdfast::node
