// Each step of a payment goes wrong once, in each way, and then many at once. One relayer that
// never restarts, unless that is the mishap, still finishes it: all is paid once, or all is
// returned.
#include "ledger/testing/mined_ledger.h"
#include "links/testing/stories.h"

namespace holdfast::links::lost_steps {
namespace {

using chain::BundleStatus;
using ledger::testing::account_address;
using ledger::testing::ether;
using testing::LossyLedgers;
using testing::Mishap;
using testing::TestLedger;

constexpr uint64_t ann = 6, ben = 7, within_s = 3600;

chain::Move move_of(const Hash32& from, const Hash32& to, uint64_t ethers) {
    return {.from_ledger = from,
            .from = account_address(ann),
            .to_ledger = to,
            .to = account_address(ben),
            .asset = from,
            .amount = ether * U256(ethers)};
}

U256 slot_at(const ledger::testing::TestChain& chain, const Hash32& key) {
    return ledger::links_slots(chain.reader())(key);
}

U256 tokens_at(const ledger::testing::TestChain& chain, const Hash32& asset) {
    return slot_at(chain, ledger::token_slot(asset, account_address(ben)));
}

/// Three ledgers pay each other in a circle. Bank and shop do not know each other yet, and the bank
/// has changed its members twice since the coordinator heard of it.
struct Circle {
    Circle() {
        for (TestLedger* one : {&first, &bank, &shop}) world.add(one->chain);
        for (TestLedger* one : {&bank, &shop}) {
            EXPECT_EQ(first.admit(*one), "");
            EXPECT_EQ(one->admit(first), "");
        }
        for (const uint64_t leaving : {3U, 2U})
            for (const uint64_t by : {1U, 2U})
                bank.validators(by, ledger::encode_remove_member(NodeId(leaving)));
        bank.chain.certify_all();
    }
    void begin(std::initializer_list<TestLedger*> agreeing) {
        world.round();  // the relayer runs before the payment
        for (TestLedger* one : agreeing)
            EXPECT_EQ(one->call(ann, ledger::encode_agree(bundle.name())), "");
        EXPECT_EQ(first.call(ann, ledger::encode_begin(bundle)), "");
    }
    /// Only the ledgers' time passes: the relayer's clock is far behind then.
    void end() {
        for (TestLedger* one : {&first, &bank, &shop}) one->pass(2 * within_s);
        EXPECT_TRUE(world.run_until(timeout_s, [this] {
            return std::ranges::all_of(std::array{&first, &bank, &shop}, [](TestLedger* one) {
                return one->slot(ledger::open_count_slot()).is_zero();
            });
        })) << "all ledgers forget it";
    }
    void expect_paid(uint64_t times) {
        const auto expect = [&](TestLedger& from, TestLedger& to, uint64_t ethers) {
            EXPECT_EQ(tokens_at(to.chain, from.id), ether * U256(ethers * times));
            EXPECT_EQ(from.balance(ledger::links_address()), ether * U256(ethers * times));
            EXPECT_EQ(from.balance(account_address(ann)), ether * U256(1000 - ethers * times));
        };
        expect(first, bank, 1);
        expect(bank, shop, 2);
        expect(shop, first, 3);
    }
    void play() {
        begin({&bank, &shop});
        EXPECT_TRUE(world.run_until(timeout_s, [this] {
            return !tokens_at(shop.chain, bank.id).is_zero() &&
                   !tokens_at(bank.chain, first.id).is_zero();
        })) << "the money arrives";
        end();
        expect_paid(1);
        EXPECT_NE(first.call(ann, ledger::encode_begin(bundle)), "") << "it cannot happen twice";
    }

