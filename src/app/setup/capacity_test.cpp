// The limits of a new ledger hold the rate that its founders name, or the rate is refused.
#include "app/setup/capacity.h"

#include <gtest/gtest.h>

#include "app/config/testing/test_folder.h"
#include "app/setup/new_genesis.h"
#include "app/setup/new_node.h"
#include "chain/block.h"

namespace holdfast::app {
namespace {

Result<chain::Genesis> genesis_for(const Demand& demand, InitOptions options = {}) {
    options.demand = demand;
    std::vector<chain::Member> members;
    for (uint16_t id = 1; id <= 4; ++id)
        members.push_back(NewNode{.id = NodeId(id), .host = "127.0.0.1", .port = id}.member());
    return make_genesis(options, members, std::nullopt);
}

Capacity planned(const Demand& demand, const InitOptions& options = {}) {
    return capacity_for(demand, genesis_for(demand, options).value()).value();
}

TEST(PlannedCapacity, FollowsThePaceOfEachEngineAndPolicy) {
    const auto gas = [](const InitOptions& options) {
        return genesis_for({.rate = 50'000}, options).value().gas_limit;
    };
    EXPECT_EQ(gas({}), 300'000'000U);
    EXPECT_EQ(gas({.epoch_blocks = 9}), 360'000'000U);
    for (const char* policy : {"pos", "dpos"}) EXPECT_EQ(gas({.policy = policy}), 480'000'000U);
    for (const char* engine : {"raft", "paxos"}) EXPECT_EQ(gas({.engine = engine}), 132'000'000U);
    EXPECT_EQ(planned({.rate = 50}, {.engine = "pow"}).gas_limit, 90'000'000U);
}

TEST(PlannedCapacity, NamesItsPrice) {
    const Capacity capacity = planned({.rate = 100'000});
    EXPECT_EQ(capacity.payload_bytes_max, 2'040'000U);
    EXPECT_EQ(capacity.worst_block_ms, 60'000U);
    EXPECT_EQ(capacity.upload_bits_per_second, 489'600'000U);
    EXPECT_TRUE(planned({.rate = 50'000}).warnings.empty());
    EXPECT_EQ(planned({.rate = 50'001}).warnings.size(), 1U);
    EXPECT_EQ(planned({.rate = 100}, {.engine = "pow"}).warnings.size(), 1U);
}

TEST(PlannedCapacity, LowersNoDefault) {
    const auto genesis = genesis_for({.rate = 1, .delay_ms = 0}).value();
    EXPECT_EQ(genesis.gas_limit, chain::Genesis{}.gas_limit);
    EXPECT_EQ(genesis.parameters, chain::Parameters{});
}

TEST(PlannedCapacity, TheRateDoesNotRaiseTheBaseFee) {
    const Demand demand{.rate = 77'777, .delay_ms = 13};
    const Capacity capacity = planned(demand);
    chain::Header block;
    block.gas_limit = capacity.gas_limit;
    block.gas_used = demand.rate * demand.transaction_gas * capacity.block_interval_ms / 1000;
    block.base_fee_per_gas = U256(1000);
    EXPECT_EQ(chain::next_base_fee(block, {}), block.base_fee_per_gas);
}

TEST(PlannedCapacity, ARefusalNamesTheHighestRateThatIsAccepted) {
    for (Demand demand :
         {Demand{.rate = 166'660}, Demand{.rate = 8'380, .transaction_bytes = 10'000}}) {
        EXPECT_TRUE(genesis_for(demand));
        const std::string highest = "allows " + std::to_string(demand.rate++);
        const auto refused = genesis_for(demand);
        ASSERT_FALSE(refused);
        EXPECT_EQ(refused.error().code, errc::init_rate_too_high);
        EXPECT_TRUE(refused.error().detail.contains(highest)) << refused.error().detail;
    }
}

TEST(PlannedCapacity, BadNumbersCreateNothing) {
    TestFolder folder;
    for (const Demand& demand :
         {Demand{}, Demand{.rate = UINT64_MAX}, Demand{.rate = 1, .delay_ms = 1001},
          Demand{.rate = 1, .transaction_gas = 0}, Demand{.rate = 1, .transaction_gas = 1 << 25},
          Demand{.rate = 1, .transaction_bytes = UINT64_MAX}}) {
        const Status made = init_ledger({.out = folder / "ledger", .demand = demand});
        ASSERT_FALSE(made);
        EXPECT_EQ(made.error().code, errc::init_invalid);
    }
    EXPECT_FALSE(std::filesystem::exists(folder / "ledger"));
}

TEST(PlannedCapacity, NodesGetAPoolForAllTransactionsInFlight) {
    TestFolder folder;
    const Demand demand{.rate = 100'000, .delay_ms = 160, .transaction_bytes = 996};
    ASSERT_TRUE(init_ledger({.out = folder / "a", .nodes = 1, .engine = "raft", .demand = demand}));
    const Config config = read_config(folder / "a/node1/config.toml").value();
    EXPECT_EQ(config.mempool.transactions_max, 140'000U);
    EXPECT_EQ(config.mempool.bytes_max, 140'000'000U);
}

}  // namespace
}  // namespace holdfast::app
