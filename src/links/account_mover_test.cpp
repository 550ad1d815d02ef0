// Money of accounts that are spread over several ledgers ends where its owner belongs.
#include "links/account_mover.h"

#include <gtest/gtest.h>

#include "ledger/testing/spread_ledgers.h"
#include "links/relayer.h"
#include "links/testing/restarting_ledger.h"

namespace holdfast::links {
namespace {

using testing::QueryCounts;

class AccountMoverTest : public ledger::testing::HomesTest {
  protected:
    AccountMoverTest() : queries(parts.size()) {
        for (size_t i = 0; i < parts.size(); ++i)
            places.push_back(testing::place_of(std::to_string(i), *parts[i], mover, queries[i]));
    }
    size_t misplaced() {
        size_t count = 0;
        for (const auto& part : parts) count += misplaced_accounts(*part).size();
        return count;
    }
    chain::Bundle choice(uint64_t owner, size_t from, size_t to) {
        return homeward_bundle(*parts[from], {.account = ledger::testing::account_address(owner),
                                              .balance = {},
                                              .home = parts[to]->id});
    }

    std::vector<QueryCounts> queries;
    std::vector<Ledgers::Connector> places;
    Instant now{1h};
};

TEST_F(AccountMoverTest, MovesEachAccountToItsLedger) {
    const U256 before = money_of_all();
    spread_all({1, 1, 1});
    ASSERT_GT(misplaced(), 0U);
    Ledgers between(places);
    AccountMover moves(between, seed());
    Relayer relayer(between);
    const AccountMover::Round first = moves.move(now);
    EXPECT_TRUE(first.is_spread);
    EXPECT_GT(first.moved, 0U);
    for (int i = 0; i < 12; ++i) {
        for (const Problem& one : relayer.relay(now += 1s).problems)
            ADD_FAILURE() << one.where << ": " << describe(one.error);
        moves.move(now);
    }
    EXPECT_EQ(misplaced(), 0U);
    EXPECT_EQ(money_of_all(), before);
    EXPECT_EQ(moves.move(now += 10s).misplaced, 0U);
}

TEST_F(AccountMoverTest, NamesTheLedgerThatHasFailedAndKeepsTheOthers) {
    spread_all({1, 1, 1});
    Ledgers between(places);
    AccountMover moves(between, seed());
    queries[1].fails_to_read_accounts = true;
    const AccountMover::Round round = moves.move(now);
    ASSERT_FALSE(round.problems.empty());
    for (const Problem& one : round.problems) EXPECT_EQ(one.where, "1") << describe(one.error);
    EXPECT_NE(between.find(parts[0]->id), nullptr);
}

TEST_F(AccountMoverTest, MovesItsOwnMoneyOnlyFromOrToItsOwnLedger) {
    spread_all({1, 1, 1});
    const uint64_t sender = account_of_part(1);
    places[0] = testing::place_of("0", *parts[0], sender, queries[0]);
    const auto backup = env::copy_of(*parts[0]->chain.store);
    for (const std::string own : {"0", "1", "2"}) {
        Ledgers between(places, own);
        AccountMover moves(between, seed());
        for (int i = 0; i < 2; ++i) moves.move(now += neighbours_wait);
        EXPECT_EQ(misplaced(), own == "2" ? 1U : 0U) << own;
        parts[0]->chain.restart_from_copy(env::copy_of(*backup));
    }
}

TEST_F(AccountMoverTest, BelievesNoOtherNodeAboutItsOwnLedger) {
    spread_all({1, 1, 1});
    QueryCounts of_twin;
    places.push_back(testing::place_of("twin", *parts[0], mover, of_twin));
    Ledgers between(places, "0");
    std::vector<Problem> problems;
    between.connect(now, problems);
    EXPECT_TRUE(problems.empty()) << "all parts may have the same list of ledgers";
    queries[0].is_away = true;
    AccountMover moves(between, seed());
    for (int i = 0; i < 3; ++i) EXPECT_EQ(moves.move(now += 1min).moved, 0U);
}

TEST_F(AccountMoverTest, LeavesItsOwnMoneyWhereItPaysForGas) {
    spread_all({1, 1, 1});
    places[0] = testing::place_of("0", *parts[0], account_of_part(1), queries[0]);
    queries[0].reports_a_fee = true;
    Ledgers between(places);
    EXPECT_EQ(AccountMover(between, seed()).move(now).misplaced, 0U);
    EXPECT_EQ(misplaced(), 1U);
}

TEST_F(AccountMoverTest, ReadsAllBlocksAgainAfterARestartFromABackup) {
    spread_all({1, 1, 1});
    const size_t all = misplaced();
    ledger::testing::TestChain& first = parts[0]->chain;
    const auto backup = env::copy_of(*first.store);
    Ledgers between(places);
    AccountMover moves(between, seed());
    Relayer relayer(between);
    ASSERT_EQ(moves.move(now).moved, all);
    for (int i = 0; i < 3; ++i) moves.move(now += 10s);
    testing::restart_from(first, backup, 1);
    first.execute({});
    first.certify_head();
    ASSERT_EQ(misplaced(), all);
    for (int i = 0; i < 12; ++i) {
        relayer.relay(now += 61s);
        moves.move(now);
    }
    EXPECT_EQ(misplaced(), 0U);
}

TEST_F(AccountMoverTest, ReportsAnAccountThatTwoPartsSendToEachOther) {
    spread_all({1, 1, 1});
    bring_all_home();
    const uint64_t owner = account_of_part(0);
    ledger::testing::TestChain& second = parts[1]->chain;
    const auto backup = env::copy_of(*second.store);
    const chain::Bundle lost = choice(owner, 0, 1);
    ASSERT_EQ(parts[0]->call(owner, ledger::encode_begin(lost)), "");
    ASSERT_EQ(relay_bundle(lost), "");
    testing::restart_from(second, backup, 1);
    Ledgers between(places);
    AccountMover moves(between, seed());
    EXPECT_TRUE(moves.move(now).problems.empty()) << "the other part may only be late";
    const AccountMover::Round later = moves.move(now += 1min);
    EXPECT_EQ(later.moved, 0U);
    ASSERT_EQ(later.problems.size(), 1U);
    EXPECT_EQ(later.problems.front().error.code, errc::no_home);

    ASSERT_EQ(parts[1]->call(owner, ledger::encode_begin(choice(owner, 1, 1))), "");
    const AccountMover::Round repaired = moves.move(now += 1s);
    EXPECT_TRUE(repaired.problems.empty());
    EXPECT_EQ(repaired.moved, 1U);
}

TEST_F(AccountMoverTest, ForwardsMoneyButNotInACircleOfThreeParts) {
    spread_all({1, 1, 1});
    bring_all_home();
    const uint64_t owner = account_of_part(0);
    ledger::testing::TestChain& third = parts[2]->chain;
    const auto backup = env::copy_of(*third.store);
    for (const size_t from : {0U, 1U}) {
        const chain::Bundle next = choice(owner, from, from + 1);
        ASSERT_EQ(parts[from]->call(owner, ledger::encode_begin(next)), "");
        ASSERT_EQ(relay_bundle(next), "");
    }
    testing::restart_from(third, backup, 1);
    Ledgers between(places);
    AccountMover moves(between, seed());
    EXPECT_EQ(moves.move(now).moved, 0U);
    EXPECT_EQ(moves.move(now += 1min).problems.size(), 1U);

    ASSERT_EQ(parts[2]->call(owner, ledger::encode_begin(choice(owner, 2, 2))), "");
    EXPECT_EQ(moves.move(now += 1s).moved, 1U);
}

TEST_F(AccountMoverTest, LeavesOthersTheirTimeAndWaitsForLedgersThatAreAway) {
    spread_all({1, 1, 1});
    const size_t all = misplaced();
    for (size_t i = 1; i < queries.size(); ++i) queries[i].is_away = true;
    Ledgers between(places);
    AccountMover moves(between, seed(), 5s);
    EXPECT_EQ(moves.move(now).moved, 0U);
    EXPECT_EQ(moves.move(now += 6s).moved, 0U) << "no money is held for a ledger that is away";
    for (QueryCounts& one : queries) one.is_away = false;
    EXPECT_EQ(moves.move(now += 1s).moved, all);
}

}  // namespace
}  // namespace holdfast::links
