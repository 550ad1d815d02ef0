// A run as steps of a specification: see README.md. Writing them only observes, and judges nothing.
#pragma once

#include "sim/campaign/isolated.h"

namespace holdfast::sim {

struct SpecTraceOptions {
    /// True: the runner runs linked ledgers, and the steps are those of bundles.qnt. False: it runs
    /// one ledger with the engine bft, and they are those of simplex.qnt.
    bool is_linked = false;
    /// The command that repeats the run of a seed.
    std::function<std::string(uint64_t seed)> command;
    /// Called at the end of a run, also if a checker or a CHECK ends it. Not called for a run that
    /// the specification does not describe.
    std::function<void(uint64_t seed, const std::string& text)> save;
    size_t steps_max = 1'000'000;  ///< the file of a longer run ends there, and says so
};

/// Runs plans as `run` does, and writes their steps.
Runner writing_steps(Runner run, SpecTraceOptions options);

}  // namespace holdfast::sim
