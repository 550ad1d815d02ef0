// The pool is only in memory, and a client may have the hash of a transaction that no other node
// has. So the node sends these transactions again, and waits until they are executed.
#include "app/node/planned_stop.h"

namespace holdfast::app {

PlannedStop::PlannedStop(Instant now, Duration hand_over_timeout, Hooks hooks)
    : began_(now), look_at_(now), hand_over_timeout_(hand_over_timeout), hooks_(std::move(hooks)) {
    hooks_.offer_transactions();  // requests wait for them, and the next leader may lack them
}

bool PlannedStop::may_end(Instant now) {
    if (now < look_at_) return false;
    look_at_ = now + look_interval;
    const Duration waited = now - began_;
    const bool is_time_up = waited >= (hooks_.is_cut_off() ? cut_off_wait_max : wait_max);
    if (!transactions_) {
        if (!is_time_up && hooks_.has_requests()) return false;
        transactions_ = hooks_.offer_transactions();
    }
    while (!transactions_->empty() && !hooks_.is_pending(transactions_->back()))
        transactions_->pop_back();
    const bool has_handed_over = waited >= hand_over_timeout_ || !hooks_.is_handing_over();
    return is_time_up || (has_handed_over && transactions_->empty());
}

}  // namespace holdfast::app
