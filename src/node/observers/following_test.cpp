// The parts of an observer, each alone: its choice of a source, its feed, and its reads.
#include "node/members/observing.h"
#include "node/observers/feed.h"
#include "node/observers/observer_reads.h"
#include "node/testing/one_part_test.h"

namespace holdfast::node::testing::one_part::following_tests {
namespace {

/// Node 5 observes, and so does node 6. All members are connected.
class ObserverPart : public PartTest {
  protected:
    void SetUp() override {
        open(EngineKind::raft, 5);
        context_->observes = true;
        context_->outsiders.observers = {member(5), member(6)};
        context_->neighbours = nodes({1, 2, 3, 4, 6});
    }
    void follow(uint64_t id) { context_->config.observer.follow = NodeId(id); }
};

class FeedSourceAlone : public ObserverPart {
  protected:
    void SetUp() override {
        ObserverPart::SetUp();
        source_.emplace(*context_);
    }
    [[nodiscard]] uint64_t chosen() const { return source_->choose().value; }
    /// Gives up observer 6, and waits in whole seconds until it is chosen again.
    Duration pause_after_failure() {
        const Instant began = now();
        source_->give_up(NodeId(6), "failed");
        while (chosen() != 6 && now() < began + 1h) clock_.advance(1s);
        return now() - began;
    }
    std::optional<FeedSource> source_;
};

TEST_F(FeedSourceAlone, ObserversWithConsecutiveIdsBeginWithDifferentMembers) {
    EXPECT_EQ(chosen(), 3U);
    context_->config.self = NodeId(6);
    EXPECT_EQ(FeedSource(*context_).choose(), NodeId(4));
}

TEST_F(FeedSourceAlone, TheNextConnectedMemberIsChosen) {
    context_->neighbours = nodes({2});
    EXPECT_EQ(chosen(), 2U);
    context_->neighbours = nodes({1, 2, 3});
    source_->give_up(NodeId(3), "is slow");
    EXPECT_TRUE(logged("node 3 is slow"));
    EXPECT_EQ(chosen(), 1U);
    context_->neighbours = nodes({6});
    EXPECT_EQ(chosen(), 0U);
}

TEST_F(FeedSourceAlone, AFailedObserverIsStillChosenIfNoMemberIsConnected) {
    follow(6);
    EXPECT_EQ(chosen(), 6U);
    source_->give_up(NodeId(6), "failed");
    EXPECT_EQ(chosen(), 3U);
    context_->neighbours = nodes({6});
    EXPECT_EQ(chosen(), 6U);
}

TEST_F(FeedSourceAlone, ThePauseGrowsWhileAnObserverFailsAndIsShortAfterTwoGoodMinutes) {
    follow(6);
    EXPECT_LE(pause_after_failure(), 8s);
    for (int failure = 0; failure < 4; ++failure) EXPECT_GE(pause_after_failure(), 8s);
    clock_.advance(119s);
    const Duration longest = pause_after_failure();
    EXPECT_GE(longest, 60s);
    EXPECT_LE(longest, 120s);
    clock_.advance(121s);
    EXPECT_LE(pause_after_failure(), 8s);
}

TEST_F(FeedSourceAlone, TheNoteExplainsWhyTheConfiguredObserverIsNotFollowed) {
    context_->feeder = NodeId(3);
    EXPECT_EQ(source_->note(), "");
    follow(2);
    EXPECT_TRUE(source_->note().contains("node 2 is not an observer"));
    follow(6);
    source_->give_up(NodeId(6), "sent nothing");
    EXPECT_TRUE(source_->note().contains("node 6 sent nothing"));
    context_->neighbours.pop_back();
    EXPECT_TRUE(source_->note().contains("node 6 is not connected"));
    context_->feeder = NodeId(6);
    EXPECT_EQ(source_->note(), "");
    context_->feeder = NodeId(3);
    context_->members.members.push_back(member(5));
    EXPECT_EQ(source_->note(), "");
}

/// Member 3 is the first source.
class FeedAlone : public ObserverPart {
  protected:
    void SetUp() override {
        ObserverPart::SetUp();
        sync_.emplace(*context_, own_->ledger(), *pipeline_, Sync::Hooks{});
        feed_.emplace(*context_, context_->feeder, *pipeline_, *sync_,
                      [this] { return members_at_; });
    }
    void on_executed(PipelineItem& item) override {
        if (item.certified_by) ++certified_;
        feed_->request();
    }
    FeedReply blocks(uint64_t from, uint64_t upto) {
        peer_->grow_to(upto);
        peer_->certify(upto);
        return {.from = Height(from), .blocks = peer_->blocks(from, upto)};
    }
    /// These return what the node sends then, before any block is executed.
    std::string request() {
        feed_->request();
        return sent();
    }
    std::string receive(uint64_t from, FeedReply reply) {
        feed_->on_reply(NodeId(from), reply);
        while (machine_->lanes.run_one(env::Lane::verify)) {
        }
        return sent();
    }
    std::string sent_after(Duration time) {
        clock_.advance(time);
        feed_->on_tick();
        return sent();
    }
    Duration time_until_next_source() {
        const Instant began = now();
        const NodeId source = context_->feeder;
        while (context_->feeder == source && now() < began + 30s)
            sent_after(feed_->deadline() - now());
        return now() - began;
    }

