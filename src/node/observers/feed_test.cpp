// An observer follows, checks, falls back, and changes its role.
#include "node/members/observing.h"
#include "node/testing/observers_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class FeedTest : public ObservedCluster {
  protected:
    Bytes checkpoint(uint64_t id, Height height) {
        return ledger::LedgerView(machine(id).store.snapshot()).checkpoint(height).value();
    }
    void expect_fall_back() {
        const Height paid = pay();
        pass(3s);
        EXPECT_FALSE(machine(5).stopped);
        EXPECT_GE(machine(5).status().certified, paid);
        EXPECT_EQ(machine(5).balance(account(9)), U256(payments_));
        EXPECT_LT(machine(5).status().follows, NodeId(4));
    }
};

TEST_F(FeedTest, BlocksPassThroughAChainWithinRounds) {
    found();
    const Height paid = pay();
    for (int round = 0; round < 3; ++round) run_until_idle();
    const NodeStatus status = machine(5).status();
    EXPECT_GE(status.certified, paid);
    EXPECT_EQ(status.follows, NodeId(4));
    EXPECT_EQ(status.agreement.role, "observer");
    EXPECT_TRUE(status.is_ready) << status.problem;
    EXPECT_EQ(status.counters.attestations_made, 0U);
    pass(6s);
    for (const auto& one : machines_) EXPECT_EQ(refused(one->id), 0U) << one->id;
}

TEST_F(FeedTest, NoForgedBlockIsExecuted) {
    const std::vector<std::function<void(SyncBlock&)>> forgeries{
        [](SyncBlock& block) { block.certificate.reset(); },
        [](SyncBlock& block) { block.certificate->signatures.resize(1); },
        [](SyncBlock& block) { block.transactions.clear(); },
        [](SyncBlock& block) { block.header.beneficiary = account(4); },
        [](SyncBlock& block) {
            block.header.beneficiary = account(4);
            block.certificate->block_hash = chain::header_hash(block.header);
        }};
    found();
    for (const auto& forgery : forgeries) {
        forge<FeedReply>(4,
                         [&](FeedReply& reply) { std::ranges::for_each(reply.blocks, forgery); });
        restart(5);
        expect_fall_back();
        EXPECT_EQ(refused(5), 1U);
    }
}

TEST_F(FeedTest, OneMemberOfARaftLedgerCannotVouchForABlock) {
    found();
    uint64_t vouching = 1;
    tamper_ = [&](Wire::Item& item) {
        Message message = decode_message(*item.bytes).value();
        if (auto* fed = std::get_if<FeedReply>(&message)) fed->blocks.clear();
        if (auto* reply = std::get_if<BlocksReply>(&message)) {
            if (item.from.value > vouching) reply->blocks.clear();
            for (SyncBlock& block : reply->blocks) block.certificate.reset();
        }
        item.bytes = encode_message(message);
    };
    const Height paid = pay();
    pass(15s);
    EXPECT_LT(head(4), paid);
    vouching = 2;
    pass(15s);
    EXPECT_GE(head(4), paid);
}

TEST_F(FeedTest, ANewObserverThatMayTakeASnapshotChecksBlocksAcrossAChangeOfMembers) {
    found();
    decide(chain::RemoveMember{NodeId(3)});
    const Height paid = pay(3);
    machines_[3] = std::make_unique<Machine>(genesis_, 4, wire_, clock_);
    machine(4).observer.on = true;
    machine(4).catch_up_blocks_max = 1000;
    restart(4);
    pass(1s);
    EXPECT_GE(machine(4).status().certified, paid);
}

TEST_F(FeedTest, ASilentSourceIsLeftAndTriedAgain) {
    found();
    mute_.insert(4);
    expect_fall_back();
    EXPECT_TRUE(machine(5).status().agreement.note.starts_with("observer.follow: node 4 sent"));
    mute_.clear();
    pass(25s);
    EXPECT_EQ(machine(5).status().follows, NodeId(4));
}

