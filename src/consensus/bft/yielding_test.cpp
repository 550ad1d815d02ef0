// R11 in virtual time: what a slow member costs the others, and that the rule itself stops neither
// the ledger nor an honest member's turns.
#include <gtest/gtest.h>

#include "consensus/bft/messages.h"
#include "consensus/bft/testing/family_test.h"
#include "crypto/signature_cache.h"

namespace holdfast::bft {
namespace {

using consensus::AdminAction;
using consensus::Packet;
using consensus::SlowPart;
using SlowList = std::vector<consensus::SlowMember>;

constexpr NodeId first_member(1), fourth_member(4);
constexpr Duration hung = 3600s;

/// Four members that always have something to propose. Syncs and messages take time.
class TimedLedger {
  public:
    struct Options {
        bool has_stakes = false;
        std::set<uint64_t> older = {};  ///< members that know nothing of R11, as in release 0.3.0
    };

    explicit TimedLedger(const Options& options)
        : older_(options.older), cluster_(family(), engine_options(options), {}) {
        crypto::enable_signature_cache();
        consensus::Members members;
        for (NodeId id(1); id.value <= 4; ++id)
            members.voters.push_back(
                {.id = id, .weight = 1, .voting_key = key_of(id).public_key()});
        for (const consensus::Voter& voter : members.voters) {
            cluster_.add(voter.id, members);
            cluster_.machine(voter.id).disk_waits = true;
            sync_times[voter.id] = 2ms;
        }
    }

    struct Outcome {
        size_t blocks = 0;
        std::map<NodeId, size_t> by;  ///< blocks of each proposer
        Duration gap_max{};           ///< without a new block
    };
    Outcome run(Duration time) {
        const size_t before = cluster_.history().size();
        Outcome outcome;
        Instant last_at = cluster_.now();
        for (const Instant end = cluster_.now() + time; cluster_.now() < end;) {
            const size_t blocks = cluster_.history().size();
            pass_a_moment();
            outcome.gap_max = std::max(outcome.gap_max, cluster_.now() - last_at);
            if (cluster_.history().size() > blocks) last_at = cluster_.now();
        }
        outcome.blocks = cluster_.history().size() - before;
        for (size_t i = before; i < cluster_.history().size(); ++i)
            ++outcome.by[cluster_.history()[i].origin.proposer];
        EXPECT_EQ(cluster_.problems(), std::vector<std::string>{});
        return outcome;
    }
    void notify(NodeId id, AdminAction action) { cluster_.feed(id, consensus::Admin{action, {}}); }
    /// As hosts do when a transaction has waited for a while.
    void report_leaders_as_overdue() {
        for (auto& [id, machine] : cluster_.machines())
            if (machine.engine)
                cluster_.feed(
                    id, consensus::Admin{AdminAction::proposal_overdue, machine.engine->leader()});
    }
    void request(NodeId from, NodeId to) {
        cluster_.feed(to, consensus::Received{from, encode(SkipRequest{SkipReason::disk})});
    }
    void connect(NodeId id, std::vector<NodeId> to) {
        cluster_.feed(id, consensus::Neighbours{std::move(to)});
    }
    void crash(NodeId id) { cluster_.crash(id); }
    consensus::EngineStatus status(NodeId id) { return cluster_.machine(id).engine->status(); }

    std::map<NodeId, Duration> sync_times;
    std::function<Duration(const Packet&)> delay_of = [](const Packet&) { return 5ms; };
    std::set<NodeId> without_payloads;  ///< their hosts do not answer
    size_t requests_sent = 0;

  private:
    static std::map<std::string, uint64_t, std::less<>> engine_options(const Options& options) {
        uint64_t cautious = options.has_stakes ? UINT64_MAX : 0;
        for (const uint64_t id : options.older) cautious |= uint64_t{1} << id;
        return {{"cautious", cautious}, {"early", options.has_stakes ? 0 : 1}};
    }

