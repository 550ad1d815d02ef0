// Which members one node counts as in contact, and which heights and clocks it believes.
#include "node/members/peer_monitor.h"

#include "ledger/contracts/members/member_notes.h"
#include "node/testing/part_context_test.h"

namespace holdfast::node::peer_monitor_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

using health::Limits;

struct PeerMonitorAlone : ::testing::Test, PartContext {
    void reach(const Ids& ids) { monitor.on_neighbours(nodes(ids)); }
    [[nodiscard]] Ids missing() const {
        Ids ids;
        for (const MissingMember& one : monitor.missing()) ids.push_back(one.id.value);
        return ids;
    }
    void claim(uint64_t from, uint64_t height) {
        monitor.on_message(NodeId(from), BlocksReply{{}, Height(height), {}});
    }
    void show_clock(uint64_t from, WallMillis ahead_ms) {
        monitor.on_message(
            NodeId(from),
            health::Heartbeat{.clock_ms = clock.wall_millis() + ahead_ms, .unreachable = {}});
        monitor.look();
    }
    /// Only `senders` send anything meanwhile.
    void pass(Duration time, const Ids& senders) {
        for (Duration gone{}; gone < time; gone += 100ms) {
            clock.advance(100ms);
            for (const uint64_t id : senders) monitor.on_message(NodeId(id), RulesKnown{});
            monitor.on_tick();
        }
    }
    [[nodiscard]] Duration idle_time() const {
        const std::chrono::milliseconds interval(context.genesis.parameters.empty_interval_ms);
        return std::max<Duration>(Limits::idle, Limits::idle_intervals * interval);
    }
    std::vector<std::vector<NodeId>> silent;
    PeerMonitor monitor{context, context.connectivity,
                        [this](const std::vector<NodeId>& ids) { silent.push_back(ids); }};
};

TEST_F(PeerMonitorAlone, AMemberIsMissingSinceItsConnectionWasLostUnlessItIsBackAtOnce) {
    reach({4, 3, 2});
    clock.advance(5s);
    const WallMillis lost_ms = clock.wall_millis();
    reach({4, 2});
    clock.advance(Limits::relink - moment);
    EXPECT_EQ(missing(), Ids{});
    clock.advance(moment);
    ASSERT_EQ(missing(), Ids{3});
    EXPECT_EQ(monitor.missing()[0].since_ms, clock.wall_millis()) << "before the next look";
    monitor.look();
    clock.advance(1s);
    EXPECT_EQ(monitor.missing()[0].since_ms, lost_ms);
    EXPECT_EQ(monitor.missing()[0].endpoint, "node3.example:7000");
    EXPECT_FALSE(monitor.missing()[0].is_connected);
    EXPECT_EQ(logged(LogLevel::warn, "member 3 is away: 3 of 4 members in touch, enough"), 1);
    reach({2, 3, 4});
    EXPECT_EQ(logged(LogLevel::info, "member 3 is in touch: 4 of 4"), 1);
    EXPECT_EQ(lines.size(), 2U);
}

TEST_F(PeerMonitorAlone, AQuorumIsCountedByWeight) {
    context.members.members[3].weight = 4;
    reach({2, 3});
    EXPECT_FALSE(monitor.is_quorum());
    EXPECT_EQ(monitor.count_text(), "3 of 4 members in touch, with 3 of 7 votes");
    reach({4});
    clock.advance(Limits::relink);
    EXPECT_TRUE(monitor.is_quorum());
    EXPECT_EQ(monitor.count_text(), "2 of 4 members in touch, with 5 of 7 votes");
}

TEST_F(PeerMonitorAlone, OnlyAnotherMemberCountsAsAMemberInReach) {
    EXPECT_TRUE(monitor.reaches_a_member());
    EXPECT_FALSE(monitor.reaches_no_peer());
    reach({});
    EXPECT_TRUE(monitor.reaches_no_peer());
    reach({1, 9});
    EXPECT_FALSE(monitor.reaches_a_member());
    EXPECT_FALSE(monitor.reaches_no_peer());
    reach({3});
    EXPECT_TRUE(monitor.reaches_a_member());
}

TEST_F(PeerMonitorAlone, OthersAreKnownFromTheLedgerOrFromAnEarlierConnection) {
    EXPECT_TRUE(monitor.knows_others());
    context.members.members.resize(1);
    reach({});
    EXPECT_FALSE(monitor.knows_others());
    reach({9});
    reach({});
    EXPECT_TRUE(monitor.knows_others());
}

TEST_F(PeerMonitorAlone, AMemberThatTakesNoPartInBlocksIsMissing) {
    reach({2, 3, 4});
    clock.advance(idle_time());
    monitor.on_progress();
    EXPECT_EQ(missing(), Ids{});
    clock.advance(moment);
    EXPECT_EQ(missing(), Ids{}) << "without a block it has no reason to send anything";
    monitor.on_progress();
    claim(2, 1);
    monitor.look();
    const WallMillis noticed_ms = clock.wall_millis();
    clock.advance(1s);
    ASSERT_EQ(missing(), (Ids{2, 3, 4}));
    EXPECT_TRUE(monitor.missing()[0].is_connected);
    EXPECT_EQ(monitor.missing()[0].since_ms, noticed_ms);
    EXPECT_EQ(logged(LogLevel::warn, "member 4 is connected"), 1);
    monitor.on_message(NodeId(2), EngineMessage{});
    monitor.on_message(NodeId(3), AttestationRetry{});
    EXPECT_EQ(missing(), Ids{4});
    reach({2, 3});
    reach({2, 3, 4});
    EXPECT_EQ(missing(), Ids{}) << "a new connection starts the time again";
}

