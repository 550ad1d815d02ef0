// One scenario after the other, until one has no good result.
#include "sim/payments/explore_payments.h"

#include <fmt/format.h>

#include "base/check.h"
#include "crypto/signature_cache.h"
#include "sim/payments/search.h"

namespace holdfast::sim {
namespace {

/// What a failing CHECK belongs to.
struct Running {
    const PaymentReports* reports = nullptr;
    const Exploration* so_far = nullptr;
    payments::Search* search = nullptr;  ///< null while the ledgers are set up
};
Running running;

Exploration sum_of(const Exploration& so_far, Exploration last) {
    last.states += so_far.states;
    last.part_states += so_far.part_states;
    last.steps += so_far.steps;
    return last;
}

void report_failed_check(std::string_view message) {
    set_fatal_handler(nullptr);
    Exploration last{.violation = Counterexample{.kind = Counterexample::Kind::check,
                                                 .rule = "CHECK",
                                                 .what = std::string(message)}};
    if (running.search != nullptr) last = running.search->failed_check(message);
    running.reports->on_failed_check(sum_of(*running.so_far, std::move(last)));
}

std::string problem_with(const PaymentBounds& bounds) {
    if (bounds.ledgers < payments::ledgers_min || bounds.ledgers > payments::ledgers_max)
        return fmt::format("payments are explored with {} to {} ledgers, not {}",
                           payments::ledgers_min, payments::ledgers_max, bounds.ledgers);
    if (bounds.bundles == 0 || bounds.bundles > payments::bundles_max)
        return fmt::format("payments are explored with 1 to {} bundles, not {}",
                           payments::bundles_max, bounds.bundles);
    if (!bounds.rules.links_ledgers() || bounds.rules > chain::newest_rules)
        return fmt::format("this program has no links under rules {}", bounds.rules.number);
    return "";
}

}  // namespace

Exploration explore_payments(const PaymentBounds& bounds, const PaymentReports& reports) {
    Exploration all{.incomplete = problem_with(bounds)};
    if (!all.incomplete.empty()) return all;
    crypto::enable_signature_cache();
    running = {.reports = &reports, .so_far = &all};
    if (reports.on_failed_check) set_fatal_handler(report_failed_check);
    for (const payments::Scenario& scenario : payments::scenarios(bounds.ledgers, bounds.bundles)) {
        const payments::ScenarioSetup setting(scenario, bounds.rules);
        payments::Search search(setting);
        running.search = &search;
        Exploration one = search.run(bounds.states_max);
        running.search = nullptr;
        if (reports.on_scenario) reports.on_scenario(scenario, one);
        all = sum_of(all, std::move(one));
        if (all.violation || !all.incomplete.empty()) break;
    }
    if (reports.on_failed_check) set_fatal_handler(nullptr);
    running = {};
    return all;
}

}  // namespace holdfast::sim
