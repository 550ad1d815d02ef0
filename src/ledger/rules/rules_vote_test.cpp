// From the first rules to newer ones: to an old program, the vote is a payment, and at the next
// block the two programs differ.
#include "ledger/rules/rules_vote.h"

#include <gtest/gtest.h>

#include "ledger/testing/test_chain.h"
#include "ledger/testing/test_store.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

constexpr chain::RuleSet first_rules{};
constexpr chain::RuleSet second_rules{2};

class RulesVoteTest : public ::testing::Test {
  protected:
    crypto::RecoverableSignature approval(uint64_t account, chain::RuleSet rules = second_rules,
                                          Height until = Height(100)) {
        return crypto::sign(approval_digest(chain.reader().genesis(), rules, until),
                            secret_key(account))
            .value();
    }
    /// Operators are the accounts 1 to 3.
    TransactionPtr vote(const std::vector<uint64_t>& approve, uint64_t nonce = 0,
                        chain::RuleSet rules = second_rules) {
        RulesVote vote{.rules = rules, .until = Height(100), .approvals = {}};
        for (const uint64_t account : approve) vote.approvals.push_back(approval(account, rules));
        return make_transaction({.from = 0,
                                 .nonce = nonce,
                                 .to = rules_address(),
                                 .data = encode_rules_vote(vote),
                                 .gas_limit = 100'000});
    }
    TestChain chain;
};

TEST_F(RulesVoteTest, ReadsBack) {
    const RulesVote vote{.rules = {7}, .until = Height(9), .approvals = {approval(1), approval(2)}};
    const Bytes data = encode_rules_vote(vote);
    EXPECT_EQ(decode_rules_vote(data), vote);
    EXPECT_FALSE(decode_rules_vote(ByteView(data).first(data.size() - 1)));
    EXPECT_FALSE(decode_rules_vote({}));
}

TEST_F(RulesVoteTest, AnOldProgramSeesAPaymentAndPartsAtTheNextBlock) {
    auto copy = copy_of(*chain.store);
    const auto old = Ledger::open(*copy, chain.genesis(), first_rules).value();

    const OrderedPayload with_vote = chain.payload({vote({1, 2})});
    const Executed here = chain.ledger().execute(with_vote);
    const Executed there = old->execute(with_vote);
    ASSERT_EQ(here.receipts.size(), 1U);
    EXPECT_EQ(here.block.hash, there.block.hash);
    EXPECT_EQ(here.next_rules, second_rules);
    EXPECT_EQ(there.next_rules, first_rules);

    const OrderedPayload after = chain.payload({});
    const Executed next = chain.ledger().execute(after);
    EXPECT_NE(next.block.hash, old->execute(after).block.hash);
    EXPECT_EQ(next.block.header.extra_data.size(), 32U);
    EXPECT_EQ(chain::extra_of(next.block.header)->next_rules, second_rules);
    chain.certify_all();
    chain.expect_sound();
}

TEST_F(RulesVoteTest, HoldsAfterARestartInBetween) {
    chain.execute({vote({1, 2, 3})});
    EXPECT_EQ(rules_after(Height(1), chain.reader(), chain.genesis()), second_rules);
    EXPECT_EQ(Ledger::open(*chain.store, chain.genesis(), first_rules).value()->next_rules(),
              first_rules);
    chain.reopen();
    EXPECT_EQ(chain.execute({}).block.header.extra_data.size(), 32U);
}

TEST_F(RulesVoteTest, WhatAnOldProgramDidByOldRulesIsDoneAgain) {
    for (int i = 0; i < 3; ++i) chain.execute({});
    auto copy = copy_of(*chain.store);
    auto old = Ledger::open(*copy, chain.genesis(), first_rules).value();
    const auto execute_both = [&](OrderedPayload payload, bool is_whole) {
        chain::RawPayload raw{
            .time_ms = payload.time_ms, .fee_recipient = payload.fee_recipient, .transactions = {}};
        for (const TransactionPtr& transaction : payload.transactions)
            raw.transactions.emplace_back(transaction->raw);
        if (!is_whole) raw.transactions.emplace_back(chain.genesis().coinbase.view());
        payload.payload_hash = crypto::sha256(chain::encode_payload(raw));
        chain.ledger().execute(payload);
        old->execute(payload);
        return payload.height;
    };
    execute_both(chain.payload({vote({2, 3})}), true);
    for (int i = 0; i < 3; ++i) execute_both(chain.payload({}), true);
    const Hash32 wanted = chain.reader().block_hash(chain.ledger().head()).value();
    const Height whole = chain.ledger().head();
    // The blocks do not contain all that was ordered in this payload.
    execute_both(chain.payload({}), false);
    execute_both(chain.payload({}), true);
    EXPECT_NE(old->head_block().hash, chain.ledger().head_block().hash);
    old.reset();
    const auto upgraded = Ledger::open(*copy, chain.genesis()).value();
    EXPECT_EQ(upgraded->head(), whole);
    EXPECT_EQ(upgraded->head_block().hash, wanted);
    EXPECT_EQ(upgraded->next_rules(), second_rules);
    chain.reopen();
    EXPECT_EQ(chain.ledger().head(), whole + 2);
}

// Two operators can send the vote. The first one decides.
TEST_F(RulesVoteTest, WhatAnOldProgramDidIsTakenBackToTheFirstOfTwoVotes) {
    const auto old = Ledger::open(*chain.store, chain.genesis(), first_rules).value();
    const Height first = old->execute(chain.payload({vote({1, 2})})).block.header.number;
    for (const uint64_t nonce : {1U, 2U}) {
        OrderedPayload payload = chain.payload({vote({1, 3}, nonce)});
        payload.height = old->head().next();
        old->execute(payload);
    }
    const auto upgraded = Ledger::open(*chain.store, chain.genesis()).value();
    EXPECT_EQ(upgraded->head(), first);
    EXPECT_EQ(upgraded->next_rules(), second_rules);
}

// The links contract has the address for votes, and rejected the call at first.
TEST(RulesVoteToLinks, CountsThoughItRevertsAndSucceedsFromRules6On) {
    for (const uint64_t rules : {5U, 6U}) {
        chain::Genesis genesis = make_genesis();
        genesis.rules = {rules};
        TestChain chain(genesis);
        RulesVote vote{.rules = {rules + 1}, .until = Height(100), .approvals = {}};
        const Hash32 digest = approval_digest(chain.reader().genesis(), vote.rules, vote.until);
        for (const uint64_t operator_of : {1U, 2U})
            vote.approvals.push_back(crypto::sign(digest, secret_key(operator_of)).value());
        const Executed done = chain.execute({make_transaction({.from = 0,
                                                               .to = rules_address(),
                                                               .data = encode_rules_vote(vote),
                                                               .gas_limit = 100'000})});
        ASSERT_EQ(done.receipts.size(), 1U);
        EXPECT_EQ(done.receipts.front().success, rules == 6);
        EXPECT_EQ(done.next_rules.number, rules + 1);
    }
}

TEST_F(RulesVoteTest, TakesMoreThanHalfOfTheOperators) {
    const auto refused = [this](TransactionPtr transaction) {
        const Executed executed = chain.execute({std::move(transaction)});
        EXPECT_EQ(executed.receipts.size(), 1U);
        return executed.next_rules == first_rules;
    };
    EXPECT_TRUE(refused(vote({}, 0)));
    EXPECT_TRUE(refused(vote({1}, 1)));
    EXPECT_TRUE(refused(vote({1, 1}, 2)));
    EXPECT_TRUE(refused(vote({1, 0, 4, 5}, 3)));  // these operate no member
    EXPECT_FALSE(refused(vote({1, 3}, 4)));
}

TEST_F(RulesVoteTest, CountsUpToItsLastBlockOnly) {
    while (chain.ledger().head() < Height(100)) chain.execute({});
    EXPECT_EQ(chain.execute({vote({1, 2})}).next_rules, first_rules);
}

TEST_F(RulesVoteTest, RulesThatNoMemberKnowsStopTheLedgerByName) {
    chain.execute({vote({1, 2}, 0, {99})});
    const auto opened = Ledger::open(*chain.store, chain.genesis());
    ASSERT_FALSE(opened);
    EXPECT_EQ(opened.error().code, errc::unknown_rules);
}

TEST_F(RulesVoteTest, WhereMembersMayLieWeightDecides) {
    const chain::MemberSet set = [] {
        auto genesis = make_genesis(8, 4);
        genesis.members.members[3].weight = 3;
        return genesis.members;
    }();
    const std::vector<Address> three{account_address(1), account_address(2), account_address(3)};
    const std::vector<Address> heavy{account_address(1), account_address(2), account_address(4)};
    EXPECT_TRUE(is_operator_quorum(three, set, chain::QuorumRule::majority));
    EXPECT_FALSE(is_operator_quorum(three, set, chain::QuorumRule::two_thirds));
    EXPECT_TRUE(is_operator_quorum(heavy, set, chain::QuorumRule::two_thirds));
}

chain::Genesis genesis_by_work() {
    chain::Genesis genesis = make_genesis();
    genesis.engine = chain::EngineKind::pow;
    genesis.dev = true;
    genesis.pow.final_depth = 3;
    return genesis;
}

TEST(RulesVoteByWork, CountsBlocksOnceTheyAreFinal) {
    TestChain chain(genesis_by_work());
    const auto mine = [&](chain::RuleSet rules) {
        OrderedPayload payload = chain.payload({});
        payload.time_ms = signalling_time(payload.time_ms, rules);
        return chain.ledger().execute(payload).next_rules;
    };
    const auto mine_to = [&](uint64_t height, chain::RuleSet rules) {
        while (chain.ledger().head() < Height(height)) EXPECT_EQ(mine(rules), first_rules);
    };
    const WorkVote needed = work_vote(chain.genesis());
    // Among the first twenty, two do not ask, which is too many. Later one does not, which is
    // allowed.
    mine_to(2, first_rules);
    mine_to(needed.blocks + 3, second_rules);
    mine_to(needed.blocks + 4, first_rules);
    mine_to(2 * needed.blocks + 2, second_rules);
    EXPECT_EQ(mine(first_rules), second_rules);

    // With rolled-back blocks, their decision is undone too.
    ASSERT_TRUE(chain.ledger().roll_back(Height(2 * needed.blocks - 1)));
    mine_to(2 * needed.blocks, first_rules);
    mine_to(3 * needed.blocks + 2, second_rules);
    EXPECT_EQ(mine(first_rules), second_rules);
    EXPECT_EQ(chain.execute({}).block.header.extra_data.size(), 32U);
    chain.reopen();
    EXPECT_EQ(chain.ledger().next_rules(), second_rules);
    chain.expect_sound();
}

// The step from the first rules to the newest is too large for one block time.
TEST(RulesVoteByWork, ComesToTheNewestRulesInSteps) {
    TestChain chain(genesis_by_work());
    const WorkVote needed = work_vote(chain.genesis());
    chain::RuleSet now = first_rules;
    for (uint64_t i = 0; i < 4 * needed.blocks; ++i) {
        OrderedPayload payload = chain.payload({});
        payload.time_ms =
            signalling_time(payload.time_ms, next_to_signal(now, chain::newest_rules));
        now = chain.ledger().execute(payload).next_rules;
    }
    EXPECT_EQ(now, chain::newest_rules);
}

TEST(RulesVoteByWork, QueriesByTheTime) {
    for (uint64_t at = 1'700'000'000'000; at < 1'700'000'000'200; ++at) {
        const WallMillis time_ms = signalling_time(at, second_rules);
        EXPECT_GE(time_ms, at);
        EXPECT_LT(time_ms, at + 64);
        EXPECT_EQ(signalling_time(time_ms, second_rules), time_ms);
    }
}

TEST(FreeLedger, StaysFreeUnderTheSecondRules) {
    chain::Genesis genesis = make_genesis();
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    genesis.gas_limit = 30'000;
    for (const chain::RuleSet rules : {first_rules, second_rules}) {
        genesis.rules = rules;
        TestChain chain(genesis);
        const Executed full = chain.execute({make_transaction(
            {.from = 0, .to = plain_address(1), .value = gwei, .tip = {}, .cap = {}})});
        EXPECT_EQ(full.receipts.size(), 1U);
        EXPECT_EQ(chain::next_base_fee(full.block.header, genesis.fees).is_zero(),
                  rules == second_rules);
    }
}

}  // namespace
}  // namespace holdfast::ledger
