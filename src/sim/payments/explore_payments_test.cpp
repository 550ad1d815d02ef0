// The small bounds hold, and a broken rule comes with a shortest schedule.
#include "sim/payments/explore_payments.h"

#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "sim/payments/search.h"

namespace holdfast::sim::payments {
namespace {

constexpr uint64_t enough_states = 1'000'000;

Scenario scenario_named(std::string_view name) {
    const auto all = scenarios(ledgers_max, bundles_max);
    return all.at(static_cast<size_t>(std::ranges::find(all, name, &Scenario::name) - all.begin()));
}

Exploration search_all(const Scenario& scenario, chain::RuleSet rules = chain::newest_rules) {
    const ScenarioSetup setting(scenario, rules);
    return Search(setting).run(enough_states);
}

std::string verdict_of(const Exploration& result) {
    if (!result.violation) return result.incomplete;
    return fmt::format("{}: {}\n{}", result.violation->rule, result.violation->what,
                       fmt::join(result.violation->schedule, "\n"));
}

TEST(ExplorePayments, OneBundleOnTwoLedgersKeepsAllRules) {
    uint64_t states = 0, explored = 0;
    const Exploration result =
        explore_payments({.ledgers = 2, .bundles = 1},
                         {.on_scenario = [&](const Scenario& /*which*/, const Exploration& one) {
                             states += one.states;
                             ++explored;
                         }});
    EXPECT_EQ(verdict_of(result), "");
    EXPECT_EQ(explored, scenarios(2, 1).size());
    EXPECT_EQ(result.states, states);
}

TEST(ExplorePayments, ARingOfThreeLedgersKeepsAllRules) {
    EXPECT_EQ(verdict_of(search_all(scenario_named("A pays B, B pays C, and C pays A"))), "");
}

TEST(ExplorePayments, TwoBundlesThatCompeteKeepAllRules) {
    EXPECT_EQ(verdict_of(search_all(scenario_named("two payments of A compete for one balance"))),
              "");
}

// This is what docs/develop/linked-ledgers.md warns of, so the standard scenario excuses it.
TEST(ExplorePayments, UnderRulesSevenARestartCanPayOutWhatItsAbortReturns) {
    Scenario strict = scenario_named("A decides what B pays it, and restarts from a backup");
    strict.excuses_restart = false;
    const Exploration result = search_all(strict, {7});
    ASSERT_TRUE(result.violation);
    EXPECT_EQ(result.violation->rule, "payments-money");
    EXPECT_EQ(result.violation->what, "the payer on B and its receivers have 4 more than before");
    const std::vector<std::string>& lines = result.violation->schedule;
    ASSERT_EQ(lines.size(), 9U) << verdict_of(result);
    EXPECT_EQ(lines[1], "A: bundle 1: the payer calls begin -> preparing");
    EXPECT_EQ(lines[4], "A: the ledger restarts from its backup -> preparing");
    EXPECT_EQ(lines[8],
              "B: bundle 1: a relayer calls finish with the statement \"aborted\" of A, made "
              "before the deadline -> aborted");
}

TEST(ExplorePayments, UnderRulesFiveARestartCreatesMoneyBetweenOtherLedgers) {
    const Exploration result =
        search_all(scenario_named("A decides what B pays C, and restarts from a backup"), {5});
    ASSERT_TRUE(result.violation);
    EXPECT_EQ(result.violation->rule, "payments-money") << verdict_of(result);
}

TEST(ExplorePayments, AReceiverThatRestartsCanLoseAPayment) {
    Scenario strict = scenario_named("A pays B, which restarts from a backup");
    strict.excuses_restart = false;
    const Exploration result = search_all(strict);
    ASSERT_TRUE(result.violation);
    EXPECT_EQ(result.violation->what, "all is over, and 3 of the payer on A arrived nowhere");
}

TEST(ExplorePayments, ABundleThatNeverCommitsIsReported) {
    Scenario poor = scenario_named("B has too little for an exchange");
    poor.deals.front().can_commit = true;
    const Exploration result = search_all(poor);
    ASSERT_TRUE(result.violation);
    EXPECT_EQ(result.violation->rule, "payments-possible");
}

TEST(ExplorePayments, ALimitOrBadBoundsGiveNoVerdict) {
    const Exploration stopped = explore_payments({.states_max = 100});
    EXPECT_EQ(verdict_of(stopped), "\"A pays B\" has more states than the limit allows");
    EXPECT_LT(stopped.states, 200U);
    for (const PaymentBounds& bad :
         {PaymentBounds{.ledgers = 1}, PaymentBounds{.ledgers = 4}, PaymentBounds{.bundles = 0},
          PaymentBounds{.bundles = 3}, PaymentBounds{.rules = {4}}}) {
        const Exploration refused = explore_payments(bad);
        EXPECT_NE(refused.incomplete, "");
        EXPECT_EQ(refused.states, 0U);
    }
}

TEST(ExplorePaymentsDeathTest, AFailedCheckIsReportedBeforeTheProcessEnds) {
    const PaymentReports reports{
        .on_scenario = [](const Scenario& /*which*/,
                          const Exploration& /*one*/) { fatal("of this test"); },
        .on_failed_check =
            [](const Exploration& last) { fmt::print(stderr, "got {}", verdict_of(last)); }};
    EXPECT_DEATH(explore_payments({}, reports), "got CHECK: fatal: of this test");
}

}  // namespace
}  // namespace holdfast::sim::payments
