// Which reads wait, and for what.
#include "consensus/crash_faults/read_queue.h"

#include <fmt/format.h>

namespace holdfast::consensus {
namespace {

constexpr size_t pending_max = 4096;
/// A follower's read takes up to three round trips: to the leader and back, the leader's running
/// round, and its own. Where elections work, a round trip can take a whole election timeout.
constexpr int timeouts_waited_max = 4;

}  // namespace

void ReadQueue::refuse(ReadId id, const std::string& why) {
    out_.responses.emplace_back(ReadRefused{.id = id, .why = why});
}

void ReadQueue::begin(ReadId id) {
    std::string why;
    if (size() >= pending_max) why = "too many reads are waiting";
    if (!self_.leads() && self_.leader == NodeId{}) why = "no leader is known";
    if (!why.empty()) {
        refuse(id, why);
    } else if (self_.leads()) {
        served_.push_back({.local = id});
    } else {
        waiting_.push_back(id);
        forward();
    }
}

void ReadQueue::on_request(NodeId from, const ReadRequest& request) {
    if (self_.leads() && served_.size() < pending_max)
        served_.push_back({.requester = from, .remote = request});
    else
        out_.reply(from, {.requester = request.requester, .number = request.number});
}

// One request covers all waiting reads. Its number and its run distinguish its answer from an older
// one, whose height could be too low.
void ReadQueue::forward() {
    const bool can_request = self_.leader != NodeId{} && self_.leader != self_.id;
    if (!can_request || waiting_.empty() || !forwarded_.empty()) return;
    forwarded_.swap(waiting_);
    ++number_;
    expire_at_ = self_.now + self_.election_timeout * timeouts_waited_max;
    out_.send_request(self_.leader, {.requester = self_.boot_id(), .number = number_});
}

bool ReadQueue::on_reply(NodeId from, const ReadReply& reply) {
    const bool is_current = from == self_.leader && reply.requester == self_.boot_id() &&
                            reply.number == number_ && !forwarded_.empty();
    if (!is_current) return true;
    if (reply.granted) {
        for (const ReadId id : forwarded_)
            out_.responses.emplace_back(ReadAt{.id = id, .height = reply.height});
        forwarded_.clear();
    } else {
        refuse_all(fmt::format("node {} does not lead any more", self_.leader));
    }
    forward();
    return reply.granted;
}

void ReadQueue::lead() {
    for (const ReadId id : forwarded_) served_.push_back({.local = id});
    for (const ReadId id : waiting_) served_.push_back({.local = id});
    forwarded_.clear();
    waiting_.clear();
}

void ReadQueue::follow() {
    waiting_.insert(waiting_.begin(), forwarded_.begin(), forwarded_.end());
    forwarded_.clear();
    forward();
}

bool ReadQueue::expire() {
    const auto due = deadline();
    if (!due || self_.now < *due) return false;
    refuse_all(self_.leader == NodeId{} ? "no leader is known"
                                        : fmt::format("leader {} did not answer", self_.leader));
    return true;
}

std::optional<Instant> ReadQueue::deadline() const {
    if (waiting_.empty() && forwarded_.empty()) return std::nullopt;
    return expire_at_;
}

void ReadQueue::refuse_all(const std::string& why) {
    for (const QueuedRead& read : served_) {
        if (read.requester == NodeId{})
            refuse(read.local, why);
        else
            out_.reply(read.requester,
                       {.requester = read.remote.requester, .number = read.remote.number});
    }
    for (const ReadId id : forwarded_) refuse(id, why);
    for (const ReadId id : waiting_) refuse(id, why);
    served_.clear();
    forwarded_.clear();
    waiting_.clear();
}

void ReadQueue::begin_round(uint64_t round, Height height, uint64_t voters) {
    for (QueuedRead& read : served_) {
        if (read.round != 0) continue;
        read.round = round;
        read.height = height;
        read.voters = voters;
    }
}

void ReadQueue::confirm_by(uint64_t voters) {
    for (QueuedRead& read : served_)
        if (read.voters != voters) read.round = 0;
}

bool ReadQueue::serve(uint64_t confirmed) {
    while (!served_.empty() && served_.front().round != 0 && served_.front().round <= confirmed) {
        const QueuedRead& read = served_.front();
        if (read.requester == NodeId{})
            out_.responses.emplace_back(ReadAt{.id = read.local, .height = read.height});
        else
            out_.reply(read.requester, {.requester = read.remote.requester,
                                        .number = read.remote.number,
                                        .granted = true,
                                        .height = read.height});
        served_.pop_front();
    }
    // Optimization: reads that arrive during a round wait together for the next one.
    return !served_.empty() && served_.front().round == 0;
}

}  // namespace holdfast::consensus