TEST_F(PeerMonitorAlone, ANodeWithoutASeatMissesNoMemberAndSendsNoHeartbeats) {
    context.config.self = NodeId(9);
    reach({1, 2, 3, 4});
    reach({1, 2, 3});
    pass(idle_time() + 1s, {});
    monitor.on_progress();
    monitor.look();
    EXPECT_EQ(missing(), Ids{});
    EXPECT_EQ(monitor.count().members_here, 3U);
    EXPECT_EQ(logged(LogLevel::info, "member 4 is away"), 1);
    EXPECT_EQ(logged(LogLevel::warn), 0);
    EXPECT_EQ(take_receivers(), Ids{});
    EXPECT_FALSE(monitor.deadline());
}

TEST_F(PeerMonitorAlone, AnAnnouncedAbsenceIsShownUntilItEnds) {
    const uint64_t until = net.now_s() + 100;
    ASSERT_TRUE(
        net.call(2, ledger::validators_address(), ledger::encode_set_away(NodeId(2), until)));
    follow_head();
    reach({3, 4});
    EXPECT_EQ(monitor.missing().at(0).away_until, until);
    context.head.timestamp = until;
    EXPECT_EQ(monitor.missing().at(0).away_until, 0U);
}

TEST_F(PeerMonitorAlone, HeartbeatsGoToTheOtherMembersAtEachDeadlineAndShowTheClock) {
    context.last_sent_at[NodeId(9)] = clock.now();
    monitor.on_tick();
    EXPECT_EQ(take<health::Heartbeat>().find(2)->second.clock_ms, clock.wall_millis());
    EXPECT_FALSE(context.last_sent_at.contains(NodeId(9)));
    EXPECT_EQ(monitor.deadline(), clock.now() + Limits::heartbeat);
    clock.advance(Limits::heartbeat - moment);
    monitor.on_tick();
    EXPECT_EQ(take_receivers(), Ids{});
    clock.advance(moment);
    monitor.on_tick();
    EXPECT_EQ(take_receivers(), (Ids{2, 3, 4}));
    monitor.on_message(NodeId(3), health::Heartbeat{.wants_reply = true, .unreachable = {}});
    monitor.on_tick();
    EXPECT_EQ(take_receivers(), Ids{3});
}

TEST_F(PeerMonitorAlone, EachChangeOfTheSilentMembersIsReportedOnce) {
    pass(5s, {2, 4});
    EXPECT_EQ(context.connectivity.unreachable, nodes({3}));
    EXPECT_EQ(logged(LogLevel::warn, "member 3"), 1);
    pass(2s, {2, 3, 4});
    EXPECT_EQ(context.connectivity.unreachable, nodes({}));
    EXPECT_EQ(silent, (std::vector{nodes({3}), nodes({})}));
}

TEST_F(PeerMonitorAlone, ALostConnectionIsNoticedBeforeTheSilence) {
    monitor.on_tick();
    reach({2, 4});
    pass(Limits::relink, {2, 4});
    EXPECT_EQ(context.connectivity.unreachable, nodes({3}));
    EXPECT_TRUE(silent.empty()) << "another member may still reach it";
}

TEST_F(PeerMonitorAlone, AHeightNeedsOneMemberOrAThirdOfThoseThatMayLie) {
    claim(9, 99);
    EXPECT_EQ(monitor.others_at(), Height(0));
    claim(2, 50);
    EXPECT_EQ(monitor.others_at(), Height(50));
    context.genesis.engine = chain::EngineKind::bft;
    EXPECT_EQ(monitor.others_at(), Height(0));
    Attestations two{{{}, {}}};
    two.attestations[1].height = Height(30);
    monitor.on_message(NodeId(3), two);
    monitor.on_message(NodeId(3), Attestations{});
    claim(4, 10);
    EXPECT_EQ(monitor.others_at(), Height(30));
}

TEST_F(PeerMonitorAlone, TheCommonClockIsTheLowerMedianOfThoseInContact) {
    show_clock(2, 5000);
    EXPECT_EQ(context.clock_ahead_ms(), 0);
    show_clock(3, 7000);
    EXPECT_EQ(context.clock_ahead_ms(), -5000);
    show_clock(4, 6000);
    EXPECT_EQ(context.clock_ahead_ms(), -5000);
    reach({3, 4});
    EXPECT_EQ(context.clock_ahead_ms(), -6000);
    reach({});
    clock.advance(Limits::relink);
    monitor.look();
    EXPECT_FALSE(context.connectivity.common_clock_ms);
}

TEST_F(PeerMonitorAlone, AMembersClockIsTheHighestOfItsLastEight) {
    show_clock(3, 9000);
    show_clock(2, 5000);
    for (int i = 0; i < 7; ++i) show_clock(2, 100);
    EXPECT_EQ(context.clock_ahead_ms(), -5000);
    show_clock(2, 100);
    EXPECT_EQ(context.clock_ahead_ms(), -100);
}

TEST_F(PeerMonitorAlone, AFormerMemberIsForgottenOnceItIsOutOfReach) {
    claim(4, 50);
    for (const bool is_connected : {true, false}) {
        reach(is_connected ? Ids{4} : Ids{});
        clock.advance(Limits::relink);
        context.members.members.pop_back();
        monitor.look();
        follow_head();
        EXPECT_EQ(monitor.others_at(), Height(is_connected ? 50 : 0));
    }
}

TEST(ChangesText, CountsOnlySeveralChanges) {
    EXPECT_EQ(changes_text(1), "");
    EXPECT_EQ(changes_text(2), " (2 changes since the last line)");
}

}  // namespace
}  // namespace holdfast::node::peer_monitor_test
