// A node says whether it can acknowledge anything, and if not, why: whatever the reason.
#include "node/reader_engine.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class ReadinessTest : public NodeTest {
  protected:
    void begin(uint64_t nodes, const std::function<void(chain::Genesis&)>& change = {}) {
        make(nodes, change);
        machine(2).logger =
            Logger([this](LogLevel level, std::string_view,
                          std::string_view line) { lines_.emplace_back(level, line); },
                   LogLevel::info);
        start_all();
        for (uint64_t id = 1; id <= nodes; ++id) reach(id, others_of(id));
        pass(2s);
    }
    void reach(uint64_t id, const std::vector<uint64_t>& others) {
        std::vector<NodeId> reachable;
        for (const uint64_t other : others) reachable.emplace_back(other);
        machine(id).node->on_neighbours(reachable);
    }
    [[nodiscard]] std::vector<uint64_t> others_of(uint64_t id) const {
        std::vector<uint64_t> others;
        for (uint64_t other = 1; other <= machines_.size(); ++other)
            if (other != id) others.push_back(other);
        return others;
    }
    [[nodiscard]] size_t lines_with(std::string_view text, LogLevel level) const {
        return static_cast<size_t>(std::ranges::count_if(lines_, [&](const auto& line) {
            return line.first == level && line.second.contains(text);
        }));
    }
    static std::vector<uint64_t> missing(const NodeStatus& status) {
        std::vector<uint64_t> ids;
        for (const MissingMember& one : status.missing) ids.push_back(one.id.value);
        return ids;
    }
    using Ids = std::vector<uint64_t>;
    std::vector<std::pair<LogLevel, std::string>> lines_;
};

TEST_F(ReadinessTest, NamesTheProblemThatItsTextDescribes) {
    make(4, {});
    start_all();
    const NodeStatus first = machine(2).status();
    ASSERT_EQ(first.problems.size(), 1U);
    EXPECT_EQ(first.problems[0].kind, ProblemKind::starting);
    EXPECT_EQ(first.problems[0].details, first.problem);
    pass(5s);
    EXPECT_TRUE(machine(2).status().problems.empty());
    EXPECT_LT(first.uptime, 3s);
    EXPECT_GE(machine(2).status().uptime - first.uptime, 5s);
}

TEST_F(ReadinessTest, WithoutAQuorumItReportsThatAndWhoIsMissing) {
    begin(4);
    EXPECT_TRUE(machine(2).status().is_ready) << machine(2).status().problem;
    EXPECT_EQ(machine(2).status().members_in_touch, 4U);
    const WallMillis before = clock_.wall_millis();
    // Node 1, who dictates, is one of those that go.
    cut_ = {1, 3};
    reach(2, {4});
    EXPECT_TRUE(machine(2).status().is_ready) << "a block has just come";
    pass(3s);
    const NodeStatus status = machine(2).status();
    EXPECT_FALSE(status.is_ready);
    EXPECT_FALSE(status.has_quorum);
    EXPECT_TRUE(status.problem.starts_with("no quorum: 2 of 4 members in touch since 2023-11-14"))
        << status.problem;
    EXPECT_EQ(missing(status), (Ids{1, 3}));
    EXPECT_GE(status.missing.front().since_ms, before);
    EXPECT_LE(status.missing.front().since_ms, before + health::Limits::relink / 1ms);
    EXPECT_GE(status.head_age_ms, 2000U);

    cut_.clear();
    reach(2, {1, 3, 4});
    pass(3s);
    EXPECT_TRUE(machine(2).status().is_ready) << machine(2).status().problem;
    EXPECT_EQ(missing(machine(2).status()), Ids{});
}

