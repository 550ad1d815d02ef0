// When a member signs that another one is silent or back, and when it brings a quorum's report.
#include "ledger/queries/member_faults.h"
#include "node/members/fault_reports.h"
#include "node/testing/part_context_test.h"

namespace holdfast::node::fault_votes_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

constexpr Duration wait = health::Limits::reported_after;
constexpr chain::FaultReport silent{NodeId(2), chain::Reachability::silent, 0};

/// Member 2 of four is missing.
struct Witness : PartContext {
    explicit Witness(uint64_t self = 1) : PartContext(self) { reports.on_tick(); }
    [[nodiscard]] FaultVote vote(uint64_t by, const chain::FaultReport& report = silent) const {
        return {report,
                chain::sign(report, ledger::testing::member_key(by), NodeId(by), context.instance)};
    }
    void receive(const Ids& from, const chain::FaultReport& report = silent) {
        for (const uint64_t id : from) reports.on_message(NodeId(id), vote(id, report));
    }
    void tick_after(Duration time) {
        clock.advance(time);
        reports.on_tick();
    }
    std::vector<MissingMember> missing{{.id = NodeId(2), .endpoint = {}}};
    FaultReports reports{context, payer, [this] { return missing; }};
};

TEST(FaultVotes, BeginWhenAMemberWasMissingForLongEnough) {
    Witness early, due;
    early.tick_after(wait - moment);
    EXPECT_EQ(early.take_receivers(), Ids{});
    due.tick_after(wait);
    const auto sent = due.take<FaultVote>();
    ASSERT_EQ(sent.size(), 3U);
    EXPECT_EQ(sent.begin()->second.report, silent);
    EXPECT_EQ(sent.begin()->second.member_signature, due.vote(1).member_signature);
    EXPECT_TRUE(due.paid.empty()) << "one vote is no quorum";
}

TEST(FaultVotes, AreRepeatedEveryTwoSeconds) {
    Witness node;
    node.tick_after(wait);
    node.take_receivers();
    EXPECT_EQ(node.reports.deadline(), node.clock.now() + 2s);
    node.tick_after(2s - moment);
    EXPECT_EQ(node.take_receivers(), Ids{});
    node.tick_after(moment);
    EXPECT_EQ(node.take_receivers(), (Ids{2, 3, 4}));
}

TEST(FaultVotes, WaitAgainAfterTheMemberWasBack) {
    Witness node;
    const auto missing = std::exchange(node.missing, {});
    node.tick_after(2s);
    node.missing = missing;
    node.tick_after(wait);
    EXPECT_EQ(node.take_receivers(), Ids{});
    node.tick_after(wait);
    EXPECT_EQ(node.take_receivers(), (Ids{2, 3, 4}));
}

TEST(FaultVotes, AreNotSentWithoutARightOrAReason) {
    const std::vector<void (*)(Witness&)> reasons{
        [](Witness& node) { node.missing[0].away_until = 1; },
        [](Witness& node) { node.context.rules = {3}; },
        [](Witness& node) { node.context.awaited.emplace(); },
        [](Witness& node) { node.context.config.self = NodeId(2); },
        [](Witness& node) { node.context.config.self = NodeId(9); }};
    for (const auto& reason : reasons) {
        Witness node;
        reason(node);
        node.tick_after(wait);
        EXPECT_EQ(node.take_receivers(), Ids{});
    }
}

TEST(FaultVotes, OfAQuorumAreBroughtInTurnAndAgainAfterThirtySeconds) {
    Witness node(3);  // only member 1 comes before it, since the report is about member 2
    node.receive({1, 4});
    node.tick_after(wait);
    EXPECT_TRUE(node.paid.empty());
    node.tick_after(2s);
    ASSERT_EQ(node.paid.size(), 1U);
    EXPECT_EQ(node.paid[0]->transaction.gas_limit, 180'000U);
    node.tick_after(28s);
    EXPECT_EQ(node.paid.size(), 1U);
    node.tick_after(2s);
    EXPECT_EQ(node.paid.size(), 2U);
    EXPECT_EQ(node.paid[0]->transaction.to, ledger::validators_address());
    EXPECT_TRUE(node.net.call(0, ledger::validators_address(), node.paid[0]->transaction.data));

    node.take_receivers();
    node.tick_after(30s);
    EXPECT_EQ(node.take_receivers(), Ids{}) << "the ledger has the report";
    node.missing.clear();
    node.tick_after(2s);
    node.tick_after(wait);
    EXPECT_EQ(node.take<FaultVote>().find(1)->second.report,
              (chain::FaultReport{NodeId(2), chain::Reachability::back, 1}));
}

TEST(FaultVotes, AreRefusedUnlessTheirSenderSignedThemUnderRulesWithReports) {
    Witness node;
    node.reports.on_message(NodeId(3), node.vote(4));
    FaultVote forged = node.vote(4);
    forged.member_signature.signer = NodeId(3);
    node.reports.on_message(NodeId(3), forged);
    node.context.rules = {3};
    node.receive({3});
    node.follow_head();
    EXPECT_EQ(node.context.counters.messages_refused, 3U);
    node.receive({4});
    node.tick_after(wait);
    EXPECT_TRUE(node.paid.empty());
}

TEST(FaultVotes, OfAFormerMemberAreLeftOut) {
    Witness node;
    node.receive({3, 4});
    node.context.members.members.pop_back();
    node.tick_after(wait);
    EXPECT_EQ(node.paid.at(0)->transaction.gas_limit, 170'000U);
}

TEST(FaultVotes, AreKeptForAtMost256Reports) {
    for (const uint64_t others : {255U, 256U}) {
        Witness node;
        for (uint64_t number = 1; number <= others; ++number)
            node.receive({3}, {NodeId(4), chain::Reachability::silent, number});
        node.receive({3, 4});
        node.tick_after(wait);
        EXPECT_EQ(node.paid.size(), 256 - others);
    }
}

}  // namespace
}  // namespace holdfast::node::fault_votes_test
