// The order in which peers are asked, and how long each has for its reply.
#include "node/sync/sync_source.h"

#include "base/sometimes.h"

namespace holdfast::node {

void SyncSource::start_with(NodeId id) {
    id_ = id;
    chosen_at_ = context_.now();
    is_given_up_ = false;
    is_aside_ = false;
    if (context_.members.find(id_) == nullptr && id_.value == 0) next();
}

// After each round of the members, one follower is asked. All members that are known here may be
// gone, or may wait for this node, which has a seat by now. A follower's blocks count because of
// their certificates. Unreachable members are asked in the end too: such a member may be running,
// and merely send nothing to this node because it has lost its seat.
void SyncSource::next() {
    chosen_at_ = context_.now();
    is_given_up_ = false;
    const NodeId before = is_aside_ ? last_member_ : id_;
    const NodeId member = context_.next_member(before);
    if (member <= before && !is_aside_) {
        const bool is_in_vain = ++rounds_ > rounds_alone_max;
        const NodeId other = context_.next_aside(last_aside_, is_in_vain);
        if (other != NodeId{}) {
            HF_SOMETIMES("node.other_than_heard_asked");
            is_aside_ = true;
            last_member_ = id_;
            id_ = last_aside_ = other;
            return;
        }
    }
    is_aside_ = false;
    id_ = member != NodeId{} ? member : before;
}

void SyncSource::give_up(std::string_view why) {
    context_.log().warn("sync", "node {} is of no use for catching up: {}; trying another", id_,
                        why);
    drop();
}

void SyncSource::drop() {
    if (wanted_ == SyncGoal::snapshot) wanted_ = SyncGoal::blocks;
    is_given_up_ = true;
    retry_later();  // and then the next one
}

void SyncSource::leave_if_slow() {
    if (was_slow_ && context_.now() >= chosen_at_ + ReplyWatch::slow_turn) next();
}

ReplyWatch::Verdict SyncSource::on_timeout() {
    const auto verdict =
        request_ && !context_.stopped() ? watch_.judge(*request_) : ReplyWatch::Verdict::silent;
    if (verdict == ReplyWatch::Verdict::arriving)
        next_request_at_ = context_.now() + ReplyWatch::look_interval;
    else
        stop_waiting();
    if (verdict == ReplyWatch::Verdict::too_slow)
        context_.log().info("sync",
                            "the reply of node {} arrives slowly, perhaps because of this node's "
                            "own line; trying another",
                            id_);
    return verdict;
}

// A large reply may have used up its time, and a lane still has to check it.
void SyncSource::on_useful_reply() {
    retry_.reset();
    was_slow_ = request_ && context_.now() >= request_->sent_at + ReplyWatch::slow_reply;
    if (is_receiving()) next_request_at_ = context_.now() + retry_interval;
    request_.reset();
}

}  // namespace holdfast::node
