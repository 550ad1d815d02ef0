// Extends the index as the ledger grows, on a thread of lower priority than all others.
#pragma once

#include <condition_variable>
#include <functional>
#include <thread>

#include "base/log.h"
#include "base/mutex.h"
#include "log_index/log_index.h"

namespace holdfast::log_index {

class Follower {
  public:
    /// `read` returns the present ledger, on any thread. `index` and `read` outlive this.
    Follower(LogIndex& index, std::function<ledger::LedgerView()> read, Logger logger);

  private:
    void run(const std::stop_token& stop);
    Status follow(const std::stop_token& stop);

    LogIndex& index_;
    std::function<ledger::LedgerView()> read_;
    Logger logger_;
    Mutex mutex_;  ///< guards nothing: a wait needs one
    std::condition_variable_any waiting_;
    std::jthread thread_;  ///< ends before the rest of this
};

}  // namespace holdfast::log_index
