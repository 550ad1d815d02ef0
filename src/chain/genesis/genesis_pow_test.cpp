// The part of a genesis that proof of work has: reading, writing and its rules.
#include <gtest/gtest.h>

#include "chain/errors.h"
#include "chain/genesis/genesis.h"
#include "chain/testing/test_text.h"

namespace holdfast::chain {
namespace {

constexpr std::string_view mined = R"({
  "config": {"chainId": 7},
  "alloc": {"f39fd6e51aad88f6f4ce6ab8827279cfffb92266": {"balance": "1000"}},
  "holdfast": {
    "engine": "pow",
    "pow": {"hashes": 5000, "hashesMin": 100, "intervalMs": 700, "halfLifeMs": 60000,
            "finalDepth": 6, "blockReward": "2000000000000000000"},
    "members": [
      {"id": 1, "endpoint": "a:1",
       "votingKey": "0x2100000000000000000000000000000000000000000000000000000000000000",
       "transportKey": "0x2200000000000000000000000000000000000000000000000000000000000000",
       "account": "0x2300000000000000000000000000000000000000"}
    ]
  }
})";

void expect_refused(std::string_view old_text, std::string_view new_text,
                    std::string_view expected_text) {
    const auto genesis = parse_genesis(testing::replaced(mined, old_text, new_text));
    ASSERT_FALSE(genesis) << expected_text;
    EXPECT_NE(genesis.error().detail.find(expected_text), std::string::npos)
        << describe(genesis.error());
}

TEST(GenesisPow, IsReadAndWritten) {
    const auto genesis = parse_genesis(mined);
    ASSERT_TRUE(genesis) << describe(genesis.error());
    const PowParameters expected{.hashes = 5000,
                                 .hashes_min = 100,
                                 .interval_ms = 700,
                                 .half_life_ms = 60'000,
                                 .final_depth = 6,
                                 .block_reward = U256(2'000'000'000'000'000'000)};
    EXPECT_EQ(genesis->pow, expected);
    EXPECT_TRUE(genesis->is_pow());
    const auto again = parse_genesis(genesis_to_json(*genesis));
    ASSERT_TRUE(again) << describe(again.error());
    EXPECT_EQ(*again, *genesis);
}

TEST(GenesisPow, EveryParameterNamesTheLedger) {
    const Genesis genesis = *parse_genesis(mined);
    std::vector<Genesis> others(6, genesis);
    ++others[0].pow.hashes;
    ++others[1].pow.hashes_min;
    ++others[2].pow.interval_ms;
    ++others[3].pow.half_life_ms;
    ++others[4].pow.final_depth;
    others[5].pow.block_reward += U256(1);
    for (const Genesis& other : others) EXPECT_NE(genesis_hash(other), genesis_hash(genesis));
}

TEST(GenesisPow, WhatNoChainCanLiveWithIsRefused) {
    expect_refused("\"hashes\": 5000", "\"hashes\": 99", "hashesMin");
    expect_refused("\"finalDepth\": 6", "\"finalDepth\": 0", "finalDepth");
    expect_refused("\"halfLifeMs\": 60000", "\"halfLifeMs\": 600", "halfLifeMs");
    expect_refused("\"intervalMs\": 700", "\"intervalMs\": 0", "intervalMs");
    expect_refused("2000000000000000000", "0x1000000000000000000000000000000", "blockReward");
    expect_refused("\"balance\": \"1000\"",
                   "\"balance\": "
                   "\"0xffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff\"",
                   "no room for rewards");
    expect_refused("\"engine\": \"pow\",",
                   "\"engine\": \"pow\", \"imported\": {\"supply\": "
                   "\"0x8000000000000000000000000000000000000000000000000000000000000000\", "
                   "\"root\": "
                   "\"0x2400000000000000000000000000000000000000000000000000000000000000\"},",
                   "no room for rewards");
    expect_refused("\"pow\",", "\"raft\",", "holdfast.pow");
}

}  // namespace
}  // namespace holdfast::chain