// Its nonces are old, and a payment that repeats an earlier one would get that one's hash.
TEST_F(ReadinessTest, AMemberThatReturnsIsOutdatedUntilItHasTheMissedBlocks) {
    begin(4, [](chain::Genesis& genesis) { genesis.engine = chain::EngineKind::bft; });
    uint64_t nonce = 0;
    for (const bool restarts : {false, true}) {
        cut_ = {2};
        reach(2, {});
        pass(1s);
        execute_each(nonce, nonce + 1);
        ++nonce;
        const Height paid_in = machine(1).status().head;
        pass(3s);
        if (restarts) {
            machine(2).crash();
            machine(2).start();
        }
        ASSERT_TRUE(machine(2).node->may_be_outdated());

        size_t wrong_verdicts = 0;
        tamper_ = [&](Wire::Item&) {
            if (machine(2).status().head < paid_in && !machine(2).node->may_be_outdated())
                ++wrong_verdicts;
        };
        cut_.clear();
        reach(2, others_of(2));
        pass(4s);
        tamper_ = nullptr;
        EXPECT_EQ(wrong_verdicts, 0U) << restarts;
        EXPECT_FALSE(machine(2).node->may_be_outdated()) << machine(2).status().problem;
    }
}

TEST_F(ReadinessTest, AMemberThatReturnsToAnIdleLedgerNeedsNoNewBlock) {
    begin(4, [](chain::Genesis& genesis) {
        genesis.engine = chain::EngineKind::bft;
        genesis.parameters.empty_interval_ms = 60'000;
    });
    execute_each(0, 1);
    const Height head = machine(2).status().head;
    cut_ = {2};
    reach(2, {});
    pass(5s);
    ASSERT_FALSE(machine(2).status().is_ready);
    cut_.clear();
    reach(2, others_of(2));
    pass(5s);
    EXPECT_TRUE(machine(2).status().is_ready) << machine(2).status().problem;
    EXPECT_EQ(machine(2).status().head, head);
}

TEST_F(ReadinessTest, WhereBlocksComeThereIsAQuorum) {
    begin(5);
    reach(2, {1});
    pass(10s);
    EXPECT_TRUE(machine(2).status().is_ready) << machine(2).status().problem;
    EXPECT_EQ(missing(machine(2).status()), (Ids{3, 4, 5}));
}

TEST_F(ReadinessTest, ALedgerThatStandsStillIsNoticedWhateverTheReason) {
    begin(4, [](chain::Genesis& genesis) { genesis.engine = chain::EngineKind::bft; });
    cut_ = {1};  // who dictates here; the others are a quorum, and decide nothing
    pass(9s);
    const NodeStatus status = machine(2).status();
    EXPECT_FALSE(status.is_ready);
    EXPECT_TRUE(status.problem.contains("no block since")) << status.problem;
}

// As when processes hang, or a cable is cut and no TCP connection has noticed it yet.
TEST_F(ReadinessTest, APeerThatIsSilentIsNotInTouchThoughTheLinkStands) {
    begin(3);
    cut_ = {1, 3};
    pass(4s);
    const NodeStatus status = machine(2).status();
    EXPECT_TRUE(status.problem.starts_with("no quorum: 1 of 3 members in touch")) << status.problem;
    EXPECT_EQ(missing(status), (Ids{1, 3}));
    EXPECT_TRUE(status.missing.front().is_connected);
}

