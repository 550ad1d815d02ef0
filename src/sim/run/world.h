// One run of one plan: whole nodes on one thread, against a virtual network, virtual disks and
// virtual clocks, watched by the checkers.
#pragma once

#include <functional>
#include <span>

#include "sim/plan/observer.h"
#include "sim/plan/outcome.h"
#include "sim/plan/plan.h"

namespace holdfast::sim {

class ExternalWorld;

struct RunOptions {
    Recorder* recorder = nullptr;  ///< costs time; null: nothing is recorded
    /// Another observer in addition to the checkers: a test that measures. May be null.
    std::function<std::unique_ptr<Checker>(const RunView&)> onlooker;
    /// Called with the result so far if production code breaks one of its own rules (a CHECK). Then
    /// the process ends, so run plans in a child process to survive that.
    std::function<void(const Outcome&)> last_outcome;
    ExternalWorld* outside = nullptr;  ///< see run.h; null: the ledger is alone
};

Outcome run_plan(const Plan& plan, const RunOptions& options = {});

/// Several ledgers at once, each in a world of its own and all with one time, so that what happens
/// in one can act on another. Coverage points are those of all.
std::vector<Outcome> run_plans(std::span<const Plan> plans, const RunOptions& options = {});

}  // namespace holdfast::sim
