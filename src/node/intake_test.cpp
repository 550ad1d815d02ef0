// What a node admits, and how gossip gathers: many transactions in one message, and in one list.
#include "chain/errors.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/state/store_layout.h"
#include "ledger/testing/parameter_votes.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class IntakeTest : public NodeTest {
  protected:
    IntakeTest() {
        make(3);
        start_all();
        wire_.items.clear();
    }
    /// One after the other at node 2, which does not lead.
    void submit_each(uint64_t count) {
        for (uint64_t i = 0; i < count; ++i) {
            EXPECT_TRUE(machine(2).node->submit(make_transaction(1, nonce_++, account(9), 1)));
            machine(2).node->on_idle();
        }
    }
    void pass_alone(Duration time) {
        clock_.advance(time);
        machine(2).node->on_tick();
        machine(2).node->on_idle();
    }
    /// How many transactions were in each message from node 2 to node 3.
    [[nodiscard]] std::vector<size_t> offered() const {
        std::vector<size_t> sizes;
        for (const Wire::Item& item : wire_.items) {
            if (item.from != NodeId(2) || item.to != NodeId(3)) continue;
            const auto message = decode_message(*item.bytes);
            if (message && std::holds_alternative<Transactions>(*message))
                sizes.push_back(std::get<Transactions>(*message).raw.size());
        }
        return sizes;
    }
    static std::vector<TransactionPtr> payments(uint64_t count, size_t data_bytes = 0) {
        std::vector<TransactionPtr> all;
        for (uint64_t nonce = 0; nonce < count; ++nonce)
            all.push_back(make_transaction(1, nonce, account(9), 1, Bytes(data_bytes)));
        return all;
    }
    void gossip_to_second(std::span<const TransactionPtr> transactions) {
        Transactions message;
        for (const TransactionPtr& one : transactions) message.raw.emplace_back(one->raw);
        machine(2).node->on_message(NodeId(3), encode_message(message));
    }
    using Sizes = std::vector<size_t>;
    uint64_t nonce_ = 0;
};

TEST(KnownPayloads, ThoseThatTheEngineDroppedAreFreed) {
    Payloads payloads(false);
    const Buffer kept = make_buffer({});
    const std::weak_ptr known = payloads.know(kept, {});
    for (int i = 0; i < 3; ++i) payloads.know(make_buffer({}), {});
    EXPECT_EQ(payloads.size(), 2U);
    EXPECT_FALSE(known.expired());
}

using IntakeWithQuota = NodeTest;

TEST_F(IntakeWithQuota, TakesTheTransactionThatLaterOnesWaitFor) {
    make(1, [](chain::Genesis& genesis) {
        genesis.rules = chain::newest_rules;
        genesis.alloc[ledger::rights_address()] = ledger::first_rights({account(2)}, 0);
    });
    start_all();
    Node& node = *machine(1).node;
    const Bytes limit = ledger::encode_limit({.gas = 2 * 21'000, .period_s = 1'000'000'000});
    ASSERT_TRUE(node.submit(make_transaction(2, 0, ledger::rights_address(), 0, limit)));
    run_until_idle();
    for (const uint64_t nonce : {1U, 2U})
        ASSERT_TRUE(node.submit(make_transaction(1, nonce, account(9), 1)));
    EXPECT_FALSE(node.submit(make_transaction(1, 3, account(9), 1)));
    EXPECT_TRUE(node.submit(make_transaction(1, 0, account(9), 1)));
    run_until_idle();
    EXPECT_EQ(machine(1).balance(account(9)), U256(2));
}

/// A transaction that no block can take would hold up the later ones of its sender.
class IntakeAfterVote : public NodeTest {
  protected:
    IntakeAfterVote() {
        make(3, [](chain::Genesis& genesis) {
            genesis.rules = chain::newest_rules;
            genesis.alloc[account(3)] = genesis.alloc.at(account(1));
        });
        for (auto& one : machines_) one->start(16);
        run_until_idle();
    }
    static TransactionPtr payment(uint64_t nonce, uint64_t fee_cap, uint64_t gas = 21'000) {
        chain::Transaction transaction = make_transaction(2, nonce, account(9), 1)->transaction;
        transaction.max_fee_per_gas = U256(fee_cap);
        transaction.gas_limit = gas;
        EXPECT_TRUE(chain::sign_transaction(transaction, account_key(2)));
        return std::make_shared<const chain::RecoveredTransaction>(
            chain::recover_transaction(chain::encode_transaction(transaction), {.chain_id = 1337})
                .value());
    }
    void decide(const std::string& name, uint64_t value, uint64_t blocks = 8) {
        const Bytes call = ledger::testing::approved_decision(
            chain::genesis_hash(genesis_), 1, {.from = Height(8), .changes = {{name, U256(value)}}},
            {account_key(1), account_key(2)});
        EXPECT_TRUE(node().submit(make_transaction(1, 0, ledger::parameters_address(), 0, call)));
        run_until_idle();
        execute_each(1, blocks);
    }
    Node& node(uint64_t id = 1) { return *machine(id).node; }
    void expect_dropped(const TransactionPtr& transaction, Errc reason) {
        const auto dropped = node(3).pool().dropped_because(transaction->hash);
        ASSERT_TRUE(dropped);
        EXPECT_EQ(dropped->code, reason);
    }

