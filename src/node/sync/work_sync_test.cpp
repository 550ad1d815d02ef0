// Catching up with proof of work, one reply at a time: which chains are fetched, from which peer,
// and which of them replace the blocks here.
#include "node/sync/work_sync.h"

#include "node/testing/one_part_test.h"

namespace holdfast::node::testing::one_part::work_sync_tests {
namespace {

using Finding = WorkSync::Finding;

/// Each own block has a work of 10. Nodes 2 and 3 can be reached.
class WorkSyncAlone : public PartTest {
  protected:
    void SetUp() override {
        open(EngineKind::pow);
        context_->neighbours = nodes({2, 3});
        sync_.emplace(*context_, *pipeline_,
                      WorkSync::Hooks{.prove = std::bind_front(&WorkSyncAlone::prove, this),
                                      .is_level = [this] { return is_level_; },
                                      .pause = [this] { is_paused_ = true; },
                                      .resume = [this] { is_paused_ = false; }});
    }
    /// The checkpoint of a peer's block is its height after some zeros.
    [[nodiscard]] std::optional<consensus::Proven> prove(ByteView parent, ByteView own) const {
        const auto height_of = [](ByteView digits) {
            return std::stoull("0" + std::string(digits.begin(), digits.end()));
        };
        const uint64_t height = height_of(own);
        if (height != height_of(parent) + 1) return std::nullopt;
        if (own.front() != '0') return consensus::Proven{.work = U256(10 * height)};
        const chain::Header header = peer_->reader().header(Height(height)).value();
        return consensus::Proven{.payload = consensus::payload_digest(
                                     header.parent_hash.view(), extra_of(header)->payload_hash),
                                 .work = U256(peer_work_ * height),
                                 .time_ms = mined_at_};
    }
    [[nodiscard]] BlocksReply blocks(uint64_t from, uint64_t upto) const {
        BlocksReply reply = peer_->reply(from, upto);
        for (SyncBlock& block : reply.blocks)
            block.checkpoint = to_bytes(fmt::format("00{}", block.header.number));
        return reply;
    }
    /// Both chains have the blocks up to `common`.
    void fork(uint64_t common, uint64_t own_head, uint64_t peer_head) {
        grow_to(own_head);
        peer_->grow_to(common);
        ++peer_->time_ms;
        peer_->grow_to(peer_head);
    }
    /// These return what the node sends then.
    std::string search_from(uint64_t first, uint64_t source = 2) {
        if (first > 1) ledger::put_final(machine_->store, Height(first - 1));
        sync_->on_catch_up({.from = Height(first), .upto = Height(99), .source = NodeId(source)});
        return sent();
    }
    std::string receive(uint64_t from, BlocksReply reply) {
        sync_->on_blocks(NodeId(from), reply);
        return sent();
    }
    std::string sent_after(Duration time) {
        clock_.advance(time);
        sync_->on_tick();
        return sent();
    }
    std::string execute_all() {
        run_lanes();
        sync_->on_level();
        run_lanes();
        return sent();
    }
    /// No peer has the blocks from 1 on.
    void be_left_behind() {
        search_from(1);
        for (const uint64_t from : {2U, 3U, 2U}) receive(from, {.lowest = Height(2)});
    }
    /// Block 2 is final, and node 2 has more work above block 1. The node turns to node 3.
    void be_outweighed() {
        fork(1, 3, 6);
        search_from(3);
        receive(2, blocks(3, 6));
        EXPECT_EQ(receive(2, blocks(2, 6)), "BlocksRequest 3 to 3");
    }

