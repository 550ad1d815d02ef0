// Votes about gas limit, fees and limits: which are refused, and from which block on they apply.
#include "ledger/contracts/governance/parameters.h"

#include <gtest/gtest.h>

#include "chain/block.h"
#include "chain/errors.h"
#include "chain/members/approval.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/simulate/replay.h"
#include "ledger/testing/parameter_votes.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

using Changes = std::vector<chain::NamedValue>;

struct ParametersChain {
    explicit ParametersChain(const chain::Genesis& genesis = free_genesis()) : chain(genesis) {}

    TransactionPtr vote(uint64_t number, const Decision& decision,
                        std::initializer_list<uint64_t> by, uint64_t sender = 1) {
        std::vector<crypto::SecretKey> keys;
        for (const uint64_t one : by) keys.push_back(secret_key(one));
        const Bytes call = approved_decision(chain.reader().genesis(), number, decision, keys);
        return make_transaction({.from = sender,
                                 .nonce = chain.account(account_address(sender)).nonce,
                                 .to = parameters_address(),
                                 .data = call,
                                 .gas_limit = 1'000'000,
                                 .tip = {},
                                 .cap = cap});
    }
    /// The contract's reason, or empty.
    std::string adopt(uint64_t number, const Decision& decision,
                      std::initializer_list<uint64_t> by = {1, 2}) {
        const TransactionPtr sent = vote(number, decision, by);
        const auto response = simulate(chain.reader(), chain.genesis(), chain.ledger().head(),
                                       {.from = sent->sender,
                                        .to = parameters_address(),
                                        .gas_limit = 900'000,
                                        .data = sent->transaction.data});
        const Executed done = chain.execute({sent});
        if (!done.left_out.empty()) return describe(done.left_out.front().reason);
        if (done.receipts.front().success) return "";
        return response ? abi::decode_revert(response->output).value_or("") : "not simulated";
    }
    std::string refusal_of(const Changes& changes) {
        return adopt(1, {.from = chain.ledger().head() + 5, .changes = changes});
    }
    /// The same for the next decision, which applies at once.
    std::string decide(const Changes& changes) {
        return adopt(decisions(chain.reader()).size() + 1,
                     {.from = chain.ledger().head() + 2, .changes = changes});
    }
    void adopt_rules_eight() {
        RulesVote all{.rules = {8}, .until = Height(1000), .approvals = {}};
        const Hash32 digest = approval_digest(chain.reader().genesis(), all.rules, all.until);
        for (const uint64_t one : {1U, 2U})
            all.approvals.push_back(crypto::sign(digest, secret_key(one)).value());
        const Executed done = chain.execute({make_transaction({.to = rules_address(),
                                                               .data = encode_rules_vote(all),
                                                               .gas_limit = 1'000'000,
                                                               .tip = {},
                                                               .cap = cap})});
        ASSERT_EQ(done.next_rules, all.rules);
    }
    uint64_t gas_limit_of_next() { return chain.execute({}).block.header.gas_limit; }

    TestChain chain;
    U256 cap;
};

chain::Genesis free_under_rules_seven() {
    chain::Genesis genesis = free_genesis();
    genesis.rules = {7};
    return genesis;
}

TEST(ParametersContract, AppliesFromItsBlockOn) {
    ParametersChain one;
    const uint64_t before = one.chain.genesis().gas_limit;
    ASSERT_EQ(one.adopt(1, {.from = Height(4), .changes = {{"gasLimit", before * 2}}}), "");
    EXPECT_EQ(one.gas_limit_of_next(), before);
    const Executed last = one.chain.execute({});
    EXPECT_EQ(last.block.header.gas_limit, before);
    ASSERT_NE(last.next_genesis, nullptr);
    EXPECT_EQ(last.next_genesis->gas_limit, before * 2);
    EXPECT_EQ(chain::genesis_hash(*last.next_genesis), one.chain.reader().genesis());
    const Executed first = one.chain.execute({});
    EXPECT_EQ(first.block.header.gas_limit, before * 2);
    EXPECT_EQ(first.next_genesis, nullptr);
    one.chain.reopen();
    EXPECT_EQ(one.gas_limit_of_next(), before * 2);
    one.chain.certify_all();
    one.chain.expect_sound();
}

