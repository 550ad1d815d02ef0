// How an observer gets its blocks. It always has one request out, and executes a block only after
// it has checked that block's certificate. So the source needs no trust. What has no certificate of
// its own, and snapshots, it leaves to node/sync/sync.h, which never asks an observer.
#pragma once

#include "node/observers/feed_source.h"
#include "node/sync/sync.h"

namespace holdfast::node {

class Feed {
  public:
    /// `feeder` is that of the context. `members_at` returns the height that members have reported.
    Feed(const Context& context, NodeId& feeder, Pipeline& pipeline, Sync& sync,
         std::function<Height()> members_at);

    void on_reply(NodeId from, FeedReply& reply);
    /// Call it when the head or the connections have changed.
    void request();
    void on_tick();
    [[nodiscard]] Instant deadline() const { return look_at_; }
    [[nodiscard]] std::string note() const { return source_.note(); }

  private:
    [[nodiscard]] bool needs_sync() const;
    [[nodiscard]] bool is_receiving() const;
    void take(NodeId from, std::span<SyncBlock> blocks,
              const std::shared_ptr<const chain::MemberSet>& signers);
    void give_up(NodeId peer, std::string_view why);
    void leave_slow_source();
    void query_members();
    void judge_source();

    const Context& context_;
    NodeId& feeder_;
    Pipeline& pipeline_;
    Sync& sync_;
    std::function<Height()> members_at_;
    FeedSource source_;
    ReplyWatch watch_;
    ReplyWatch::Request request_;      ///< the last one
    std::optional<Height> requested_;  ///< from the feeder
    bool is_checking_ = false;         ///< a reply is on the workers
    /// The newest block here that changes the members. Only its execution shows who signs the next.
    Height members_change_at_;
    Instant look_at_, fed_at_;
    Height expected_;  ///< the members had it at the last look
    NodeId queried_;   ///< the member that was last asked for its height
    Instant chosen_at_;
    Duration source_timeout_;  ///< a new source has this long
    /// The source has used up that time. It is left after the reply that is in flight.
    bool is_slow_ = false;
};

}  // namespace holdfast::node
