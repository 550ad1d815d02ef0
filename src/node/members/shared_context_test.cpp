// The rules that all parts of a node share: whom it sends to, whom it trusts, and how it signs.
#include "node/shared/deadlines.h"
#include "node/shared/engine_view.h"
#include "node/shared/machine_report.h"
#include "node/shared/public_status.h"
#include "node/testing/part_context_test.h"

namespace holdfast::node::shared_context_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

using ledger::testing::make_member;

struct SharedContext : ::testing::Test, PartContext {
    SharedContext() : PartContext(2) {}
};

TEST_F(SharedContext, ABroadcastReachesFormerMembersOrAllNeighboursOfAnOpenLedger) {
    context.outsiders.former_members = nodes({2, 7});
    context.neighbours = nodes({8, 9});
    context.broadcast(env::Priority::bulk, RulesKnown{});
    EXPECT_EQ(take_receivers(), (Ids{1, 3, 4, 7}));
    EXPECT_EQ(context.last_sent_at.at(NodeId(7)), clock.now());
    context.genesis.engine = chain::EngineKind::pow;
    context.broadcast(env::Priority::bulk, RulesKnown{});
    EXPECT_EQ(take_receivers(), (Ids{8, 9}));
}

TEST_F(SharedContext, TheRingPassesOverUnreachableMembersWhileItHasOthers) {
    const auto after = [&](uint64_t id) { return context.next_member(NodeId(id)).value; };
    EXPECT_EQ((Ids{after(1), after(3), after(4)}), (Ids{3, 4, 1}));
    context.connectivity.unreachable = nodes({3});
    EXPECT_EQ(after(1), 4U);
    context.awaited.emplace();
    EXPECT_EQ(after(1), 3U);
    context.awaited.reset();
    context.connectivity.unreachable = nodes({1, 3, 4});
    EXPECT_EQ(after(1), 3U);
    context.config.bootstrap = {.epoch = 1, .members = nodes({7, 8})};
    context.outsiders.former_members = nodes({6});
    EXPECT_EQ((Ids{after(1), after(6), after(8)}), (Ids{6, 7, 6}));
    context.members.epoch = 1;
    EXPECT_EQ(after(6), 6U);
}

TEST_F(SharedContext, FollowersAndUnreachableMembersAreTriedInTurn) {
    EXPECT_EQ(context.next_aside(NodeId(1), true), NodeId{});
    context.outsiders.followers = {make_member(4), make_member(5), make_member(6), make_member(7)};
    context.outsiders.former_members = nodes({6});
    context.connectivity.unreachable = nodes({3});
    EXPECT_EQ(context.next_aside(NodeId(5), false), NodeId(7));
    EXPECT_EQ(context.next_aside(NodeId(7), false), NodeId(5));
    EXPECT_EQ(context.next_aside(NodeId(7), true), NodeId(3));
}

TEST_F(SharedContext, AnObserverIsTrustedOnceAListOfMembersNamesIt) {
    context.outsiders.observers = {make_member(4), make_member(5)};
    context.outsiders.removed_observers[NodeId(6)] = Height(1);
    EXPECT_FALSE(context.is_observer(NodeId(4)));
    EXPECT_TRUE(context.is_observer(NodeId(6)));
    context.config.bootstrap = {.epoch = 0, .members = nodes({5})};
    EXPECT_TRUE(context.is_observer(NodeId(5)));
    context.config.bootstrap.epoch = 1;
    EXPECT_FALSE(context.is_observer(NodeId(5)));
    EXPECT_TRUE(context.is_observer(NodeId(6)));
}

TEST_F(SharedContext, TheCommonTimeReplacesAClockThatIsMoreThanTwoSecondsOff) {
    context.connectivity.common_clock_ms = context.wall_ms() - context.monotonic_ms();
    const WallMillis common = clock.wall_millis();
    clock.wall_start += 2000;
    EXPECT_EQ(context.common_time(), common + 2000);
    clock.wall_start += 1;
    EXPECT_EQ(context.common_time(), common);
}

TEST_F(SharedContext, AFormerKeySignsForASetThatNamesIt) {
    context.config.voting_key = voting_key_of(22);
    EXPECT_FALSE(context.can_sign_in(context.members));
    context.config.other_voting_keys = {voting_key_of(21), voting_key_of(2)};
    EXPECT_TRUE(context.can_sign_in(context.members));
    EXPECT_FALSE(context.can_sign_in({}));
}

TEST_F(SharedContext, TheEngineSeesTheOriginOfStoredBlocksOnly) {
    add_blocks(2);
    EXPECT_EQ(engine_origin(context.reader(), Height(2)).value().view, 2U);
    EXPECT_FALSE(engine_origin(context.reader(), Height(3)));
    EXPECT_EQ(earliest_of({std::nullopt, clock.now() + 1s, clock.now()}), clock.now());
}

struct DeviceSigning : ::testing::Test, PartContext {
    void sign(uint8_t number) {
        signing.sign(key, Bytes{number}, [this, number](const auto&) { done.push_back(number); });
    }
    void sign_for_engine(uint8_t number) {
        signing.sign(key, consensus::Sign{consensus::RequestId(number), {}, {number}},
                     [this, number](const auto&) { done.push_back(number); });
    }
    void tick_after(Duration time) {
        clock.advance(time);
        signing.on_tick();
    }
    std::shared_ptr<TestDevice> device = std::make_shared<TestDevice>();
    crypto::VotingKey key{device};
    Signing& signing = *context.signing;
    Ids done;
};

