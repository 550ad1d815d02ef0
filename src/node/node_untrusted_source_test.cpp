// Nodes that catch up where some of those they ask may lie.
#include "chain/members/approval.h"
#include "ledger/history/certificates.h"
#include "ledger/recovery/recoveries.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class UntrustedSource : public NodeTest {
  protected:
    explicit UntrustedSource(uint64_t epoch_blocks = 256) {
        make(4, [epoch_blocks](chain::Genesis& genesis) {
            genesis.engine = chain::EngineKind::bft;
            genesis.bft.epoch_blocks = epoch_blocks;
        });
        start_all();
        cut_.insert(4);
    }
    /// Node `byzantine_node` sends other blocks than it has.
    void lies(uint64_t byzantine_node, const std::function<void(BlocksReply&)>& change) {
        tamper_ = [byzantine_node, change](Wire::Item& item) {
            if (item.from.value != byzantine_node) return;
            auto message = decode_message(*item.bytes);
            auto* reply = message ? std::get_if<BlocksReply>(&*message) : nullptr;
            if (reply == nullptr) return;
            change(*reply);
            item.bytes = encode_message(*message);
        };
    }
    void expect_right() {
        EXPECT_EQ(machine(4).status().state, NodeState::running);
        expect_same_heads();
    }
};

TEST_F(UntrustedSource, BlocksWithoutCertificatesAreNotTakenFromOne) {
    lies(2, [](BlocksReply& reply) {
        for (SyncBlock& block : reply.blocks) {
            block.header.beneficiary = account(3);
            block.certificate.reset();
        }
    });
    execute_each(0, 20);
    cut_.clear();
    pass(20s);
    expect_right();
}

TEST_F(UntrustedSource, AForgedCertificateIsSeen) {
    lies(1, [](BlocksReply& reply) {
        for (SyncBlock& block : reply.blocks) {
            block.header.beneficiary = account(3);
            if (block.certificate) block.certificate->block_hash = chain::header_hash(block.header);
        }
    });
    execute_each(0, 20);
    cut_.clear();
    pass(20s);
    expect_right();
}

TEST_F(UntrustedSource, TransactionsAreThoseOfTheHeader) {
    lies(1, [](BlocksReply& reply) {
        for (SyncBlock& block : reply.blocks) block.transactions.clear();
    });
    execute_each(0, 20);
    cut_.clear();
    pass(20s);
    expect_right();
}

TEST_F(UntrustedSource, WhatMoreThanAThirdHasExecutedIsTakenWithoutACertificate) {
    execute_each(0, 5);
    // From here on nothing is certified: two of four are no quorum, and the third is needed.
    machine(3).crash();
    execute_each(5, 10);
    ASSERT_LT(machine(1).status().certified, Height(10));
    cut_.clear();
    pass(20s);
    EXPECT_EQ(machine(4).balance(account(9)), U256(10));
    EXPECT_EQ(machine(4).status().certified, machine(4).status().head);
}

TEST_F(UntrustedSource, WhatOneAloneHasExecutedIsNot) {
    execute_each(0, 5);
    machine(2).crash();
    machine(3).crash();
    execute_each(5, 10);
    cut_.clear();
    pass(20s);
    EXPECT_EQ(machine(1).balance(account(9)), U256(10));
    EXPECT_EQ(machine(4).balance(account(9)), U256(5));
}

TEST_F(UntrustedSource, AHeightThatAByzantineNodeNamesIsNotWaitedFor) {
    execute_each(0, 5);
    cut_.clear();
    ByteWriter far;
    far.ordinal(Height(1000));
    machine(4).node->on_message(NodeId(2), encode_message(EngineMessage{far.take()}));
    pass(20s);
    EXPECT_EQ(machine(4).balance(account(9)), U256(5));
    EXPECT_EQ(machine(4).engine->next(), machine(4).status().head.next()) << "the engine continues";
}

TEST_F(UntrustedSource, RepeatedBlocksDoNotPileUp) {
    ByteWriter far;
    far.ordinal(Height(1000));
    machine(4).node->on_message(NodeId(2), encode_message(EngineMessage{far.take()}));
    run_until_idle();
    SyncBlock block;
    block.header.number = Height(1000);
    const Buffer reply = encode_message(BlocksReply{.blocks = {block}});
    for (int i = 0; i < 100; ++i)
        for (const uint64_t id : {1U, 2U, 3U}) machine(4).node->on_message(NodeId(id), reply);
    EXPECT_EQ(machine(4).lanes.waiting(env::Lane::bulk), 1U);
}

