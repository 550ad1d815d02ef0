// An approved member counts only after the ledger has its arrival.
#include "ledger/contracts/members/arrivals.h"

#include "ledger/queries/followers.h"
#include "ledger/simulate/simulate.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::ledger::testing {
namespace {

class ArrivalsTest : public ::testing::Test {
  protected:
    static chain::Genesis genesis_of_today(uint64_t epoch_blocks = 0) {
        chain::Genesis genesis = make_genesis(8, 3);
        genesis.rules = chain::newest_rules;
        if (epoch_blocks > 0) {
            genesis.engine = chain::EngineKind::bft;
            genesis.bft.epoch_blocks = epoch_blocks;
        }
        return genesis;
    }
    /// Why a call fails; empty if it succeeds.
    std::string call(uint64_t from, const Bytes& data) {
        const auto result =
            simulate(chain_.reader(), chain_.genesis(), chain_.ledger().head(),
                     {.from = account_address(from), .to = validators_address(), .data = data});
        chain_.execute({make_transaction({.from = from,
                                          .nonce = chain_.account(account_address(from)).nonce,
                                          .to = validators_address(),
                                          .data = data,
                                          .gas_limit = 3'000'000})});
        if (!result) return std::string(result.error().code.name);
        return result->success ? "" : abi::decode_revert(result->output).value_or("?");
    }
    void decide(const Bytes& change) {
        EXPECT_EQ(call(1, change), "");
        EXPECT_EQ(call(2, change), "");
    }
    /// The arrival of member `id` for the newest block, signed with the key of `by`.
    Bytes word_of(uint64_t id, uint64_t by) {
        const Height height = chain_.ledger().head().previous();
        const chain::Arrival arrival{
            .id = NodeId(id), .height = height, .block = *chain_.reader().block_hash(height)};
        return encode_arrive(arrival,
                             chain::sign(arrival, member_key(by), chain_.reader().genesis()));
    }
    size_t members() { return chain_.ledger().members().members.size(); }
    size_t waiting() { return expected_members(chain_.reader()).size(); }

    TestChain chain_{genesis_of_today()};
};

TEST_F(ArrivalsTest, AMemberCountsOnceItHasSentAMessage) {
    decide(encode_add_member(make_member(4)));
    EXPECT_EQ(members(), 3U);
    EXPECT_EQ(waiting(), 1U);
    ASSERT_EQ(followers(chain_.reader(), chain_.genesis()).size(), 1U) << "its peers let it in";
    EXPECT_EQ(call(0, word_of(4, 5)), "not signed by the member");
    EXPECT_EQ(call(0, word_of(5, 5)), "no such member is expected");
    const Bytes old = word_of(4, 4);
    for (uint64_t i = 0; i < arrival_age_max; ++i) chain_.execute({});
    EXPECT_EQ(call(0, old), "not of a recent block");
    EXPECT_EQ(members(), 3U);
    EXPECT_EQ(call(0, word_of(4, 4)), "");
    EXPECT_EQ(members(), 4U);
    EXPECT_EQ(*chain_.ledger().members().find(NodeId(4)), make_member(4));
    EXPECT_EQ(waiting(), 0U);
    EXPECT_EQ(call(0, word_of(4, 4)), "no such member is expected");
    chain_.expect_sound();
}

// Without gas, the list of expected members reads as empty, and the member to remove has not
// joined.
TEST_F(ArrivalsTest, ARemovalEndsAnywhereWithoutATrace) {
    decide(encode_add_member(make_member(4)));
    const Bytes removal = encode_remove_member(NodeId(4));
    EXPECT_EQ(call(1, removal), "");
    for (uint64_t gas = 25'000; gas < 60'000; gas += 50)
        EXPECT_TRUE(simulate(chain_.reader(), chain_.genesis(), chain_.ledger().head(),
                             {.from = account_address(2),
                              .to = validators_address(),
                              .gas_limit = gas,
                              .data = removal}));
    EXPECT_EQ(waiting(), 1U);
    EXPECT_EQ(call(2, removal), "");
    EXPECT_EQ(waiting(), 0U);
}

TEST_F(ArrivalsTest, OperatorsMayChangeTheirMinds) {
    decide(encode_add_member(make_member(4)));
    decide(encode_add_member(make_member(5)));
    chain::Member twin = make_member(6);
    twin.endpoint = make_member(4).endpoint;
    EXPECT_EQ(call(1, encode_add_member(twin)), "endpoint already in use");
    decide(encode_remove_member(NodeId(4)));
    EXPECT_EQ(waiting(), 1U);
    EXPECT_EQ(members(), 3U);
    EXPECT_EQ(call(1, encode_add_member(make_member(4))), "id was used before");
    EXPECT_EQ(call(0, word_of(5, 5)), "");
    EXPECT_EQ(members(), 4U);
    chain_.expect_sound();
}

TEST_F(ArrivalsTest, WithEpochsItsSeatBeginsWithOne) {
    chain_ = TestChain(genesis_of_today(16));
    decide(encode_add_member(make_member(4)));
    while (chain_.ledger().head() < Height(16)) chain_.execute({});
    EXPECT_EQ(members(), 3U);
    EXPECT_EQ(call(0, word_of(4, 4)), "");
    EXPECT_EQ(members(), 3U);
    EXPECT_EQ(followers(chain_.reader(), chain_.genesis()).size(), 1U) << "it follows until then";
    while (chain_.ledger().head() < Height(32)) chain_.execute({});
    EXPECT_EQ(members(), 4U);
}

}  // namespace
}  // namespace holdfast::ledger::testing