TEST(ParametersContract, ALaterDecisionForAnEarlierBlockDoesNotHideTheOther) {
    ParametersChain one;
    ASSERT_EQ(one.adopt(1, {.from = Height(6), .changes = {{"gasLimit", 60'000'000}}}), "");
    ASSERT_EQ(one.adopt(2, {.from = Height(4), .changes = {{"gasLimit", 40'000'000}}}), "");
    EXPECT_EQ(one.adopt(2, {.from = Height(9), .changes = {{"gasLimit", 9'000'000}}}),
              "another decision came before");
    EXPECT_EQ(one.gas_limit_of_next(), 40'000'000U);
    EXPECT_EQ(one.gas_limit_of_next(), 40'000'000U);
    EXPECT_EQ(one.gas_limit_of_next(), 60'000'000U);
}

TEST(ParametersContract, RefusesWhatNoLaterVoteCouldRepair) {
    ParametersChain one(free_under_rules_seven());
    EXPECT_EQ(one.refusal_of({{"gasLimit", 1'000'000}}), "a value is out of range");
    EXPECT_EQ(one.refusal_of({{"part", 1}}), "no vote can change one of the parameters");
    EXPECT_EQ(one.refusal_of({{"deltaMs", 100}}), "no vote can change one of the parameters");
    EXPECT_EQ(one.refusal_of({{"elasticity", 2}, {"elasticity", 3}}), "a parameter is named twice");
    EXPECT_EQ(one.refusal_of({{"heartbeatMs", 150}}),
              "heartbeatMs, twice, is not below electionTimeoutMs");
    EXPECT_EQ(one.refusal_of({{"baseFeeMin", UINT64_MAX}}),
              "the sender could not pay for another vote");
    EXPECT_EQ(one.refusal_of({}), "malformed arguments");
    EXPECT_EQ(one.adopt(1, {.from = one.chain.ledger().head(), .changes = {{"elasticity", 3}}}),
              "the first block is too early");
    EXPECT_EQ(one.adopt(1, {.from = Height(99), .changes = {{"elasticity", 3}}}, {1}),
              "not approved by enough operators");
    EXPECT_EQ(one.adopt(1, {.from = Height(99), .changes = {{"elasticity", 3}}}), "");
}

// The second value alone would be fine, but not together with one that is decided for later.
TEST(ParametersContract, LooksAtEveryLaterBlock) {
    ParametersChain one;
    ASSERT_EQ(one.adopt(1, {.from = Height(50), .changes = {{"electionTimeoutMs", 150}}}), "");
    EXPECT_EQ(one.adopt(2, {.from = Height(40), .changes = {{"heartbeatMs", 100}}}),
              "heartbeatMs, twice, is not below electionTimeoutMs");
}

TEST(ParametersContract, BringsAndTakesFees) {
    ParametersChain one;
    constexpr uint64_t gwei = 1'000'000'000;
    one.cap = U256(2 * gwei);
    ASSERT_EQ(one.adopt(1, {.from = Height(2), .changes = {{"baseFeeMin", gwei}}}), "");
    EXPECT_EQ(one.chain.execute({}).block.header.base_fee_per_gas, U256(gwei));
    ASSERT_EQ(one.adopt(2, {.from = Height(4), .changes = {{"baseFeeMin", 0}}}), "");
    EXPECT_EQ(one.chain.execute({}).block.header.base_fee_per_gas, U256(0));
}

TEST(ParametersContract, LimitsOfTransactionsAreThoseOfTheirBlock) {
    ParametersChain one;
    const auto call = [&](uint64_t gas) {
        return make_transaction({.from = 5,
                                 .nonce = one.chain.account(account_address(5)).nonce,
                                 .to = plain_address(1),
                                 .gas_limit = gas,
                                 .tip = {},
                                 .cap = {}});
    };
    ASSERT_EQ(one.adopt(1, {.from = Height(3), .changes = {{"transactionGasMax", 8'000'000}}}), "");
    EXPECT_TRUE(one.chain.execute({call(9'000'000)}).left_out.empty());
    const Executed after = one.chain.execute({call(9'000'000)});
    ASSERT_EQ(after.left_out.size(), 1U);
    EXPECT_EQ(after.left_out.front().reason.code, chain::errc::tx_gas_above_limit);
    // The old block is executed again by its own limit.
    const chain::Genesis now = genesis_at(one.chain.reader(), one.chain.genesis(), Height(4));
    const auto replay = Replay::begin(one.chain.reader(), now, Height(2)).value();
    EXPECT_TRUE(replay->next().success);
}

