// Whole nodes over doubles: from a client's transaction to a certified block everywhere, and what
// happens when a node misses blocks, loses its state, or computes another one than the rest.
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

TEST_F(NodeTest, ATransferAtAnyNodeIsExecutedAndCertifiedAtAll) {
    make(3);
    start_all();
    const Address to = account(9);
    EXPECT_TRUE(machine(2).node->submit(make_transaction(1, 0, to, 77)));
    run_until_idle();
    for (auto& one : machines_) {
        EXPECT_EQ(one->balance(to), U256(77));
        EXPECT_EQ(one->status().head, Height(1));
        EXPECT_EQ(one->status().certified, Height(1));
        EXPECT_EQ(one->status().pending_transactions, 0U);
    }
    expect_same_heads();
}

TEST_F(NodeTest, WhatAClientBringsAgainIsOfferedOnThoughGossipBroughtItFirst) {
    make(3);
    start_all();
    const Address to = account(9);
    const TransactionPtr transaction = make_transaction(1, 0, to, 77);
    cut_ = {1};  // which proposes, and does not hear what node 3 admits
    EXPECT_TRUE(machine(3).node->submit(transaction));
    run_until_idle();
    ASSERT_EQ(machine(2).status().pending_transactions, 1U);
    cut_ = {3};
    EXPECT_FALSE(machine(2).node->submit(transaction)) << "it is known already";
    pass(4s);
    EXPECT_EQ(machine(1).balance(to), U256(77));
}

TEST_F(NodeTest, WhatAPeerOffersAgainIsOfferedOn) {
    make(3);
    start_all();
    // Node 3 and node 1, which proposes, never hear each other; node 2 hears both.
    tamper_ = [](Wire::Item& item) {
        if (item.from.value + item.to.value == 4) item.to = NodeId(99);
    };
    EXPECT_TRUE(machine(3).node->submit(make_transaction(1, 0, account(9), 77)));
    pass(6s);
    EXPECT_EQ(machine(1).balance(account(9)), U256(77));
    EXPECT_EQ(machine(1).status().pending_transactions, 0U);
}

TEST_F(NodeTest, ARefusedTransactionGivesTheReason) {
    make(1);
    start_all();
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, account(9), 1)));
    run_until_idle();
    const auto again = machine(1).node->submit(make_transaction(1, 0, account(9), 2));
    ASSERT_FALSE(again);
    EXPECT_EQ(again.error().code, mempool::errc::nonce_too_low);
}

TEST_F(NodeTest, WhatIsSubmittedTogetherIsProposedTogether) {
    make(1);
    start_all();
    const auto submit_two = [&](uint64_t nonce) {
        for (const uint8_t from : {uint8_t{1}, uint8_t{2}})
            EXPECT_TRUE(machine(1).node->submit(make_transaction(from, nonce, account(9), 1)));
    };
    submit_two(0);
    run_until_idle();
    EXPECT_EQ(machine(1).blocks.size(), 2U);
    machine(1).node->together([&] { submit_two(1); });
    run_until_idle();
    ASSERT_EQ(machine(1).blocks.size(), 3U);
    EXPECT_EQ(machine(1).blocks.back()->block.transactions.size(), 2U);
}

TEST_F(NodeTest, AnIdleChainStillTicks) {
    make(3);
    start_all();
    pass(3500ms);
    EXPECT_GE(machine(1).status().head, Height(2));
    EXPECT_LE(machine(1).status().head, Height(4));
    expect_same_heads();
}

TEST_F(NodeTest, OnlyAttestationsOfSmallBlocksWaitForOthers) {
    make(3);
    start_all();
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, account(9), 1)));
    run_and_deliver();
    EXPECT_EQ(machine(1).status().head, Height(1));
    EXPECT_EQ(machine(1).status().certified, Height(0));
    // The lowest nonce comes last, so that all share a block.
    for (uint64_t nonce = 16; nonce > 0; --nonce)
        EXPECT_TRUE(machine(1).node->submit(make_transaction(1, nonce, account(9), 1)));
    run_and_deliver();
    EXPECT_EQ(machine(1).status().certified, Height(2));
}

TEST_F(NodeTest, TheLastAttestationOfAnEpochDoesNotWait) {
    make(4, [](chain::Genesis& genesis) {
        genesis.engine = chain::EngineKind::bft;
        genesis.bft.epoch_blocks = 8;
    });
    start_all();
    for (uint64_t nonce = 0; nonce < 8; ++nonce) {
        EXPECT_EQ(machine(1).status().certified, Height(0));
        EXPECT_TRUE(machine(1).node->submit(make_transaction(1, nonce, account(9), 1)));
        run_and_deliver();
    }
    EXPECT_EQ(machine(1).status().certified, Height(8));
}

