// Recovers the senders of clients' transactions in batches: a worker takes all that wait, which
// costs much less than one after the other. No transaction waits for a batch to fill. Results are
// reported in the order of arrival, or the pool would see gaps between the nonces of a sender.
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

/// So many workers start for any transaction. More start only for a full batch each, since small
/// batches cost more.
inline constexpr size_t eager_workers = 2;

class SenderRecovery : public std::enable_shared_from_this<SenderRecovery> {
  public:
    using Done = std::function<void(const Result<ledger::TransactionPtr>&)>;
    struct Item {
        Bytes raw;
        Done done;
    };
    struct Limits {
        size_t batch = 1;
        size_t workers = eager_workers;
    };
    /// Runs the function that reports the results of one batch.
    using BatchRunner = std::function<void(const std::function<void()>&)>;
    /// See Backend::prepare.
    using Prepare = std::function<BatchRunner(const std::vector<ledger::TransactionPtr>&)>;

    SenderRecovery(std::weak_ptr<Loop> loop, std::function<chain::TxRules()> rules, Limits limits,
                   Prepare prepare)
        : loop_(std::move(loop)),
          rules_(std::move(rules)),
          limits_(limits),
          prepare_(std::move(prepare)) {}

    /// Calls `done` on a worker, with the result of chain::recover_transaction; or at once with
    /// errc::overloaded, if worker_queue_max wait.
    void recover(Bytes raw, Done done);
    /// The same for several. No worker begins before it can take them all.
    void recover(std::vector<Item> items);
    /// The loop has stopped: drops all waiting items, or they and this would keep each other alive.
    void abandon();
    [[nodiscard]] size_t waiting() const;

  private:
    struct Batch {
        std::vector<Item> items;
        std::vector<Result<ledger::TransactionPtr>> results;
        BatchRunner run;
        bool is_recovered = false;  ///< until then, the other fields belong to its worker
    };

    [[nodiscard]] bool may_call_worker() const REQUIRES(mutex_);
    void call_worker();
    void work();
    [[nodiscard]] Batch& take();
    void report(Batch& recovered);

    std::weak_ptr<Loop> loop_;
    std::function<chain::TxRules()> rules_;
    Limits limits_;
    Prepare prepare_;
    mutable Mutex mutex_;  // never held during work or callbacks
    std::deque<Item> waiting_ GUARDED_BY(mutex_);
    std::deque<Batch> batches_ GUARDED_BY(mutex_);  ///< taken and not reported, the oldest first
    size_t in_batches_ GUARDED_BY(mutex_) = 0;
    bool is_reporting_ GUARDED_BY(mutex_) = false;
    // While items wait, a worker is called or busy. Each checks again at its end.
    size_t called_ GUARDED_BY(mutex_) = 0;
    size_t busy_ GUARDED_BY(mutex_) = 0;
};

}  // namespace holdfast::api
