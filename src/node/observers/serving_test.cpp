// The parts that serve observers, each alone: whose turn it is, what it gets, and at what pace.
#include "node/observers/observer_service.h"
#include "node/testing/one_part_test.h"

namespace holdfast::node::testing::one_part::serving_tests {
namespace {

class FairQueueAlone : public ::testing::Test {
  protected:
    /// The peer and the items of the next job, which ends at once.
    std::string next() {
        const auto job = queue_.take(now_);
        if (!job) return "";
        queue_.finish(now_, now_);
        return fmt::format("{}{}", job->peer, fmt::join(job->items, ""));
    }
    FairQueue<char> queue_{{.peer_max = 5, .job_max = 2}};
    Instant now_{1s};
};

TEST_F(FairQueueAlone, PeersTakeTurnsWithTheirOldestItems) {
    for (const char item : {'a', 'b', 'c'})
        for (const uint64_t peer : {7U, 5U}) queue_.push(NodeId(peer), item);
    for (const char* job : {"5ab", "7ab", "5c", "7c", ""}) EXPECT_EQ(next(), job);
    EXPECT_EQ(queue_.deadline(), std::nullopt);
}

TEST_F(FairQueueAlone, EachPeerHasItsOwnSpaceWhichItsJobsFree) {
    EXPECT_TRUE(queue_.push(NodeId(5), 'a', 3));
    EXPECT_TRUE(queue_.push(NodeId(5), 'b', 2));
    EXPECT_FALSE(queue_.push(NodeId(5), 'c'));
    EXPECT_TRUE(queue_.push(NodeId(6), 'd', 5));
    EXPECT_EQ(next(), "5a");
    EXPECT_FALSE(queue_.push(NodeId(5), 'e', 4));
    EXPECT_TRUE(queue_.push(NodeId(5), 'e', 3));
}

TEST_F(FairQueueAlone, NoJobBeginsBeforeTheLastHasEndedAndAllHaveRested) {
    queue_.push(NodeId(5), 'a');
    queue_.push(NodeId(6), 'b');
    ASSERT_TRUE(queue_.take(now_));
    EXPECT_EQ(next(), "");
    EXPECT_EQ(queue_.deadline(), std::nullopt);
    queue_.finish(now_, now_ + moment);
    EXPECT_EQ(queue_.deadline(), now_ + moment);
    EXPECT_EQ(next(), "");
    now_ += moment;
    EXPECT_EQ(next(), "6b");
}

TEST_F(FairQueueAlone, APeerRestsThoughItsQueueWasEmptyMeanwhile) {
    queue_.push(NodeId(5), 'a');
    ASSERT_TRUE(queue_.take(now_));
    queue_.finish(now_ + moment, now_);
    EXPECT_EQ(queue_.deadline(), std::nullopt);
    EXPECT_EQ(next(), "");
    queue_.push(NodeId(5), 'b');
    queue_.push(NodeId(6), 'c');
    EXPECT_EQ(queue_.deadline(), now_);
    EXPECT_EQ(next(), "6c");
    EXPECT_EQ(next(), "");
    EXPECT_EQ(queue_.deadline(), now_ + moment);
    now_ += moment;
    EXPECT_EQ(next(), "5b");
}

class FeedServerAlone : public PartTest {
  protected:
    void SetUp() override {
        open();
        server_.emplace(*context_);
    }
    void certify_to(uint64_t height) {
        grow_to(height);
        own_->certify(height);
        server_->on_certified(Height(height));
    }
    bool hold(uint64_t peer, uint64_t from) { return server_->hold(NodeId(peer), {Height(from)}); }
    std::string sent_after(Duration time) {
        clock_.advance(time);
        server_->on_tick();
        run_lanes();
        return sent();
    }
    std::optional<FeedServer> server_;
};

TEST_F(FeedServerAlone, ARequestWaitsForItsCertificateAndGetsOneReply) {
    EXPECT_TRUE(hold(5, 1) && hold(6, 1) && hold(7, 2));
    EXPECT_EQ(server_->deadline(), std::nullopt);
    EXPECT_EQ(sent_after({}), "");
    certify_to(1);
    EXPECT_EQ(sent_after({}), "FeedReply [1] to 5 6");
    EXPECT_EQ(server_->deadline(), std::nullopt);
    certify_to(3);
    EXPECT_EQ(sent_after(5ms), "FeedReply [2 3] to 7");
}

TEST_F(FeedServerAlone, RoundsAreFiveMillisecondsApart) {
    certify_to(1);
    hold(5, 1);
    sent_after({});
    hold(6, 1);
    hold(7, 9);
    EXPECT_EQ(server_->deadline(), now() + 5ms);
    EXPECT_EQ(sent_after(5ms - moment), "");
    EXPECT_EQ(sent_after(moment), "FeedReply [1] to 6");
}

TEST_F(FeedServerAlone, ARequestThatComesDuringARoundWaitsForTheNext) {
    certify_to(1);
    hold(5, 1);
    server_->on_tick();
    certify_to(2);
    hold(5, 2);
    EXPECT_EQ(server_->deadline(), std::nullopt);
    EXPECT_EQ(sent_after(5ms), "FeedReply [1] to 5");
    EXPECT_EQ(sent_after({}), "FeedReply [2] to 5");
}

TEST_F(FeedServerAlone, ARequestForBlocksThatWereSentIsNotHeldAndReplacesTheLast) {
    certify_to(2);
    hold(5, 1);
    sent_after({});
    EXPECT_TRUE(hold(5, 3));
    EXPECT_FALSE(hold(5, 2));
    certify_to(3);
    EXPECT_EQ(sent_after(5ms), "");
    server_->send_old(NodeId(5), {Height(2)});
    EXPECT_EQ(sent_after({}), "FeedReply [2 3] to 5");
}

TEST_F(FeedServerAlone, ABlockIsOldIfMoreThan256AreCertifiedAboveIt) {
    server_->on_certified(Height(300));
    EXPECT_TRUE(hold(5, 44));
    EXPECT_FALSE(hold(5, 43));
}

TEST_F(FeedServerAlone, AReplyEndsBeforeABlockWithoutItsOwnCertificate) {
    certify_to(1);
    grow_to(2);
    ledger::vouch(machine_->store, Height(2));
    certify_to(3);
    hold(5, 1);
    EXPECT_EQ(sent_after({}), "FeedReply [1] to 5");
    hold(5, 2);
    EXPECT_EQ(sent_after(5ms), "FeedReply [] to 5");
    EXPECT_EQ(sent_after(5ms), "");
    EXPECT_TRUE(hold(5, 3));
}

TEST_F(FeedServerAlone, ARemovedObserverGetsNothingAboveItsRemoval) {
    context_->outsiders.removed_observers[NodeId(5)] = Height(2);
    certify_to(3);
    hold(5, 1);
    hold(6, 1);
    EXPECT_EQ(sent_after({}), "FeedReply [1 2] to 5; FeedReply [1 2 3] to 6");
    hold(5, 3);
    server_->send_old(NodeId(5), {Height(2)});
    EXPECT_EQ(sent_after(5ms), "FeedReply [2] to 5");
}

/// Nodes 5 and 6 observe.
class ObserverServiceAlone : public PartTest {
  protected:
    void SetUp() override {
        open();
        context_->outsiders.observers = {member(5), member(6)};
        service_.emplace(*context_,
                         ObserverService::Hooks{
                             .serve =
                                 [this](NodeId from, Message&) {
                                     served_.push_back(from.value);
                                     clock_.advance(serving_time_);
                                 },
                             .is_pending = [this](const Hash32& hash) { return hash == pending_; },
                             .submit =
                                 [this](const std::vector<TransactionPtr>& all) {
                                     submitted_ += all.size();
                                     return all.size();
                                 },
                             .read = [this](Reads::Done done) { reads_.push_back(done); }});
    }
    void receive(uint64_t from, Message message) { service_->on_message(NodeId(from), message); }
    void pass(Duration time) {
        clock_.advance(time);
        service_->on_tick();
    }
    /// How long another request waits after one whose work on the lane takes that long.
    Duration rest_after(Duration on_lane) {
        clock_.advance(on_lane);
        run_lanes();
        const Duration rest = service_->deadline().value() - now();
        pass(rest);
        return rest;
    }

