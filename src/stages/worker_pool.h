// The threads that help with split jobs. The time of all parts counts for `Stage::hash`.
#pragma once

#include <condition_variable>
#include <thread>
#include <vector>

#include "base/mutex.h"
#include "base/workers.h"

namespace holdfast::stages {

class WorkerPool final : public Workers {
  public:
    /// `helpers`: threads in addition to the caller of `for_each`.
    explicit WorkerPool(size_t helpers);
    /// No call of `for_each` may be running.
    ~WorkerPool() override;
    WorkerPool(const WorkerPool&) = delete;
    WorkerPool& operator=(const WorkerPool&) = delete;

    /// Parts start in the order of their indices, so put the longest first. None may throw.
    void for_each(size_t count, const Part& part) override;

  private:
    struct Split;
    void help();
    /// Offers the split to helpers, works on it, and waits for them.
    void share(Split& split);

    Mutex mutex_;
    std::condition_variable wake_;
    /// One at most for each running call of `for_each`.
    std::vector<Split*> offered_ GUARDED_BY(mutex_);
    bool stopping_ GUARDED_BY(mutex_) = false;
    std::vector<std::thread> threads_;
};

}  // namespace holdfast::stages
