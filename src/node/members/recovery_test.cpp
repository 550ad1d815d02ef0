// Plans of recoveries and restarts, and what a node does when a peer announces one.
#include "env/overlay_store.h"
#include "ledger/recovery/recoveries.h"
#include "node/members/missed_recovery.h"
#include "node/members/observing.h"
#include "node/members/recovery_restart.h"
#include "node/testing/part_context_test.h"

namespace holdfast::node::recovery_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

using consensus::GapPolicy;
using journal::JoinMode;
using ledger::testing::make_member;
using ledger::testing::plain_address;

void approve(chain::Recovery& recovery, const Ids& operators) {
    const Hash32 digest = chain::digest_of_text(recovery.text());
    recovery.approvals.clear();
    for (const uint64_t id : operators)
        recovery.approvals.push_back(crypto::sign(digest, ledger::testing::secret_key(id)).value());
}

/// Its store has three blocks, of which the first is certified.
struct Survivor : PartContext {
    explicit Survivor(uint64_t blocks = 3) {
        add_blocks(1);
        net.chain.certify_all();
        add_blocks(blocks - 1);
    }
    void journal_a_transfer() {
        const uint64_t nonce = journaled.size();
        const auto transfer = ledger::testing::make_transaction(
            {.nonce = nonce, .to = plain_address(1), .value = U256(5), .data = {}});
        const chain::Payload payload{clock.wall_millis() + 60'000, plain_address(2), {transfer}};
        journaled.push_back({make_buffer(chain::encode_payload(payload)),
                             {.proposer = NodeId(2), .epoch = 0, .view = 7 + nonce}});
    }
    Result<RecoveryPlan> plan(const Ids& lost) {
        return plan_recovery(store(), context.genesis, salvage, {}, nodes(lost));
    }
    RecoveryPlan approved(const Ids& lost = {3, 4}, const Ids& operators = {1, 2, 3}) {
        RecoveryPlan made = plan(lost).value();
        approve(made.newest(), operators);
        return made;
    }
    Status apply(const RecoveryPlan& made) {
        const Status done = apply_recovery(store(), context.genesis, made);
        net.chain.reopen();
        follow_head();
        return done;
    }
    env::MemoryStore& store() { return *net.chain.store; }
    void receive(uint64_t from, const chain::Recoveries& all) {
        missed.on_announced(NodeId(from), chain::encode_recoveries(all));
    }

    std::vector<consensus::Ordered> journaled;
    std::vector<consensus::Base> bases;
    consensus::Salvage salvage = [this](const consensus::Base& base, auto, GapPolicy) {
        bases.push_back(base);
        return Result<std::vector<consensus::Ordered>>(journaled);
    };
    bool can_vote = true, never_could_vote = false;
    std::vector<Error> stops;
    MissedRecovery missed{context,
                          {.can_vote = [this] { return can_vote; },
                           .never_could_vote = [this] { return never_could_vote; },
                           .stop = [this](const Error& why) { stops.push_back(why); }}};
};

TEST(RecoveryPlans, NameTheBlocksSinceTheLastCertificateAndWhoStays) {
    Survivor node;
    const RecoveryPlan plan = node.plan({4, 2}).value();
    const chain::Recovery& next = plan.newest();
    EXPECT_EQ(next.instance, node.context.instance);
    EXPECT_EQ(next.certified, Height(1));
    EXPECT_EQ(next.height, Height(3));
    EXPECT_EQ(next.block, node.context.head_hash);
    EXPECT_EQ(next.between, std::vector{node.context.head.parent_hash});
    EXPECT_EQ(next.members, (chain::MemberSet{1, {make_member(1), make_member(3)}}));
    EXPECT_EQ(next.lost, (std::vector{make_member(2), make_member(4)}));
    const consensus::Base& base = node.bases.at(0);
    EXPECT_EQ(base.applied, Height(3));
    EXPECT_EQ(base.checkpoint, (Bytes{1, 2, 3}));
    EXPECT_EQ(base.members.voters.size(), 4U);
    EXPECT_EQ(base.origin.value().view, 3U);
}

TEST(RecoveryPlans, GiveUpSomeMembersButNotAll) {
    Survivor node;
    for (const Ids& lost : {Ids{}, Ids{9}, Ids{2, 9}, Ids{2, 2}, Ids{1, 2, 3, 4}})
        EXPECT_EQ(node.plan(lost).error().code, errc::recovery_impossible);
}

TEST(RecoveryPlans, CarryWhatOnlyJournalsHaveToEachStoreThatLacksIt) {
    Survivor node;
    node.journal_a_transfer();
    node.journal_a_transfer();
    const RecoveryPlan plan = decode_recovery_plan(encode(node.approved())).value();
    EXPECT_EQ(node.context.reader().head(), Height(3));
    EXPECT_EQ(plan.tail_from, Height(4));
    env::OverlayStore scratch(node.store());
    EXPECT_TRUE(replay_tail(scratch, node.context.genesis, plan));
    EXPECT_EQ(ledger::reader_at_head(scratch).head(), Height(5));

    ASSERT_TRUE(node.apply(plan));
    EXPECT_EQ(node.context.head_hash, plan.newest().block);
    EXPECT_EQ(node.context.instance, plan.newest().name());
    EXPECT_EQ(node.net.balance(plain_address(1)), U256(10));
    EXPECT_EQ(node.context.head.beneficiary, plain_address(2));
    const chain::Extra extra = chain::extra_of(node.context.head).value();
    EXPECT_EQ(extra.time_ms, node.clock.wall_millis() + 60'000);
    EXPECT_EQ(extra.origin, (chain::Origin{.proposer = NodeId(2), .epoch = 0, .view = 8}));
}

TEST(RecoveryPlans, LeaveNothingInAStoreThatRefusesThem) {
    Survivor node;
    node.journal_a_transfer();
    EXPECT_FALSE(node.apply(node.approved({3, 4}, {1, 2})));
    EXPECT_EQ(node.context.head.number, Height(3));
}

TEST(RecoveryPlans, WaitInAStoreThatIsBehindAndPreventAnotherPlanThere) {
    Survivor node, behind(2);
    node.journal_a_transfer();
    ASSERT_TRUE(behind.apply(node.approved()));
    EXPECT_EQ(behind.net.chain.ledger().awaited(), Height(4));
    const chain::Genesis& genesis = behind.context.genesis;
    const std::vector<consensus::JournalRecords> journals{{{}}};
    EXPECT_EQ(behind.plan({4}).error().code, errc::recovery_impossible);
    EXPECT_EQ(plan_restart(behind.store(), genesis, {}, {}).error().code,
              errc::recovery_impossible);
    EXPECT_EQ(replay_journals(behind.store(), genesis, behind.salvage, journals, GapPolicy::accept)
                  .error()
                  .code,
              errc::recovery_impossible);
}

TEST(RecoveryPlans, ReadJournalsOnlyAfterABlockFromAMember) {
    Survivor node;
    node.journal_a_transfer();
    const auto replay = [&](const consensus::JournalRecords& records, GapPolicy gap) {
        env::OverlayStore scratch(node.store());
        return replay_journals(scratch, node.context.genesis, node.salvage, {&records, 1}, gap);
    };
    const consensus::JournalRecords some(1);
    EXPECT_EQ(replay({}, GapPolicy::refuse).value().size(), 0U);
    EXPECT_EQ(replay(some, GapPolicy::refuse).value().size(), 1U);
    ledger::OrderedPayload observed = node.net.chain.payload({});
    observed.checkpoint = unchecked_checkpoint();
    node.net.chain.ledger().execute(observed);
    EXPECT_EQ(replay(some, GapPolicy::accept).value().size(), 0U);
    EXPECT_EQ(replay(some, GapPolicy::refuse).error().code, consensus::errc::salvage_gap);
    EXPECT_EQ(node.plan({4}).error().code, errc::recovery_impossible);
}

TEST(RecoveryPlans, OfARestartKeepAllMembersAndMayMoveThem) {
    Survivor node;
    const Hash32 number = crypto::sha256(Bytes{1});
    const auto restart = [&](uint64_t moved) {
        return plan_restart(node.store(), node.context.genesis, {{NodeId(moved), "new:1"}}, number);
    };
    const RecoveryPlan plan = restart(2).value();
    auto members = node.context.members.members;
    members[1].endpoint = "new:1";
    EXPECT_EQ(plan.newest().members.members, members);
    EXPECT_EQ(plan.newest().between, (std::vector{node.context.head.parent_hash, number}));
    EXPECT_EQ(plan.tail_from, Height(4));
    EXPECT_EQ(restart(9).error().code, errc::recovery_impossible);
}

TEST(RecoveryPlans, AreDecodedOnlyIfWholeAndNotEmpty) {
    Survivor node;
    Bytes longer = encode(node.approved());
    longer.push_back(0);
    for (const Bytes& bytes : {Bytes{}, longer, encode(RecoveryPlan{})})
        EXPECT_EQ(decode_recovery_plan(bytes).error().code, errc::recovery_malformed);
}

TEST(AnnouncedRecoveries, AreFollowedAsANewbornOnlyByANodeThatCannotHaveVotedSince) {
    Survivor node;
    const chain::Recoveries all = node.approved().recoveries;
    node.receive(2, all);
    node.can_vote = false;
    node.receive(2, all);
    node.never_could_vote = true;
    node.receive(2, all);
    node.context.head.number = {};
    node.receive(2, all);
    node.context.has_run = true;
    node.receive(2, all);
    using enum JoinMode;
    EXPECT_EQ(node.turns,
              (decltype(node.turns){
                  {all, newborn}, {all, rejoin}, {all, newborn}, {all, rejoin}, {all, newborn}}));
    EXPECT_EQ(node.logged(LogLevel::warn, "after block 3"), 5);
}

TEST(AnnouncedRecoveries, AreIgnoredFromObserversAndByNodesThatCannotFollow) {
    const std::vector<void (*)(Survivor&)> reasons{
        [](Survivor& node) { node.context.problem = "stopped"; },
        [](Survivor& node) { node.context.genesis.engine = chain::EngineKind::hosted; },
        [](Survivor& node) { node.context.outsiders.observers = {make_member(5)}; }};
    for (const auto& reason : reasons) {
        Survivor node;
        const RecoveryPlan plan = node.approved();
        reason(node);
        node.receive(5, plan.recoveries);
        EXPECT_TRUE(node.turns.empty());
    }
}

TEST(AnnouncedRecoveries, ChangeNothingIfMalformedOrKnown) {
    Survivor node;
    node.missed.on_announced(NodeId(2), Bytes{0xff});
    EXPECT_EQ(node.context.counters.messages_refused, 1U);
    const RecoveryPlan plan = node.approved();
    ASSERT_TRUE(node.apply(plan));
    node.receive(2, {});
    node.receive(2, plan.recoveries);
    EXPECT_TRUE(node.turns.empty());
    EXPECT_TRUE(node.lines.empty());
}

TEST(AnnouncedRecoveries, WithoutApprovalCauseOnlyAFewWarnings) {
    Survivor node;
    node.can_vote = false;
    for (int i = 0; i < 5; ++i) node.receive(2, node.approved({3, 4}, {1, 2}).recoveries);
    EXPECT_TRUE(node.turns.empty());
    EXPECT_EQ(node.logged(LogLevel::warn, "--rejoin --discard"), 3);
}

TEST(AnnouncedRecoveries, BeyondTheHeadNeedApprovalOrTheReportOfAnHonestMember) {
    Survivor ahead, node(1);
    ahead.net.chain.certify_all();
    const chain::Recoveries unproven = ahead.approved({3, 4}, {}).recoveries;
    node.receive(2, unproven);
    EXPECT_EQ(node.turns.size(), 0U) << "a node that votes needs the approval";
    node.receive(2, ahead.approved().recoveries);
    EXPECT_EQ(node.turns.size(), 1U);
    node.can_vote = false;
    node.context.genesis.engine = chain::EngineKind::bft;
    for (const uint64_t from : {2U, 2U, 9U}) node.receive(from, unproven);
    EXPECT_EQ(node.turns.size(), 1U);
    node.receive(3, unproven);
    EXPECT_EQ(node.turns.size(), 2U);
    node.context.genesis.engine = chain::EngineKind::raft;
    node.receive(2, ahead.approved({4}, {}).recoveries);
    EXPECT_EQ(node.turns.size(), 3U);
}

TEST(AnnouncedRecoveries, AreFollowedAsFarAsTheyAreApproved) {
    Survivor ahead, node;
    const RecoveryPlan first = ahead.approved();
    ASSERT_TRUE(ahead.apply(first));
    ahead.add_blocks(1);
    node.receive(2, ahead.approved({2}, {1}).recoveries);
    EXPECT_EQ(node.turns.at(0).first, first.recoveries);
    const RecoveryPlan second = ahead.approved({2}, {1, 2});
    node.receive(2, second.recoveries);
    EXPECT_EQ(node.turns.at(1).first, second.recoveries);
}

TEST(AnnouncedRecoveries, StopANodeWithACertifiedBlockThatTheyDiscard) {
    Survivor node;
    const RecoveryPlan plan = node.approved();
    node.add_blocks(1);
    node.net.chain.certify_all();
    node.receive(2, plan.recoveries);
    EXPECT_EQ(node.stops.at(0).code, ledger::errc::histories_conflict);
    EXPECT_TRUE(node.turns.empty());
}

TEST(AnnouncedRecoveries, ThatRivalTheKnownOneStopANodeOnlyIfApproved) {
    Survivor node;
    const RecoveryPlan unproven = node.approved({1}, {4}), rival = node.approved({1});
    ASSERT_TRUE(node.apply(node.approved()));
    node.receive(2, unproven.recoveries);
    EXPECT_TRUE(node.stops.empty());
    EXPECT_EQ(node.logged(LogLevel::warn, "another recovery"), 1);
    node.receive(2, rival.recoveries);
    EXPECT_EQ(node.stops.at(0).code, ledger::errc::histories_conflict);
    EXPECT_TRUE(node.turns.empty());
}

}  // namespace
}  // namespace holdfast::node::recovery_test
