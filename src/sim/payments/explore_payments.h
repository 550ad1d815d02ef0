// Tries every schedule of payments between ledgers, on the production links contract: see the
// README for the steps, the rules, and what a good result does not prove.
#pragma once

#include <functional>

#include "sim/explore/explore.h"
#include "sim/payments/scenarios.h"

namespace holdfast::sim {

struct PaymentReports {
    /// After each scenario, with the figures of that one alone.
    std::function<void(const payments::Scenario&, const Exploration&)> on_scenario;
    /// A CHECK has failed, and this is the result. The process aborts if the function returns.
    std::function<void(const Exploration&)> on_failed_check;
};

/// Bounds that are out of range give an incomplete result.
Exploration explore_payments(const PaymentBounds& bounds, const PaymentReports& reports = {});

}  // namespace holdfast::sim
