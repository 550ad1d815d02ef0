// A vote for newer rules, beside nodes whose program does not know them.
#include "ledger/state/store_layout.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class RulesTest : public NodeTest {};

// The first release refuses a message with a header that it cannot read, and all that is in it.
TEST_F(RulesTest, AnOldNodeThatIsBehindGetsAsFarAsItsRulesGo) {
    make(3);
    machine(3).newest_rules = {};
    start_all();
    cut_.insert(3);
    vote_for_newest_rules(0);
    execute_each(1, 5);
    cut_.clear();
    deaf_to_engine_ = 3;
    tamper_ = [](Wire::Item& item) {
        const auto message = decode_message(*item.bytes);
        const auto* reply = message ? std::get_if<BlocksReply>(&*message) : nullptr;
        if (reply == nullptr || item.to != NodeId(3)) return;
        for (const SyncBlock& block : reply->blocks)
            if (!block.header.extra_preimage.empty()) item.to = NodeId(99);
    };
    pass(10s);
    EXPECT_EQ(machine(3).status().head, Height(1));
}

// Otherwise a new node, which does not trust a single peer, would never get past it.
TEST_F(RulesTest, ABlockWithoutItsOwnCertificateComesWithWhatVouchesForIt) {
    make(3);
    start_all();
    cut_.insert(3);
    vote_for_newest_rules(0);
    execute_each(1, 5);
    for (const uint64_t id : {uint64_t{1}, uint64_t{2}})
        machine(id).store.write(
            {{env::Column::certificates, ledger::keys::of_height(Height(1)), Bytes{}}});
    size_t together = 0;
    tamper_ = [&](Wire::Item& item) {
        const auto message = decode_message(*item.bytes);
        const auto* reply = message ? std::get_if<BlocksReply>(&*message) : nullptr;
        if (reply != nullptr && !reply->blocks.empty() &&
            reply->blocks.front().header.number == Height(1))
            together = std::max(together, reply->blocks.size());
    };
    cut_.clear();
    pass(10s);
    EXPECT_GT(together, 1U);
    EXPECT_EQ(machine(3).status().head_hash, machine(1).status().head_hash);
}

// By the old rules its fee went up, so that a transaction for nothing did not fit any more.
TEST_F(RulesTest, WhatAnOldNodeLeftOutIsRequestedFromOthers) {
    make(3, [](chain::Genesis& genesis) {
        genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
        genesis.fees.elasticity = 3000;  // so that one transfer fills more than is wanted
    });
    machine(2).newest_rules = {};
    start_all();
    cut_.insert(3);
    vote_for_newest_rules(0);
    execute_each(1, 3);
    chain::Transaction gift;
    gift.chain_id = 1337;
    gift.gas_limit = 21'000;
    gift.to = account(8);
    gift.value = U256(5);
    ASSERT_TRUE(chain::sign_transaction(gift, account_key(2)));
    auto recovered =
        chain::recover_transaction(chain::encode_transaction(gift), {.chain_id = 1337});
    ASSERT_TRUE(recovered);
    EXPECT_TRUE(machine(1).node->submit(
        std::make_shared<const chain::RecoveredTransaction>(std::move(*recovered))));
    run_until_idle();
    ASSERT_EQ(machine(1).balance(account(8)), U256(5));
    ASSERT_EQ(machine(2).balance(account(8)), U256(0));
    // Node 3 meets the old one first.
    cut_ = {1};
    pass(5s);
    cut_.clear();
    pass(10s);
    EXPECT_EQ(machine(3).balance(account(8)), U256(5));
    EXPECT_FALSE(machine(3).stopped) << machine(3).stopped->detail;
    EXPECT_EQ(machine(3).status().head_hash, machine(1).status().head_hash);
}

}  // namespace
}  // namespace holdfast::node
