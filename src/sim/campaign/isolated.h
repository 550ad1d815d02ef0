// Runs plans in child processes, so that a CHECK, a crash or an endless loop in production code is
// the outcome of one run, and does not end the others.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "sim/run/world.h"

namespace holdfast::sim {

using Runner = std::function<Outcome(const Plan&, const RunOptions&)>;

struct IsolationOptions {
    Runner run;  ///< usually `run_plan`
    size_t jobs = 1;
    /// Real time after which a run counts as stuck: a simulated hour takes seconds.
    std::chrono::milliseconds stuck_after = 300s;
};

struct Request {
    Plan plan;
    bool record = false;
};
struct Finished {
    Outcome outcome;
    std::optional<Recorder> recorder;  ///< if asked for; not for a run that died without a message
};

/// Each child runs one plan after another, so that it keeps its cache of signatures. A child that
/// died is replaced. Not for a process with threads, because this forks.
///
/// A run that broke a CHECK, crashed or did not end has the verdict crash, and its first violation
/// is "CHECK", "signal SIGSEGV", "exit 70", "exception" or "watchdog".
class Pool {
  public:
    explicit Pool(IsolationOptions options);
    ~Pool();
    Pool(const Pool&) = delete;
    Pool& operator=(const Pool&) = delete;

    using Next = std::function<std::optional<Request>()>;
    /// `number` counts the requests from 0. Returns false if no more runs are needed: children that
    /// still work are stopped.
    using Done = std::function<bool(size_t number, Finished finished)>;
    void run(const Next& next, const Done& done);

    Finished run_one(Request request);
    [[nodiscard]] size_t jobs() const { return options_.jobs; }
    /// The number of children started so far.
    [[nodiscard]] size_t forked() const { return forked_; }

  private:
    class Child;
    void wait_for_any();

    IsolationOptions options_;
    std::vector<std::unique_ptr<Child>> children_;
    size_t forked_ = 0;
};

}  // namespace holdfast::sim
