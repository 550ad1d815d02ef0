// Payments between ledgers arrive because of a relayer alone, and it asks no more than it needs.
#include "links/relayer.h"

#include <gtest/gtest.h>

#include "ledger/bundle_logs.h"
#include "ledger/queries/link_proof.h"
#include "ledger/testing/mined_ledger.h"
#include "links/testing/relayed_ledgers.h"

namespace holdfast::links {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::BundleStatus;
using ledger::testing::account_address;
using ledger::testing::ether;

std::string text_of(const std::vector<Problem>& problems) {
    std::string text;
    for (const Problem& one : problems) text += one.where + ": " + describe(one.error) + "\n";
    return text;
}

class RelayerTest : public ::testing::Test {
  protected:
    RelayerTest() : queries(2) {
        for (uint64_t i = 0; i < 2; ++i)
            all.push_back(std::make_unique<TestLedger>(make_ledger(2000 + i)));
        EXPECT_EQ(all[0]->admit(*all[1]), "");
        EXPECT_EQ(all[1]->admit(*all[0]), "");
    }
    Ledgers ledgers(std::string own = {}) {
        std::vector<Ledgers::Connector> places;
        for (size_t i = 0; i < all.size(); ++i)
            places.push_back(place_of(std::string(1, static_cast<char>('a' + i)), *all[i],
                                      relayer_key, queries[i]));
        return Ledgers(std::move(places), std::move(own));
    }
    static uint64_t time_of(TestLedger& ledger) {
        return ledger.chain.ledger().head_block().header.timestamp;
    }
    Hash32 begin_payment(uint64_t within_s = 3600) {
        const chain::Bundle bundle{.deadline = time_of(*all[0]) + within_s,
                                   .salt = ++salt,
                                   .moves = {{.from_ledger = all[0]->id,
                                              .from = account_address(payer),
                                              .to_ledger = all[1]->id,
                                              .to = account_address(payer),
                                              .asset = all[0]->id,
                                              .amount = ether}}};
        EXPECT_EQ(all[0]->call(payer, ledger::encode_begin(bundle)), "");
        return bundle.name();
    }
    /// So many rounds, a second apart. Returns the last one.
    Relayer::Round relay(Relayer& relayer, int rounds) {
        Relayer::Round last;
        while (rounds-- > 0) {
            last = relayer.relay(now += 1s);
            EXPECT_EQ(text_of(last.problems), "");
        }
        return last;
    }
    U256 arrived() {
        return all[1]->call_view(ledger::encode_balance_of(all[0]->id, account_address(payer)));
    }

