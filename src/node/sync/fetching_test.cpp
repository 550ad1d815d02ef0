// Catching up, one message at a time: what is requested from which peer and when, which replies
// count, and when blocks give way to a snapshot.
#include "ledger/snapshot/snapshot.h"
#include "node/sync/sync.h"
#include "node/testing/one_part_test.h"

namespace holdfast::node::testing::one_part::fetching_tests {
namespace {

class FetchingBlocks : public PartTest {
  protected:
    void start(EngineKind engine = EngineKind::raft, uint64_t self = 1) {
        open(engine, self);
        sync_.emplace(*context_, own_->ledger(), *pipeline_,
                      Sync::Hooks{.caught_up = [this] { ++caught_up_; },
                                  .jumped = [this](const auto&, const auto&) { follow_ledger(); },
                                  .saving =
                                      [this](Height below) {
                                          saved_below_ = below;
                                          return [this] { return has_space_; };
                                      },
                                  .import_ended = [this] { ++imports_ended_; }});
    }
    void on_executed(PipelineItem& /*item*/) override { sync_->on_executed(); }
    /// The engine reports that node 2 has the blocks up to there.
    void need(uint64_t upto) {
        sync_->on_catch_up({.from = Height(head() + 1), .upto = Height(upto), .source = NodeId(2)});
    }
    /// These two return what the node sends then, before any block is executed.
    std::string receive(uint64_t from, BlocksReply reply) {
        wire_.items.clear();
        sync_->on_blocks(NodeId(from), reply);
        while (machine_->lanes.run_one(env::Lane::bulk)) {
        }
        return sent();
    }
    std::string time_out() {
        wire_.items.clear();
        clock_.advance(sync_->deadline().value() - now());
        sync_->on_tick();
        return sent();
    }
    /// Parts of a large message keep arriving. Returns the first thing that the node sends.
    std::string while_arriving(uint64_t from, Duration time) {
        for (const Instant until = now() + time; now() < until;) {
            ++machine_->transport.bulk_bytes[from];
            if (std::string text = time_out(); !text.empty()) return text;
        }
        return {};
    }
    static BlocksReply keeps(uint64_t lowest, uint64_t head) {
        return {.lowest = Height(lowest), .head = Height(head), .blocks = {}};
    }
    [[nodiscard]] uint64_t fetched() const { return pipeline_->next_height().value - 1; }