    static constexpr uint64_t lowest_fee = 2'000'000'000;
};

TEST_F(IntakeAfterVote, RefusesLessThanTheLowestBaseFee) {
    ASSERT_TRUE(node().submit(payment(0, lowest_fee - 1)));
    decide("baseFeeMin", lowest_fee);
    for (const auto& [nonce, reason] :
         {std::pair{0U, mempool::errc::nonce_too_low}, std::pair{1U, mempool::errc::underpriced}}) {
        const Status sent = node().submit(payment(nonce, lowest_fee - 1));
        ASSERT_FALSE(sent);
        EXPECT_EQ(sent.error().code, reason);
    }
    EXPECT_TRUE(node().submit(payment(1, lowest_fee)));
}

TEST_F(IntakeAfterVote, DropsWhatOffersLessThanTheLowestBaseFee) {
    const TransactionPtr enough = payment(1, lowest_fee), cheap = payment(2, lowest_fee - 1);
    for (const auto& one : {enough, cheap}) ASSERT_TRUE(node(3).submit(one));
    decide("baseFeeMin", lowest_fee);
    expect_dropped(cheap, mempool::errc::underpriced);
    EXPECT_TRUE(node(3).pool().contains(enough->hash));
}

TEST_F(IntakeAfterVote, DropsAfterASnapshotWhatTheLeaderWouldRefuse) {
    cut_.insert(3);
    const TransactionPtr large = payment(0, lowest_fee, 12'000'000);
    ASSERT_TRUE(node(3).submit(large));
    decide("transactionGasMax", 8'000'000, 130);
    cut_.clear();
    pass(20s);
    ASSERT_EQ(machine(3).status().counters.snapshots_synced, 1U);
    expect_dropped(large, chain::errc::tx_gas_above_limit);
}

TEST_F(IntakeTest, TheMoreAreWaitingTheMoreAreOfferedTogether) {
    submit_each(8);
    EXPECT_EQ(offered(), Sizes(8, 1));
    wire_.items.clear();
    submit_each(16 - 8);
    EXPECT_EQ(offered(), Sizes(4, 2));
    wire_.items.clear();
    submit_each(24 - 16);
    EXPECT_EQ(offered(), (Sizes{3, 3}));
}

TEST_F(IntakeTest, WhoeverFindsNoCompanyIsOfferedSoon) {
    submit_each(9);
    wire_.items.clear();
    pass_alone(2ms);
    EXPECT_EQ(offered(), Sizes{});
    EXPECT_LE(machine(2).node->deadline(), clock_.now() + 1ms);
    pass_alone(1ms);
    EXPECT_EQ(offered(), Sizes{1});
}

TEST_F(IntakeTest, WhatIsReceivedWhileTheWorkersAreBusyIsRecoveredInOneList) {
    Machine& receiver = machine(1);
    receiver.lanes.clear();
    for (uint64_t nonce = 0; nonce < 10; ++nonce) {
        const TransactionPtr one = make_transaction(1, nonce, account(9), 1);
        receiver.node->on_message(NodeId(2), encode_message(Transactions{{one->raw}}));
    }
    // The first comes to an idle node, and needs no worker.
    for (const uint64_t known : {1U, 2U, 10U}) {
        EXPECT_EQ(receiver.status().pending_transactions, known);
        EXPECT_EQ(receiver.lanes.waiting(env::Lane::verify), known == 10 ? 0U : 1U);
        receiver.lanes.run_one(env::Lane::verify);
    }
}

TEST_F(IntakeTest, ALongMessageIsSharedByWorkersAndNotRecoveredAgain) {
    const auto all = payments(130);
    gossip_to_second(all);
    EXPECT_EQ(machine(2).lanes.waiting(env::Lane::verify), 2U);
    run_and_deliver();
    gossip_to_second(all);
    run_and_deliver();
    EXPECT_EQ(machine(2).status().ready_transactions, all.size());
    EXPECT_EQ(machine(2).status().counters.signatures_recovered, all.size());
}

TEST_F(IntakeTest, AKnownTransactionAmongNewOnesIsRepeated) {
    const auto all = payments(32);
    gossip_to_second({&all[1], 1});
    gossip_to_second(all);
    run_and_deliver();
    pass_alone(10s);
    EXPECT_EQ(offered(), Sizes{1});
}

