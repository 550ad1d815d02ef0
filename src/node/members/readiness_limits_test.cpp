// The verdict of each kind of node, on both sides of each limit of time and distance.
#include "ledger/queries/followers.h"
#include "node/members/readiness.h"
#include "node/testing/part_context_test.h"

namespace holdfast::node::readiness_limits_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

using chain::EngineKind;
using ledger::testing::make_member;

struct Judged : PartContext {
    explicit Judged(uint64_t self = 1, EngineKind engine = EngineKind::raft) : PartContext(self) {
        context.genesis.engine = engine;
    }
    [[nodiscard]] NodeStatus status(NodeStatus known = {}) const {
        readiness.describe(known);
        return known;
    }
    NodeStatus after(Duration time) {
        clock.advance(time);
        return status();
    }
    /// Whether it is ready until just before `time` has passed, and not from then on.
    bool is_ready_for(Duration time) {
        return after(time - moment).is_ready && !after(moment).is_ready;
    }
    void tick_after(Duration time) {
        clock.advance(time);
        for (const uint64_t id : {2U, 3U, 4U}) readiness.on_message(NodeId(id), EngineMessage{});
        readiness.on_tick();
    }
    void head_from(WallMillis time_ms) {
        chain::put_extra(context.head, {.origin = {}, .time_ms = time_ms}, context.rules);
    }
    void observe() {
        context.observes = true;
        context.outsiders.observers = {make_member(5)};
        context.feeder = NodeId(1);
        head_from(clock.wall_millis());
    }
    /// From all other members. This node's first incarnation is the time of its start.
    void receive(const health::Heartbeat& heartbeat) {
        for (const uint64_t id : {2U, 3U, 4U}) readiness.on_message(NodeId(id), heartbeat);
    }
    [[nodiscard]] bool mentions(std::string_view text) const {
        return status().problem.contains(text);
    }

    Readiness::Facts facts{.leader = NodeId(2), .role = "follower"};
    Readiness readiness{context, context.connectivity, [this] { return facts; },
                        [](const std::vector<NodeId>&) {}};
};

TEST(ReadinessLimits, TheStatusShowsTheClockAndTheAgeOfTheHead) {
    Judged node;
    const WallMillis now = node.clock.wall_millis();
    node.receive({.yours = now, .clock_ms = now - 40});
    const NodeStatus status = node.status({.head_time_ms = now - 700});
    EXPECT_EQ(status.clock_ms, now);
    EXPECT_EQ(status.head_age_ms, 700U);
    EXPECT_EQ(status.clock_ahead_ms, 40);
    EXPECT_EQ(status.members_in_touch, 4U);
    EXPECT_EQ(node.status({.head_time_ms = now + 1}).head_age_ms, 0U);
}

TEST(ReadinessLimits, AStoppedNodeHasNoOtherProblem) {
    Judged node;
    const std::string alone = node.status().problem;
    EXPECT_EQ(node.status({.problem = "disk"}).problem, alone + "; disk");
    node.context.problem = "disk";
    const NodeStatus status = node.status({.problem = "disk"});
    EXPECT_FALSE(status.is_ready);
    EXPECT_EQ(status.phase, Phase::stopping);
    EXPECT_EQ(status.problem, "disk");
}

TEST(ReadinessLimits, TheStartEndsWithAHeightOrAfterThreeSeconds) {
    Judged waits, informed;
    EXPECT_EQ(waits.after(3s - moment).phase, Phase::starting);
    EXPECT_FALSE(waits.readiness.may_be_outdated());
    waits.context.has_run = true;
    EXPECT_TRUE(waits.readiness.may_be_outdated());
    EXPECT_EQ(waits.after(moment).phase, Phase::serving);
    EXPECT_FALSE(waits.readiness.may_be_outdated());
    informed.readiness.on_message(NodeId(2), BlocksReply{{}, Height(1), {}});
    EXPECT_EQ(informed.status().phase, Phase::serving);
    EXPECT_EQ(informed.readiness.members_at(), Height(1));
}

TEST(ReadinessLimits, ARestartedNodeWaitsForABlockFromAfterItsStart) {
    Judged node;
    node.context.has_run = true;
    const WallMillis start_ms = node.clock.wall_millis();
    node.readiness.on_progress();
    node.head_from(start_ms);
    EXPECT_TRUE(node.after(1s).is_ready);
    node.head_from(start_ms - 1);
    EXPECT_EQ(node.after(2s - moment).phase, Phase::syncing);
    EXPECT_TRUE(node.after(moment).is_ready);
}

