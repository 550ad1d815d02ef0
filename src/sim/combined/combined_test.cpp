// A sample of what `./test --long combinations` runs: each engine, with and without a private
// ledger, and with proposals, observers and tokens.
#include <gtest/gtest.h>

#include "sim/combined/aspects.h"
#include "sim/combined/combined_run.h"

namespace holdfast::sim {
namespace {

class Combination : public ::testing::TestWithParam<uint64_t> {};

TEST_P(Combination, BreaksNoRule) {
    const Outcome outcome = run_combination(GetParam());
    for (const Violation& one : outcome.violations)
        ADD_FAILURE() << one.checker << ": " << one.what;
    EXPECT_FALSE(outcome.coverage.empty());
    EXPECT_GT(outcome.transfers_acknowledged, 100U);
}
INSTANTIATE_TEST_SUITE_P(Seeds, Combination,
                         ::testing::Values(1U, 2U, 3U, 5U, 6U, 7U, 8U, 11U, 12U, 52U));

void expect_no_violation_in(uint64_t seed, std::initializer_list<const char*> situations) {
    const Outcome outcome = run_combination(seed);
    for (const Violation& one : outcome.violations)
        ADD_FAILURE() << one.checker << ": " << one.what;
    for (const char* situation : situations)
        EXPECT_TRUE(outcome.faults.contains(situation)) << situation;
}

TEST(Vaults, AreExactAfterARestartHasDiscardedOne) {
    expect_no_violation_in(9, {"vault lost with its deposits", "NFT proof replayed", "NFT repaid"});
}

TEST(Vaults, AreExactAfterRepeatedTransfers) {
    expect_no_violation_in(4, {"money wrapped", "NFT proof replayed", "repeated transfer refused"});
}

TEST(Vaults, AreExactWhileAnNftHasTwoOwners) {
    expect_no_violation_in(19, {"NFT with two owners", "NFT repaid"});
}

class Governance : public ::testing::TestWithParam<uint64_t> {};

TEST_P(Governance, BreaksNoRuleDespiteReplaysAndLies) {
    expect_no_violation_in(
        GetParam(), {"proposal passed", "answer replayed for another proposal", "observer admitted",
                     "forged block", "forged engine message"});
}
INSTANTIATE_TEST_SUITE_P(Seeds, Governance, ::testing::Values(13U, 17U, 21U));

TEST(Responses, CountAgainAfterAPrivateLedgerHasLostTheirBlock) {
    expect_no_violation_in(68, {"recovery", "answer lost with its block", "answer changed"});
}

TEST(Releases, BringAPaymentThatAListMustSkip) {
    expect_no_violation_in(272, {"listed payment is not awaited", "releases"});
}

TEST(PrivateNodes, ContinueWhenTheOnlyNodeWithAllBlocksHasSkippedSome) {
    expect_no_violation_in(464, {"old post taken from a backup"});
}

TEST(Pairs, AreMissedUntilBothHaveMet) {
    RunCoverage together;
    for (const Aspect one : {Aspect::links, Aspect::pruning, Aspect::restart}) together.set(one);
    std::set<std::string> coverage;
    cover_pairs(together, coverage);
    EXPECT_EQ(coverage, (std::set<std::string>{"links with pruning", "links with restart",
                                               "pruning with restart"}));
    std::map<std::string, uint64_t> seeds;
    for (const std::string& point : coverage) seeds[point] = 7;
    EXPECT_EQ(missed_pairs(seeds).size(), aspect_count * (aspect_count - 1) / 2 - 3);
    EXPECT_TRUE(table_of_pairs(seeds).contains("| pruning | 7 | **0** |"));
}

}  // namespace
}  // namespace holdfast::sim