    std::optional<Sync> sync_;
    size_t caught_up_ = 0, imports_ended_ = 0;
    Height saved_below_;
    bool has_space_ = true;
};

TEST_F(FetchingBlocks, BlocksAreRequestedUntilTheTargetIsExecuted) {
    start();
    peer_->grow_to(3);
    need(3);
    EXPECT_EQ(sent(), "BlocksRequest 1 to 2");
    EXPECT_TRUE(logged("behind: at block 0, fetching up to 3"));
    EXPECT_EQ(receive(2, peer_->reply(1, 2)), "BlocksRequest 3 to 2");
    run_lanes();
    EXPECT_TRUE(sync_->active());
    EXPECT_EQ(receive(2, peer_->reply(1, 3)), "BlocksRequest 4 to 2") << "a reply may overlap";
    run_lanes();
    EXPECT_EQ(head(), 3U);
    EXPECT_EQ(caught_up_, 1U);
    EXPECT_EQ(counters().blocks_synced, 3U);
    EXPECT_TRUE(sync_->is_idle());
    EXPECT_EQ(sync_->deadline(), std::nullopt);
    EXPECT_TRUE(logged("caught up at block 3"));
}

TEST_F(FetchingBlocks, AnotherReportOnlyRaisesTheTarget) {
    start();
    need(3);
    need(7);
    need(5);
    EXPECT_EQ(sent(), "BlocksRequest 1 to 2");
    EXPECT_EQ(sync_->target(), Height(7));
}

TEST_F(FetchingBlocks, AfterTwoSilentSecondsOnlyTheNextPeerCounts) {
    start();
    peer_->grow_to(1);
    need(1);
    clock_.advance(2s - moment);
    sync_->on_tick();
    EXPECT_EQ(sent(), "BlocksRequest 1 to 2");
    clock_.advance(moment);
    sync_->on_tick();
    EXPECT_EQ(sent(), "BlocksRequest 1 to 3");
    receive(2, peer_->reply(1, 1));
    EXPECT_EQ(fetched(), 0U);
    time_out();
    time_out();
    receive(2, peer_->reply(1, 1));
    EXPECT_EQ(fetched(), 1U);
    EXPECT_EQ(sync_->deadline(), now() + 2s) << "a useful reply ends the longer waits";
}

TEST_F(FetchingBlocks, AReplyThatIsArrivingHasHalfAMinuteAndTheNextFourTimesAsLong) {
    start();
    need(1);
    const Instant began = now();
    EXPECT_EQ(while_arriving(2, 1h), "BlocksRequest 1 to 3");
    EXPECT_EQ(now(), began + 32s);
    EXPECT_TRUE(logged("perhaps because of this node's own line"));
    EXPECT_EQ(while_arriving(3, 120s), "");
    EXPECT_EQ(while_arriving(3, 5s), "BlocksRequest 1 to 4");
}

TEST_F(FetchingBlocks, ASourceIsLeftEightSecondsAfterItsReplyHasStalled) {
    start();
    need(1);
    while_arriving(2, 5s);
    for (int second = 1; second < 8; ++second) EXPECT_EQ(time_out(), "");
    EXPECT_EQ(time_out(), "BlocksRequest 1 to 3");
}

TEST_F(FetchingBlocks, ASlowSourceIsReplacedBetweenTwoRequestsAfterHalfAMinute) {
    start();
    peer_->grow_to(9);
    need(9);
    while_arriving(2, 20s);
    EXPECT_EQ(receive(2, peer_->reply(1, 1)), "BlocksRequest 2 to 2");
    while_arriving(2, 10s);
    EXPECT_EQ(receive(2, peer_->reply(2, 2)), "BlocksRequest 3 to 3");
    clock_.advance(1h);
    receive(3, peer_->reply(3, 3));
    for (uint64_t height = 4; height < 9; ++height) {
        clock_.advance(height == 4 ? 29s : 500ms);
        EXPECT_EQ(receive(4, peer_->reply(height, height)),
                  fmt::format("BlocksRequest {} to 4", height + 1));
    }
}

TEST_F(FetchingBlocks, ARepeatedReplyCausesNoSecondRequest) {
    start();
    peer_->grow_to(3);
    need(3);
    receive(2, peer_->reply(1, 1));
    EXPECT_EQ(receive(2, peer_->reply(1, 1)), "");
    EXPECT_EQ(receive(2, peer_->reply(2, 2)), "BlocksRequest 3 to 2");
}

TEST_F(FetchingBlocks, AnExploredPeerStaysTheSourceIfItsReplyIsArriving) {
    start(EngineKind::raft, 2);
    peer_->grow_to(1);
    sync_->explore();
    ++machine_->transport.bulk_bytes[1];
    sync_->on_catch_up({.from = Height(1), .upto = Height(1), .source = NodeId(4)});
    EXPECT_EQ(sent(), "BlocksRequest 1 to 1");
    receive(1, peer_->reply(1, 1));
    EXPECT_EQ(fetched(), 1U);
}

TEST_F(FetchingBlocks, WhileBlocksArriveNoUnreachableMemberIsQueried) {
    start();
    context_->connectivity.unreachable = nodes({3, 4});
    peer_->grow_to(9);
    need(9);
    for (uint64_t height = 1; height <= 4; ++height) {
        EXPECT_EQ(time_out(), fmt::format("BlocksRequest {} to 2", height));
        receive(2, peer_->reply(height, height));
    }
}

TEST_F(FetchingBlocks, AStoppedNodeRequestsNothing) {
    start();
    need(1);
    context_->problem = "stopped";
    EXPECT_EQ(time_out(), "");
    EXPECT_EQ(sync_->deadline(), std::nullopt);
}

TEST_F(FetchingBlocks, AFetchEndsAtATimeOutIfTheEngineHasDeliveredTheBlocks) {
    start();
    need(2);
    grow_to(2);
    EXPECT_EQ(time_out(), "");
    EXPECT_EQ(caught_up_, 1U);
}

TEST_F(FetchingBlocks, OneReplyCountsForEachRequest) {
    start();
    peer_->grow_to(1);
    need(1);
    EXPECT_EQ(receive(2, keeps(1, 0)), "");
    receive(2, peer_->reply(1, 1));
    EXPECT_EQ(fetched(), 0U);
}

TEST_F(FetchingBlocks, ATargetIsGivenUpAfterAsManyEmptyRepliesAsThereAreMembers) {
    start();
    for (size_t fetch = 1; fetch <= 2; ++fetch) {
        need(9);
        for (const uint64_t from : {2U, 3U, 4U}) {
            receive(from, keeps(1, 0));
            time_out();
        }
        EXPECT_EQ(sync_->target(), Height(9));
        receive(2, keeps(1, 0));
        EXPECT_EQ(caught_up_, fetch);
        EXPECT_EQ(sync_->deadline(), std::nullopt);
    }
}

TEST_F(FetchingBlocks, ASourceIsLeftAfterAGapOrAnUnreadableHeader) {
    start();
    peer_->grow_to(2);
    need(2);
    EXPECT_EQ(receive(2, peer_->reply(2, 2)), "");
    EXPECT_TRUE(logged("it sent blocks out of order"));
    EXPECT_EQ(time_out(), "BlocksRequest 1 to 3");
    BlocksReply unreadable = peer_->reply(1, 1);
    unreadable.blocks[0].header.extra_data.clear();
    receive(3, unreadable);
    EXPECT_TRUE(logged("it sent blocks out of order"));
    EXPECT_EQ(fetched(), 0U);
}

TEST_F(FetchingBlocks, With512BlocksToExecuteTheNextRequestWaitsForHalfOfThem) {
    start();
    peer_->grow_to(512);
    need(600);
    EXPECT_EQ(receive(2, peer_->reply(1, 511)), "BlocksRequest 512 to 2");
    EXPECT_EQ(receive(2, peer_->reply(512, 512)), "");
    EXPECT_EQ(time_out(), "");
    EXPECT_TRUE(sync_->deadline());
    while (wire_.items.empty()) ASSERT_TRUE(machine_->lanes.run_any());
    EXPECT_EQ(head(), 256U);
    run_lanes();
    EXPECT_EQ(sent(), "BlocksRequest 513 to 2");
}

TEST_F(FetchingBlocks, LargeBlocksFillThePipelineByTheirBytes) {
    start();
    context_->config.pipeline_bytes_max = 200'000;
    for (int block = 0; block < 3; ++block) peer_->add({peer_->call(1, account(9), Bytes(20'000))});
    need(9);
    EXPECT_EQ(receive(2, peer_->reply(1, 2)), "BlocksRequest 3 to 2");
    EXPECT_EQ(receive(2, peer_->reply(3, 3)), "");
    while (wire_.items.empty()) ASSERT_TRUE(machine_->lanes.run_any());
    EXPECT_EQ(head(), 2U);
    run_lanes();
    EXPECT_EQ(pipeline_->bytes(), 0U);
}

TEST_F(FetchingBlocks, ABlockThatLeftOutTransactionsWaitsUntilItsRulesAreKnown) {
    start();
    peer_->add();
    peer_->add({make_transaction(1, 7, account(9), 1)});  // its nonce does not fit
    need(2);
    EXPECT_EQ(receive(2, peer_->reply(1, 2)), "");
    EXPECT_EQ(fetched(), 1U);
    run_lanes();
    EXPECT_EQ(sent(), "BlocksRequest 2 to 2");
    context_->rules = chain::newest_rules;
    receive(2, peer_->reply(2, 2));
    EXPECT_TRUE(logged("it left out transactions"));
    context_->rules = {};
    time_out();
    receive(3, peer_->reply(2, 2));
    EXPECT_EQ(fetched(), 2U);
}

TEST_F(FetchingBlocks, ACertifiedBlockThatLeftOutTransactionsDoesNotWait) {
    start();
    peer_->add();
    peer_->add({make_transaction(1, 7, account(9), 1)});
    peer_->certify(2);
    need(2);
    receive(2, peer_->reply(1, 2));
    EXPECT_EQ(fetched(), 2U);
}

TEST_F(FetchingBlocks, ExploringQueriesOnePeerAtATime) {
    start();
    sync_->explore();
    sync_->explore();
    EXPECT_EQ(sent(), "BlocksRequest 1 to 2");
    EXPECT_FALSE(sync_->active() || sync_->is_idle());
    EXPECT_EQ(time_out(), "");
    EXPECT_TRUE(sync_->is_idle());
    sync_->explore();
    EXPECT_EQ(sent(), "BlocksRequest 1 to 3");
    EXPECT_EQ(receive(3, keeps(1, 0)), "");
    EXPECT_FALSE(sync_->found_blocks());
    EXPECT_EQ(sync_->deadline(), std::nullopt);
    EXPECT_EQ(caught_up_, 0U);
    context_->problem = "stopped";
    sync_->explore();
    EXPECT_EQ(sent(), "");
}

TEST_F(FetchingBlocks, ExploringFetchesUpToThePeersHead) {
    start();
    peer_->grow_to(1);
    sync_->explore();
    receive(2, peer_->reply(1, 1));
    EXPECT_TRUE(sync_->found_blocks() && sync_->active());
    EXPECT_EQ(sync_->target(), Height(1));
    EXPECT_TRUE(logged("behind: at block 0, node 2 is at 1"));
    run_lanes();
    grow_to(5);
    sync_->explore();
    EXPECT_EQ(sync_->target(), Height(5));
}

TEST_F(FetchingBlocks, TheEnginesSourceReplacesAPeerThatIsOnlyExplored) {
    start(EngineKind::raft, 2);
    sync_->explore();
    sync_->on_catch_up({.from = Height(1), .upto = Height(1), .source = NodeId(4)});
    EXPECT_EQ(sent(), "BlocksRequest 1 to 1 4");
}

TEST_F(FetchingBlocks, ANodeWithoutASeatLogsOnlyALongLag) {
    start(EngineKind::raft, 5);
    peer_->grow_to(1);
    sync_->explore();
    receive(1, peer_->reply(1, 1));
    run_lanes();
    EXPECT_EQ(log_, "");
    sync_->explore();
    receive(2, keeps(1, 259));
    EXPECT_TRUE(logged("node 2 is at 259"));
}

// Members of a Byzantine ledger may be dishonest.
using FetchingUntrustedBlocks = FetchingBlocks;

TEST_F(FetchingUntrustedBlocks, BlocksWithoutACertificateNeedASecondMember) {
    start(EngineKind::bft);
    peer_->grow_to(3);
    peer_->certify(1);
    need(3);
    EXPECT_EQ(receive(2, peer_->reply(1, 3)), "BlocksRequest 2 to 2");
    EXPECT_EQ(receive(2, peer_->reply(1, 3)), "BlocksRequest 2 to 3");
    EXPECT_EQ(receive(3, peer_->reply(2, 2)), "BlocksRequest 3 to 3");
    EXPECT_EQ(receive(3, peer_->reply(3, 3)), "BlocksRequest 4 to 3");
}

TEST_F(FetchingUntrustedBlocks, MembersThatAllDifferAreQueriedForOneRoundOnly) {
    start(EngineKind::bft);
    peer_->grow_to(1);
    need(1);
    const auto variant = [this](uint64_t from) {
        BlocksReply reply = peer_->reply(1, 1);
        reply.blocks[0].header.gas_used = from;
        return receive(from, reply);
    };
    EXPECT_EQ(variant(2), "BlocksRequest 1 to 3");
    EXPECT_EQ(variant(3), "BlocksRequest 1 to 4");
    EXPECT_EQ(variant(4), "BlocksRequest 1 to 2");
    EXPECT_EQ(variant(2), "");
    EXPECT_EQ(caught_up_, 1U);
    EXPECT_EQ(fetched(), 0U);
}

TEST_F(FetchingUntrustedBlocks, OnlyAFollowerThatIsNotNeededLeavesTheNewestBlocks) {
    start(EngineKind::bft, 5);
    peer_->grow_to(4);
    peer_->certify(2);
    sync_->explore();
    receive(1, peer_->reply(1, 4));
    EXPECT_EQ(sync_->target(), Height(2));
    run_lanes();
    peer_->certify(3);
    need(4);
    receive(2, peer_->reply(3, 4));
    EXPECT_EQ(sync_->target(), Height(4));
    EXPECT_EQ(fetched(), 4U) << "members 1 and 2 have sent it";
    run_lanes();
    peer_->grow_to(6);
    peer_->certify(5);
    sync_->explore();
    receive(3, peer_->reply(5, 6));
    EXPECT_EQ(sync_->target(), Height(5));
}

TEST_F(FetchingUntrustedBlocks, ACheckedReplyIsDroppedIfTheSourceOrTheHeadHasChanged) {
    start(EngineKind::bft);
    peer_->grow_to(2);
    peer_->certify(2);
    need(2);
    BlocksReply reply = peer_->reply(1, 2);
    sync_->on_blocks(NodeId(2), reply);
    time_out();
    run_lanes();
    EXPECT_EQ(fetched(), 0U);
    reply = peer_->reply(1, 2);
    sync_->on_blocks(NodeId(3), reply);
    grow_to(1);
    run_lanes();
    EXPECT_EQ(fetched(), 1U);
}

TEST_F(FetchingUntrustedBlocks, ASlowReplyHasTwoMoreSecondsForItsCheck) {
    start(EngineKind::bft);
    peer_->grow_to(1);
    need(1);
    while_arriving(2, 5s);
    BlocksReply reply = peer_->reply(1, 1);
    sync_->on_blocks(NodeId(2), reply);
    EXPECT_EQ(sync_->deadline(), now() + 2s);
}

TEST_F(FetchingUntrustedBlocks, AReplyCountsUpToTheEndOfOneEpoch) {
    genesis_.bft.epoch_blocks = 4;
    start(EngineKind::bft);
    peer_->grow_to(12);
    peer_->certify(12);
    need(12);
    EXPECT_EQ(receive(2, peer_->reply(1, 12)), "BlocksRequest 5 to 2");
    EXPECT_EQ(receive(2, peer_->reply(5, 7)), "BlocksRequest 8 to 2");
    EXPECT_EQ(receive(2, peer_->reply(8, 12)), "BlocksRequest 9 to 2");
}

TEST_F(FetchingUntrustedBlocks, NothingAboveAnAwaitedRecoveryIsRequested) {
    start(EngineKind::bft);
    peer_->grow_to(4);
    context_->awaited = {.height = Height(2), .block = peer_->hash(2)};
    need(4);
    EXPECT_EQ(receive(2, peer_->reply(1, 4)), "");
    EXPECT_EQ(fetched(), 2U);
}

TEST_F(FetchingUntrustedBlocks, AnObserverExecutesAChangeOfMembersBeforeItRequestsMore) {
    start(EngineKind::raft, 5);
    context_->observes = true;
    peer_->add();
    peer_->add_removal_of(4);
    peer_->grow_to(4);
    peer_->certify(4);
    need(4);
    EXPECT_EQ(receive(2, peer_->reply(1, 4)), "");
    EXPECT_EQ(fetched(), 2U);
    run_lanes();
    EXPECT_EQ(sent(), "BlocksRequest 3 to 2");
    EXPECT_EQ(receive(2, peer_->reply(3, 4)), "BlocksRequest 5 to 2");
}

TEST_F(FetchingUntrustedBlocks, OnItsWayToARecoveryAnObserverTrustsOneMember) {
    start(EngineKind::raft, 5);
    peer_->grow_to(3);
    context_->observes = true;
    context_->awaited = {.height = Height(3), .block = peer_->hash(3)};
    need(3);
    receive(2, peer_->reply(1, 2));
    EXPECT_EQ(fetched(), 2U);
}

/// The node has block 1, and node 2 has deleted block 2.
class FetchingDeletedBlocks : public FetchingBlocks {
  protected:
    void search(EngineKind engine = EngineKind::raft) {
        start(engine);
        grow_to(1);
        peer_->grow_to(9);
        need(9);
        EXPECT_EQ(receive(2, keeps(3, 9)), "BlocksRequest max to 3 4");
    }
};

TEST_F(FetchingDeletedBlocks, TheMemberThatKeepsTheBlockBecomesTheSource) {
    search();
    EXPECT_EQ(receive(3, keeps(3, 9)), "");
    EXPECT_EQ(receive(4, keeps(2, 9)), "BlocksRequest 2 to 4");
    EXPECT_EQ(receive(4, keeps(2, 9)), "") << "it replies to a repeated query";
    receive(4, peer_->reply(2, 9));
    EXPECT_EQ(fetched(), 9U);
}

TEST_F(FetchingDeletedBlocks, ASnapshotIsRequestedWhenAllHaveReplied) {
    search();
    receive(3, keeps(3, 9));
    EXPECT_EQ(receive(4, keeps(1, 1)), "SnapshotRequest to 2");
    EXPECT_TRUE(logged("no member has sent block 2"));
    EXPECT_TRUE(sync_->active());
}

TEST_F(FetchingDeletedBlocks, ASnapshotIsRequestedAfterThreeSilentSeconds) {
    search();
    const Instant began = now();
    EXPECT_EQ(time_out(), "BlocksRequest max to 3 4");
    EXPECT_EQ(time_out(), "BlocksRequest max to 3 4");
    EXPECT_EQ(time_out(), "SnapshotRequest to 2");
    EXPECT_EQ(now(), began + 3s);
    EXPECT_EQ(sync_->deadline(), now() + 2s);
}

TEST_F(FetchingDeletedBlocks, TheSearchEndsIfTheEngineDeliversTheBlock) {
    search();
    grow_to(2);
    EXPECT_EQ(time_out(), "BlocksRequest 3 to 3");
}

TEST_F(FetchingDeletedBlocks, ANodeWithOldStatesWarnsOnceAndKeepsSearching) {
    search();
    context_->config.old_states = true;
    receive(3, keeps(3, 9));
    EXPECT_EQ(receive(4, keeps(3, 9)), "");
    EXPECT_TRUE(sync_->left_behind().contains("no member has sent block 2"));
    EXPECT_TRUE(logged("store.old_states"));
    EXPECT_EQ(time_out(), "BlocksRequest 2 to 3");
    for (const uint64_t from : {3U, 2U, 4U}) receive(from, keeps(3, 9));
    EXPECT_FALSE(logged("store.old_states"));
    grow_to(2);
    EXPECT_EQ(sync_->left_behind(), "");
}

TEST_F(FetchingDeletedBlocks, ANodeWithOldStatesReturnsToAMemberThatBrokeItsPromises) {
    search();
    context_->config.old_states = true;
    for (int promise = 0; promise < 2; ++promise) {
        EXPECT_EQ(receive(4, keeps(2, 9)), "BlocksRequest 2 to 4");
        time_out();
        receive(2, keeps(3, 9));
    }
    EXPECT_EQ(receive(4, keeps(2, 9)), "");
    receive(3, keeps(3, 9));
    time_out();
    receive(3, keeps(3, 9));
    EXPECT_EQ(receive(4, keeps(2, 9)), "BlocksRequest 2 to 4");
}

TEST_F(FetchingDeletedBlocks, ASnapshotHasAShortTimeOutAfterLongWaitsForBlocks) {
    start();
    need(9);
    for (int peer = 0; peer < 3; ++peer) time_out();
    receive(2, keeps(3, 9));
    receive(3, keeps(3, 9));
    EXPECT_EQ(receive(4, keeps(3, 9)), "SnapshotRequest to 2");
    EXPECT_EQ(sync_->deadline(), now() + 2s);
}

TEST_F(FetchingDeletedBlocks, NoHeldRequestLeavesDuringASearch) {
    start();
    peer_->add();
    peer_->add({make_transaction(1, 7, account(9), 1)});  // it waits for the rules of block 1
    need(9);
    receive(2, peer_->reply(1, 2));
    EXPECT_EQ(receive(2, keeps(3, 9)), "BlocksRequest max to 3 4");
    run_lanes();
    EXPECT_EQ(sent(), "");
}

TEST_F(FetchingDeletedBlocks, ASuspectedLieIsNoReasonToGiveUpOldStates) {
    search(EngineKind::bft);
    context_->config.old_states = true;
    receive(3, keeps(1, 1));
    receive(4, keeps(1, 1));
    EXPECT_EQ(sync_->left_behind(), "");
    EXPECT_EQ(time_out(), "BlocksRequest 2 to 3");
}

TEST_F(FetchingDeletedBlocks, AnObserverWithOldStatesReturnsToItsFeed) {
    search();
    context_->config.old_states = context_->observes = true;
    receive(3, keeps(3, 9));
    receive(4, keeps(3, 9));
    EXPECT_TRUE(sync_->is_idle());
    EXPECT_EQ(sync_->deadline(), std::nullopt);
}

TEST_F(FetchingBlocks, ANewNodePrefersASnapshotOnlyAboveItsLimitAndOnceForEachPeer) {
    start();
    context_->config.catch_up_blocks_max = 8;
    need(9);
    EXPECT_EQ(receive(2, keeps(1, 8)), "");
    EXPECT_EQ(receive(2, keeps(1, 9)), "SnapshotRequest to 2");
    SnapshotOffer none;
    sync_->on_offer(NodeId(2), none);
    EXPECT_TRUE(logged("it has no snapshot yet"));
    for (int peer = 0; peer < 3; ++peer) time_out();
    peer_->grow_to(9);
    EXPECT_EQ(receive(2, peer_->reply(1, 9)), "BlocksRequest 10 to 2");
}

/// The node has block 1 and needs block 9. All members have deleted block 2.
class FetchingSnapshot : public FetchingBlocks {
  protected:
    void SetUp() override {
        start();
        grow_to(1);
        own_->certify(1);
        peer_->grow_to(4);
        need(9);
        for (const uint64_t from : {2U, 3U, 4U}) receive(from, keeps(3, 9));
    }
    /// These return what the node sends once its lanes are idle.
    std::string settle() {
        run_lanes();
        return sent();
    }
    std::string offer(uint64_t from, SnapshotOffer made) {
        sync_->on_offer(NodeId(from), made);
        return settle();
    }
    std::string offer_head(uint64_t from = 2) {
        peer_->certify(peer_->head());
        return offer(from, peer_->offer(peer_->head()));
    }
    std::string history(uint64_t after, const Ids& heights) {
        HistoryReply reply{.after = Height(after), .changes = {}};
        for (const uint64_t height : heights)
            reply.changes.push_back({*peer_->offer(height).block, peer_->offer(height).members});
        sync_->on_history(NodeId(2), reply);
        return settle();
    }
    std::string body(uint64_t from, const BlocksReply& reply) {
        const std::string at_once = receive(from, reply);
        return at_once + settle();
    }
    std::string chunk(uint64_t from, ChunkReply reply) {
        sync_->on_chunk(NodeId(from), reply);
        return settle();
    }
    [[nodiscard]] std::vector<ChunkReply> chunks() const {
        std::vector<ChunkReply> all;
        Bytes cursor;
        do {
            all.push_back({.height = Height(peer_->head()), .cursor = cursor});
            all.back().chunk = ledger::export_chunk(peer_->reader(), cursor, 128);
            all.back().next = cursor;
        } while (!cursor.empty());
        return all;
    }
    /// Returns what the node sends after the last one.
    std::string all_chunks(uint64_t from = 2) {
        std::string last;
        for (const ChunkReply& reply : chunks()) last = chunk(from, reply);
        return last;
    }
    /// After a source was given up, the node finds that the next one lacks the blocks too.
    void turn_to(uint64_t source) {
        EXPECT_EQ(time_out(), fmt::format("BlocksRequest 2 to {}", source));
        for (const uint64_t from : Ids{source, 2, 3, 4}) receive(from, keeps(3, 9));
    }
};

TEST_F(FetchingSnapshot, TheBlocksAboveItAreFetchedNext) {
    EXPECT_EQ(offer_head(), "ChunkRequest 4 to 2");
    EXPECT_EQ(all_chunks(), "BlocksRequest 5 to 2");
    EXPECT_EQ(context_->head_hash, peer_->hash(4));
    EXPECT_EQ(stored().checkpoint(Height(4)), TestLedger::checkpoint(4));
    EXPECT_EQ(saved_below_, Height(4));
    EXPECT_EQ(imports_ended_, 1U);
    EXPECT_EQ(counters().snapshots_synced, 1U);
    EXPECT_EQ(caught_up_, 0U);
}

TEST_F(FetchingSnapshot, ItReplacesBlocksThatWereNotDecodedYet) {
    context_->config.pipeline_bytes_max = 4;
    for (uint64_t height = 2; height <= 5; ++height)
        pipeline_->deliver({.position = Height(height), .payload = make_buffer(Bytes(1))});
    EXPECT_EQ(pipeline_->bytes(), 4 * pipeline_->decoded_bytes());
    grow_to(4);
    pipeline_->on_jumped();
    run_lanes();
    EXPECT_EQ(head(), 5U);
    EXPECT_EQ(pipeline_->bytes() + pipeline_->decoded_bytes(), 0U);
}

TEST_F(FetchingSnapshot, OneOfTheTargetEndsTheFetch) {
    peer_->grow_to(9);
    offer_head();
    EXPECT_EQ(all_chunks(), "");
    EXPECT_EQ(caught_up_, 1U);
}

TEST_F(FetchingSnapshot, WithoutAnOfferTheNextPeerIsQueriedSoon) {
    EXPECT_EQ(offer(2, {}), "");
    EXPECT_EQ(sync_->deadline(), now() + 200ms);
    EXPECT_EQ(time_out(), "SnapshotRequest to 3");
    EXPECT_EQ(offer_head(2), "");
    EXPECT_EQ(offer_head(3), "ChunkRequest 4 to 3");
    EXPECT_EQ(offer_head(3), "") << "a second offer does not restart it";
}

TEST_F(FetchingSnapshot, NoTimeOutRunsWhileALaneWorks) {
    SnapshotOffer made = peer_->offer(4);
    sync_->on_offer(NodeId(2), made);
    EXPECT_EQ(sync_->deadline(), std::nullopt);
    settle();
    ChunkReply first = chunks().front();
    sync_->on_chunk(NodeId(2), first);
    EXPECT_EQ(sync_->deadline(), std::nullopt);
    ChunkReply early = chunks().at(1);
    sync_->on_chunk(NodeId(2), early);
    EXPECT_EQ(jobs(env::Lane::execute), 1U);
}

TEST_F(FetchingSnapshot, AnOfferOfTheOwnHeadIsRefused) {
    EXPECT_EQ(offer(2, peer_->offer(1)), "");
    EXPECT_TRUE(logged("older than what is here"));
    turn_to(3);
    EXPECT_EQ(offer(3, peer_->offer(2)), "ChunkRequest 2 to 3");
}

TEST_F(FetchingSnapshot, AnOfferWithOtherMembersThanItsHeaderNamesIsRefused) {
    SnapshotOffer made = peer_->offer(4);
    made.members.members.pop_back();
    EXPECT_EQ(offer(2, made), "");
    EXPECT_TRUE(logged("members differ"));
}

TEST_F(FetchingSnapshot, ChangesOfMembersAreRequestedUntilTheyProveTheBlock) {
    peer_->add_removal_of(4);
    peer_->grow_to(8);
    EXPECT_EQ(offer_head(), "HistoryRequest 1..7 to 2");
    EXPECT_EQ(time_out(), "HistoryRequest 1..7 to 2");
    EXPECT_EQ(history(2, {5}), "");
    EXPECT_EQ(history(1, {5}), "ChunkRequest 8 to 2");
    EXPECT_EQ(history(1, {5}), "");
    all_chunks();
    EXPECT_EQ(context_->members.members.size(), 3U);
}

TEST_F(FetchingSnapshot, EachPartOfTheHistoryHasItsOwnRetriesAndCountsOnce) {
    peer_->add_removal_of(4);
    peer_->grow_to(8);
    offer_head();
    for (int retry = 0; retry < 3; ++retry) time_out();
    HistoryReply reply{.after = Height(1), .changes = {}};
    sync_->on_history(NodeId(2), reply);
    EXPECT_EQ(sync_->deadline(), std::nullopt);
    sync_->on_history(NodeId(2), reply);
    EXPECT_EQ(jobs(env::Lane::execute), 1U);
    run_lanes();
    turn_to(3);
    offer_head(3);
    EXPECT_EQ(time_out(), "HistoryRequest 1..7 to 3");
}

TEST_F(FetchingSnapshot, ASourceIsLeftAfterAChangeThatNoQuorumSigned) {
    peer_->add_removal_of(4);
    peer_->grow_to(8);
    offer_head();
    HistoryReply reply{Height(1), {{*peer_->offer(5).block, peer_->offer(5).members}}};
    reply.changes[0].block.signatures.pop_back();
    sync_->on_history(NodeId(2), reply);
    EXPECT_EQ(settle(), "");
    EXPECT_TRUE(logged("is of no use"));
}

TEST_F(FetchingSnapshot, ASourceIsLeftIfItsHistoryEndsEarly) {
    peer_->add_removal_of(4);
    peer_->grow_to(8);
    offer_head();
    EXPECT_EQ(history(1, {}), "");
    EXPECT_TRUE(logged("is of no use for catching up: its snapshot:"));
    turn_to(3);
    EXPECT_EQ(offer_head(3), "HistoryRequest 1..7 to 3");
}

TEST_F(FetchingSnapshot, EachChunkIsRequestedAgainThreeTimes) {
    offer_head();
    for (int retry = 0; retry < 3; ++retry) EXPECT_EQ(time_out(), "ChunkRequest 4 to 2");
    EXPECT_EQ(chunk(2, chunks().front()), "ChunkRequest 4 to 2");
    EXPECT_EQ(sync_->deadline(), now() + 2s);
    for (int retry = 0; retry < 3; ++retry) EXPECT_EQ(time_out(), "ChunkRequest 4 to 2");
    EXPECT_EQ(time_out(), "");
    EXPECT_TRUE(logged("it stopped sending its snapshot"));
    turn_to(3);
    offer_head(3);
    all_chunks(3);
    EXPECT_EQ(head(), 4U) << "the next source begins with the first chunk";
}

TEST_F(FetchingSnapshot, WhileAChunkArrivesOnlyTheOfferIsRenewed) {
    offer_head();
    const Instant began = now();
    for (const Duration time : {10s, 20s}) {
        EXPECT_EQ(while_arriving(2, 1h), "SnapshotRequest to 2");
        EXPECT_EQ(std::chrono::floor<std::chrono::seconds>(now() - began), time);
        EXPECT_EQ(offer_head(), "");
    }
    all_chunks();
    EXPECT_EQ(head(), 4U);
}

TEST_F(FetchingSnapshot, ASourceWhoseChunkTricklesIsLeftAndTheNextHasLonger) {
    offer_head();
    for (int renewal = 0; renewal < 3; ++renewal) while_arriving(2, 1h);
    EXPECT_EQ(while_arriving(2, 1h), "BlocksRequest 2 to 3");
    EXPECT_FALSE(logged("is of no use"));
    for (const uint64_t from : {3U, 2U, 4U}) receive(from, keeps(3, 9));
    offer_head(3);
    for (int renewal = 0; renewal < 10; ++renewal)
        EXPECT_EQ(while_arriving(3, 1h), "SnapshotRequest to 3");
    all_chunks(3);
    EXPECT_EQ(head(), 4U);
}

TEST_F(FetchingSnapshot, OnlyTheRequestedChunkOfTheSourceCounts) {
    offer_head();
    ChunkReply of_another_block = chunks().front();
    ++of_another_block.height;
    EXPECT_EQ(chunk(2, of_another_block), "");
    EXPECT_EQ(chunk(2, chunks().at(1)), "");
    EXPECT_EQ(chunk(3, chunks().front()), "");
    all_chunks();
    EXPECT_EQ(head(), 4U);
}

TEST_F(FetchingSnapshot, ASourceIsLeftAfterAMalformedChunk) {
    offer_head();
    ChunkReply malformed = chunks().front();
    malformed.chunk = {0xff};
    EXPECT_EQ(chunk(2, malformed), "");
    EXPECT_TRUE(logged("is of no use"));
    EXPECT_EQ(counters().snapshots_synced, 0U);
}

TEST_F(FetchingSnapshot, AnIncompleteStateReplacesNothing) {
    offer_head();
    ChunkReply only = chunks().front();
    only.next.clear();
    chunk(2, only);
    EXPECT_TRUE(logged("is of no use"));
    EXPECT_EQ(stored().head(), Height(1));
    EXPECT_EQ(imports_ended_, 1U);
}

TEST_F(FetchingSnapshot, WithoutSpaceTheImportIsTriedAgainButNothingIsFetchedAgain) {
    has_space_ = false;
    offer_head();
    EXPECT_EQ(all_chunks(), "");
    EXPECT_EQ(stored().head(), Height(1));
    EXPECT_EQ(sync_->deadline(), now() + 10s);
    has_space_ = true;
    EXPECT_EQ(time_out(), "");
    run_lanes();
    EXPECT_EQ(head(), 4U);
    EXPECT_EQ(imports_ended_, 2U);
}

TEST_F(FetchingSnapshot, TheBodyOfABlockThatMayHoldAVoteComesFirst) {
    peer_->add_vote_for_newest_rules();
    EXPECT_EQ(offer_head(), "BlocksRequest 5 to 2");
    for (int retry = 0; retry < 3; ++retry) EXPECT_EQ(time_out(), "BlocksRequest 5 to 2");
    EXPECT_EQ(body(2, keeps(1, 5)), "");
    EXPECT_EQ(body(2, peer_->reply(4, 5)), "");
    EXPECT_EQ(body(3, peer_->reply(5, 5)), "");
    BlocksReply reply = peer_->reply(5, 5);
    reply.lowest = Height(5);
    EXPECT_EQ(body(2, reply), "ChunkRequest 5 to 2");
    EXPECT_EQ(time_out(), "ChunkRequest 5 to 2");
    all_chunks();
    EXPECT_EQ(context_->rules, chain::newest_rules);
}

TEST_F(FetchingSnapshot, AProgramOfTheFirstRulesSeesNoVoteInTheBody) {
    context_->config.newest_rules = {};
    peer_->add_vote_for_newest_rules();
    offer_head();
    body(2, peer_->reply(5, 5));
    all_chunks();
    EXPECT_EQ(head(), 5U);
    EXPECT_EQ(context_->rules, chain::RuleSet{});
}

TEST_F(FetchingSnapshot, ABodyIsCheckedOnceAndWithoutATimeOut) {
    peer_->add_payment();
    offer_head();
    receive(2, peer_->reply(5, 5));
    EXPECT_EQ(sync_->deadline(), std::nullopt);
    receive(2, peer_->reply(5, 5));
    EXPECT_EQ(jobs(env::Lane::execute), 1U);
}

TEST_F(FetchingSnapshot, NoBodyIsNeededWhereHeadersNameTheNextRules) {
    peer_->add_vote_for_newest_rules();
    peer_->add_payment();
    EXPECT_EQ(offer_head(), "ChunkRequest 6 to 2");
}

TEST_F(FetchingSnapshot, ABodyWithOtherTransactionsIsRefused) {
    peer_->add_payment();
    offer_head();
    BlocksReply reply = peer_->reply(5, 5);
    reply.blocks[0].transactions.clear();
    EXPECT_EQ(body(2, reply), "");
    EXPECT_TRUE(logged("its block has other transactions"));
}

TEST_F(FetchingSnapshot, TheStateAloneIsTakenOnceAllSourcesHaveLackedTheBody) {
    peer_->add_payment();
    for (const auto& [source, next] : {std::pair{2U, 3U}, {3U, 4U}, {4U, 2U}}) {
        offer_head(source);
        EXPECT_EQ(body(source, keeps(6, 9)), "");
        turn_to(next);
    }
    offer_head(2);
    EXPECT_EQ(body(2, keeps(6, 9)), "ChunkRequest 5 to 2");
}

}  // namespace
}  // namespace holdfast::node::testing::one_part::fetching_tests