TEST(ReadinessLimits, AStandstillBeginsLaterWithLongIntervalsTurnsAndRoundTrips) {
    Judged plain, slow, far, turns(1, EngineKind::bft);
    EXPECT_TRUE(plain.is_ready_for(5s));
    EXPECT_FALSE(plain.status().has_quorum);
    EXPECT_EQ(plain.status().phase, Phase::degraded);
    EXPECT_TRUE(plain.readiness.may_be_outdated());
    slow.context.genesis.parameters.empty_interval_ms = 3000;
    EXPECT_TRUE(slow.is_ready_for(12s));
    far.context.connectivity.round_trip = 100ms;
    EXPECT_TRUE(far.is_ready_for(5800ms));
    turns.facts.leader = {};
    EXPECT_TRUE(turns.is_ready_for(6400ms));
}

TEST(ReadinessLimits, ALeaderMayBeUnknownForTwoSecondsAfterTheLastLeaderOrBlock) {
    Judged led, moved;
    led.readiness.on_progress();
    led.tick_after(1s);
    led.facts.leader = moved.facts.leader = {};
    led.tick_after(1s);
    EXPECT_TRUE(led.is_ready_for(1s));
    EXPECT_FALSE(led.status().has_quorum);
    moved.clock.advance(1s);
    moved.readiness.on_progress();
    EXPECT_TRUE(moved.is_ready_for(2s));
}

TEST(ReadinessLimits, AQuorumMayBeMissingForTwoSecondsOrWhileThereIsAnElectedLeader) {
    Judged elected, turns(1, EngineKind::bft);
    for (Judged* node : {&elected, &turns}) {
        node->readiness.on_neighbours(nodes({2}));
        node->readiness.on_progress();
    }
    EXPECT_EQ(elected.after(2s).phase, Phase::degraded);
    EXPECT_TRUE(elected.status().is_ready);
    EXPECT_TRUE(turns.is_ready_for(2s));
    EXPECT_FALSE(turns.status().has_quorum);
}

TEST(ReadinessLimits, ACandidateWithoutASeatNeedsOneMember) {
    Judged node(5, EngineKind::bft);
    node.context.genesis.bft.policy = chain::Policy::pos;
    node.readiness.on_neighbours({});
    node.readiness.on_progress();
    EXPECT_TRUE(node.is_ready_for(2s));
    EXPECT_TRUE(node.mentions("stake bond"));
    node.context.outsiders.followers = {make_member(5)};
    EXPECT_FALSE(node.status().is_ready);
    EXPECT_FALSE(node.mentions("stake bond"));
    node.readiness.on_neighbours(nodes({3}));
    EXPECT_TRUE(node.status().is_ready);
}

TEST(ReadinessLimits, AbstainingMembersThatAreAllThereGetAdvice) {
    Judged node;
    node.facts.role = "abstaining";
    node.clock.advance(5s);
    EXPECT_TRUE(node.mentions("--found"));
    node.facts.delivered = Height(1);
    EXPECT_TRUE(node.mentions("`holdfast recover`"));
    EXPECT_FALSE(node.mentions("--found"));
    node.readiness.on_neighbours(nodes({2, 3}));
    EXPECT_FALSE(node.mentions("holdfast"));
}

TEST(ReadinessLimits, ANodeMayTrailByAThousandBlocks) {
    Judged node;
    node.readiness.on_progress();
    node.facts.delivered = Height(1000);
    EXPECT_TRUE(node.status().is_ready);
    node.facts.target = Height(1001);
    const NodeStatus status = node.status();
    EXPECT_EQ(status.state, NodeState::syncing);
    EXPECT_EQ(status.sync_target, Height(1001));
    EXPECT_TRUE(status.has_quorum);
    EXPECT_TRUE(node.mentions("1001"));
}

TEST(ReadinessLimits, ANodeMayTrailForFiveSeconds) {
    Judged node;
    node.facts.delivered = Height(2);
    node.tick_after(1s);
    node.facts.delivered = Height(9);
    node.tick_after(1s);
    node.readiness.on_progress();
    EXPECT_TRUE(node.is_ready_for(4s + moment));
    node.context.head.number = Height(2);
    EXPECT_TRUE(node.status().is_ready) << "it has what was newest five seconds ago";
    node.tick_after(0s);
    node.clock.advance(4s);
    node.readiness.on_progress();
    EXPECT_TRUE(node.is_ready_for(1s + moment));
}