TEST_F(NodeTest, AnAttestationLostOnTheWayIsRepeatedUntilThereIsACertificate) {
    make(3);
    start_all();
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, account(9), 1)));
    // All nodes execute, but none receives another one's attestation.
    for (bool busy = true; busy;) {
        busy = false;
        for (auto& one : machines_)
            while (one->lanes.run_any()) busy = true;
        while (!wire_.items.empty()) {
            const Wire::Item item = wire_.items.front();
            wire_.items.pop_front();
            const auto message = decode_message(*item.bytes);
            ASSERT_TRUE(message);
            if (std::holds_alternative<Attestations>(*message)) continue;
            busy = true;
            machine(item.to.value).node->on_message(item.from, item.bytes);
        }
    }
    EXPECT_EQ(machine(1).status().head, Height(1));
    EXPECT_EQ(machine(1).status().certified, Height(0));
    pass(3s);
    for (auto& one : machines_) EXPECT_GE(one->status().certified, Height(1));
}

TEST_F(NodeTest, ANodeWhoseStateDiffersStopsAndNamesTheRepair) {
    make(3);
    start_all();
    // On the disk of node 3, account 2 has more money.
    chain::Account rich = chain::new_account();
    rich.balance = U256(42);
    const Hash32 key = crypto::keccak256(account(9).view());
    machine(3).crash();
    machine(3).store.write(
        {{env::Column::accounts, to_bytes(key.view()), chain::encode_account(rich)}});
    machine(3).start();
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, account(9), 1)));
    run_until_idle();
    ASSERT_TRUE(machine(3).stopped);
    EXPECT_EQ(machine(3).stopped->code, errc::diverged);
    EXPECT_NE(machine(3).stopped->detail.find("init --rejoin"), std::string::npos);
    EXPECT_EQ(machine(3).status().state, NodeState::stopped);
    EXPECT_EQ(machine(1).status().certified, Height(1));
    EXPECT_FALSE(machine(3).node->submit(make_transaction(1, 1, account(9), 1)));
}

TEST_F(NodeTest, AStoppedNodeGivesClientsNoDetails) {
    make(1);
    start_all();
    std::vector<Error> refusals;
    const auto note = [&](const auto& result) { refusals.push_back(result.error()); };
    Node& node = *machine(1).node;
    EXPECT_TRUE(node.submit(make_transaction(1, 0, account(9), 1)));
    machine(1).lanes.run_one(env::Lane::journal);
    node.read(note);  // it waits for execution
    node.stop({errc::diverged, "/srv/ledger/data"});
    node.read(note);
    note(node.submit(make_transaction(1, 1, account(9), 1)));
    ASSERT_EQ(refusals.size(), 3U);
    for (const Error& refusal : refusals)
        EXPECT_EQ(describe(refusal), "node.stopped: holdfast status shows the reason");
    EXPECT_EQ(machine(1).status().problem, "node.diverged: /srv/ledger/data");
    EXPECT_EQ(machine(1).status().stop_error, "node.diverged");
}

TEST_F(NodeTest, ALinearizableReadWaitsForExecution) {
    make(1);
    start_all();
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, account(9), 1)));
    machine(1).lanes.run_one(env::Lane::journal);  // agreed upon, not executed
    std::optional<Result<Height>> response;
    machine(1).node->read([&](Result<Height> result) { response = std::move(result); });
    EXPECT_FALSE(response);
    run_until_idle();
    ASSERT_TRUE(response);
    ASSERT_TRUE(response->has_value());
    EXPECT_GE(**response, Height(1));
}

TEST_F(NodeTest, ACrashedNodeTakesUpWhereItsDiskStands) {
    make(3);
    start_all();
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, account(9), 5)));
    run_until_idle();
    machine(2).crash();
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 1, account(9), 5)));
    run_until_idle();
    machine(2).start();
    pass(5s);
    expect_same_heads();
    EXPECT_EQ(machine(2).balance(account(9)), U256(10));
}

TEST_F(NodeTest, ProposingStopsWhenNoMemberCertifies) {
    make(3, [](chain::Genesis& genesis) { genesis.parameters.certificate_lag_max = 4; });
    machine(1).start();
    machine(2).start();
    mute_.insert(2);
    pass(20s);
    EXPECT_EQ(machine(1).status().certified, Height(0));
    EXPECT_LE(machine(1).status().head, Height(6));
    EXPECT_NE(machine(1).status().problem.find("start the members"), std::string::npos);
    mute_.clear();
    pass(5s);
    EXPECT_GT(machine(1).status().certified, Height(4));
    EXPECT_EQ(machine(1).status().problem, "");
}