TEST_F(DeviceSigning, TheEngineGoesFirstAndNothingIsSignedTwice) {
    for (const uint8_t number : Bytes{1, 1, 2, 2}) sign(number);
    for (const uint8_t number : Bytes{7, 8, 9}) sign_for_engine(number);
    signing.cancel(consensus::RequestId(8));
    run_lanes();
    EXPECT_EQ(done, (Ids{1, 7, 9, 2}));
    EXPECT_FALSE(signing.deadline());
}

TEST_F(DeviceSigning, ARefusalIsLoggedOnceAndRetriedEveryHalfSecond) {
    device->is_broken = true;
    sign(1);
    run_lanes();
    EXPECT_TRUE(signing.problem().contains("unplugged"));
    EXPECT_EQ(signing.deadline(), clock.now() + 500ms);
    tick_after(500ms - moment);
    EXPECT_FALSE(lanes.run_any());
    tick_after(moment);
    EXPECT_TRUE(lanes.run_any());
    device->is_broken = false;
    tick_after(500ms);
    run_lanes();
    EXPECT_EQ(done, Ids{1});
    EXPECT_EQ(signing.problem(), "");
    EXPECT_EQ(logged(LogLevel::error), 1);
    EXPECT_EQ(logged(LogLevel::info), 1);
}

TEST_F(DeviceSigning, ACancelledStatementIsNotRetried) {
    device->is_broken = true;
    sign_for_engine(7);
    signing.cancel(consensus::RequestId(7));
    run_lanes();
    EXPECT_FALSE(signing.deadline());
}

TEST_F(DeviceSigning, ADeviceIsLateAfterASecond) {
    sign(1);
    EXPECT_EQ(signing.deadline(), clock.now() + 1s);
    tick_after(1s - moment);
    EXPECT_EQ(signing.problem(), "");
    tick_after(moment);
    EXPECT_TRUE(signing.problem().contains("1 s"));
    tick_after(1s);
    EXPECT_EQ(logged(LogLevel::error), 1);
    EXPECT_FALSE(signing.deadline());
}

TEST(MachineReports, KeepEachFieldButTextsThatAreTooLong) {
    MachineReport report{Height(5),
                         true,
                         700,
                         false,
                         30,
                         -40,
                         StopReason::failed,
                         std::string(256, 'a'),
                         "settings",
                         "folder",
                         Participation::cannot_sign};
    EXPECT_EQ(decode_machine_report(*encode_machine_report(report)), report);
    report.api += 'a';
    EXPECT_EQ(decode_machine_report(*encode_machine_report(report)).value().api, "");
    report.clock_ahead_ms = INT64_MIN;
    EXPECT_FALSE(decode_machine_report(*encode_machine_report(report)));
}

TEST(MachineReports, OfOlderAndNewerProgramsAreUnderstood) {
    Bytes bytes = *encode_machine_report({.is_catching_up = true});
    const auto participation = [&] { return decode_machine_report(bytes).value().participation; };
    bytes.back() = static_cast<uint8_t>(Participation::catching_up);
    EXPECT_EQ(participation(), Participation::catching_up);
    ++bytes.back();
    EXPECT_EQ(participation(), Participation::abstains);
    bytes.pop_back();
    EXPECT_EQ(participation(), Participation::catching_up);
    EXPECT_FALSE(decode_machine_report(ByteView(bytes).first(bytes.size() - 1)));
    bytes.front() = 0;
    EXPECT_FALSE(decode_machine_report(bytes));
    EXPECT_FALSE(decode_machine_report({}));
}

TEST(MessageKinds, OnlyRepeatedOnesCanBeMissedAndOnlyAFewAreWorthAPost) {
    EXPECT_TRUE(can_be_missed(*encode_message(BlocksRequest{})));
    EXPECT_FALSE(can_be_missed(*encode_message(Attestations{})));
    EXPECT_TRUE(is_worth_a_post(*encode_message(Attestations{})));
    EXPECT_FALSE(is_worth_a_post(*encode_message(BlocksRequest{})));
    EXPECT_FALSE(can_be_missed({}) || is_worth_a_post({}));
}

TEST(SharedStatus, NamesTheFirstReasonWhyAMemberDoesNotVote) {
    NodeStatus status;
    const auto as = [&](const char* role) {
        status.agreement.role = role;
        return to_string(participation_of(status));
    };
    EXPECT_EQ(as("follower"), "votes");
    EXPECT_EQ(as("learner"), "awaits_seat");
    status.is_observer = true;
    EXPECT_EQ(as("follower"), "awaits_seat");
    EXPECT_EQ(as("reader"), "abstains");
    EXPECT_EQ(as("abstaining"), "abstains");
    status.can_sign = false;
    EXPECT_EQ(as("abstaining"), "cannot_sign");
    status.state = NodeState::syncing;
    EXPECT_EQ(as("abstaining"), "catching_up");
}

TEST(SharedStatus, ShowsAnyClientWhyANodeIsNotReady) {
    NodeStatus status{.engine = "raft", .phase = Phase::degraded, .is_ready = false};
    EXPECT_EQ(public_part_of(status).availability, Availability::not_ready);
    status.has_quorum = false;
    EXPECT_EQ(public_part_of(status).availability, Availability::no_quorum);
    status.phase = Phase::starting;
    EXPECT_EQ(public_part_of(status).availability, Availability::starting);
}

}  // namespace
}  // namespace holdfast::node::shared_context_test