TEST(ReadinessLimits, EachKindOfNodeShowsThatItCatchesUp) {
    Judged member, outsider(5), observer(5), reader, miner(1, EngineKind::pow),
        hosted(1, EngineKind::hosted);
    observer.observe();
    reader.facts.role = "reader";
    for (Judged* node : {&member, &outsider, &observer, &reader, &miner, &hosted}) {
        node->facts.state = NodeState::syncing;
        EXPECT_EQ(node->status().phase, Phase::syncing);
        node->facts.state = NodeState::running;
        node->facts.left_behind = "no peer has them";
        EXPECT_EQ(node->status().problem, "no peer has them");
    }
}

TEST(ReadinessLimits, ANodeWithoutOtherVotersReplaysItsEngineOnce) {
    Judged single, miner(1, EngineKind::pow), hosted(1, EngineKind::hosted);
    single.context.members.members.resize(1);
    for (Judged* node : {&single, &miner, &hosted}) {
        node->facts.last = Height(7);
        EXPECT_EQ(node->status().phase, Phase::syncing);
        node->context.head.number = Height(7);
        node->facts.delivered = Height(8);
        EXPECT_EQ(node->status().phase, Phase::syncing);
        node->context.head.number = Height(8);
        EXPECT_TRUE(node->status().is_ready);
        node->facts.last = Height(9);
        EXPECT_TRUE(node->status().is_ready);
    }
}

TEST(ReadinessLimits, WorkMayTakeTwentyIntervalsAndAtLeastThirtySeconds) {
    Judged slow(1, EngineKind::pow), fast(1, EngineKind::pow);
    EXPECT_TRUE(slow.is_ready_for(300s));
    fast.context.genesis.pow.interval_ms = 100;
    EXPECT_TRUE(fast.is_ready_for(30s));
    EXPECT_EQ(fast.status().members_in_touch, 0U);
}

TEST(ReadinessLimits, WithoutPeersOnlyAMinerStaysReady) {
    Judged node(1, EngineKind::pow);
    node.tick_after(10s);
    node.readiness.on_neighbours({});
    EXPECT_TRUE(node.status().is_ready);
    node.tick_after(0s);
    node.tick_after(1s);
    EXPECT_TRUE(node.is_ready_for(1s));
    node.facts.role = "miner";
    node.tick_after(0s);
    EXPECT_TRUE(node.status().is_ready);
    EXPECT_EQ(node.status().phase, Phase::degraded);
    EXPECT_NE(node.status().agreement.note, "");
    EXPECT_EQ(node.logged(LogLevel::warn, node.status().agreement.note), 1);
    EXPECT_FALSE(node.readiness.may_be_outdated());
    node.context.members.members.resize(1);
    EXPECT_EQ(node.status().phase, Phase::serving) << "it knows no other node";
    node.readiness.on_neighbours(nodes({2}));
    EXPECT_EQ(node.status().phase, Phase::serving);
}

TEST(ReadinessLimits, APrivateLedgerNeedsOnlyItsSharedLedger) {
    Judged node(1, EngineKind::hosted);
    node.readiness.on_neighbours({});
    EXPECT_TRUE(node.after(60s).is_ready);
    node.facts = {.leader = {}, .role = "catching up", .note = "reading posts"};
    EXPECT_EQ(node.status().phase, Phase::syncing);
    EXPECT_EQ(node.status().problem, "reading posts");
    node.facts.role = "member";
    EXPECT_FALSE(node.status().has_quorum);
    node.facts = {.leader = NodeId(1), .delivered = Height(3)};
    node.readiness.on_tick();
    EXPECT_TRUE(node.is_ready_for(5s + moment));
}

TEST(ReadinessLimits, ARestoredNodeIsOutdatedOnlyBeforeARecovery) {
    Judged node;
    node.facts.role = "reader";
    EXPECT_TRUE(node.mentions("--rejoin"));
    EXPECT_FALSE(node.readiness.may_be_outdated());
    node.context.awaited = {Height(77), {}};
    EXPECT_EQ(node.status().phase, Phase::syncing);
    EXPECT_TRUE(node.mentions("77"));
    EXPECT_TRUE(node.readiness.may_be_outdated());
}