    std::optional<Sync> sync_;
    std::optional<Feed> feed_;
    Height members_at_;
    size_t certified_ = 0;
};

TEST_F(FeedAlone, OneRequestIsOutAndTheNextLeavesBeforeTheBlocksAreExecuted) {
    EXPECT_EQ(request(), "FeedRequest 1 to 3");
    EXPECT_EQ(request(), "");
    EXPECT_EQ(receive(3, blocks(1, 3)), "FeedRequest 4 to 3");
    run_lanes();
    EXPECT_EQ(certified_, 3U);
    EXPECT_EQ(counters().blocks_synced, 3U);
    EXPECT_EQ(counters().signatures_verified, 9U);
    EXPECT_EQ(stored().checkpoint(Height(3)), TestLedger::checkpoint(3));
}

TEST_F(FeedAlone, OnlyTheFirstReplyOfTheSourceToThePresentRequestIsChecked) {
    request();
    const auto jobs_after = [this](uint64_t from, FeedReply reply) {
        feed_->on_reply(NodeId(from), reply);
        return jobs(env::Lane::verify);
    };
    EXPECT_EQ(jobs_after(2, blocks(1, 1)), 0U);
    EXPECT_EQ(jobs_after(3, blocks(2, 2)), 0U);
    EXPECT_EQ(jobs_after(3, blocks(1, 1)), 1U);
    EXPECT_EQ(request(), "");
    EXPECT_EQ(jobs_after(3, blocks(1, 1)), 1U);
}

TEST_F(FeedAlone, TheRequestMovesToAnotherSourceWhenAConnectionEnds) {
    request();
    context_->neighbours = nodes({1});
    EXPECT_EQ(request(), "FeedRequest 1 to 1");
    context_->neighbours.clear();
    EXPECT_EQ(request(), "");
    context_->neighbours = nodes({1});
    context_->problem = "stopped";
    EXPECT_EQ(request(), "");
}

TEST_F(FeedAlone, OneBadBlockSpoilsAReplyAndEndsItsSource) {
    const std::vector<std::function<void(FeedReply&)>> changes{
        [](FeedReply& it) { it.blocks[0].certificate->signatures.pop_back(); },
        [](FeedReply& it) { it.blocks[0] = it.blocks[1]; },
        [this](FeedReply& it) {
            it.blocks[1].certificate = peer_->certificate(1, {1, 2, 3}, peer_->hash(2));
        }};
    for (const auto& change : changes) {
        request();
        const NodeId source = context_->feeder;
        FeedReply reply = blocks(1, 2);
        change(reply);
        EXPECT_EQ(receive(source.value, reply), "") << "the next request waits for the next look";
        request();
        EXPECT_NE(context_->feeder, source);
    }
    EXPECT_EQ(counters().messages_refused, 3U);
    EXPECT_EQ(pipeline_->depth(), 0U);
}

TEST_F(FeedAlone, AnEmptyReplyOfAMemberLeavesTheWorkToSync) {
    request();
    EXPECT_EQ(receive(3, {.from = Height(1)}), "BlocksRequest 1 to 1");
    EXPECT_EQ(request(), "");
    EXPECT_EQ(context_->feeder, NodeId(4));
    EXPECT_EQ(sent_after(1s), "");
}

TEST_F(FeedAlone, AfterAnEmptyReplyOfAnObserverAMemberGetsTheRequestAtOnce) {
    follow(6);
    request();
    EXPECT_EQ(receive(6, {.from = Height(1)}), "FeedRequest 1 to 3");
}

TEST_F(FeedAlone, AnOnlySourceThatFailsGetsTheRequestAgainAtEachLook) {
    follow(6);
    context_->neighbours = nodes({6});
    request();
    EXPECT_EQ(receive(6, {.from = Height(1)}), "");
    EXPECT_EQ(sent_after(1s), "FeedRequest 1 to 6");
    EXPECT_EQ(sent_after(4s), "FeedRequest 1 to 6");
    EXPECT_EQ(sent_after(1s), "") << "it has two seconds then";
}

TEST_F(FeedAlone, TheCheckpointsOfAnObserverAreNotKept) {
    follow(6);
    request();
    receive(6, blocks(1, 1));
    run_lanes();
    EXPECT_EQ(stored().checkpoint(Height(1)), unchecked_checkpoint());
}

TEST_F(FeedAlone, CheckedBlocksAreDroppedIfSyncHasBegunOrBroughtThem) {
    request();
    FeedReply reply = blocks(1, 2);
    feed_->on_reply(NodeId(3), reply);
    grow_to(1);
    run_lanes();
    EXPECT_EQ(sent(), "FeedRequest 2 to 3");
    sync_->explore();
    receive(3, blocks(2, 2));
    EXPECT_EQ(counters().blocks_synced, 0U);
}

TEST_F(FeedAlone, NothingAboveAChangeOfMembersIsTakenOrRequestedBeforeItIsExecuted) {
    peer_->add();
    peer_->add_removal_of(4);
    request();
    EXPECT_EQ(receive(3, blocks(1, 4)), "");
    run_lanes();
    EXPECT_EQ(sent(), "FeedRequest 3 to 3");
    EXPECT_EQ(counters().messages_refused, 0U);
}

TEST_F(FeedAlone, With256BlocksToExecuteNoMoreAreRequested) {
    request();
    EXPECT_EQ(receive(3, blocks(1, 255)), "FeedRequest 256 to 3");
    EXPECT_EQ(receive(3, blocks(256, 256)), "");
    machine_->lanes.run_any();
    EXPECT_EQ(sent(), "FeedRequest 257 to 3");
}

TEST_F(FeedAlone, WithManyBytesToExecuteNoMoreAreRequested) {
    context_->config.pipeline_bytes_max = 80'000;
    peer_->add({peer_->call(1, account(9), Bytes(20'000))});
    request();
    EXPECT_EQ(receive(3, blocks(1, 1)), "");
    run_lanes();
    EXPECT_EQ(sent(), "FeedRequest 2 to 3");
}

TEST_F(FeedAlone, EachSecondTwoMembersAreQueriedIfTheyAreConnected) {
    EXPECT_EQ(sent_after({}), "BlocksRequest max to 1 2; FeedRequest 1 to 3");
    EXPECT_EQ(sent_after(1s - moment), "");
    EXPECT_EQ(sent_after(moment), "BlocksRequest max to 3 4");
    context_->neighbours = nodes({2, 3});
    EXPECT_EQ(sent_after(1s), "BlocksRequest max to 2");
}

TEST_F(FeedAlone, ANewNodeThatMayTakeASnapshotUsesSync) {
    context_->config.catch_up_blocks_max = 100;
    EXPECT_EQ(request(), "");
    grow_to(1);
    EXPECT_EQ(request(), "FeedRequest 2 to 3");
}

TEST_F(FeedAlone, ANodeThatAwaitsARecoveryUsesSync) {
    context_->awaited = {.height = Height(9), .block = other_hash};
    EXPECT_EQ(sent_after({}), "BlocksRequest 1 to 1");
}

TEST_F(FeedAlone, ASourceIsLeftFiveSecondsAfterItsLastBlock) {
    request();
    clock_.advance(3s);
    receive(3, blocks(1, 1));
    run_lanes();
    sent_after({});
    EXPECT_EQ(time_until_next_source(), 5s);
    EXPECT_TRUE(logged("node 3 sent no blocks"));
}

TEST_F(FeedAlone, WhileMembersAreAheadEachSourceHasTwiceAsLongUpToEightSeconds) {
    members_at_ = Height(1);
    request();
    EXPECT_EQ(time_until_next_source(), 1s);
    EXPECT_TRUE(logged("node 3 sent its blocks too late"));
    for (const Duration time : {2s, 4s, 8s, 8s}) EXPECT_EQ(time_until_next_source(), time);
    receive(context_->feeder.value, blocks(1, 1));
    run_lanes();
    members_at_ = Height(2);
    EXPECT_EQ(time_until_next_source(), 2s) << "one look finds it level, and the next behind";
    EXPECT_EQ(time_until_next_source(), 2s);
}

TEST_F(FeedAlone, ASourceThatComesWithANewConnectionHasItsWholeTime) {
    members_at_ = Height(1);
    sent_after({});
    clock_.advance(500ms);
    context_->neighbours = nodes({1, 2});
    request();
    EXPECT_EQ(time_until_next_source(), 1500ms);
}

TEST_F(FeedAlone, ASourceThatIsSlowIsLeftOnlyAfterItsReply) {
    members_at_ = Height(9);
    request();
    sent_after({});
    for (int look = 0; look < 20; ++look) {
        ++machine_->transport.bulk_bytes[3];
        sent_after(1s);
    }
    EXPECT_EQ(receive(3, blocks(1, 1)), "FeedRequest 2 to 4");
    EXPECT_TRUE(logged("node 3 or the line to it is slow"));
}

TEST_F(FeedAlone, AnObserverThatTricklesGainsNoTimeByDoingItAgain) {
    follow(6);
    members_at_ = Height(9);
    for (uint64_t height = 1; height <= 2; ++height) {
        request();
        const Instant began = now();
        ASSERT_EQ(context_->feeder, NodeId(6));
        while (context_->feeder == NodeId(6) && now() < began + 1h) {
            ++machine_->transport.bulk_bytes[6];
            sent_after(1s);
        }
        EXPECT_LE(now() - began, 32s);
        receive(3, blocks(height, height));
        run_lanes();
        clock_.advance(16s);
    }
}

TEST_F(FeedAlone, ASourceIsNotLeftWhileItsBlocksWaitForTheirExecution) {
    members_at_ = Height(9);
    request();
    receive(3, blocks(1, 1));
    for (int look = 0; look < 4; ++look) sent_after(1s);
    EXPECT_EQ(context_->feeder, NodeId(3));
}

class ObserverReadsAlone : public ObserverPart {
  protected:
    void SetUp() override {
        ObserverPart::SetUp();
        context_->config.fresh_incarnation = 70;
        reads_.emplace(*context_);
        rounds_.emplace(*context_, *reads_);
    }
    std::string read() {
        reads_->begin([](const Result<Height>&) {});
        return sent_after({});
    }
    std::string sent_after(Duration time) {
        clock_.advance(time);
        rounds_->advance();
        return sent();
    }
    /// Returns how many reads still wait.
    size_t receive(uint64_t from, uint64_t round, uint64_t height) {
        rounds_->on_reply(NodeId(from), {.round = round, .height = Height(height)});
        return reads_->waiting();
    }
    std::optional<Reads> reads_;
    std::optional<ObserverReads> rounds_;
};

TEST_F(ObserverReadsAlone, ARequestLeavesAtOnceAndEachHalfSecondWhileAReadWaits) {
    EXPECT_EQ(sent_after({}), "");
    EXPECT_EQ(read(), "ReadRequest 71 to 1 2 3 4");
    EXPECT_EQ(rounds_->deadline(), now() + 500ms);
    EXPECT_EQ(sent_after(500ms - moment), "");
    EXPECT_EQ(sent_after(moment), "ReadRequest 71 to 1 2 3 4");
    reads_->fail_all({.code = errc::read_timeout});
    EXPECT_EQ(sent_after(1s), "");
    EXPECT_EQ(rounds_->deadline(), std::nullopt);
}

TEST_F(ObserverReadsAlone, AReadThatBeginsDuringARoundWaitsForTheNext) {
    read();
    EXPECT_EQ(read(), "");
    EXPECT_EQ(receive(1, 71, 0), 1U);
    EXPECT_EQ(sent(), "ReadRequest 72 to 1 2 3 4");
    EXPECT_EQ(receive(2, 71, 0), 1U);
    EXPECT_EQ(receive(2, 72, 0), 0U);
    EXPECT_EQ(receive(3, 72, 0), 0U);
}

TEST_F(ObserverReadsAlone, AReadWaitsForTheFirstHeightThatAMemberHasReported) {
    read();
    EXPECT_EQ(receive(6, 71, 0), 1U);
    EXPECT_EQ(receive(1, 71, 1), 1U);
    EXPECT_EQ(receive(1, 71, 2), 1U);
    grow_to(1);
    rounds_->advance();
    EXPECT_EQ(reads_->waiting(), 0U);
}

TEST_F(ObserverReadsAlone, OnAByzantineLedgerAThirdOfTheWeightMustReport) {
    context_->genesis.engine = EngineKind::bft;
    read();
    EXPECT_EQ(receive(1, 71, 0), 1U);
    EXPECT_EQ(receive(2, 71, 0), 0U);
}

TEST_F(ObserverReadsAlone, TheReadsOfOtherNodesAreLeftToTheirEngine) {
    context_->observes = false;
    EXPECT_EQ(read(), "");
}

}  // namespace
}  // namespace holdfast::node::testing::one_part::following_tests
