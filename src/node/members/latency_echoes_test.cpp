// The echoes of one node: when it sends them, and which replies change its round trip.
#include "node/members/latency_tracker.h"
#include "node/testing/part_context_test.h"

namespace holdfast::node::latency_echoes_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

struct LatencyEchoes : ::testing::Test, PartContext {
    LatencyEchoes() : PartContext(1, ledger_of(2)) {}
    void tick_after(Duration time) {
        clock.advance(time);
        tracker.on_tick();
    }
    uint64_t request() {
        const auto sent = take<Echo>();
        EXPECT_EQ(sent.count(2), 1U);
        return sent.empty() ? 0 : sent.begin()->second.number;
    }
    void reply(uint64_t number) { tracker.on_echo(NodeId(2), {number, true}); }
    void reply_after(Duration time) {
        clock.advance(time);
        reply(request());
    }
    Duration measure(Duration each) {
        tick_after(3s);
        for (int i = 0; i < 3; ++i) reply_after(each);
        return context.connectivity.round_trip;
    }
    int changes = 0;
    LatencyTracker tracker{context, context.connectivity, [this] { ++changes; }};
};

TEST_F(LatencyEchoes, TheShortestOfThreeCounts) {
    tracker.on_tick();
    reply_after(300ms);
    reply_after(100ms);
    EXPECT_EQ(changes, 0);
    reply_after(200ms);
    EXPECT_EQ(context.connectivity.round_trip, 100ms);
    EXPECT_EQ(changes, 1);
    EXPECT_EQ(take_receivers(), Ids{});
    EXPECT_TRUE(context.last_sent_at.empty()) << "an echo postpones no heartbeat";
}

TEST_F(LatencyEchoes, ADifferenceCountsFromTenMillisecondsAndAnEighthOn) {
    EXPECT_EQ(measure(10ms - moment), 0ms);
    EXPECT_EQ(measure(10ms), 10ms);
    EXPECT_EQ(measure(800ms), 800ms);
    EXPECT_EQ(measure(900ms - moment), 800ms);
    EXPECT_EQ(measure(700ms + moment), 800ms);
    EXPECT_EQ(measure(700ms), 700ms);
    EXPECT_EQ(changes, 3);
}

TEST_F(LatencyEchoes, AReplyMayTakeTwoSeconds) {
    EXPECT_EQ(measure(2s), 2s);
    tick_after(3s);
    reply_after(2s + moment);
    EXPECT_EQ(take_receivers(), Ids{});
}

TEST_F(LatencyEchoes, ALostRequestIsRepeatedAtTheFirstTickAfterTwoSeconds) {
    tracker.on_tick();
    EXPECT_EQ(take_receivers(), Ids{2});
    EXPECT_EQ(tracker.deadline(), clock.now() + 1s);
    tick_after(2s);
    tick_after(1s - moment);
    EXPECT_EQ(take_receivers(), Ids{});
    tick_after(moment);
    EXPECT_EQ(take_receivers(), Ids{2});
}

TEST_F(LatencyEchoes, OnlyTheAwaitedReplyCountsAndOnlyOnce) {
    tracker.on_tick();
    const uint64_t first = request();
    reply(first + 1);
    tracker.on_echo(NodeId(7), {first, true});
    EXPECT_EQ(take_receivers(), Ids{});
    clock.advance(100ms);
    reply(first);
    reply_after(100ms);
    const uint64_t last = request();
    clock.advance(50ms);
    reply(last);
    reply(0);
    EXPECT_EQ(context.connectivity.round_trip, 50ms);

    tick_after(3s);
    const uint64_t late = request();
    clock.advance(3s);
    reply(late);
    EXPECT_EQ(take_receivers(), Ids{});
}

TEST_F(LatencyEchoes, ARequestGetsAReplyUnlessTheNodeHasStopped) {
    tracker.on_echo(NodeId(2), {41, false});
    const auto sent = take<Echo>();
    ASSERT_EQ(sent.count(2), 1U);
    EXPECT_EQ(sent.begin()->second.number, 41U);
    EXPECT_TRUE(sent.begin()->second.is_reply);
    context.problem = "stopped";
    tracker.on_echo(NodeId(2), {42, false});
    EXPECT_EQ(take_receivers(), Ids{});
}

TEST_F(LatencyEchoes, ANodeWithoutASeatMeasuresNothing) {
    context.config.self = NodeId(9);
    tracker.on_tick();
    EXPECT_EQ(take_receivers(), Ids{});
    EXPECT_FALSE(tracker.deadline());
}

TEST_F(LatencyEchoes, TheRoundTripStaysWithoutAQuorumAndEndsWithTheMember) {
    measure(100ms);
    context.connectivity.unreachable = nodes({2});
    tick_after(1s);
    EXPECT_EQ(context.connectivity.round_trip, 100ms);
    context.connectivity.unreachable.clear();
    context.members.members.pop_back();
    tick_after(1s);
    EXPECT_EQ(context.connectivity.round_trip, 0ms);
    follow_head();
    tick_after(1s);
    EXPECT_EQ(context.connectivity.round_trip, 0ms) << "its old measurement is forgotten";
}

}  // namespace
}  // namespace holdfast::node::latency_echoes_test
