// The order in which peers are asked.
#include "node/sync/sync_source.h"

#include "base/sometimes.h"

namespace holdfast::node {

void SyncSource::start_with(NodeId id) {
    id_ = id;
    is_given_up_ = false;
    is_aside_ = false;
    if (context_.members.find(id_) == nullptr && id_.value == 0) next();
}

// After each round of the members, one follower is asked. All members that are known here may be
// gone, or may wait for this node, which has a seat by now. A follower's blocks count because of
// their certificates. Unreachable members are asked in the end too: such a member may be running,
// and merely send nothing to this node because it has lost its seat.
void SyncSource::next() {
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
    if (wanted_ == SyncGoal::snapshot) wanted_ = SyncGoal::blocks;
    is_given_up_ = true;
    retry_later();  // and then the next one
}

}  // namespace holdfast::node