TEST(ReadinessLimits, AnObserverNeedsAFeederAndNewBlocks) {
    Judged fed(5), unfed(5);
    fed.observe();
    EXPECT_EQ(fed.status().phase, Phase::starting);
    fed.readiness.on_message(NodeId(2), BlocksReply{{}, Height(1), {}});
    EXPECT_TRUE(fed.is_ready_for(5s));
    unfed.observe();
    unfed.readiness.on_progress();
    unfed.context.feeder = {};
    EXPECT_TRUE(unfed.is_ready_for(2s));
    EXPECT_FALSE(unfed.status().has_quorum);
}

TEST(ReadinessLimits, AnObserversNewestBlockMayBeSevenSecondsOld) {
    Judged node(5);
    node.observe();
    node.readiness.on_progress();
    node.head_from(node.clock.wall_millis() - 7000);
    EXPECT_TRUE(node.status().is_ready);
    EXPECT_EQ(node.after(1ms).phase, Phase::syncing);
}

TEST(ReadinessLimits, AnObserverShowsItsAdmissionRemovalAndPromotion) {
    Judged node(5);
    node.context.observes = node.context.config.observer.on = true;
    node.facts.role = "reader";
    EXPECT_TRUE(node.mentions("add-observer"));
    EXPECT_TRUE(node.readiness.may_be_outdated());
    node.context.outsiders.removed_observers[NodeId(5)] = Height(1);
    EXPECT_TRUE(node.mentions(ledger::stop_advice));
    node.context.outsiders.followers = {make_member(5)};
    EXPECT_EQ(node.status().phase, Phase::syncing);
}

TEST(ReadinessLimits, AFutureMemberShowsWhatItWaitsFor) {
    Judged node(5);
    EXPECT_TRUE(node.mentions("member add"));
    EXPECT_TRUE(node.readiness.may_be_outdated());
    node.context.outsiders.followers = {make_member(5)};
    EXPECT_TRUE(node.mentions("moment"));
    node.context.genesis.engine = EngineKind::bft;
    EXPECT_TRUE(node.mentions("256"));
    node.decide(chain::AddMember{make_member(5)});
    EXPECT_TRUE(node.mentions("reported"));
}

TEST(ReadinessLimits, ARemovedMemberMayStopOnceItsRemovalIsCertified) {
    Judged node(4);
    node.add_blocks(2);
    node.decide(chain::RemoveMember{NodeId(4)});
    node.tick_after(0s);
    EXPECT_TRUE(node.mentions("block 3"));
    EXPECT_FALSE(node.mentions(ledger::stop_advice));
    node.net.chain.certify_all();
    EXPECT_TRUE(node.mentions(ledger::stop_advice));
    node.add_blocks(5);
    node.decide(chain::RemoveMember{NodeId(3)});
    node.add_blocks(2);
    EXPECT_EQ(removed_at(node.context.reader(), NodeId(4)), Height(3));
    EXPECT_EQ(removed_at(node.context.reader(), NodeId(3)), Height(9));
    EXPECT_FALSE(removed_at(node.context.reader(), NodeId(2)));
    EXPECT_FALSE(removed_at(node.context.reader(), NodeId(5)));
}

TEST(ReadinessLimits, ARemovedMemberOfAPrivateLedgerMayStopAtOnce) {
    Judged node(4, EngineKind::hosted);
    node.decide(chain::RemoveMember{NodeId(4)});
    node.tick_after(0s);
    EXPECT_TRUE(node.mentions(ledger::stop_advice));
}

TEST(ReadinessLimits, LeadersAreLoggedWithinASecondUnlessTheyTakeTurns) {
    Judged node, turns(1, EngineKind::bft);
    turns.tick_after(0s);
    EXPECT_EQ(turns.logged(LogLevel::info, "leads"), 0);
    node.tick_after(0s);
    node.facts.leader = NodeId(3);
    node.tick_after(1s - moment);
    EXPECT_EQ(node.readiness.deadline(), node.clock.now() + moment);
    EXPECT_EQ(node.logged(LogLevel::info, "leads"), 1);
    node.tick_after(moment);
    EXPECT_EQ(node.logged(LogLevel::info, "node 3 leads"), 1);
    for (const uint64_t id : {3U, 0U, 3U}) {
        node.facts.leader = NodeId(id);
        node.tick_after(1s);
    }
    EXPECT_EQ(node.logged(LogLevel::info, "leads"), 2);
    for (uint64_t i = 0; i < 60; ++i) {
        node.facts.leader = NodeId(1 + i % 2);
        node.tick_after(1s);
    }
    EXPECT_EQ(node.logged(LogLevel::warn, "leads"), 1);
}

