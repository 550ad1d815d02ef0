// Tries every schedule of payments between ledgers, on the production links contract: see the
// README for the steps, the rules, and what a good result does not prove.
#pragma once

#include <functional>

#include "chain/rule_set.h"
#include "sim/explore/exploration.h"
#include "sim/payments/scenarios.h"

namespace holdfast::sim {

struct PaymentBounds {
    /// All scenarios with at most so many are explored. For the limits, see scenarios.h.
    uint64_t ledgers = 2;
    uint64_t bundles = 1;
    uint64_t states_max = 50'000'000;  ///< of one scenario; a state takes some 40 bytes
    chain::RuleSet rules = chain::newest_rules;
};

struct PaymentReports {
    /// After each scenario, with the figures of that one alone.
    std::function<void(const payments::Scenario&, const Exploration&)> on_scenario;
    /// A CHECK has failed, and this is the result. The process aborts if the function returns.
    std::function<void(const Exploration&)> on_failed_check;
};

/// Bounds that are out of range give an incomplete result.
Exploration explore_payments(const PaymentBounds& bounds, const PaymentReports& reports = {});

}  // namespace holdfast::sim
