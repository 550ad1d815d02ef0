// A waiter is removed before it is woken, since it may wait again at once.
#include "api/service/log_waiters.h"

namespace holdfast::api {

std::optional<LogWaiters::Place> LogWaiters::add(Instant due, Waiter waiter) {
    if (!quota_.take()) return std::nullopt;
    has_any_ = true;
    return waiters_.emplace(due, std::move(waiter));
}

void LogWaiters::wake(Place place) {
    const auto removed = waiters_.extract(place);
    quota_.give_back();
    has_any_ = !waiters_.empty();
    removed.mapped().wake();
}

void LogWaiters::on_block(const chain::Bloom& bloom) {
    if (bloom.is_zero()) return;
    std::vector<Place> matching;
    for (auto place = waiters_.begin(); place != waiters_.end(); ++place)
        if (place->second.blooms->may_match(bloom)) matching.push_back(place);
    for (const Place place : matching) wake(place);
}

void LogWaiters::tick(Instant now) {
    while (!waiters_.empty() && waiters_.begin()->first <= now) wake(waiters_.begin());
}

void LogWaiters::abandon() {
    has_any_ = false;
    waiters_.clear();
}

}  // namespace holdfast::api
