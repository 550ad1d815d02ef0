// Recovers the senders of clients' transactions in batches: a worker takes all that wait, which
// costs much less than one after the other. No transaction waits for others.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "api/service/loop.h"
#include "base/mutex.h"
#include "ledger/ledger.h"

namespace holdfast::api {

/// The most for one worker at once: well below a millisecond, then it can take reads again. It is
/// one if the processor does not speed up batches: then the first would have to wait for the last.
size_t recovery_batch_max();
/// The number of workers that process batches.
inline constexpr size_t recovering_max = 2;

class SenderRecovery : public std::enable_shared_from_this<SenderRecovery> {
  public:
    using Done = std::function<void(const Result<ledger::TransactionPtr>&)>;
    struct Item {
        Bytes raw;
        Done done;
    };
    /// Runs the function that reports the results of one batch.
    using BatchRunner = std::function<void(const std::function<void()>&)>;

    SenderRecovery(
        std::weak_ptr<Loop> loop, std::function<chain::TxRules()> rules,
        size_t at_once_max = recovery_batch_max(),
        BatchRunner run_batch = [](const std::function<void()>& all) { all(); })
        : loop_(std::move(loop)),
          rules_(std::move(rules)),
          batch_size_max_(at_once_max),
          run_batch_(std::move(run_batch)) {}

    /// Calls `done` on a worker, with the result of chain::recover_transaction; or at once with
    /// errc::overloaded, if worker_queue_max wait.
    void recover(Bytes raw, Done done);
    /// The same for several. No worker begins before it can take them all.
    void recover(std::vector<Item> items);
    /// The loop has stopped: drops all waiting items, or they and this would keep each other alive.
    void abandon();
    [[nodiscard]] size_t waiting() const;

  private:
    void call_worker();
    void work();
    [[nodiscard]] std::vector<Item> take();

    std::weak_ptr<Loop> loop_;
    std::function<chain::TxRules()> rules_;
    size_t batch_size_max_;
    BatchRunner run_batch_;
    mutable Mutex mutex_;  // never held during work or callbacks
    std::deque<Item> waiting_ GUARDED_BY(mutex_);
    // While items wait, a worker is called or all are busy. Each checks again at its end.
    size_t called_ GUARDED_BY(mutex_) = 0;
    size_t busy_ GUARDED_BY(mutex_) = 0;
};

}  // namespace holdfast::api