    std::vector<std::unique_ptr<TestLedger>> all;
    std::vector<QueryCounts> queries;
    Instant now{1h};
    uint64_t salt = 0;
};

TEST_F(RelayerTest, FinishesAPaymentAndHasItForgottenAfterItsDeadline) {
    Ledgers between = ledgers();
    Relayer relayer(between);
    const Hash32 early = begin_payment(60);
    relay(relayer, 1);
    const Hash32 late = begin_payment(60);  // found by what is new
    relay(relayer, 6);
    for (const Hash32& bundle : {early, late}) {
        EXPECT_EQ(all[0]->status(bundle), BundleStatus::committed);
        EXPECT_EQ(all[1]->status(bundle), BundleStatus::committed);
    }
    EXPECT_EQ(arrived(), ether * U256(2));
    for (const auto& ledger : all) ledger->pass(100);
    now += 60s;
    EXPECT_GT(relay(relayer, 1).sent, 0U);
    EXPECT_EQ(relay(relayer, 2).open, 0U);
    for (const Hash32& bundle : {early, late})
        EXPECT_EQ(all[0]->status(bundle), BundleStatus::unknown);
    EXPECT_EQ(all[0]->slot(ledger::open_count_slot()), U256{});
    EXPECT_EQ(all[1]->slot(ledger::open_count_slot()), U256{});
}

// Every step names the moves, so without them not even the payer could get the money back.
TEST_F(RelayerTest, FinishesPaymentsWhoseBlocksWereDeletedBeforeItStarted) {
    const auto prune = [this] { all[0]->chain.ledger().prune(all[0]->chain.ledger().head()); };
    // First with more blocks than open bundles, then with fewer.
    for (int round = 0; round < 2; ++round) {
        for (int i = 0; i < 2; ++i) begin_payment(60);
        all[0]->pass(0);
        prune();
    }
    Ledgers between = ledgers();
    Relayer relayer(between);
    relay(relayer, 6);
    EXPECT_EQ(arrived(), ether * U256(4));

    const auto open = ledger::open_bundles(all[0]->chain.reader(), 0, 4);
    for (const auto& ledger : all) ledger->pass(100);
    now += 60s;
    relay(relayer, 3);
    prune();
    ASSERT_EQ(open.size(), 4U);
    for (const ledger::OpenBundle& one : open)
        EXPECT_FALSE(ledger::kept_bundle(all[0]->chain.reader(), one.name)) << "it is cleared";
}

TEST_F(RelayerTest, QueriesNothingAboutPaymentsThatOnlyWaitForTheirDeadline) {
    Ledgers between = ledgers();
    Relayer relayer(between);
    for (int i = 0; i < 20; ++i) begin_payment();
    relay(relayer, 8);
    queries.assign(2, {});
    EXPECT_EQ(relay(relayer, 120).open, 0U);
    EXPECT_EQ(queries[0].reports + queries[1].reports, 0U);
    begin_payment();
    relay(relayer, 5);
    EXPECT_LT(queries[0].reports, 10U) << "only the new one is asked about";

    // Another one that starts now reads each of them once.
    Ledgers again = ledgers();
    Relayer next(again);
    relay(next, 2);
    queries.assign(2, {});
    relay(next, 50);
    EXPECT_EQ(queries[0].reports + queries[1].reports, 0U);
}

TEST_F(RelayerTest, QueriesEachLedgerAsOftenHoweverManyThereAre) {
    for (uint64_t i = 2; i < 8; ++i) {
        all.push_back(std::make_unique<TestLedger>(make_ledger(2000 + i)));
        for (uint64_t other = 0; other < i; ++other) {
            EXPECT_EQ(all[i]->admit(*all[other]), "");
            EXPECT_EQ(all[other]->admit(*all[i]), "");
        }
    }
    queries.resize(all.size());
    Ledgers between = ledgers();
    Relayer relayer(between);
    relay(relayer, 1);
    queries.assign(all.size(), {});
    relay(relayer, 60);
    for (const QueryCounts& one : queries) EXPECT_LE(one.links, 4U);
}

TEST_F(RelayerTest, LeavesOthersTheirTime) {
    const Hash32 bundle = begin_payment();
    Ledgers own = ledgers("a"), foreign = ledgers("b");
    Relayer second(own, 3s), neighbour(foreign, 3s);
    relay(second, 3);
    EXPECT_EQ(all[1]->status(bundle), BundleStatus::unknown);
    relay(neighbour, 4);
    EXPECT_EQ(all[1]->status(bundle), BundleStatus::unknown)
        << "the ledger that decides has its own relayers";
    relay(second, 1);
    EXPECT_EQ(all[1]->status(bundle), BundleStatus::held);
}

TEST_F(RelayerTest, ContinuesWhenALedgerIsBack) {
    Ledgers between = ledgers();
    Relayer relayer(between);
    relay(relayer, 1);
    queries[1].is_away = true;
    const Hash32 bundle = begin_payment();
    for (int i = 0; i < 3; ++i) EXPECT_EQ(relayer.relay(now += 1s).problems.size(), 1U);
    queries[1].is_away = false;
    now += 10s;  // by then it is tried again
    relay(relayer, 5);
    EXPECT_EQ(all[1]->status(bundle), BundleStatus::committed);
}

TEST_F(RelayerTest, ClearsABundleOnALedgerThatWasAwayWhileTheOthersForgotIt) {
    Ledgers between = ledgers();
    Relayer relayer(between);
    const Hash32 bundle = begin_payment(60);
    relay(relayer, 6);
    for (const auto& ledger : all) ledger->pass(100);
    queries[1].is_away = true;
    for (int i = 0; i < 3; ++i) EXPECT_EQ(relayer.relay(now += 60s).open, 1U);
    ASSERT_EQ(all[0]->status(bundle), BundleStatus::committed) << "the other may have lost it";
    const auto open = ledger::open_bundles(all[0]->chain.reader(), 0, 1);
    ASSERT_EQ(all[0]->call(testing::payer, ledger::encode_forget(*open.at(0).bundle)), "");
    for (int i = 0; i < 3; ++i) EXPECT_EQ(relayer.relay(now += 60s).open, 1U);
    queries[1].is_away = false;
    now += 60s;
    relay(relayer, 5);
    EXPECT_EQ(all[1]->slot(ledger::open_count_slot()), U256{});
}

TEST_F(RelayerTest, WakesWhatWaitedForALedgerWhateverElseIsDone) {
    Ledgers between = ledgers();
    Relayer relayer(between);
    const Hash32 bundle = begin_payment();
    queries[1].is_away = true;
    relayer.relay(now += 1s);
    relayer.relay(now += 11s);  // there is no step to take, so it sleeps
    queries[1].is_away = false;
    now += 10s;
    relay(relayer, 5);
    EXPECT_EQ(all[1]->status(bundle), BundleStatus::committed);
}

TEST_F(RelayerTest, KeepsLedgersInformedAboutEachOthersMembers) {
    Ledgers between = ledgers();
    Relayer relayer(between);
    relay(relayer, 1);
    for (const uint64_t operated : std::initializer_list<uint64_t>{1, 2})
        all[0]->validators(operated, ledger::encode_remove_member(NodeId(3)));
    all[0]->chain.certify_all();
    const auto known = [&] {
        return followed_by(all[1]->chain.reader()).at(all[0]->id).link.members;
    };
    const ledger::LedgerView reader = all[0]->chain.reader();
    const Hash32 now_there = reader.members(reader.head())->hash();
    ASSERT_NE(known(), now_there);
    relay(relayer, 65);
    EXPECT_EQ(known(), now_there);
}

}  // namespace
}  // namespace holdfast::links
