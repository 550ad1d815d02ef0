// Recovering the senders of clients' transactions in batches.
#include "api/service/sender_recovery.h"

#include <algorithm>
#include <iterator>

#include "api/service/loop.h"
#include "api/wire/rpc_error.h"
#include "chain/transactions/transaction.h"
#include "crypto/lanes.h"
#include "stages/stages.h"

namespace holdfast::api {

size_t recovery_batch_max() {
    return crypto::fast_lanes() == nullptr ? 1 : 64;
}

void SenderRecovery::recover(Bytes raw, Done done) {
    std::vector<Item> one;
    one.push_back({.raw = std::move(raw), .done = std::move(done)});
    recover(std::move(one));
}

void SenderRecovery::recover(std::vector<Item> items) {
    size_t taken = 0, calls = 0;
    {
        const MutexLock lock(mutex_);
        for (; taken < items.size() && waiting_.size() + in_batches_ < worker_queue_max; ++taken)
            waiting_.push_back(std::move(items[taken]));
        const size_t batches = (taken + limits_.batch - 1) / limits_.batch;
        for (; calls < batches && may_call_worker(); ++calls) ++called_;
    }
    for (const Item& item : std::span(items).subspan(taken))
        item.done(fail(errc::overloaded, "transactions"));
    for (; calls > 0; --calls) call_worker();
}

bool SenderRecovery::may_call_worker() const {
    const bool has_full_batch = waiting_.size() >= (called_ + 1) * limits_.batch;
    return called_ + busy_ < (has_full_batch ? limits_.workers : eager_workers);
}

void SenderRecovery::call_worker() {
    const auto loop = loop_.lock();
    if (loop != nullptr && loop->run(Work::recover, [self = shared_from_this()] { self->work(); }))
        return;
    // No worker may come any more, so no item may be left waiting.
    std::deque<Item> refused;
    {
        const MutexLock lock(mutex_);
        --called_;
        refused.swap(waiting_);
    }
    for (const Item& item : refused) item.done(fail(errc::overloaded, "transactions"));
}

SenderRecovery::Batch& SenderRecovery::take() {
    const MutexLock lock(mutex_);
    --called_;
    ++busy_;
    // If there is a worker for each item, single items are faster than a batch.
    const size_t most = waiting_.size() > called_ + 1 ? limits_.batch : 1;
    const auto end = waiting_.begin() + static_cast<ptrdiff_t>(std::min(most, waiting_.size()));
    Batch& batch = batches_.emplace_back();
    batch.items.assign(std::move_iterator(waiting_.begin()), std::move_iterator(end));
    waiting_.erase(waiting_.begin(), end);
    in_batches_ += batch.items.size();
    return batch;
}

// No worker waits for an earlier batch: the one that finishes that batch reports both.
void SenderRecovery::report(Batch& recovered) {
    UniqueLock lock(mutex_);
    recovered.is_recovered = true;
    while (!is_reporting_ && !batches_.empty() && batches_.front().is_recovered) {
        Batch batch = std::move(batches_.front());
        batches_.pop_front();
        in_batches_ -= batch.items.size();
        is_reporting_ = true;
        lock.unlock();
        batch.run([&batch] {
            for (size_t i = 0; i < batch.items.size(); ++i) batch.items[i].done(batch.results[i]);
        });
        batch = {};  // not under the lock
        lock.lock();
        is_reporting_ = false;
    }
}

void SenderRecovery::work() {
    const stages::Job job(stages::Stage::verify);
    Batch& batch = take();
    std::vector<ByteView> raw;
    raw.reserve(batch.items.size());
    for (const Item& item : batch.items) raw.emplace_back(item.raw);
    batch.results = chain::recover_shared(raw, rules_());
    std::vector<ledger::TransactionPtr> valid;
    for (const auto& result : batch.results)
        if (result) valid.push_back(*result);
    batch.run = prepare_(valid);
    report(batch);
    bool call = false;
    {
        const MutexLock lock(mutex_);
        --busy_;
        call = waiting_.size() > called_ * limits_.batch && may_call_worker();
        if (call) ++called_;
    }
    // Through the workers' queue, where a read may come first.
    if (call) call_worker();
}

void SenderRecovery::abandon() {
    // Moved out first: the destructors may use this object.
    std::deque<Item> abandoned;
    const MutexLock lock(mutex_);
    abandoned.swap(waiting_);
}

size_t SenderRecovery::waiting() const {
    const MutexLock lock(mutex_);
    return waiting_.size();
}

}  // namespace holdfast::api
