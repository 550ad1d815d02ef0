// Payments to and from a ledger with proof of work, whose newest blocks may be rolled back.
#include "links/work_relayer.h"

#include <gtest/gtest.h>

#include "ledger/bundle_logs.h"
#include "ledger/testing/mined_ledger.h"
#include "links/relayer.h"
#include "links/testing/relayed_ledgers.h"

namespace holdfast::links {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::BundleStatus;
using ledger::testing::account_address;
using ledger::testing::ether;

chain::Genesis make_with(chain::EngineKind engine) {
    chain::Genesis genesis = make_ledger(2100 + static_cast<uint64_t>(engine));
    genesis.engine = engine;
    genesis.pow = {.hashes = 64,
                   .hashes_min = 2,
                   .interval_ms = 1000,
                   .half_life_ms = 20'000,
                   .final_depth = 3,
                   .block_reward = {}};
    return genesis;
}

class WorkRelayerTest : public ::testing::Test {
  protected:
    WorkRelayerTest() {
        EXPECT_TRUE(mined.call(
            0, ledger::encode_admit(chain::encode_genesis(signing.chain.genesis()), {})));
        EXPECT_EQ(
            signing.call(0, ledger::encode_admit(chain::encode_genesis(mined.chain.genesis()), {})),
            "");
    }
    /// Each round a second later, with a block on both ledgers.
    void relay(Relayer& relayer, int rounds) {
        while (rounds-- > 0) {
            mined.mine();
            signing.pass(1);
            for (const Problem& one : relayer.relay(now += 1s).problems)
                ADD_FAILURE() << one.where << ": " << describe(one.error);
        }
    }
    Ledgers ledgers() {
        std::vector<Ledgers::Connector> places;
        places.push_back(place_of("signing", signing, relayer_key, queries));
        places.push_back(place_of(
            "mined", mined.chain.genesis(), [this] { return mined.chain.reader(); },
            [this](Bytes call) {
                return mined.call(relayer_key, std::move(call)) ? "" : "it was refused";
            },
            queries));
        return Ledgers(std::move(places));
    }
    chain::Bundle payment(const Hash32& from, const Hash32& to) const {
        return {.deadline = signing.chain.genesis().timestamp + 3600,
                .salt = 1,
                .moves = {{.from_ledger = from,
                           .from = account_address(payer),
                           .to_ledger = to,
                           .to = account_address(payer),
                           .asset = from,
                           .amount = ether}}};
    }

    TestLedger signing{make_with(chain::EngineKind::raft)};
    ledger::testing::MinedLedger mined{make_with(chain::EngineKind::pow)};
    QueryCounts queries;
    Instant now{1h};
};

TEST_F(WorkRelayerTest, APaymentFromWorkArrivesOnceItsBlocksAreFinal) {
    Ledgers between = ledgers();
    Relayer relayer(between);
    const chain::Bundle bundle = payment(mined.id, signing.id);
    ASSERT_TRUE(mined.call(payer, ledger::encode_begin(bundle)));
    relay(relayer, 2);
    EXPECT_EQ(signing.status(bundle.name()), BundleStatus::unknown) << "the block is not final yet";
    relay(relayer, 40);
    EXPECT_EQ(signing.status(bundle.name()), BundleStatus::committed);
    EXPECT_EQ(signing.call_view(ledger::encode_balance_of(mined.id, account_address(payer))),
              ether);
}

TEST_F(WorkRelayerTest, APaymentToWorkArrives) {
    Ledgers between = ledgers();
    Relayer relayer(between);
    const chain::Bundle bundle = payment(signing.id, mined.id);
    ASSERT_EQ(signing.call(payer, ledger::encode_begin(bundle)), "");
    relay(relayer, 40);
    EXPECT_EQ(signing.status(bundle.name()), BundleStatus::committed);
    const ledger::LedgerView reader = mined.chain.reader();
    const U256 slot =
        reader.slot(ledger::links_address(), ledger::status_slot(bundle.name()), reader.head())
            .value();
    EXPECT_EQ(ledger::decode_status(slot).status, BundleStatus::committed);
}

TEST_F(WorkRelayerTest, APaymentArrivesAfterTheHeadersOfAnAbandonedBranch) {
    ledger::testing::MinedLedger abandoned{mined.chain.genesis()};
    abandoned.mine_many(2);
    ASSERT_EQ(signing.call(payer, ledger::encode_follow_work(mined.id, encode(abandoned.run()))),
              "");
    Ledgers between = ledgers();
    Relayer relayer(between);
    const chain::Bundle bundle = payment(mined.id, signing.id);
    ASSERT_TRUE(mined.call(payer, ledger::encode_begin(bundle)));
    relay(relayer, 40);
    EXPECT_EQ(signing.status(bundle.name()), BundleStatus::committed);
}

// No step needs a proof here, so no headers are sent.
TEST_F(WorkRelayerTest, ABundleIsClearedThoughTheHeadersOfItsTimeAreUnknown) {
    Ledgers between = ledgers();
    Relayer relayer(between);
    chain::Bundle exchange = payment(mined.id, signing.id);
    exchange.moves.front().amount = {};  // so the coordinator waits for the payment to it
    exchange.moves.push_back(payment(signing.id, mined.id).moves.front());
    exchange.deadline = signing.chain.genesis().timestamp + 20;
    ASSERT_EQ(signing.call(payer, ledger::encode_refuse(exchange)), "");
    relay(relayer, 2);
    EXPECT_EQ(signing.slot(ledger::open_count_slot()), U256(1));
    relay(relayer, 40);
    EXPECT_EQ(signing.slot(ledger::open_count_slot()), U256{});
}

TEST_F(WorkRelayerTest, TheMovesOfABundleStayUntilItsEndIsFinal) {
    chain::Bundle exchange = payment(signing.id, mined.id);
    exchange.moves.push_back(payment(mined.id, signing.id).moves.front());
    exchange.deadline = signing.chain.genesis().timestamp + 5;
    ASSERT_TRUE(mined.call(payer, ledger::encode_refuse(exchange)));
    const auto is_kept_after = [&](int blocks) {
        while (blocks-- > 0) mined.mine();
        mined.chain.ledger().prune(mined.chain.ledger().head());
        return ledger::kept_bundle(mined.chain.reader(), exchange.name()).has_value();
    };
    EXPECT_TRUE(is_kept_after(10));
    ASSERT_TRUE(mined.call(payer, ledger::encode_forget(exchange)));
    EXPECT_TRUE(is_kept_after(1));
    EXPECT_FALSE(is_kept_after(10));
}

}  // namespace
}  // namespace holdfast::links