    TestLedger first{testing::make_ledger(2200)}, bank{testing::make_ledger(2201)},
        shop{testing::make_ledger(2202)};
    chain::Bundle bundle{.deadline = first.chain.genesis().timestamp + within_s,
                         .salt = 1,
                         .moves = {move_of(first.id, bank.id, 1), move_of(bank.id, shop.id, 2),
                                   move_of(shop.id, first.id, 3)}};
    LossyLedgers world;
    uint64_t timeout_s = 50;
};

/// The payer at the shop never agrees, so what the others hold must come back.
struct BrokenCircle : Circle {
    void play() {
        begin({&bank});
        EXPECT_TRUE(world.run_until(
            timeout_s, [this] { return bank.status(bundle.name()) == BundleStatus::held; }));
        end();
        expect_paid(0);
    }
};

chain::Genesis mined_genesis() {
    chain::Genesis genesis = testing::make_ledger(2204);
    genesis.engine = chain::EngineKind::pow;
    genesis.pow = {.hashes = 8,
                   .hashes_min = 2,
                   .interval_ms = 1000,
                   .half_life_ms = 20'000,
                   .final_depth = 2,
                   .block_reward = {}};
    return genesis;
}

/// An exchange with a ledger that has proof of work, and whose headers may be lost too.
template <bool WorkDecides>
struct ExchangeWithWork {
    void play() {
        world.add(signing.chain);
        world.add(mined.chain, [this](auto transactions) { mined.mine(std::move(transactions)); });
        world.each_second = [this] {
            mined.mine();
            signing.pass(1);
        };
        const auto admit = [](const auto& other) {
            return ledger::encode_admit(chain::encode_genesis(other.chain.genesis()), {});
        };
        EXPECT_TRUE(mined.call(0, admit(signing)));
        EXPECT_EQ(signing.call(0, admit(mined)), "");
        for (const uint64_t by : {1U, 2U})
            signing.validators(by, ledger::encode_remove_member(NodeId(3)));
        signing.chain.certify_all();
        chain::Bundle bundle{
            .deadline = signing.chain.genesis().timestamp + within_s,
            .salt = 1,
            .moves = {move_of(signing.id, mined.id, 1), move_of(mined.id, signing.id, 2)}};
        if (WorkDecides) std::ranges::reverse(bundle.moves);
        const Bytes begin = ledger::encode_begin(bundle),
                    agree = ledger::encode_agree(bundle.name());
        EXPECT_TRUE(mined.call(ann, WorkDecides ? begin : agree));
        EXPECT_EQ(signing.call(ann, WorkDecides ? agree : begin), "");
        EXPECT_TRUE(world.run_until(timeout_s, [this] {
            return tokens_at(mined.chain, signing.id) == ether &&
                   tokens_at(signing.chain, mined.id) == ether * U256(2);
        }));
    }

