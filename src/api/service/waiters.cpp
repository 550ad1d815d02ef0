// Requests that wait for a later block: for a receipt, or for certain logs.
#include "api/service/waiters.h"

#include "api/wire/eth_values.h"

namespace holdfast::api {

// A waiter is removed before it is woken, since it may wait again at once.

ReceiptWaiters::Place ReceiptWaiters::add(const Hash32& hash, Instant due, Wake wake) {
    const Place place{hash, next_number_++};
    if (waiters_.empty()) has_any_ = true;
    waiters_.emplace(place, Waiter{std::move(wake), times_.emplace_hint(times_.end(), due, place)});
    return place;
}

ReceiptWaiters::Wake ReceiptWaiters::take(Waiters::iterator waiter) {
    Wake wake = std::move(waiter->second.wake);
    times_.erase(waiter->second.due);
    waiters_.erase(waiter);
    if (waiters_.empty()) has_any_ = false;
    return wake;
}

void ReceiptWaiters::remove(const Place& place) {
    if (const auto found = waiters_.find(place); found != waiters_.end()) take(found);
}

size_t ReceiptWaiters::wake_all(const Hash32& hash, const auto& make_response) {
    std::vector<Wake> woken;
    for (auto it = waiters_.lower_bound({hash, 0});
         it != waiters_.end() && it->first.first == hash;)
        woken.push_back(take(it++));
    if (woken.empty()) return 0;
    RpcResult response = make_response();
    for (Wake& wake : std::span(woken).first(woken.size() - 1)) wake(response);
    woken.back()(std::move(response));
    return woken.size();
}

void ReceiptWaiters::on_block(const ledger::Executed& executed) {
    constexpr size_t usual_receipt_bytes = 2048;  // with one log
    size_t log_index = 0, woken = 0;
    for (size_t i = 0; i < executed.receipts.size() && !waiters_.empty(); ++i) {
        woken += wake_all(executed.block.transactions[i]->hash, [&] {
            JsonOut out(usual_receipt_bytes);
            write_receipt(out, executed, i, log_index);
            return out.take();
        });
        log_index += executed.receipts[i].logs.size();
    }
    if (woken > 0) awaited_in_block_ = woken;
    for (const ledger::SkippedTransaction& left_out : executed.left_out)
        if (!left_out.may_fit_later)
            wake_all(left_out.transaction->hash, [&] { return rpc_fail(left_out.reason); });
}

void ReceiptWaiters::tick(Instant now) {
    while (!times_.empty() && times_.begin()->first <= now)
        take(waiters_.find(times_.begin()->second))(std::nullopt);
}

void ReceiptWaiters::abandon() {
    has_any_ = false;
    times_.clear();
    waiters_.clear();
}

// A waiter is removed before it is woken, since it may wait again at once.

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
