// The wait restarts with each leader and each block. It counts only if nothing is left to execute.
#include "node/leader_watch.h"

namespace holdfast::node {
namespace {

/// Parts of `delta`: 20 ms and 80 ms by default. Together, they are a third of a time-out.
constexpr int64_t fifteenths_until_offer = 2, fifteenths_until_report = 8;

}  // namespace

void LeaderWatch::look() {
    if (!context_.genesis.traits().leaders_take_turns || context_.stopped()) return;
    const Duration fifteenth =
        Duration(std::chrono::milliseconds(context_.genesis.bft.delta_ms)) / 15;
    const bool waits = pipeline_.depth() == 0 && intake_.pool().ready() > 0 && context_.is_member();
    const NodeId leader = waits ? host_.leader() : NodeId{};
    if (leader != leader_ || context_.head.number != head_) {
        leader_ = leader;
        head_ = context_.head.number;
        has_offered_ = false;
        due_.reset();
        if (leader != NodeId{} && leader != context_.config.self)
            due_ = context_.now() + fifteenths_until_offer * fifteenth;
    }
    if (!due_ || context_.now() < *due_) return;
    due_.reset();
    if (has_offered_)
        return host_.step(
            consensus::Admin{.action = consensus::AdminAction::proposal_overdue, .target = leader});
    // If all transactions pay too little, a better one may have arrived by the next try.
    has_offered_ = offer_to_leader();
    due_ = context_.now() + fifteenths_until_report * fifteenth + round_trip_(leader);
}

// A dishonest member could send a transaction to all but the leader, to have its turn skipped.
bool LeaderWatch::offer_to_leader() const {
    const TransactionPtr best = intake_.pool().best(context_.next_base_fee);
    if (!best) return false;
    context_.send(leader_, env::Priority::gossip, Transactions{.raw = {best->raw}});
    return true;
}

}  // namespace holdfast::node
