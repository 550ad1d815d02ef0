// Recovering the senders of clients' transactions in batches.
#include "api/service/sender_recovery.h"

#include <algorithm>
#include <iterator>

#include "api/service/workers.h"
#include "api/wire/errors.h"
#include "chain/transactions/recover_transactions.h"
#include "crypto/lanes.h"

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
        for (; taken < items.size() && waiting_.size() < worker_queue_max; ++taken)
            waiting_.push_back(std::move(items[taken]));
        const size_t batches = (taken + batch_size_max_ - 1) / batch_size_max_;
        while (calls < batches && called_ + calls + busy_ < recovering_max) ++calls;
        called_ += calls;
    }
    for (const Item& item : std::span(items).subspan(taken))
        item.done(fail(errc::overloaded, "transactions"));
    for (; calls > 0; --calls) call_worker();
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

std::vector<SenderRecovery::Item> SenderRecovery::take() {
    const MutexLock lock(mutex_);
    --called_;
    ++busy_;
    // If there is a worker for each item, single items are faster than a batch.
    const size_t most = waiting_.size() > called_ + 1 ? batch_size_max_ : 1;
    const auto end = waiting_.begin() + static_cast<ptrdiff_t>(std::min(most, waiting_.size()));
    std::vector<Item> taken(std::move_iterator(waiting_.begin()), std::move_iterator(end));
    waiting_.erase(waiting_.begin(), end);
    return taken;
}

void SenderRecovery::work() {
    const std::vector<Item> items = take();
    std::vector<ByteView> raw;
    raw.reserve(items.size());
    for (const Item& item : items) raw.emplace_back(item.raw);
    auto recovered = chain::recover_transactions(raw, rules_());
    run_batch_([&] {
        for (size_t i = 0; i < items.size(); ++i) {
            if (recovered[i])
                items[i].done(
                    std::make_shared<const chain::RecoveredTransaction>(std::move(*recovered[i])));
            else
                items[i].done(std::unexpected(recovered[i].error()));
        }
    });
    bool call = false;
    {
        const MutexLock lock(mutex_);
        --busy_;
        call = !waiting_.empty() && called_ == 0;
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