TEST_F(FeedTest, TwoThatFollowEachOtherStillGetBlocks) {
    found();
    machine(4).observer.follow = NodeId(5);
    restart(4);
    const Height paid = pay();
    pass(4s);
    EXPECT_GE(std::min(head(4), head(5)), paid);
}

TEST_F(FeedTest, OldBlocksDoNotMakeACutOffObserverCurrent) {
    found();
    cut_.insert(5);
    pass(8s);
    EXPECT_TRUE(machine(5).node->may_be_outdated());
    machine(5).node->on_neighbours({NodeId(4)});
    const Height next = head(5).next();
    const ledger::LedgerView reader(machine(4).store.snapshot());
    send(4, 5, FeedReply{next, read_sync_blocks(reader, next, next)});
    run_and_deliver();
    ASSERT_EQ(head(5), next);
    EXPECT_TRUE(machine(5).node->may_be_outdated());
    cut_.clear();
    pass(10s);
    EXPECT_FALSE(machine(5).node->may_be_outdated());
}

TEST_F(FeedTest, ASnapshotReplacesPrunedBlocks) {
    found(chain::EngineKind::raft, 16);
    cut_ = {4, 5};
    const Height paid = pay(130);
    cut_.clear();
    pass(15s);
    for (const uint64_t id : {4U, 5U}) {
        EXPECT_EQ(machine(id).status().counters.snapshots_synced, 1U);
        EXPECT_GT(head(id), paid);
    }
}

TEST_F(FeedTest, FollowsAChangeOfMembersWithinOneReply) {
    found();
    machine(5).crash();
    decide(chain::RemoveMember{NodeId(3)});
    const Height paid = pay(3);
    pass(4s);
    restart(5);
    pass(500ms);
    EXPECT_EQ(machine(5).node->members().members.size(), 2U);
    EXPECT_GE(head(5), paid);
    EXPECT_EQ(refused(5), 0U);
}

TEST_F(FeedTest, NoEngineStartsAtTheCheckpointOfAnObserver) {
    found();
    forge<FeedReply>(4, [](FeedReply& reply) {
        for (SyncBlock& block : reply.blocks) block.checkpoint = {6, 6, 6};
    });
    decide(chain::PromoteObserver{NodeId(5)});
    const Height promoted = head(1);
    for (int round = 0; round < 3; ++round) run_until_idle();
    ASSERT_EQ(head(5), promoted);
    EXPECT_EQ(checkpoint(5, promoted), unchecked_checkpoint());
    restart(5);
    EXPECT_EQ(machine(5).engine, nullptr);
    pass(3s);
    ASSERT_TRUE(machine(5).is_to_start_again);
    restart(5);
    EXPECT_NE(machine(5).engine, nullptr);
    EXPECT_EQ(checkpoint(5, head(5)), checkpoint(1, head(5)));
}

TEST_F(FeedTest, ARemovedObserverGetsItsRemovalAndNoMore) {
    found();
    decide(chain::RemoveMember{NodeId(4)});
    const Height removed = head(1);
    expect_fall_back();
    EXPECT_EQ(head(4), removed);
    EXPECT_EQ(machine(1).followers.size(), 1U);
    restart(4);
    EXPECT_TRUE(machine(4).status().problem.starts_with("removed as an observer"));
}

TEST_F(FeedTest, OneByzantineMemberNeitherShortensNorStopsALinearizableRead) {
    found(chain::EngineKind::bft);
    for (const Height claimed : {Height(0), Height(1'000'000)}) {
        forge<ReadReply>(2, [claimed](ReadReply& reply) { reply.height = claimed; });
        const Height paid = pay();
        ASSERT_LT(head(5), paid);
        Height read;
        machine(5).node->read([&](const Result<Height>& result) { read = result.value(); });
        pass(300ms);
        EXPECT_GE(read, paid);
    }
}

}  // namespace
}  // namespace holdfast::node