    void pass_a_moment() {
        cluster_.advance(1ms);
        while (!in_flight_.empty() && in_flight_.begin()->first <= cluster_.now()) {
            const Packet packet = in_flight_.extract(in_flight_.begin()).mapped();
            cluster_.feed(packet.to, consensus::Received{packet.from, packet.bytes});
        }
        for (auto& [id, machine] : cluster_.machines())
            if (machine.engine) work(id, machine);
        for (const Packet& packet : std::exchange(cluster_.packets(), {})) {
            if (std::holds_alternative<SkipRequest>(*decode(*packet.bytes))) {
                if (older_.contains(packet.from.value) || older_.contains(packet.to.value))
                    continue;
                ++requests_sent;
            }
            in_flight_.emplace(cluster_.now() + delay_of(packet), packet);
        }
    }

    // A sync covers the records that waited when it started.
    void work(NodeId id, consensus::Machine& machine) {
        if (machine.alarm && *machine.alarm <= cluster_.now()) cluster_.ring(id);
        if (const auto sync = syncs_.find(id);
            sync != syncs_.end() && cluster_.now() >= sync->second.first + sync_times[id]) {
            cluster_.sync(id, syncs_.extract(sync).mapped().second);
            cluster_.respond(id);
        }
        if (machine.need && !without_payloads.contains(id)) {
            const auto need = std::exchange(machine.need, std::nullopt);
            cluster_.feed(id, cluster_.payload_for(*need, std::to_string(++payloads_)));
        }
        if (!machine.writing.empty())
            syncs_.try_emplace(id, cluster_.now(), machine.writing.size());
    }

