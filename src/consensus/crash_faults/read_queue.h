// Linearizable reads without a log entry, for engines with a leader. The leader notes what is
// committed, proves by one round of messages that it still led afterwards, and only then answers.
// Waiting reads share a round, and a follower asks its leader. No clock is trusted, so there are no
// leases. [RaftDiss §6.4] [PML §5.2] [PMMC §4.5]
#pragma once

#include <deque>
#include <functional>

#include "consensus/crash_faults/this_node.h"
#include "consensus/engine.h"

namespace holdfast::consensus {

class ReadQueue {
  public:
    struct Output {
        std::vector<Effect>& responses;
        std::function<void(NodeId to, const ReadRequest& request)> send_request;
        std::function<void(NodeId to, const ReadReply& reply)> reply;
    };
    ReadQueue(const ThisNode& self, Output out) : self_(self), out_(std::move(out)) {}

    void begin(ReadId id);
    void on_request(NodeId from, const ReadRequest& request);
    /// False if the leader refused.
    bool on_reply(NodeId from, const ReadReply& reply);
    /// This node leads now: it answers the reads that it would have forwarded.
    void lead();
    /// Another node leads now: what the last leader was asked is asked again.
    void follow();
    /// True if the leader did not answer in time, or none is known. Then all reads are refused.
    bool expire();
    void refuse_all(const std::string& why);

    // For a leader:
    /// All reads without a round wait for this one, and will read at `height`. `voters` identifies
    /// the set that must confirm it, if that can change while reads wait.
    void begin_round(uint64_t round, Height height, uint64_t voters = 0);
    /// Reads that another set was to confirm wait for a new round.
    void confirm_by(uint64_t voters);
    /// Answers the reads whose round a quorum has confirmed. True if others wait for the next
    /// round.
    bool serve(uint64_t confirmed);
    [[nodiscard]] bool serves_any() const { return !served_.empty(); }

    [[nodiscard]] std::optional<Instant> deadline() const;
    [[nodiscard]] size_t size() const {
        return served_.size() + waiting_.size() + forwarded_.size();
    }

  private:
    struct QueuedRead {
        uint64_t round = 0;  ///< 0: not started
        NodeId requester;    ///< 0: a read of this node, `local`
        ReadId local;
        ReadRequest remote;
        Height height;
        uint64_t voters = 0;
    };
    void forward();
    void refuse(ReadId id, const std::string& why);

    const ThisNode& self_;
    Output out_;
    std::deque<QueuedRead> served_;  ///< oldest first
    std::deque<ReadId> waiting_;     ///< for the leader: not forwarded yet
    std::deque<ReadId> forwarded_;   ///< covered by request `number_`
    uint64_t number_ = 0;
    Instant expire_at_;
};

}  // namespace holdfast::consensus