TEST_F(IntakeTest, ASenderThatChangedAfterItWasReadIsSeenAsItIsNow) {
    const auto first = payments(1);
    const SenderRead read = read_senders(machine(2).store, first).front();
    execute_each(0, 1);
    for (uint64_t later = 0; later <= RecentChanges::blocks_max; ++later) {
        const Status again = machine(2).node->submit(first[0], mempool::Admit::any, &read);
        ASSERT_FALSE(again) << later;
        EXPECT_EQ(again.error().code, mempool::errc::nonce_too_low);
        ASSERT_TRUE(machine(1).node->submit(make_transaction(2, later, account(9), 1)));
        run_until_idle();
    }
}

TEST_F(IntakeTest, NoSenderIsReadFromAHalfInstalledSnapshot) {
    machine(2).store.write({{env::Column::meta, to_bytes(ledger::keys::importing), Bytes{1}}});
    EXPECT_TRUE(read_senders(machine(2).store, payments(2)).empty());
    gossip_to_second(payments(2));
    run_and_deliver();
    EXPECT_EQ(machine(2).status().ready_transactions, 2U);
}

TEST_F(IntakeTest, ALargePayloadUsesTheSendersInThePool) {
    const auto all = payments(4, 40'000);
    gossip_to_second(std::span(all).first(3));
    run_and_deliver();
    machine(1).engine->leader_known = true;
    machine(1).node->together([&] {
        for (const TransactionPtr& one : all) EXPECT_TRUE(machine(1).node->submit(one));
    });
    run_until_idle();
    EXPECT_EQ(machine(2).balance(account(9)), U256(4));
    EXPECT_EQ(machine(2).status().counters.signatures_recovered, 4U);
}

TEST_F(IntakeTest, AnAncestorThatWasNeverGossipedHidesNoPooledTransactions) {
    const Buffer ancestor =
        make_buffer(chain::encode_payload(chain::Payload{.transactions = payments(2)}));
    Machine& leader = machine(2);
    leader.crash();
    leader.restore = [&](const RestoreArguments& arguments) {
        arguments.effects.emplace_back(
            consensus::NeedPayload{.ancestors = {ancestor}, .bytes_max = 4096});
        return std::make_unique<ScriptedEngine>([](const auto&, const auto&) {});
    };
    leader.start();
    for (uint64_t nonce = 0; nonce < 2; ++nonce)
        ASSERT_TRUE(leader.node->submit(make_transaction(2, nonce, account(9), 1)));
    EXPECT_EQ(leader.status().counters.payloads_proposed, 1U);
}

// The node that admitted them may have lost them, and no other node sends them.
TEST_F(IntakeTest, ATransactionThatComesAgainIsOfferedWithEarlierOnes) {
    Machine& receiver = machine(2);
    receiver.lanes.clear();
    std::vector<TransactionPtr> all;
    for (uint64_t nonce = 0; nonce < 3; ++nonce) {
        all.push_back(make_transaction(1, nonce, account(9), 1));
        receiver.node->on_message(NodeId(3), encode_message(Transactions{{all.back()->raw}}));
        receiver.lanes.run_one(env::Lane::verify);
    }
    EXPECT_FALSE(receiver.node->submit(all[1]));
    pass_alone(10s);
    EXPECT_EQ(offered(), Sizes{2});
}

TEST_F(IntakeTest, APayloadDoesNotRecoverWhatGossipHasJustBrought) {
    std::vector<consensus::Verdict> verdicts;
    Machine& receiver = machine(2);
    receiver.crash();
    receiver.restore = [&](const RestoreArguments&) {
        return std::make_unique<ScriptedEngine>([&](const auto& input, consensus::Effects& out) {
            if (const auto* received = std::get_if<consensus::Received>(&input))
                out.emplace_back(consensus::Check{.payload = received->bytes});
            if (const auto* checked = std::get_if<consensus::Checked>(&input))
                verdicts.push_back(checked->verdict);
        });
    };
    receiver.start();
    chain::Payload payload;
    for (uint64_t nonce = 0; nonce < 5; ++nonce) {
        const TransactionPtr one = make_transaction(1, nonce, account(9), 1);
        payload.transactions.push_back(one);
        if (nonce < 4)
            receiver.node->on_message(NodeId(3), encode_message(Transactions{{one->raw}}));
    }
    const Bytes bytes = chain::encode_payload(payload);
    receiver.node->on_message(NodeId(1), encode_message(EngineMessage{bytes}));
    while (receiver.lanes.run_any()) {
    }
    EXPECT_EQ(verdicts, std::vector{consensus::Verdict::ok});
    EXPECT_EQ(receiver.status().counters.signatures_recovered, 5U);
}

}  // namespace
}  // namespace holdfast::node