    std::optional<ObserverService> service_;
    Ids served_;
    Duration serving_time_{};
    Hash32 pending_;
    size_t submitted_ = 0;
    std::vector<Reads::Done> reads_;
    TransactionPtr payment_ = make_transaction(1, 0, account(9), 1);
};

TEST_F(ObserverServiceAlone, AStoppedNodeServesNothing) {
    context_->problem = "stopped";
    receive(5, SnapshotRequest{});
    EXPECT_EQ(served_, Ids{});
}

TEST_F(ObserverServiceAlone, AtMost256RequestsOfAnObserverWait) {
    for (int i = 0; i < 257; ++i) receive(5, SnapshotRequest{});
    receive(6, SnapshotRequest{});
    EXPECT_EQ(counters().messages_refused, 0U);
    receive(5, SnapshotRequest{});
    EXPECT_EQ(counters().messages_refused, 1U);
    rest_after({});
    rest_after({});
    EXPECT_EQ(served_, (Ids{5, 6, 5}));
}

TEST_F(ObserverServiceAlone, TheRestIsAsLongAsTheWorkWithinLimits) {
    for (int i = 0; i < 6; ++i) receive(5, SnapshotRequest{});
    EXPECT_EQ(rest_after({}), 1ms);
    EXPECT_EQ(rest_after(30ms), 30ms);
    serving_time_ = 1ms;
    EXPECT_EQ(rest_after(1s), 200ms);
    EXPECT_EQ(rest_after({}), 21ms) << "the node's own thread counts twenty times more";
}

TEST_F(ObserverServiceAlone, AWaitingRequestOfAnObserverEndsWithItsRemoval) {
    receive(5, SnapshotRequest{});
    receive(6, SnapshotRequest{});
    context_->outsiders.removed_observers[NodeId(6)] = Height(1);
    rest_after({});
    EXPECT_EQ(served_, Ids{5});
}

TEST_F(ObserverServiceAlone, ARepeatedFeedRequestIsServedAsOneForOldBlocks) {
    grow_to(1);
    own_->certify(1);
    receive(5, FeedRequest{Height(1)});
    service_->on_certified(Height(1));
    EXPECT_LE(service_->deadline().value(), now());
    pass({});
    run_lanes();
    receive(5, FeedRequest{Height(1)});
    EXPECT_EQ(jobs(env::Lane::verify), 0U);
    run_lanes();
    EXPECT_EQ(sent(), "FeedReply [1] to 5 5");
    EXPECT_EQ(served_, Ids{});
}

TEST_F(ObserverServiceAlone, AdmittedTransactionsCauseNoRest) {
    receive(5, Transactions{{payment_->raw}});
    receive(5, Transactions{{payment_->raw, payment_->raw}});
    run_lanes();
    EXPECT_EQ(submitted_, 3U);
}

TEST_F(ObserverServiceAlone, OnlyTheSenderRestsForRefusedAndRepeatedTransactions) {
    const TransactionPtr repeated = make_transaction(2, 0, account(9), 1);
    pending_ = repeated->hash;
    const Bytes garbage{1};
    receive(5, Transactions{{garbage, garbage, repeated->raw}});
    receive(5, Transactions{{payment_->raw}});
    receive(6, Transactions{{payment_->raw}});
    run_lanes();
    EXPECT_EQ(submitted_, 1U);
    EXPECT_EQ(rest_after({}), 2ms + 20us);
    run_lanes();
    EXPECT_EQ(submitted_, 2U);
}

TEST_F(ObserverServiceAlone, FourMegabytesOfTransactionsWaitWith400BytesMoreForEach) {
    const Bytes fitting((4 << 20) - 400), too_large((4 << 20) - 399);
    receive(5, Transactions{{fitting}});
    EXPECT_EQ(counters().messages_refused, 0U);
    receive(6, Transactions{{too_large}});
    EXPECT_EQ(counters().messages_refused, 1U);
}

TEST_F(ObserverServiceAlone, OneReadInFiveMillisecondsServesTheNewestRoundOfAllThatWait) {
    pass({});
    EXPECT_EQ(service_->deadline(), std::nullopt);
    EXPECT_TRUE(reads_.empty());
    receive(5, ReadRequest{1});
    receive(5, ReadRequest{2});
    receive(5, ReadRequest{3});
    receive(6, ReadRequest{8});
    EXPECT_EQ(service_->deadline(), now() + 5ms);
    pass(5ms - moment);
    EXPECT_EQ(reads_.size(), 1U);
    pass(moment);
    ASSERT_EQ(reads_.size(), 2U);
    reads_[0](fail(errc::no_leader));
    reads_[1](Height(4));
    EXPECT_EQ(sent(), "ReadReply 3 4 to 5; ReadReply 8 4 to 6");
    EXPECT_EQ(service_->deadline(), std::nullopt);
    EXPECT_EQ(counters().messages_refused, 0U);
}

TEST_F(ObserverServiceAlone, AnObserverConfirmsNoReads) {
    context_->observes = true;
    receive(5, ReadRequest{1});
    EXPECT_TRUE(reads_.empty());
    EXPECT_EQ(counters().messages_refused, 1U);
}

}  // namespace
}  // namespace holdfast::node::testing::one_part::serving_tests