    TestLedger signing{testing::make_ledger(2203)};
    ledger::testing::MinedLedger mined{mined_genesis()};
    LossyLedgers world;
    uint64_t timeout_s = 70;
};

constexpr std::array worst_mishaps{Mishap::lost, Mishap::late, Mishap::restart};

TEST(LostSteps, APaymentArrivesOnceWhicheverCallGoesWrong) {
    testing::with_each_call_going_wrong<Circle>();
}

TEST(LostSteps, HeldMoneyReturnsWhicheverCallGoesWrong) {
    testing::with_each_call_going_wrong<BrokenCircle>(worst_mishaps);
}

TEST(LostSteps, AnExchangeWithProofOfWorkEndsWhicheverCallGoesWrong) {
    testing::with_each_call_going_wrong<ExchangeWithWork<true>>(worst_mishaps);
    testing::with_each_call_going_wrong<ExchangeWithWork<false>>(worst_mishaps);
}

TEST(LostSteps, APaymentArrivesOnceWhicheverRequestGetsNoResponse) {
    constexpr size_t at_once = 5;  // so many questions fail in one run, far apart
    Circle plain;
    plain.play();
    const size_t part = plain.world.queries / at_once + 1;
    for (size_t query = 0; query < part && !HasFailure(); ++query) {
        SCOPED_TRACE(query);
        Circle story;
        story.timeout_s *= at_once;
        story.world.loses_response = [&](size_t one) {
            return one < plain.world.queries && one % part == query;
        };
        story.play();
    }
}

// Not only once: a relayer never gives up.
TEST(LostSteps, EachCallIsLostSeveralTimes) {
    Circle story;
    story.timeout_s = 400;
    story.world.mishap_of = [&story](size_t) {
        return story.world.now.time_since_epoch() % 40s < 32s ? Mishap::lost : Mishap::none;
    };
    story.play();
}

TEST(LostSteps, PaymentsEndInStorms) {
    testing::in_storms<Circle>(8);
    testing::in_storms<BrokenCircle>(6);
    testing::in_storms<ExchangeWithWork<true>>(3);
    testing::in_storms<ExchangeWithWork<false>>(3);
}

/// Payments of one wei, many in a block.
class ManyPayments : public ::testing::Test {
  protected:
    ManyPayments() {
        EXPECT_EQ(from.admit(to), "");
        EXPECT_EQ(to.admit(from), "");
        world.add(from.chain);
        world.add(to.chain);
    }
    void begin(size_t count) {
        constexpr size_t in_a_block = 100;
        for (std::vector<Bytes> calls; count > 0; calls.clear()) {
            for (; count > 0 && calls.size() < in_a_block; --count) {
                chain::Bundle bundle{.deadline = from.chain.genesis().timestamp + within_s,
                                     .salt = names.size(),
                                     .moves = {move_of(from.id, to.id, 0)}};
                bundle.moves[0].amount = U256(1);
                names.insert(bundle.name());
                calls.push_back(ledger::encode_begin(bundle));
            }
            from.chain.ledger().execute(
                from.chain.payload(testing::links_calls(from.chain, ann, calls)));
        }
        ASSERT_EQ(from.slot(ledger::open_count_slot()), U256(names.size()));
    }
    bool have_arrived(uint64_t seconds) {
        return world.run_until(
            seconds, [this] { return tokens_at(to.chain, from.id) == U256(names.size()); });
    }

    TestLedger from{testing::make_ledger(2205)}, to{testing::make_ledger(2206)};
    LossyLedgers world;
    std::set<Hash32> names;
};

TEST_F(ManyPayments, AreAllListedOverSeveralPages) {
    begin(4200);
    testing::QueryCounts queries;
    const auto ledger = testing::place_of("from", from, 0, queries).connect().value();
    const auto is_known = [](const Hash32& name) { return name.bytes[0] < 64; };
    for (const bool knows_some : {false, true}) {
        std::set<Hash32> expected = names, found;
        if (knows_some) std::erase_if(expected, is_known);
        const auto open =
            ledger->open_bundles([&](const Hash32& name) { return knows_some && is_known(name); });
        for (const auto& [name, bundle] : open.value()) found.insert(bundle.name());
        EXPECT_TRUE(found == expected) << found.size() << " of " << expected.size();
    }
}

TEST_F(ManyPayments, AreFoundThoughManyBlocksCameBetweenTwoRounds) {
    world.round();
    for (int pauses = 0; pauses < 2; ++pauses) {
        begin(2);
        for (int i = 0; i < 1100; ++i) from.pass(0);
        EXPECT_TRUE(have_arrived(40));
    }
}

// Each call costs the relayer money.
TEST_F(ManyPayments, AreSentAgainEveryFewSecondsAndNotEachRound) {
    begin(1);
    world.mishap_of = [](size_t) { return Mishap::lost; };
    EXPECT_FALSE(have_arrived(60));
    EXPECT_EQ(world.calls, 12U);
}

TEST_F(ManyPayments, StartAtOnceInEachBlockOfARelayerThatIsOld) {
    for (int hours = 0; hours < 3; ++hours) {
        world.now += 1h;
        for (int i = 0; i < 3; ++i) world.round();
        for (int blocks = 0; blocks < 3; ++blocks) begin(1);
        EXPECT_TRUE(have_arrived(5));
    }
}

}  // namespace
}  // namespace holdfast::links::lost_steps