TEST_F(NodeTest, TheEngineLearnsOfAChangeOfMembersOnceItIsCertified) {
    make(3);
    start_all();
    const Bytes call = ledger::encode_add_member(member(4));
    const Address contract = ledger::validators_address();
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, contract, 0, call)));
    run_until_idle();
    EXPECT_FALSE(machine(1).engine->members_changed());
    EXPECT_TRUE(machine(1).node->submit(make_transaction(2, 0, contract, 0, call)));
    run_until_idle();
    ASSERT_TRUE(machine(1).engine->members_changed());
    EXPECT_EQ(machine(1).engine->members_changed()->members.voters.size(), 4U);
    EXPECT_EQ(machine(1).node->members().members.size(), 4U);
    ASSERT_TRUE(machine(2).membership);
    EXPECT_EQ(machine(2).membership->members.back().id, NodeId(4));
}

// Members that leave may have the only other copies of that certificate.
TEST_F(NodeTest, TheEngineLearnsOfAChangeOfMembersOnlyOnceItsCertificateIsFlushed) {
    make(3);
    start_all();
    const Bytes call = ledger::encode_remove_member(NodeId(3));
    for (const uint8_t voter : {uint8_t{1}, uint8_t{2}})
        EXPECT_TRUE(machine(1).node->submit(
            make_transaction(voter, 0, ledger::validators_address(), 0, call)));
    run_until_idle();
    ASSERT_TRUE(machine(2).engine->members_changed());
    const Height boundary = machine(2).engine->members_changed()->boundary;
    machine(2).crash();
    machine(2).store.undo_to(0);
    EXPECT_GE(ledger::reader_at_head(machine(2).store).certified(), boundary);
}

// No journal has the records that led to that head.
TEST_F(NodeTest, AJournalWithoutRecordsBeginsOnlyAtAHeadThatIsFlushed) {
    make(3);
    start_all();
    execute_each(0, 3);
    const Height head = machine(2).status().head;
    machine(2).crash();
    ASSERT_GT(machine(2).store.unflushed(), 0U);
    machine(2).start();
    machine(2).crash();
    machine(2).store.undo_to(0);
    EXPECT_EQ(ledger::reader_at_head(machine(2).store).head(), head);
}

TEST_F(NodeTest, GarbageFromAPeerIsCountedAndForgotten) {
    make(2);
    start_all();
    Random random(7);
    for (int i = 0; i < 2000; ++i) {
        Bytes bytes(random.below(200));
        for (uint8_t& byte : bytes) byte = static_cast<uint8_t>(random.next());
        if (!bytes.empty()) bytes[0] = static_cast<uint8_t>(1 + random.below(12));
        machine(1).node->on_message(NodeId(2), make_buffer(std::move(bytes)));
    }
    run_until_idle();
    EXPECT_GT(machine(1).status().counters.messages_refused, 0U);
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, account(9), 1)));
    run_until_idle();
    EXPECT_EQ(machine(2).balance(account(9)), U256(1));
}

// The first two are answered without the workers.
TEST_F(NodeTest, AnEngineGetsAVerdictForEachSignature) {
    make(2);
    const auto item = [](uint64_t signer, bool is_good) {
        const crypto::NodeKey key(node_seed(signer, 1));
        return consensus::VerifyItem{.key = key.public_key(),
                                     .message = {1},
                                     .signature = key.sign(is_good ? Bytes{1} : Bytes{2})};
    };
    const std::vector<std::vector<consensus::VerifyItem>> queries{
        {item(1, true)},
        {item(1, true), item(2, true)},
        {item(1, true), item(2, false), item(2, true)},
        {item(7, true), item(7, false)}};
    std::vector<std::vector<bool>> responses;
    machine(1).restore = [&](const RestoreArguments& arguments) {
        for (const auto& items : queries)
            arguments.effects.emplace_back(consensus::Verify{.items = items});
        return std::make_unique<ScriptedEngine>([&](const auto& input, consensus::Effects&) {
            if (const auto* verified = std::get_if<consensus::Verified>(&input))
                responses.push_back(verified->valid);
        });
    };
    machine(1).start();
    EXPECT_EQ(responses.size(), 2U);
    run_and_deliver();
    EXPECT_EQ(responses, (std::vector<std::vector<bool>>{
                             {true}, {true, true}, {true, false, true}, {true, false}}));
}

}  // namespace
}  // namespace holdfast::node