    std::set<uint64_t> older_;
    consensus::Cluster cluster_;
    std::multimap<Instant, Packet> in_flight_;
    std::map<NodeId, std::pair<Instant, size_t>> syncs_;  ///< start, and number of records
    uint64_t payloads_ = 0;
};

/// The blocks of one second while member 4 is dead, which is the best that skipping it can give.
size_t blocks_without_fourth() {
    TimedLedger ledger({});
    ledger.crash(fourth_member);
    ledger.run(500ms);
    return ledger.run(1s).blocks;
}

TEST(SlowMember, AHealthyLedgerSendsNoRequestAndSkipsNoTurn) {
    TimedLedger ledger({});
    const auto outcome = ledger.run(1s);
    EXPECT_EQ(ledger.requests_sent, 0U);
    EXPECT_LE(ledger.status(first_member).view, outcome.blocks + 3);
    EXPECT_EQ(ledger.status(first_member).slow, SlowList{});
}

TEST(SlowMember, ASlowOrHungDiskCostsNoMoreThanADeadMemberUntilItRecovers) {
    const size_t least = blocks_without_fourth();
    for (const Duration sync_time : {Duration(40ms), Duration(250ms), hung}) {
        SCOPED_TRACE(sync_time.count());
        TimedLedger ledger({});
        ledger.run(300ms);
        ledger.sync_times[fourth_member] = sync_time;
        EXPECT_LE(ledger.run(1200ms).gap_max, 150ms);
        EXPECT_GE(ledger.run(1s).blocks, least);
        for (const NodeId id : {first_member, fourth_member})
            EXPECT_EQ(ledger.status(id).slow, (SlowList{{fourth_member, SlowPart::disk}}));
        ledger.sync_times[fourth_member] = 2ms;
        EXPECT_GE(ledger.run(600ms).by[fourth_member], 10U);
        EXPECT_EQ(ledger.status(first_member).slow, SlowList{});
    }
}

TEST(SlowMember, AnOlderProgramWithAHungDiskCostsOneTimeOutInFiveSeconds) {
    const size_t least = blocks_without_fourth();
    TimedLedger ledger({.older = {4}});
    ledger.sync_times[fourth_member] = hung;
    ledger.run(500ms);
    EXPECT_GE(ledger.run(3s).blocks, 3 * least * 9 / 10);
    EXPECT_EQ(ledger.status(first_member).slow, (SlowList{{fourth_member, SlowPart::unknown}}));
    EXPECT_GE(ledger.run(2500ms).gap_max, 300ms) << "it gets another turn";
    EXPECT_LT(ledger.run(1s).gap_max, 100ms);
}

TEST(SlowMember, LaggingExecutionCostsNoWaitAlsoNextToOlderPrograms) {
    for (const std::set<uint64_t>& older : {std::set<uint64_t>{}, {1}, {1, 2, 3}}) {
        SCOPED_TRACE(older.size());
        TimedLedger ledger({.older = older});
        ledger.without_payloads = {fourth_member};
        ledger.notify(fourth_member, AdminAction::execution_lags);
        EXPECT_LT(ledger.run(1500ms).gap_max, 60ms);
        ledger.without_payloads.clear();
        ledger.notify(fourth_member, AdminAction::execution_ready);
        EXPECT_GE(ledger.run(500ms).by[fourth_member], 10U);
    }
}

TEST(SlowMember, AStopAtAnyMomentCostsNoTimeOut) {
    for (Duration moment = 100ms; moment < 140ms; moment += 3ms) {
        SCOPED_TRACE(moment.count());
        TimedLedger ledger({});
        for (NodeId id(1); id < fourth_member; ++id) ledger.connect(id, {fourth_member});
        ledger.run(moment);
        ledger.notify(fourth_member, AdminAction::hand_over);
        for (int i = 0; i < 10 && ledger.status(fourth_member).is_handing_over; ++i)
            ledger.run(1ms);
        ASSERT_FALSE(ledger.status(fourth_member).is_handing_over);
        ledger.run(1ms);
        ledger.crash(fourth_member);
        EXPECT_LT(ledger.run(100ms).gap_max, 60ms);
        for (NodeId id(1); id < fourth_member; ++id) ledger.connect(id, {});
        if (moment == 100ms) {
            EXPECT_LT(ledger.run(1500ms).gap_max, 60ms) << "after the request has expired";
        }
    }
}

/// The longest wait in one second in which member 4 reports that it is idle, and transactions wait.
Duration wait_for_idle_fourth(bool has_stakes) {
    TimedLedger ledger({.has_stakes = has_stakes});
    ledger.run(300ms);
    ledger.without_payloads = {fourth_member};
    Duration longest{}, waited{};
    for (int step = 0; step < 100; ++step) {
        waited = ledger.run(10ms).blocks > 0 ? Duration{} : waited + 10ms;
        longest = std::max(longest, waited);
        ledger.report_leaders_as_overdue();
    }
    return longest;
}

TEST(SlowMember, ALeaderThatLetsATransactionWaitLosesItsTurnEarlyButNotWithStakes) {
    EXPECT_LE(wait_for_idle_fourth(false), 200ms);
    EXPECT_GE(wait_for_idle_fourth(true), 900ms);
}

TEST(SlowMember, NoLeaderIsOverdueWithinTheUsualTimeOfAView) {
    TimedLedger ledger({});
    // Each leader needs 150 ms for its payload.
    for (int turn = 0; turn < 20; ++turn) {
        ledger.without_payloads = {first_member, NodeId(2), NodeId(3), fourth_member};
        ledger.run(50ms);
        const uint64_t view = ledger.status(first_member).view;
        if (turn >= 8) ledger.report_leaders_as_overdue();
        ledger.run(100ms);
        EXPECT_EQ(ledger.status(first_member).view, view) << turn;
        ledger.without_payloads.clear();
        ledger.run(1ms);
    }
    EXPECT_EQ(ledger.status(first_member).view, 20U);
}

TEST(SlowMember, NoTurnIsSkippedIfAllDisksAreSlow) {
    for (const Duration sync_time : {Duration(40ms), Duration(120ms)}) {
        SCOPED_TRACE(sync_time.count());
        TimedLedger ledger({});
        ledger.run(300ms);
        for (auto& [id, time] : ledger.sync_times) time = sync_time;
        EXPECT_GT(ledger.run(60 * sync_time).blocks, 10U);
        const size_t requests = ledger.requests_sent;
        EXPECT_EQ(ledger.run(40 * sync_time).by.size(), 4U);
        EXPECT_EQ(ledger.requests_sent, requests);
        EXPECT_EQ(ledger.status(first_member).slow, SlowList{});
    }
}

TEST(SlowMember, OnlyOneOfFourIsSkippedIfAllRequestIt) {
    TimedLedger ledger({});
    for (NodeId id(1); id <= fourth_member; ++id) ledger.notify(id, AdminAction::execution_lags);
    ledger.run(200ms);
    const auto outcome = ledger.run(1500ms);
    EXPECT_EQ(outcome.by.size(), 3U);
    EXPECT_LT(outcome.gap_max, 60ms);
}

TEST(SlowMember, RequestsOfAThirdOfTheWeightAreIgnored) {
    TimedLedger ledger({});
    for (const NodeId to : {NodeId(1), NodeId(2)})
        for (const NodeId from : {NodeId(3), NodeId(4)}) ledger.request(from, to);
    ledger.run(100ms);
    const uint64_t view = ledger.status(first_member).view;
    const auto outcome = ledger.run(800ms);
    EXPECT_LE(ledger.status(first_member).view - view, outcome.blocks + 1);
    EXPECT_LT(outcome.gap_max, 10ms) << "each view is finalized by itself";
}

// Member 4 votes only to notarize, so finality needs all three others. But each of them is made to
// skip the turns of another, and so cannot finalize those.
TEST(SlowMember, MembersThatSuspectDifferentLeadersStillFinalize) {
    for (const std::set<uint64_t>& older : {std::set<uint64_t>{}, {4}}) {
        SCOPED_TRACE(older.size());
        TimedLedger ledger({.has_stakes = false, .older = older});
        ledger.delay_of = [](const Packet& packet) -> Duration {
            const Body body = *decode(*packet.bytes);
            const auto* vote = std::get_if<Vote>(&body);
            const bool finalizes =
                vote != nullptr && vote->signed_statement.statement.kind == StatementKind::finalize;
            const bool is_withheld = finalizes || !vote;
            return packet.from == fourth_member && is_withheld ? hung : Duration(5ms);
        };
        size_t blocks = 0;
        for (int round = 0; round < 8; ++round) {
            for (const uint64_t id : {1U, 2U, 3U}) ledger.request(NodeId(id % 3 + 1), NodeId(id));
            const size_t more = ledger.run(500ms).blocks;
            if (round >= 2) blocks += more;
        }
        EXPECT_GE(blocks, 10U);
    }
}

TEST(SlowMember, AnHonestMemberFarAwayKeepsItsTurns) {
    for (const bool has_stakes : {false, true}) {
        for (const bool are_all_far : {false, true}) {
            SCOPED_TRACE(fmt::format("stakes {}, all far {}", has_stakes, are_all_far));
            TimedLedger ledger({.has_stakes = has_stakes});
            ledger.delay_of = [&](const Packet& packet) {
                const bool is_far = packet.from == fourth_member || packet.to == fourth_member;
                return is_far || are_all_far ? 100ms : 5ms;
            };
            // A connection that was replaced counts as a missed turn, but only until the next vote.
            for (NodeId id(1); id < fourth_member; ++id) {
                ledger.connect(id, {fourth_member});
                ledger.connect(id, {});
            }
            ledger.run(1s);
            const uint64_t view = ledger.status(first_member).view;
            auto outcome = ledger.run(4s);
            EXPECT_LE(ledger.status(first_member).view - view, outcome.blocks + 2);
            EXPECT_GE(5 * outcome.by[fourth_member], outcome.blocks);
            EXPECT_EQ(ledger.requests_sent, 0U);
        }
    }
}

TEST(SlowMember, WithStakesASlowMemberLosesNoTurnThatItCanTake) {
    TimedLedger ledger({.has_stakes = true});
    ledger.run(300ms);
    ledger.sync_times[fourth_member] = 100ms;
    ledger.notify(fourth_member, AdminAction::execution_lags);
    const uint64_t view = ledger.status(first_member).view;
    auto outcome = ledger.run(2s);
    EXPECT_LE(ledger.status(first_member).view - view, outcome.blocks + 2);
    EXPECT_EQ(ledger.requests_sent, 0U);
    ledger.sync_times[fourth_member] = hung;
    ledger.run(1s);
    EXPECT_LT(ledger.run(1s).gap_max, 100ms) << "it would miss these turns anyway";
}

TEST(SlowMember, WithStakesAnyMessageRestoresTurns) {
    TimedLedger ledger({.has_stakes = true});
    ledger.delay_of = [](const Packet& packet) -> Duration {
        const bool is_vote = std::holds_alternative<Vote>(*decode(*packet.bytes));
        return packet.from == fourth_member && is_vote ? hung : Duration(5ms);
    };
    ledger.without_payloads = {fourth_member};
    ledger.run(1400ms);
    ledger.without_payloads.clear();
    EXPECT_GE(ledger.run(1s).by[fourth_member], 10U);
}

}  // namespace
}  // namespace holdfast::bft