    std::optional<WorkSync> sync_;
    bool is_level_ = true, is_paused_ = false;
    uint64_t peer_work_ = 10;
    WallMillis mined_at_ = 0;
};

TEST_F(WorkSyncAlone, AllFetchedBlocksButTheNewestAreExecutedWhileTheEngineWaits) {
    fork(0, 0, 5);
    EXPECT_EQ(search_from(1), "BlocksRequest 1 to 2");
    EXPECT_EQ(sync_->target(), Height(99));
    EXPECT_EQ(search_from(1, 3), "");
    EXPECT_EQ(receive(2, blocks(1, 1)), "BlocksRequest 2 to 2");
    EXPECT_EQ(receive(2, blocks(1, 4)), "");
    EXPECT_TRUE(is_paused_);
    EXPECT_EQ(sync_->deadline(), std::nullopt);
    EXPECT_EQ(execute_all(), "BlocksRequest 5 to 2");
    EXPECT_FALSE(is_paused_);
    EXPECT_EQ(head(), 3U);
    receive(2, blocks(5, 5));
    EXPECT_EQ(execute_all(), "");
    EXPECT_EQ(counters().blocks_synced, 4U);
    EXPECT_FALSE(sync_->active());
}

TEST_F(WorkSyncAlone, NothingIsRequestedOrReplacedBeforeTheLedgerIsLevel) {
    fork(0, 0, 2);
    is_level_ = false;
    EXPECT_EQ(search_from(1), "");
    EXPECT_TRUE(sync_->active());
    receive(2, blocks(1, 2));
    sync_->on_level();
    sync_->on_level();
    EXPECT_EQ(sent(), "BlocksRequest 1 to 2");
    EXPECT_EQ(jobs(env::Lane::bulk), 0U);
    receive(2, blocks(1, 2));
    EXPECT_EQ(pipeline_->depth(), 0U);
    sync_->on_level();
    EXPECT_EQ(pipeline_->depth(), 1U);
}

TEST_F(WorkSyncAlone, RepliesOfOtherPeersAndToAStoppedNodeAreIgnored) {
    fork(0, 0, 2);
    search_from(1);
    receive(3, blocks(1, 2));
    context_->problem = "stopped";
    receive(2, blocks(1, 2));
    EXPECT_FALSE(is_paused_);
}

TEST_F(WorkSyncAlone, AChainIsDroppedIfTheLedgerCaughtUpMeanwhile) {
    fork(0, 0, 3);
    search_from(1);
    is_level_ = false;
    receive(2, blocks(1, 3));
    grow_to(2);
    sync_->on_level();
    EXPECT_FALSE(sync_->active() || is_paused_);
}

TEST_F(WorkSyncAlone, AChainIsDroppedIfItsParentWasReplacedMeanwhile) {
    fork(1, 1, 5);
    sync_->on_catch_up({.from = Height(2), .upto = Height(5), .source = NodeId(2)});
    is_level_ = false;
    receive(2, blocks(2, 5));
    ASSERT_TRUE(own_->ledger().roll_back(Height(0)));
    own_->time_ms += 7;
    grow_to(1);
    sync_->on_level();
    EXPECT_FALSE(sync_->active() || is_paused_);
}

TEST_F(WorkSyncAlone, OnlyMoreConfirmedWorkReplacesTheBlocksAboveTheFork) {
    fork(2, 3, 5);
    search_from(2);
    EXPECT_EQ(receive(2, blocks(2, 4)), "BlocksRequest 5 to 2");
    receive(2, blocks(5, 5));
    execute_all();
    EXPECT_EQ(context_->head_hash, peer_->hash(4));
    EXPECT_EQ(counters().blocks_synced, 2U);
}

TEST_F(WorkSyncAlone, AChainMayPartRightAboveTheFinalBlock) {
    fork(1, 2, 4);
    search_from(2);
    receive(2, blocks(2, 4));
    execute_all();
    EXPECT_EQ(context_->head_hash, peer_->hash(3));
}

TEST_F(WorkSyncAlone, EachPeerHasTwoSecondsAndTheFirstHasThemTwice) {
    for (int search = 0; search < 2; ++search) {
        search_from(1);
        EXPECT_EQ(sent_after(2s - moment), "");
        EXPECT_EQ(sent_after(moment), "BlocksRequest 1 to 3");
        EXPECT_EQ(sent_after(2s), "BlocksRequest 1 to 2");
        EXPECT_EQ(sent_after(2s), "");
        EXPECT_FALSE(sync_->active());
        EXPECT_EQ(sync_->finding(), Finding::none);
    }
}

TEST_F(WorkSyncAlone, AReplyThatIsArrivingHasHalfAMinuteMore) {
    search_from(1);
    for (int second = 1; second <= 32; ++second) {
        ++machine_->transport.bulk_bytes[2];
        EXPECT_EQ(sent_after(1s), second < 32 ? "" : "BlocksRequest 1 to 3") << second;
    }
    EXPECT_TRUE(logged("perhaps because of this node's own line"));
}

TEST_F(WorkSyncAlone, ASlowPeerIsReplacedOnceItsBlocksAreExecuted) {
    fork(0, 0, 9);
    search_from(1);
    clock_.advance(30s);
    EXPECT_EQ(receive(2, blocks(1, 1)), "BlocksRequest 2 to 2");
    clock_.advance(1s);
    receive(2, blocks(2, 4));
    run_lanes();
    ledger::put_final(machine_->store, Height(2));
    EXPECT_EQ(execute_all(), "BlocksRequest 5 to 3");
    EXPECT_EQ(sent_after(2s), "BlocksRequest 3 to 2") << "final blocks are not fetched again";
}

TEST_F(WorkSyncAlone, APeerHasTwentyMinutesToShowMoreWork) {
    fork(3, 3, 9);
    search_from(1);
    clock_.advance(1200s);
    EXPECT_EQ(receive(2, blocks(1, 1)), "BlocksRequest 2 to 2");
    clock_.advance(moment);
    EXPECT_EQ(receive(2, blocks(2, 2)), "BlocksRequest 1 to 3");
}

TEST_F(WorkSyncAlone, WithoutANamedSourceTheFirstNeighbourIsQueriedIfThereIsOne) {
    context_->neighbours.clear();
    EXPECT_EQ(search_from(1, 0), "");
    EXPECT_FALSE(sync_->active());
    context_->neighbours = nodes({3, 4});
    EXPECT_EQ(search_from(1, 0), "BlocksRequest 1 to 3");
}

TEST_F(WorkSyncAlone, NothingIsRequestedAboveABlockThatIsNotHere) {
    sync_->on_catch_up({.from = Height(5), .upto = Height(9), .source = NodeId(2)});
    EXPECT_EQ(sent(), "");
    EXPECT_FALSE(sync_->active());
}

TEST_F(WorkSyncAlone, APeerIsLeftForEachKindOfBadBlock) {
    fork(0, 0, 3);
    context_->neighbours = nodes({2, 3, 4, 5, 6, 7});
    search_from(1);
    uint64_t source = 2;
    const auto check = [&](std::string_view why, void (*change)(SyncBlock&)) {
        BlocksReply reply = blocks(1, 3);
        change(reply.blocks[1]);
        EXPECT_EQ(receive(source, reply), fmt::format("BlocksRequest 1 to {}", source + 1));
        EXPECT_TRUE(logged(why));
        ++source;
    };
    check("out of order", [](SyncBlock& block) { ++block.header.number; });
    check("out of order", [](SyncBlock& block) { block.header.extra_data.clear(); });
    check("its chain parts", [](SyncBlock& block) { block.header.parent_hash = other_hash; });
    check("without proof of work", [](SyncBlock& block) { block.checkpoint = to_bytes("07"); });
    check("for another block", [](SyncBlock& block) { put_extra(block.header, {}, {}); });
    EXPECT_EQ(pipeline_->depth(), 0U);
}

TEST_F(WorkSyncAlone, ABlockMayBeMinedExactlyAsFarAheadAsTheClocksMayBe) {
    fork(0, 0, 2);
    mined_at_ = clock_.wall_millis() + genesis_.parameters.clock_ahead_max_ms + 1;
    search_from(1);
    EXPECT_EQ(receive(2, blocks(1, 2)), "BlocksRequest 1 to 3");
    --mined_at_;
    receive(3, blocks(1, 2));
    EXPECT_EQ(pipeline_->depth(), 1U);
}

TEST_F(WorkSyncAlone, TheBlocksBeforeOneThatIsTooEarlyCount) {
    peer_->grow_to(3);
    peer_->time_ms = clock_.wall_millis() + genesis_.parameters.clock_ahead_max_ms + 1;
    peer_->grow_to(5);
    search_from(1);
    receive(2, blocks(1, 5));
    EXPECT_EQ(pipeline_->depth(), 2U);
}

TEST_F(WorkSyncAlone, APeerWithNoFurtherBlocksIsLeft) {
    fork(0, 3, 2);
    search_from(1);
    receive(2, blocks(1, 2));
    EXPECT_EQ(receive(2, blocks(1, 2)), "BlocksRequest 1 to 3");
}

TEST_F(WorkSyncAlone, AtMost64MegabytesWithLittleWorkAreKeptOfEachPeer) {
    fork(0, 3, 2);
    search_from(1);
    const auto receive_bytes = [this](uint64_t from, uint64_t height, size_t bytes) {
        BlocksReply reply = blocks(height, height);
        reply.blocks[0].transactions.emplace_back(bytes);
        return receive(from, std::move(reply));
    };
    EXPECT_EQ(receive_bytes(2, 1, 64 << 20), "BlocksRequest 2 to 2");
    EXPECT_EQ(receive_bytes(2, 2, 1), "BlocksRequest 1 to 3");
    EXPECT_EQ(receive_bytes(3, 1, 1), "BlocksRequest 2 to 3");
}

TEST_F(WorkSyncAlone, AtMost4096BlocksWithLittleWorkAreKept) {
    fork(0, 1, 4097);
    peer_work_ = 0;
    search_from(1);
    EXPECT_EQ(receive(2, blocks(1, 4096)), "BlocksRequest 4097 to 2");
    EXPECT_EQ(receive(2, blocks(4097, 4097)), "BlocksRequest 1 to 3");
}

TEST_F(WorkSyncAlone, ANodeIsLeftBehindForAMinuteIfAllPeersLackItsBlocks) {
    be_left_behind();
    EXPECT_FALSE(sync_->active());
    EXPECT_EQ(sync_->deadline(), std::nullopt);
    clock_.advance(60s - moment);
    EXPECT_EQ(sync_->finding(), Finding::left_behind);
    clock_.advance(moment);
    EXPECT_EQ(sync_->finding(), Finding::none);
    be_left_behind();
    EXPECT_EQ(sync_->finding(), Finding::left_behind);
}

TEST_F(WorkSyncAlone, ASilentPeerMayHaveTheBlocks) {
    search_from(1);
    receive(2, {.lowest = Height(2)});
    sent_after(2s);
    receive(2, {.lowest = Height(2)});
    EXPECT_FALSE(sync_->active());
    EXPECT_EQ(sync_->finding(), Finding::none);
}

TEST_F(WorkSyncAlone, AFetchedChainEndsAFinding) {
    be_left_behind();
    fork(0, 0, 2);
    search_from(1);
    receive(2, blocks(1, 2));
    EXPECT_EQ(sync_->finding(), Finding::none);
}

TEST_F(WorkSyncAlone, TheCommonBlockIsSoughtTwiceAsFarBackEachTime) {
    fork(0, 9, 10);
    search_from(10);
    EXPECT_EQ(receive(2, blocks(10, 10)), "BlocksRequest 9 to 2");
    EXPECT_EQ(receive(2, blocks(9, 10)), "BlocksRequest 7 to 2");
    EXPECT_EQ(receive(2, blocks(7, 10)), "BlocksRequest 3 to 2");
    EXPECT_EQ(receive(2, blocks(3, 10)), "BlocksRequest 1 to 2");
    BlocksReply of_another_ledger = blocks(1, 10);
    of_another_ledger.blocks[0].header.parent_hash = other_hash;
    EXPECT_EQ(receive(2, of_another_ledger), "BlocksRequest 10 to 3");
}

TEST_F(WorkSyncAlone, APeerThatLacksOnlyBlocksBelowTheFinalOneLeavesNoNodeBehind) {
    fork(0, 3, 4);
    search_from(3);
    for (const uint64_t from : {2U, 3U, 2U}) {
        receive(from, blocks(3, 4));
        receive(from, {.lowest = Height(3)});
    }
    EXPECT_FALSE(sync_->active());
    EXPECT_EQ(sync_->finding(), Finding::none);
}

TEST_F(WorkSyncAlone, APeerHasAMinuteFromTheFirstStepBackToShowItsChain) {
    fork(1, 9, 9);
    search_from(5);
    receive(2, blocks(5, 5));
    clock_.advance(30s);
    EXPECT_EQ(receive(2, blocks(4, 4)), "BlocksRequest 2 to 2");
    clock_.advance(30s);
    EXPECT_EQ(receive(2, blocks(2, 2)), "BlocksRequest 3 to 2");
    clock_.advance(moment);
    EXPECT_EQ(receive(2, blocks(3, 3)), "BlocksRequest 5 to 3");
}

TEST_F(WorkSyncAlone, MoreWorkBelowTheFinalBlockReplacesNothingAndCountsForTenMinutes) {
    be_outweighed();
    EXPECT_EQ(pipeline_->depth(), 0U);
    clock_.advance(600s - moment);
    EXPECT_EQ(sync_->finding(), Finding::outweighed);
    clock_.advance(moment);
    EXPECT_EQ(sync_->finding(), Finding::none);
    sent_after({});
    EXPECT_EQ(receive(2, blocks(3, 6)), "BlocksRequest 2 to 2") << "it is compared again";
}

TEST_F(WorkSyncAlone, MeanwhileOnlyTheChainsOfOtherPeersAreCompared) {
    be_outweighed();
    EXPECT_EQ(receive(3, blocks(3, 6)), "BlocksRequest 2 to 3");
    EXPECT_EQ(sent_after(2s), "BlocksRequest 3 to 2");
    EXPECT_EQ(receive(2, blocks(3, 6)), "");
    EXPECT_FALSE(sync_->active());
}

TEST_F(WorkSyncAlone, AWrongBlockIsRolledBackAndEndsTheFetch) {
    fork(0, 0, 9);
    search_from(1);
    receive(2, blocks(1, 6));
    while (head() < 2) ASSERT_TRUE(machine_->lanes.run_any());
    sync_->on_wrong_block(Height(2));
    EXPECT_EQ(execute_all(), "");
    EXPECT_EQ(head(), 1U);
    EXPECT_FALSE(sync_->active() || is_paused_);
}

}  // namespace
}  // namespace holdfast::node::testing::one_part::work_sync_tests