// With Raft, no member refuses a leader's time. So the leader uses the others' clocks.
TEST_F(ReadinessTest, AClockThatIsOffIsReportedAndCorrected) {
    constexpr WallMillis hour = 3'600'000;
    make(4);
    tamper_ = [](Wire::Item& item) {
        auto message = decode_message(*item.bytes);
        auto* heartbeat = message ? std::get_if<health::Heartbeat>(&*message) : nullptr;
        if (heartbeat == nullptr || item.to != NodeId(1)) return;
        heartbeat->clock_ms += hour;
        item.bytes = encode_message(*message);
    };
    start_all();
    pass(5s);
    const NodeStatus wrong = machine(1).status(), right = machine(2).status();
    EXPECT_EQ(wrong.clock_ahead_ms, -static_cast<int64_t>(hour));
    EXPECT_EQ(wrong.phase, Phase::degraded);
    EXPECT_EQ(right.clock_ahead_ms, 0);
    EXPECT_EQ(right.phase, Phase::serving);
    EXPECT_GE(right.head_time_ms, clock_.wall_millis() + hour - 5'000) << "node 1 proposes";
    EXPECT_TRUE(right.agreement.note.starts_with("the ledger's time is 35"))
        << right.agreement.note;
}

// Of a busy machine every other heartbeat waits for seconds before it is read.
TEST_F(ReadinessTest, WhatIsReadLateMakesNoClockWrong) {
    make(3);
    std::map<std::pair<NodeId, NodeId>, uint64_t> counts;
    tamper_ = [&counts](Wire::Item& item) {
        auto message = decode_message(*item.bytes);
        auto* heartbeat = message ? std::get_if<health::Heartbeat>(&*message) : nullptr;
        if (heartbeat == nullptr || ++counts[{item.from, item.to}] % 2 == 0) return;
        heartbeat->clock_ms -= 5'000;
        item.bytes = encode_message(*message);
    };
    start_all();
    pass(5s);
    EXPECT_EQ(counts.size(), 6U);
    for (const uint64_t id : {1U, 2U, 3U}) EXPECT_EQ(machine(id).status().clock_ahead_ms, 0) << id;
}

TEST_F(ReadinessTest, APeerThatIsConnectedAndSendsNothingIsMissing) {
    begin(4);
    mute_ = {3};
    pass(20s);
    const NodeStatus status = machine(1).status();
    EXPECT_TRUE(status.is_ready) << status.problem;
    ASSERT_EQ(missing(status), Ids{3});
    EXPECT_TRUE(status.missing.front().is_connected);
}

TEST_F(ReadinessTest, ARemovedNodeMustRunUntilItsRemovalIsCertified) {
    begin(3);
    deaf_to_certificates_ = 3;
    const Bytes call = ledger::encode_remove_member(NodeId(3));
    const Address contract = ledger::validators_address();
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, contract, 0, call)));
    EXPECT_TRUE(machine(1).node->submit(make_transaction(2, 0, contract, 0, call)));
    pass(1500ms);
    const std::string problem = machine(3).status().problem;
    EXPECT_TRUE(problem.contains("keep this node running")) << problem;
    deaf_to_certificates_ = 0;
    pass(1500ms);
    EXPECT_TRUE(machine(3).status().problem.ends_with("stop this node"));
}

TEST_F(ReadinessTest, ARemovedMemberReportsByWhichBlockAlsoAfterARestart) {
    begin(3);
    const Bytes call = ledger::encode_remove_member(NodeId(3));
    const Address contract = ledger::validators_address();
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, 0, contract, 0, call)));
    EXPECT_TRUE(machine(1).node->submit(make_transaction(2, 0, contract, 0, call)));
    run_until_idle();
    ASSERT_EQ(machine(1).node->members().members.size(), 2U);
    const std::string expected =
        fmt::format("removed at block {}: stop this node", machine(3).status().head);
    pass(3s);
    EXPECT_EQ(machine(3).status().problem, expected);
    machine(3).crash();
    machine(3).start();
    reach(3, {});
    pass(3s);
    EXPECT_FALSE(machine(3).status().is_ready);
    EXPECT_EQ(machine(3).status().problem, expected);
    EXPECT_TRUE(machine(1).status().is_ready);
}

TEST_F(ReadinessTest, ANodeThatIsNotInYetReportsIt) {
    make(2);
    machines_.push_back(std::make_unique<Machine>(genesis_, 3, wire_, clock_));
    start_all();
    reach(3, {});
    pass(3s);
    EXPECT_FALSE(machine(3).status().is_ready);
    EXPECT_TRUE(machine(3).status().problem.starts_with("not a member yet"))
        << machine(3).status().problem;
}

TEST_F(ReadinessTest, ANodeOutOfABackupReportsWhatToDo) {
    make(3);
    machine(3).restore = reader_engine();
    start_all();
    reach(3, {1, 2});
    pass(3s);
    EXPECT_FALSE(machine(3).status().is_ready);
    EXPECT_TRUE(machine(3).status().problem.starts_with("restored from a backup"))
        << machine(3).status().problem;
}

/// Of that block, though it has no signatures.
Buffer claim(uint64_t height) {
    return encode_message(Attestations{
        {{.height = Height(height), .block_hash = {}, .signer = {}, .signature = {}}}});
}

