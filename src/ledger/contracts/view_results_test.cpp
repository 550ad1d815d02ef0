// Answers of the native contracts are decoded correctly, and invalid ones are rejected.
#include "ledger/contracts/view_results.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/testing/epoch_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

Bytes view_output(EpochChain& chain, const Address& to, const Bytes& data) {
    const auto result = simulate(chain.chain.reader(), chain.chain.genesis(),
                                 chain.chain.ledger().head(), {.to = to, .data = data});
    EXPECT_TRUE(result && result->success);
    return result ? result->output : Bytes{};
}

std::optional<Approved> approve(EpochChain& chain, uint64_t from, const Bytes& data) {
    EXPECT_TRUE(chain.call(from, validators_address(), data));
    return read_approval(chain.last.receipts.at(0).logs);
}

TEST(ViewResults, AProposalWithItsApprovalsUntilItIsDecided) {
    EpochChain chain(epoch_genesis(chain::Policy::poa));
    chain.next();  // so that the last approval comes after an epoch's end
    EXPECT_EQ(read_members(view_output(chain, validators_address(), encode_members_call())),
              chain.chain.ledger().members());
    const Bytes add = encode_add_member(make_member(5));
    const auto first = approve(chain, 1, add);
    ASSERT_TRUE(first);
    EXPECT_EQ(first->approvals, 1U);
    EXPECT_EQ(first->needed, 3U);
    EXPECT_FALSE(first->boundary);
    ASSERT_TRUE(approve(chain, 2, encode_remove_member(NodeId(4))));
    ASSERT_TRUE(approve(chain, 2, add));

    const auto open =
        read_proposals(view_output(chain, validators_address(), encode_proposals_call()));
    ASSERT_TRUE(open);
    ASSERT_EQ(open->size(), 2U);
    EXPECT_EQ(open->at(0).hash, first->proposal);
    EXPECT_EQ(open->at(0).member, make_member(5));
    EXPECT_EQ(open->at(0).approvals, (std::vector{account_address(1), account_address(2)}));
    EXPECT_EQ(open->at(1).action, Action::remove);
    EXPECT_EQ(open->at(1).member.id, NodeId(4));

    const auto last = approve(chain, 3, add);
    ASSERT_TRUE(last && last->boundary);
    EXPECT_EQ(last->approvals, last->needed);
    EXPECT_FALSE(last->is_in_force);
    const auto decided =
        read_pending(view_output(chain, validators_address(), encode_pending_call()));
    ASSERT_TRUE(decided);
    EXPECT_EQ(decided->boundary, *last->boundary);
    ASSERT_EQ(decided->changes.size(), 1U);
    EXPECT_EQ(decided->changes[0].member, make_member(5));
}

TEST(ViewResults, WithoutEpochsAChangeIsInForceAtOnce) {
    EpochChain chain(make_genesis(12, 1));
    const auto done = approve(chain, 1, encode_add_member(make_member(5)));
    ASSERT_TRUE(done);
    EXPECT_TRUE(done->is_in_force);
    EXPECT_FALSE(done->boundary);
}

TEST(ViewResults, CandidatesAndWhatIsBehindThem) {
    EpochChain chain(epoch_genesis(chain::Policy::pos));
    ASSERT_TRUE(chain.stake(5, bond_of(5), ether * U256(7)));
    ASSERT_TRUE(chain.stake(5, encode_unbond(NodeId(5), ether * U256(2))));
    const auto list =
        read_candidates(view_output(chain, staking_address(), encode_candidates_call()));
    ASSERT_TRUE(list);
    ASSERT_EQ(list->all.size(), 5U);
    EXPECT_EQ(list->all[0].member.id, NodeId(5));
    EXPECT_EQ(list->all[0].stake, ether * U256(5));
    EXPECT_TRUE(list->all[0].is_listed);
    const auto one =
        read_candidate(view_output(chain, staking_address(), encode_candidate_call(NodeId(5))));
    ASSERT_TRUE(one);
    EXPECT_EQ(one->member, list->all[0].member);
    EXPECT_FALSE(one->is_jailed);
    EXPECT_EQ(read_holding(view_output(chain, staking_address(),
                                       encode_holding_call(NodeId(5), account_address(5)))),
              ether * U256(5));
    const auto leaving = read_withdrawals(view_output(
        chain, staking_address(), encode_withdrawals_call(NodeId(5), account_address(5))));
    ASSERT_TRUE(leaving);
    ASSERT_EQ(leaving->size(), 1U);
    EXPECT_EQ(leaving->at(0).worth, ether * U256(2));
    EXPECT_EQ(leaving->at(0).payable_from, 3U);
}

// The node that answered may be dishonest.
TEST(ViewResults, WhatIsCutOrChangedIsNoResponse) {
    EpochChain chain(epoch_genesis(chain::Policy::poa));
    ASSERT_TRUE(approve(chain, 1, encode_add_member(make_member(5))));
    const Bytes good = view_output(chain, validators_address(), encode_proposals_call());
    for (size_t size = 0; size < good.size(); ++size)
        EXPECT_FALSE(read_proposals(ByteView(good).first(size))) << size;
    Random random(1);
    for (size_t i = 0; i < 20'000; ++i) {
        Bytes bad = good;
        for (uint64_t flips = random.between(1, 4); flips > 0; --flips)
            bad[random.below(bad.size())] = static_cast<uint8_t>(random.below(256));
        const auto read = read_proposals(bad);
        if (read) {
            EXPECT_LE(read->size(), 1U);
        }
        EXPECT_FALSE(read_candidate(bad));
    }
}

}  // namespace
}  // namespace holdfast::ledger