TEST_F(UntrustedSource, ASecondRecoveryOfOneInstanceStopsTheNodeOnlyIfItIsApproved) {
    chain::Recovery recovery{.instance = chain::genesis_hash(genesis_),
                             .members = genesis_.members,
                             .lost = {member(6)}};
    ++recovery.members.epoch;
    env::Batch batch;
    ledger::put_recoveries(batch, {recovery});
    machine(1).store.write(batch);
    recovery.lost = {member(7)};
    for (uint8_t id = 1; id <= 3; ++id) {
        ASSERT_FALSE(machine(1).stopped) << recovery.approvals.size() << " approvals";
        recovery.approvals.push_back(
            crypto::sign(chain::digest_of_text(recovery.text()), account_key(id)).value());
        machine(1).node->on_recovery_notice(NodeId(2), chain::encode_recoveries({recovery}));
    }
    ASSERT_TRUE(machine(1).stopped);
    EXPECT_EQ(machine(1).stopped->code, ledger::errc::histories_conflict);
}

TEST_F(UntrustedSource, AMemberThatWasGivenUpMayConnectButGetsNothing) {
    execute_each(0, 2);
    chain::Recovery recovery{.instance = chain::genesis_hash(genesis_),
                             .members = genesis_.members,
                             .lost = {member(6)}};
    ++recovery.members.epoch;
    env::Batch batch;
    ledger::put_recoveries(batch, {recovery});
    ledger::put_recoveries_reached(batch, 1);
    machine(1).crash();
    machine(1).store.write(batch);
    machine(1).device = {};
    ASSERT_TRUE(journal::Journal::create(machine(1).device,
                                         {.genesis = recovery.name(), .node = NodeId(1)},
                                         journal::JoinMode::newborn, 1));
    machine(1).start();
    EXPECT_EQ(machine(1).followers, std::vector{member(6)}) << "it gets the greeting";
    EXPECT_EQ(machine(1).status().given_up, std::vector{member(6)});

    std::map<NodeId, size_t> replies;
    tamper_ = [&replies](const Wire::Item& item) {
        if (item.from == NodeId(1)) ++replies[item.to];
    };
    const std::vector<Message> requests{BlocksRequest{.from = Height(1)},
                                        SnapshotRequest{},
                                        HistoryRequest{},
                                        CertificatesRequest{},
                                        EarlierRequest{},
                                        PieceRequest{},
                                        FeedRequest{},
                                        Transactions{}};
    for (const Message& request : requests)
        machine(1).node->on_message(NodeId(6), encode_message(request));
    run_until_idle();
    EXPECT_EQ(replies[NodeId(6)], 0U);
    EXPECT_EQ(machine(1).status().counters.messages_refused, requests.size());
    replies.clear();
    machine(1).node->on_message(NodeId(2), encode_message(requests.front()));
    run_until_idle();
    EXPECT_GT(replies[NodeId(2)], 0U);
}

TEST_F(UntrustedSource, AnEpochsBlocksAreTakenOnceItsMembersAreKnown) {
    const uint64_t epoch = genesis_.bft.epoch_blocks;
    execute_each(0, epoch + 20);
    cut_.clear();
    pass(20s);
    EXPECT_GT(machine(4).status().head, Height(epoch));
    expect_right();
}

class ShortEpochs : public UntrustedSource {
  protected:
    ShortEpochs() : UntrustedSource(4) {}
};

TEST_F(ShortEpochs, TheirEndCountsForTheEngineOnceItIsCertified) {
    const Height end(4);
    machine(3).crash();
    execute_each(0, end.value);
    ASSERT_EQ(machine(2).status().head, end);
    ASSERT_LT(machine(2).status().certified, end);
    machine(2).crash();
    machine(2).start();
    EXPECT_EQ(machine(2).engine->next(), end) << "the outgoing set may need its voice";
    cut_.clear();
    pass(20s);
    EXPECT_GE(machine(2).status().certified, end);
    EXPECT_GT(machine(2).engine->next(), end);
}

// The block before it may have none: who has just fetched both was given only the last one's.
TEST_F(ShortEpochs, TheirEndIsStillCertifiedAfterARestart) {
    const Height end(4);
    machine(3).crash();
    execute_each(0, end.value);
    ASSERT_LT(machine(2).status().certified, end.previous());
    ledger::put_certificate(machine(2).store, {.height = end, .block_hash = {}, .signatures = {}});
    machine(2).crash();
    machine(2).start();
    EXPECT_EQ(machine(2).engine->next(), end.next());
}

}  // namespace
}  // namespace holdfast::node