// The genesis then looks as if nothing had ever changed.
TEST(ParametersContract, WhatWasTakenBackStillCountsForItsBlocks) {
    ParametersChain one;
    const uint64_t usual = one.chain.genesis().transaction_gas_max;
    ASSERT_EQ(one.adopt(1, {.from = Height(2), .changes = {{"transactionGasMax", usual * 2}}}), "");
    const Executed much = one.chain.execute(
        {make_transaction({.from = 5, .to = plain_address(1), .gas_limit = usual + 1, .cap = {}})});
    ASSERT_TRUE(much.left_out.empty());
    ASSERT_EQ(one.adopt(2, {.from = Height(4), .changes = {{"transactionGasMax", usual}}}), "");
    one.chain.execute({});
    one.chain.reopen();
    EXPECT_EQ(one.chain.ledger().genesis(), one.chain.genesis());
    const auto replay = Replay::begin(one.chain.reader(), one.chain.genesis(), Height(2)).value();
    EXPECT_TRUE(replay->next().success);
}

TEST(ParametersContract, TimeoutsFallStepByStepUnderRulesSeven) {
    ParametersChain one(free_under_rules_seven());
    EXPECT_EQ(one.refusal_of({{"electionTimeoutMs", 74}, {"heartbeatMs", 20}}),
              "a time-out falls below a quarter");
    EXPECT_EQ(one.refusal_of({{"electionTimeoutMs", 75}, {"heartbeatMs", 20}}), "");
}

// Part of rules 8: each limit, and the first value beyond it.
TEST(ParametersContract, RefusesValuesByTheirEffect) {
    const std::vector<std::tuple<std::string, uint64_t, uint64_t>> limits{
        {"gasLimit", 1'000'000'000, 1'000'000'001},
        {"transactionGasMax", 1'000'000'000, 1'000'000'001},
        {"baseFeePerGas", 10'000'000'000'000, 10'000'000'000'001},
        {"baseFeeMin", 10'000'000'000'000, 10'000'000'000'001},
        {"elasticity", 9, 10},
        {"changeDenominator", 1024, 1025},
        {"electionTimeoutMs", 30'000, 30'001},
        {"deltaMs", 10'000, 10'001},
        {"emptyIntervalMs", 100, 99},
        {"emptyIntervalMs", 60'000, 60'001},
        {"approvalBlocksMax", 1000, 999}};
    for (const auto& [name, limit, beyond] : limits) {
        SCOPED_TRACE(name);
        chain::Genesis genesis = free_genesis();
        if (name == "deltaMs") genesis.engine = chain::EngineKind::bft;
        const auto refusal = [&](const chain::NamedValue& change) {
            return ParametersChain(genesis).adopt(1, {.from = Height(9), .changes = {change}},
                                                  {1, 2, 3});
        };
        EXPECT_EQ(refusal({name, limit}), "");
        EXPECT_EQ(refusal({name, beyond}), "a value is beyond its limit");
        genesis.rules = {7};
        EXPECT_EQ(refusal({name, beyond}), "");
    }
}

TEST(ParametersContract, LimitsCountWithDecisionsForLaterBlocks) {
    ParametersChain one;
    ASSERT_EQ(one.adopt(1, {.from = Height(50), .changes = {{"elasticity", 9}}}), "");
    EXPECT_EQ(one.decide({{"changeDenominator", 4}}), "a value is beyond its limit");
}