TEST(ReadinessLimits, EachChangeOfTheVerdictIsLoggedAndOnlyProblemsWarn) {
    Judged node;
    node.readiness.on_progress();
    node.tick_after(0s);
    node.tick_after(1s);
    EXPECT_EQ(node.logged(LogLevel::info, "ready"), 1);
    node.facts.state = NodeState::syncing;
    node.tick_after(1s);
    EXPECT_EQ(node.logged(LogLevel::info, node.status().problem), 1);
    node.facts.state = NodeState::running;
    node.tick_after(3s);
    EXPECT_EQ(node.logged(LogLevel::warn, node.status().problem), 1);
    node.readiness.on_progress();
    EXPECT_EQ(node.after(3s - moment).phase, Phase::syncing) << "the block is from before the cut";
    EXPECT_TRUE(node.after(moment).is_ready);
}

TEST(ReadinessLimits, ALedgersTimeThatIsTooFarAheadIsNotedAndLogged) {
    Judged node;
    node.head_from(node.clock.wall_millis() + 15'000);
    EXPECT_EQ(node.status().agreement.note, "");
    node.head_from(node.clock.wall_millis() + 17'000);
    EXPECT_TRUE(node.status().agreement.note.contains("17 s"));
    node.context.outsiders.barred = "in jail";
    EXPECT_EQ(node.status().agreement.note, "in jail");
    for (int i = 0; i < 4; ++i) node.tick_after(i == 0 ? 0s : 1s);
    EXPECT_EQ(node.logged(LogLevel::warn, "ledger's time"), 1);
    EXPECT_EQ(node.logged(LogLevel::info, "ledger's time"), 1);
}

TEST(ReadinessLimits, AClockThatIsOffIsLoggedOnceAndDegradesTheNode) {
    Judged node;
    node.readiness.on_progress();
    for (const uint64_t id : {2U, 3U})
        node.readiness.on_message(NodeId(id),
                                  health::Heartbeat{.clock_ms = node.clock.wall_millis() + 2001});
    node.tick_after(0s);
    node.tick_after(1s);
    EXPECT_EQ(node.status().phase, Phase::degraded);
    EXPECT_EQ(node.logged(LogLevel::warn, "2001 ms behind"), 1);
    node.clock.wall_start += 1;
    node.tick_after(1s);
    EXPECT_EQ(node.status().phase, Phase::serving);
    EXPECT_EQ(node.logged(LogLevel::info, "clock"), 1);
}

// Members keep their messages for a node that is down, and it reads them when it is back.
TEST(ReadinessLimits, HeartbeatsFromBeforeItsStartMakeNoClockWrongAndNoBlockNew) {
    Judged node;
    node.context.has_run = true;
    const WallMillis started = node.clock.wall_millis(), down_since = started - 4000;
    node.head_from(down_since);
    node.readiness.on_progress();
    node.receive({.yours = down_since - 1, .clock_ms = down_since});
    node.tick_after(0s);
    EXPECT_EQ(node.status().clock_ahead_ms, 0);
    EXPECT_EQ(node.logged(LogLevel::warn, "clock"), 0);
    EXPECT_TRUE(node.mentions("waiting for a new block")) << node.status().problem;
    node.receive({.yours = started, .clock_ms = down_since});
    EXPECT_EQ(node.status().clock_ahead_ms, 4000);
    EXPECT_TRUE(node.status().is_ready) << node.status().problem;
}

TEST(ReadinessLimits, HeartbeatsFromALongPauseMakeNoClockWrong) {
    Judged node;
    const WallMillis started = node.clock.wall_millis();
    node.receive({.yours = started, .clock_ms = started});
    node.tick_after(0s);
    node.clock.advance(60s);
    for (WallMillis sent = started; sent < node.clock.wall_millis(); sent += 500) {
        health::Heartbeat waited{.yours = started, .clock_ms = sent};
        if (sent > started + 2000) waited.unreachable = {node.context.config.self};
        node.receive(waited);
        node.readiness.on_neighbours({NodeId(2), NodeId(3), NodeId(4)});
        ASSERT_EQ(node.status().clock_ahead_ms, 0) << sent - started;
    }
}

}  // namespace
}  // namespace holdfast::node::readiness_limits_test