TEST_F(ReadinessTest, WhoIsFarBehindIsSyncingWhoeverBringsTheBlocks) {
    begin(3);
    EXPECT_EQ(machine(3).status().state, NodeState::running);
    machine(3).node->on_message(NodeId(2), claim(90'000));
    const NodeStatus status = machine(3).status();
    EXPECT_EQ(status.state, NodeState::syncing);
    EXPECT_FALSE(status.is_ready);
    EXPECT_EQ(status.sync_target, Height(90'000));
    EXPECT_TRUE(status.problem.starts_with("catching up: 8")) << status.problem;
}

TEST_F(ReadinessTest, OneByzantineNodeMakesNoOtherLookBehind) {
    begin(4, [](chain::Genesis& genesis) { genesis.engine = chain::EngineKind::bft; });
    machine(3).node->on_message(NodeId(2), claim(90'000));
    EXPECT_TRUE(machine(3).status().is_ready) << machine(3).status().problem;
    machine(3).node->on_message(NodeId(4), claim(90'001));
    EXPECT_EQ(machine(3).status().sync_target, Height(90'000));
}

// The peer has lied, or it alone has executed that block before all members lost their journals.
TEST_F(ReadinessTest, ANodeIsNotBehindABlockThatNoPeerSends) {
    begin(4, [](chain::Genesis& genesis) { genesis.engine = chain::EngineKind::bft; });
    tamper_ = [](Wire::Item& item) {
        auto message = decode_message(*item.bytes);
        auto* reply = message ? std::get_if<BlocksReply>(&*message) : nullptr;
        if (reply == nullptr || item.from != NodeId(3)) return;
        reply->head = Height(90'000);
        item.bytes = encode_message(*message);
    };
    machine(1).crash();  // it dictates here
    std::set<std::string> reasons;
    for (int look = 0; look < 60; ++look) {
        pass(1s);
        reasons.insert(machine(2).status().problem.substr(0, 8));
    }
    EXPECT_EQ(reasons, (std::set<std::string>{"", "catching", "no block"}));
}

TEST_F(ReadinessTest, ANodeThatHasJustStartedDoesNotKnowYet) {
    make(3);
    machine(2).start();
    reach(2, {1, 3});
    run_until_idle();
    EXPECT_FALSE(machine(2).status().is_ready);
    EXPECT_TRUE(machine(2).status().problem.starts_with("starting"));
    machine(2).node->on_message(NodeId(1), claim(1));
    EXPECT_TRUE(machine(2).status().is_ready) << machine(2).status().problem;
}

TEST_F(ReadinessTest, ASingleNodeIsReadyAtOnce) {
    make(1);
    machine(1).start();
    reach(1, {});
    EXPECT_TRUE(machine(1).status().is_ready) << machine(1).status().problem;
}

TEST_F(ReadinessTest, WhoComesAndGoesHasOneLineAMinute) {
    begin(3);
    lines_.clear();
    for (int i = 0; i < 15; ++i) {
        reach(2, {1});
        pass(2s);
        reach(2, {1, 3});
        pass(2s);
    }
    EXPECT_GE(lines_with("member 3 is away", LogLevel::warn), 1U);
    EXPECT_LE(lines_.size(), 8U);
    lines_.clear();
    pass(70s);
    ASSERT_EQ(lines_with("member 3 is in touch", LogLevel::info), 1U);
    EXPECT_EQ(lines_with("changes since the last line", LogLevel::info), 1U);
    EXPECT_EQ(lines_.size(), 1U);
}

TEST_F(ReadinessTest, WhoIsBackAtOnceWasNeverAway) {
    begin(3);
    lines_.clear();
    for (int i = 0; i < 5; ++i) {
        reach(2, {});
        EXPECT_EQ(missing(machine(2).status()), Ids{});
        reach(2, {1, 3});
        pass(1s);
    }
    EXPECT_TRUE(lines_.empty()) << lines_.front().second;
}

TEST_F(ReadinessTest, TheLogReportsWhenAQuorumIsLostAndBack) {
    begin(3);
    lines_.clear();
    cut_ = {1, 3};
    reach(2, {});
    pass(5s);
    EXPECT_EQ(lines_with("no quorum: 1 of 3", LogLevel::warn), 1U);
    cut_.clear();
    reach(2, {1, 3});
    pass(3s);
    EXPECT_EQ(lines_with("ready: transfers are acknowledged", LogLevel::info), 1U);
}

}  // namespace
}  // namespace holdfast::node