TEST(ParametersContract, OneVoteTakesBackTheLongestTimeout) {
    ParametersChain one;
    ASSERT_EQ(one.decide({{"electionTimeoutMs", 30'000}}), "");
    EXPECT_EQ(one.decide({{"electionTimeoutMs", 300}}), "");
}

TEST(ParametersContract, NoFeeComesThatNoOperatorCanPay) {
    chain::Genesis genesis = free_genesis();
    for (const uint64_t one : {1U, 2U, 3U}) genesis.alloc.erase(account_address(one));
    // With a minimum of zero, one full block would end free gas.
    for (const char* name : {"baseFeeMin", "baseFeePerGas"})
        EXPECT_EQ(ParametersChain(genesis).decide({{name, 1}}),
                  "no operator could pay for another vote");
    EXPECT_EQ(ParametersChain(genesis).decide({{"gasLimit", 60'000'000}}), "");
    genesis.alloc[account_address(3)].balance = ether;
    EXPECT_EQ(ParametersChain(genesis).decide({{"baseFeeMin", gwei}}), "");
    EXPECT_EQ(ParametersChain(genesis).decide({{"baseFeeMin", gwei * U256(1000)}}),
              "no operator could pay for another vote");
}

TEST(ParametersContract, ALedgerBeyondTheLimitsAdoptsThemAndKeepsVoting) {
    constexpr uint64_t endless = uint64_t{1} << 62, high_fee = 500'000'000'000'000;
    ParametersChain one(free_under_rules_seven());
    one.cap = high_fee;
    ASSERT_EQ(one.decide({{"gasLimit", endless},
                          {"transactionGasMax", endless},
                          {"baseFeeMin", high_fee},
                          {"electionTimeoutMs", 600'000}}),
              "");
    one.adopt_rules_eight();
    EXPECT_EQ(one.decide({{"codeBytesMax", 50'000}}), "");
    EXPECT_EQ(one.decide({{"gasLimit", endless + 1}}), "a value is beyond its limit");
    EXPECT_EQ(one.decide({{"electionTimeoutMs", 150'000}}), "");
    EXPECT_EQ(one.decide({{"gasLimit", 30'000'000}, {"baseFeeMin", 0}}), "");
    EXPECT_EQ(one.gas_limit_of_next(), 30'000'000U);
}

// A dishonest proposer does not ask its pool.
TEST(ParametersContract, NoBlockUsesEndlessGasUnderRulesEight) {
    ParametersChain one(free_under_rules_seven());
    ASSERT_EQ(one.decide({{"gasLimit", UINT64_MAX / 2}, {"transactionGasMax", UINT64_MAX / 2}}),
              "");
    const auto executes = [&](uint64_t from, uint64_t gas) {
        const auto call = make_transaction(
            {.from = from, .to = plain_address(1), .gas_limit = gas, .tip = {}, .cap = {}});
        return one.chain.execute({call}).left_out.empty();
    };
    EXPECT_TRUE(executes(4, chain::block_gas_max + 1));
    one.adopt_rules_eight();
    EXPECT_FALSE(executes(5, chain::block_gas_max + 1));
    EXPECT_TRUE(executes(5, chain::block_gas_max));
}

TEST(ParametersContract, OlderRulesDoNotHaveIt) {
    chain::Genesis genesis = free_genesis();
    genesis.rules = {6};
    ParametersChain one(genesis);
    EXPECT_EQ(one.adopt(1, {.from = Height(3), .changes = {{"gasLimit", 60'000'000}}}), "");
    EXPECT_TRUE(one.chain.account(parameters_address()).is_empty());
    one.chain.execute({});
    EXPECT_EQ(one.gas_limit_of_next(), genesis.gas_limit);
}

// Names and ranges decide which blocks are valid, so under rules 7 they never change.
TEST(ParametersContract, TheListOfRulesSevenIsFinal) {
    std::string all;
    for (const auto engine : {chain::EngineKind::raft, chain::EngineKind::bft})
        for (const auto& [name, unused] : chain::values_of({}, engine)) {
            const auto range = chain::range_of(name, engine).value();
            all +=
                fmt::format("{} {} {}\n", name, range.least.to_decimal(), range.most.to_decimal());
        }
    EXPECT_EQ(to_hex(crypto::sha256(view_of(all)).view()).substr(0, 16), "67c34e65a70280da") << all;
}

}  // namespace
}  // namespace holdfast::ledger
