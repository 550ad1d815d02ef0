// The small parts of catching up: the order of sources, the search for a deleted block, and the
// checks of fetched blocks.
#include "node/sync/block_search.h"
#include "node/sync/sync_source.h"
#include "node/testing/one_part_test.h"

namespace holdfast::node::testing::one_part::sync_parts_tests {
namespace {

using Goal = SyncSource::SyncGoal;

class SyncSourceAlone : public PartTest {
  protected:
    void SetUp() override {
        open();
        source_.emplace(*context_);
    }
    Ids next(size_t count) {
        Ids ids;
        while (ids.size() < count) {
            source_->next();
            ids.push_back(source_->id().value);
        }
        return ids;
    }
    std::optional<SyncSource> source_;
};

TEST_F(SyncSourceAlone, OneFollowerComesAfterEachRoundOfTheMembers) {
    EXPECT_EQ(next(4), (Ids{2, 3, 4, 2}));
    context_->outsiders.followers = {member(5), member(6)};
    EXPECT_EQ(next(12), (Ids{3, 4, 5, 2, 3, 4, 6, 2, 3, 4, 5, 2}));
}

TEST_F(SyncSourceAlone, AnUnreachableMemberComesAfterThreeRoundsWithoutABlock) {
    context_->connectivity.unreachable = nodes({3});
    EXPECT_EQ(next(10), (Ids{2, 4, 2, 4, 2, 4, 3, 2, 4, 3}));
    source_->on_block();
    EXPECT_EQ(next(7), (Ids{2, 4, 2, 4, 2, 4, 3}));
}

TEST_F(SyncSourceAlone, ASingleMemberTakesTurnsWithAFollower) {
    context_->members.members.resize(2);
    context_->outsiders.followers = {member(5)};
    EXPECT_EQ(next(4), (Ids{2, 5, 2, 5}));
}

TEST_F(SyncSourceAlone, TheRoundContinuesFromANamedSource) {
    source_->start_with({});
    EXPECT_EQ(source_->id(), NodeId(2));
    context_->outsiders.followers = {member(5)};
    ASSERT_EQ(next(3), (Ids{3, 4, 5}));
    source_->start_with(NodeId(3));
    EXPECT_EQ(next(1), Ids{4});
}

TEST_F(SyncSourceAlone, WithoutOtherMembersANamedStrangerStaysTheSource) {
    context_->members.members.resize(1);
    source_->start_with(NodeId(7));
    EXPECT_EQ(next(2), (Ids{7, 7}));
}

TEST_F(SyncSourceAlone, OnlyWhatIsWantedIsExpectedAndOnlyFromTheSource) {
    const NodeId two(2);
    source_->start_with(two);
    for (const Goal goal : {Goal::nothing, Goal::news, Goal::blocks, Goal::snapshot}) {
        source_->want(goal);
        EXPECT_EQ(source_->expects_blocks(two), goal == Goal::news || goal == Goal::blocks);
        EXPECT_EQ(source_->expects_snapshot(two), goal == Goal::snapshot);
        EXPECT_FALSE(source_->expects_blocks(NodeId(3)) || source_->expects_snapshot(NodeId(3)));
    }
    context_->problem = "stopped";
    EXPECT_FALSE(source_->expects_snapshot(two));
}

TEST_F(SyncSourceAlone, ASourceThatWasGivenUpIsIgnoredUntilItIsChosenAgain) {
    source_->start_with(NodeId(2));
    source_->want(Goal::snapshot);
    source_->give_up("it is slow");
    EXPECT_TRUE(logged("node 2 is of no use for catching up: it is slow"));
    EXPECT_EQ(source_->wanted(), Goal::blocks);
    EXPECT_FALSE(source_->expects_blocks(NodeId(2)));
    EXPECT_EQ(source_->deadline(), now() + 2s);
    source_->start_with(NodeId(2));
    EXPECT_TRUE(source_->expects_blocks(NodeId(2)));
    source_->give_up("it is slow");
    source_->next();
    EXPECT_TRUE(source_->expects_blocks(NodeId(3)));
}

TEST_F(SyncSourceAlone, TheWaitGrowsToEightSecondsUntilAReplyIsUseful) {
    for (int i = 0; i < 5; ++i) source_->send_request(SnapshotRequest{});
    EXPECT_GE(source_->deadline(), now() + 4s);
    EXPECT_LE(source_->deadline(), now() + 8s);
    source_->on_useful_reply();
    source_->retry_later();
    EXPECT_EQ(source_->deadline(), now() + 2s);
}

TEST_F(SyncSourceAlone, ARetryIsBroughtForwardButNeverPostponed) {
    source_->retry_within(3s);
    EXPECT_EQ(source_->deadline(), now() + 3s);
    source_->retry_within(1s);
    source_->retry_within(2s);
    EXPECT_EQ(source_->deadline(), now() + 1s);
    source_->stop_waiting();
    EXPECT_FALSE(source_->is_waiting());
}

/// Node 2 has deleted block 10.
class BlockSearchAlone : public PartTest {
  protected:
    void SetUp() override {
        open(EngineKind::bft);
        search_.emplace(*context_);
        start();
    }
    void start(uint64_t block = 10) { search_->start(Height(block), NodeId(2)); }
    bool reply(uint64_t from, uint64_t lowest, uint64_t head) {
        return search_->take_reply(NodeId(from), {.lowest = Height(lowest), .head = Height(head)});
    }
    void promise_twice(uint64_t from) {
        for (int i = 0; i < 2; ++i) {
            EXPECT_TRUE(reply(from, 1, 20));
            start();
        }
    }
    std::optional<BlockSearch> search_;
};

TEST_F(BlockSearchAlone, SilentMembersAreQueriedThreeTimesInEachSearch) {
    EXPECT_TRUE(search_->query_silent_members());
    EXPECT_EQ(sent(), "BlocksRequest max to 3 4");
    EXPECT_FALSE(reply(3, 11, 20));
    EXPECT_TRUE(search_->query_silent_members());
    EXPECT_TRUE(search_->query_silent_members());
    EXPECT_FALSE(search_->query_silent_members());
    EXPECT_EQ(sent(), "BlocksRequest max to 4 4");
    start();
    EXPECT_TRUE(search_->query_silent_members());
    EXPECT_EQ(sent(), "BlocksRequest max to 3 4");
}

TEST_F(BlockSearchAlone, EachMemberCountsWithItsFirstReply) {
    EXPECT_FALSE(reply(3, 11, 20));
    EXPECT_FALSE(search_->have_all_replied());
    EXPECT_FALSE(reply(4, 1, 9));
    for (const uint64_t from : {2U, 3U, 4U, 9U}) EXPECT_FALSE(reply(from, 1, 20));
    EXPECT_TRUE(search_->have_all_replied());
    EXPECT_FALSE(search_->query_silent_members());
    EXPECT_EQ(search_->replies_text(), "deleted at nodes 2, 3; not reached yet by node 4");
}

TEST_F(BlockSearchAlone, AMemberAtTheBlockThatCannotServeItIsNotBehind) {
    EXPECT_FALSE(reply(3, 11, 10));
    EXPECT_EQ(search_->replies_text(), "deleted at nodes 2, 3; no answer from node 4");
}

TEST_F(BlockSearchAlone, AMemberThatKeepsJustThatBlockEndsTheSearch) {
    EXPECT_TRUE(search_->is_open_for(Height(10)));
    EXPECT_FALSE(search_->is_open_for(Height(11)));
    EXPECT_TRUE(reply(3, 10, 10));
    EXPECT_FALSE(search_->is_open_for(Height(10)));
}

TEST_F(BlockSearchAlone, ANewSearchForgetsTheRepliesAndFormerMembers) {
    promise_twice(3);
    EXPECT_FALSE(reply(3, 1, 20));
    reply(4, 1, 9);
    EXPECT_EQ(search_->replies_text(),
              "deleted at node 2; not reached yet by node 4; promised but not sent by node 3");
    search_->start(Height(10), NodeId(3));
    EXPECT_EQ(search_->replies_text(), "deleted at node 3; no answer from nodes 2, 4");
    context_->members.members.pop_back();
    start();
    EXPECT_EQ(search_->replies_text(), "deleted at node 2; no answer from node 3");
}

TEST_F(BlockSearchAlone, BrokenPromisesCountForOneBlockAndUntilTheyAreForgotten) {
    promise_twice(3);
    search_->forget_tries();
    promise_twice(3);
    start(11);
    EXPECT_TRUE(reply(3, 1, 20));
}

TEST_F(BlockSearchAlone, OnlyAnEmptyPromiseOfAChosenMemberIsALateReply) {
    BlocksReply promise{.lowest = Height(1), .head = Height(20)};
    ASSERT_TRUE(reply(3, 1, 20));
    EXPECT_TRUE(search_->is_late_reply(NodeId(3), promise, Height(10)));
    EXPECT_FALSE(search_->is_late_reply(NodeId(4), promise, Height(10)));
    EXPECT_FALSE(search_->is_late_reply(NodeId(3), promise, Height(11)));
    EXPECT_FALSE(search_->is_late_reply(NodeId(3), {Height(11), Height(20), {}}, Height(10)));
    promise.blocks.emplace_back();
    EXPECT_FALSE(search_->is_late_reply(NodeId(3), promise, Height(10)));
}

TEST_F(BlockSearchAlone, ALieIsSuspectedIfOthersAreBehindAndNoHonestMemberNeedHaveDeleted) {
    EXPECT_FALSE(search_->is_lie_suspected());
    reply(3, 1, 9);
    EXPECT_TRUE(search_->is_lie_suspected());
    context_->genesis.engine = EngineKind::raft;
    EXPECT_FALSE(search_->is_lie_suspected());
    context_->genesis.engine = EngineKind::bft;
    reply(4, 11, 20);
    EXPECT_FALSE(search_->is_lie_suspected());
}

class SyncedChecksAlone : public PartTest {
  protected:
    void SetUp() override {
        open();
        peer_->grow_to(1);
        checks_.emplace(*context_, [this] { ++notices_; });
    }
    /// Block 1, with so many unknown senders.
    std::shared_ptr<PipelineItem> add(size_t senders,
                                      std::optional<chain::Certificate> certificate = {}) {
        auto item = std::make_shared<PipelineItem>();
        item->ordered.height = Height(1);
        item->expected_hash = peer_->hash(1);
        item->certificate = std::move(certificate);
        item->payload = std::make_shared<KnownPayload>();
        item->payload->encoded.assign(senders, payment_->raw);
        item->payload->hashes.assign(senders, payment_->hash);
        item->payload->transactions.resize(senders);
        checks_->add(item);
        return item;
    }
    TransactionPtr payment_ = make_transaction(1, 0, account(9), 1);
    std::optional<SyncedChecks> checks_;
    size_t notices_ = 0;
};

TEST_F(SyncedChecksAlone, ABlockWithNothingToCheckIsPreparedAtOnce) {
    EXPECT_TRUE(add(0)->prepared);
    EXPECT_EQ(notices_, 1U);
    EXPECT_EQ(jobs(env::Lane::verify), 0U);
}

TEST_F(SyncedChecksAlone, SendersAndSignaturesOfMembersAreCountedApart) {
    const auto item = add(2, peer_->certificate(1));
    EXPECT_FALSE(item->prepared);
    run_lanes();
    EXPECT_TRUE(item->prepared);
    EXPECT_EQ(notices_, 1U);
    ASSERT_TRUE(item->payload->transactions[1] && item->certified_by);
    EXPECT_EQ(item->payload->transactions[1]->sender, account(1));
    EXPECT_EQ(*item->certified_by, genesis_.members);
    EXPECT_EQ(counters().signatures_recovered, 2U);
    EXPECT_EQ(counters().signatures_verified, 3U);
}

TEST_F(SyncedChecksAlone, OnlyAQuorumForThisHeightAndHashCertifies) {
    for (const auto& certificate :
         {peer_->certificate(1, {1, 2}), peer_->certificate(1, {1, 2, 3}, other_hash),
          peer_->certificate(2, {1, 2, 3}, peer_->hash(1))}) {
        const auto item = add(0, certificate);
        run_lanes();
        EXPECT_TRUE(item->prepared);
        EXPECT_FALSE(item->certified_by);
    }
}

TEST_F(SyncedChecksAlone, ChecksWaitForTheRunningJobUntilThereAre64) {
    add(1);
    add(63);
    EXPECT_EQ(jobs(env::Lane::verify), 1U);
    const auto divided = add(2);
    EXPECT_EQ(jobs(env::Lane::verify), 2U);
    machine_->lanes.run_any();
    EXPECT_EQ(jobs(env::Lane::verify), 1U);
    machine_->lanes.run_any();
    EXPECT_FALSE(divided->prepared);
    machine_->lanes.run_any();
    EXPECT_TRUE(divided->prepared);
}

}  // namespace
}  // namespace holdfast::node::testing::one_part::sync_parts_tests
