// The rules of the exchange, each with a few participants whose stores are written by hand.
// sim/recover runs it after real losses.
#include "node/recover/exchange.h"

#include "ledger/contracts/members/validators.h"
#include "node/members/recovery_restart.h"
#include "node/recover/testing/survivors_test.h"

namespace holdfast::node::testing {
namespace {

using journal::JoinMode;
using Ids = std::vector<uint64_t>;

class Exchange : public SurvivorsTest {
  protected:
    struct Participant {
        Store store;
        ExchangeConfig config;  ///< its record is the one on the disk
        std::optional<WireTransport> transport;
        std::unique_ptr<RecoveryExchange> exchange;
    };

    /// A member with a new disk, on which there is only this store.
    ExchangeConfig& install(uint64_t id, Store store) {
        Participant& one = all_[id];
        one.exchange.reset();
        one.store = std::move(store);
        one.transport.emplace(wire_, NodeId(id));
        one.config = {.self = NodeId(id),
                      .record = {.number = crypto::sha256(encoded(++draws_))},
                      .voting_keys = {crypto::VotingKey(node_seed(id, 1))}};
        return one.config;
    }
    void start(const Ids& ids) {
        for (const uint64_t id : ids) {
            Participant& one = all_.at(id);
            one.config.run = ++draws_;
            const auto save = [&one](const RecoveryRecord& record) {
                one.config.record = record;
                return Status();
            };
            one.exchange =
                RecoveryExchange::open(
                    one.config,
                    {.outside = {.transport = *one.transport, .clock = clock_, .store = *one.store},
                     .save = save,
                     .on_peers = [](const auto&) {}},
                    genesis_)
                    .value();
        }
        pass(RecoveryExchange::first_contact_time + 2s);
    }
    void stop(const Ids& ids) {
        for (const uint64_t id : ids) all_.at(id).exchange.reset();
    }
    void pass(Duration time) {
        for (const Instant end = clock_.now() + time; clock_.now() < end; clock_.advance(100ms)) {
            for (auto& [id, one] : all_)
                if (one.exchange) one.exchange->on_tick();
            for (; !wire_.items.empty(); wire_.items.pop_front()) {
                const Wire::Item item = wire_.items.front();
                if (deaf_to_fourth_ && item.from == NodeId(4)) continue;
                const auto to = all_.find(item.to.value);
                if (to != all_.end() && to->second.exchange)
                    to->second.exchange->on_message(item.from, item.bytes);
            }
        }
    }

    RecoveryExchange& at(uint64_t id) { return *all_.at(id).exchange; }
    RecoveryStage stage(uint64_t id) { return at(id).progress().stage; }
    const chain::Recovery& plan(uint64_t id) { return at(id).progress().plan.value().recovery; }
    SourceProgress source(uint64_t id, uint64_t other) {
        const auto& sources = at(id).progress().sources;
        const auto found = std::ranges::find(sources, NodeId(other), &SourceProgress::id);
        return found == sources.end() ? SourceProgress{} : *found;
    }
    void confirm(const Ids& ids) {
        for (const uint64_t id : ids) {
            ASSERT_EQ(stage(id), RecoveryStage::confirming) << id;
            at(id).confirm(plan(id).name());
        }
        pass(1s);
    }
    static crypto::RecoverableSignature approval(const chain::Recovery& recovery, uint64_t by) {
        return crypto::sign(chain::digest_of_text(recovery.text()),
                            account_key(static_cast<uint8_t>(by)))
            .value();
    }
    void approve(uint64_t id, const Ids& operators) {
        for (const uint64_t by : operators)
            ASSERT_TRUE(at(id).add_approval(approval(plan(id), by)));
        pass(6s);
    }
    ApplyPlan outcome(uint64_t id) { return std::get<ApplyPlan>(at(id).outcome().value()); }
    std::string letters_after_plan(uint64_t id) {
        const auto store = env::copy_of(*all_.at(id).store);
        EXPECT_TRUE(apply_recovery(*store, genesis_, outcome(id).plan));
        return letters_in(*store);
    }
    /// Members 1 to 3 have a block each, and do without the fourth.
    void start_three() {
        for (const uint64_t id : {1U, 2U, 3U})
            install(id, store_with("a", 1)).without = {NodeId(4)};
        start({1, 2, 3});
    }

    FakeClock clock_;
    Wire wire_;
    std::map<uint64_t, Participant> all_;
    uint64_t draws_ = 0;
    bool deaf_to_fourth_ = false;
};

TEST_F(Exchange, RestartsFromTheNewestBlockInAnyStoreOrJournal) {
    install(1, store_with(""));
    install(2, store_with("ab", 2));
    install(3, store_with("abc", 1));
    install(4, store_with("a")).journals = {journal_with("abcd")};
    start({1, 2, 3, 4});
    confirm({1, 2, 3, 4});
    approve(1, {1, 2, 3});
    for (const uint64_t id : {1U, 2U, 3U, 4U}) {
        EXPECT_EQ(letters_after_plan(id), "abcd");
        EXPECT_EQ(outcome(id).join_mode, JoinMode::newborn);
        EXPECT_TRUE(outcome(id).is_final);
    }
}

TEST_F(Exchange, WaitsForASilentMemberUntilOneOperatorNamesIt) {
    for (const uint64_t id : {1U, 2U, 3U}) install(id, store_with("a", 1));
    start({1, 2, 3});
    pass(60s);
    EXPECT_EQ(stage(1), RecoveryStage::collecting);
    EXPECT_EQ(source(1, 4).state, SourceState::silent);
    all_.at(2).config.without = {NodeId(4)};
    start({2});
    EXPECT_EQ(source(1, 4).state, SourceState::left_out);
    EXPECT_EQ(stage(1), RecoveryStage::confirming);
}

TEST_F(Exchange, LetsNoOperatorExcludeAMemberThatReports) {
    for (const uint64_t id : {1U, 2U, 3U}) install(id, store_with("a", 1));
    install(4, store_with("ab", 1));
    all_.at(1).config.without = all_.at(2).config.lost = {NodeId(4)};
    start({1, 2, 3, 4});
    EXPECT_EQ(plan(1).height, Height(2));
    EXPECT_TRUE(chain::is_restart(plan(2)));
}

TEST_F(Exchange, TakesNoApprovalBeforeAQuorumHasStoredThePlan) {
    start_three();
    confirm({1, 2});
    EXPECT_EQ(stage(1), RecoveryStage::storing);
    EXPECT_FALSE(at(1).add_approval(approval(plan(1), 1)));
    confirm({3});
    EXPECT_EQ(stage(1), RecoveryStage::approving);
    EXPECT_FALSE(at(1).add_approval(approval(plan(1), 9))) << "of a stranger";
    approve(1, {1, 2});
    EXPECT_EQ(at(3).progress().not_approved, (std::vector{NodeId(3), NodeId(4)}));
    EXPECT_FALSE(at(3).outcome());
}

TEST_F(Exchange, KeepsAStoredPlanAfterAnInterruptionWhateverALateMemberHas) {
    start_three();
    confirm({1, 2, 3});
    const Hash32 name = plan(1).name();
    install(4, store_with("ab", 1));
    start({1, 2, 3, 4});
    EXPECT_EQ(plan(1).name(), name);
    EXPECT_EQ(source(1, 4).detail, "has blocks that the plan lacks");
    EXPECT_EQ(stage(4), RecoveryStage::refusing);
    at(4).confirm(name);
    EXPECT_FALSE(all_.at(4).config.record.plan);
    approve(1, {1, 2, 3});
    EXPECT_FALSE(outcome(4).is_own);
}

TEST_F(Exchange, TakesNoPlanThatOnlyADishonestMemberMayHaveStored) {
    start_three();
    confirm({1});
    install(4, store_with("ab", 1));
    start({2, 3, 4});
    EXPECT_EQ(source(2, 1).state, SourceState::stored_other);
    EXPECT_EQ(plan(2).height, Height(2));
}

// The operators have named the member while it was stuck with a plan of its own.
TEST_F(Exchange, GivesAMemberThatHasAbandonedItsPlanTimeToAgree) {
    start_three();
    confirm({1});
    install(4, store_with("a", 1));
    for (const uint64_t id : {2U, 3U, 4U}) all_.at(id).config.without = {NodeId(1)};
    start({2, 3, 4});
    pass(RecoveryExchange::disagreement_time + 2s);
    ASSERT_EQ(source(2, 1).state, SourceState::left_out);
    install(1, store_with("ab", 1));
    start({1});
    EXPECT_EQ(source(2, 1).state, SourceState::agrees);
    EXPECT_EQ(plan(2).height, Height(2));
}

TEST_F(Exchange, ReadmitsAMemberOnceTheOthersAgreeWithIt) {
    start_three();
    confirm({1});
    install(4, store_with("a", 1));
    all_.at(3).config.without = {NodeId(1)};
    start({2, 3, 4});
    for (int run = 0; run < 2; ++run) {
        start({1});
        pass(RecoveryExchange::disagreement_time + 2s);
        ASSERT_EQ(source(3, 1).state, SourceState::left_out);
    }
    install(1, store_with("a", 1));
    start({1});
    EXPECT_EQ(stage(3), RecoveryStage::confirming);
    EXPECT_EQ(source(3, 1).state, SourceState::agrees);
}

// Its operator has named the others while it could not reach them.
TEST_F(Exchange, DoesNotLeaveOutMembersThatAgreeWithEachOther) {
    for (const uint64_t id : {1U, 2U, 3U, 4U}) install(id, store_with("a", 1));
    all_.at(4).config.without = {NodeId(1), NodeId(2), NodeId(3)};
    all_.at(1).config.without = {NodeId(4)};
    deaf_to_fourth_ = true;
    start({1, 2, 3, 4});
    pass(2 * RecoveryExchange::disagreement_time);
    deaf_to_fourth_ = false;
    pass(5s);
    EXPECT_EQ(stage(4), RecoveryStage::confirming);
    EXPECT_EQ(plan(4).name(), plan(1).name());
}

// The operators have named each other while the network was split. A member that has left out the
// other one has no plan to announce, and is left out for that in turn.
TEST_F(Exchange, LetsTwoMembersAgreeThatHaveLeftEachOtherOutAtDifferentTimes) {
    genesis_.members = make_genesis(2).members;
    const Duration delay = 3 * RecoveryExchange::disagreement_time;
    install(1, store_with("a", 1)).without = {NodeId(2)};
    install(2, store_with("a", 1)).without = {NodeId(1)};
    all_.at(2).config.stranger_time = delay;
    start({1, 2});
    pass(delay / 2);
    ASSERT_EQ(stage(1), RecoveryStage::too_few);
    pass(delay / 2);
    ASSERT_EQ(stage(1), RecoveryStage::confirming);
    ASSERT_EQ(stage(2), RecoveryStage::confirming);
    EXPECT_EQ(plan(1).name(), plan(2).name());
}

TEST_F(Exchange, StaysAtTooFewWhileAMemberThatIsLeftOutKeepsItsPlan) {
    start_three();
    confirm({1});
    stop({3});
    install(4, store_with("a", 1));
    for (const uint64_t id : {2U, 4U}) all_.at(id).config.without = {NodeId(1), NodeId(3)};
    start({2, 4});
    pass(RecoveryExchange::disagreement_time + 2s);
    for (int look = 0; look < 30; ++look) {
        ASSERT_EQ(stage(2), RecoveryStage::too_few) << look;
        pass(1s);
    }
}

TEST_F(Exchange, LetsAMemberOnlyRejoinWhenAPlanIsReplayedAfterASecondLoss) {
    start_three();
    confirm({1, 2, 3});
    approve(1, {1, 2, 3});
    ASSERT_EQ(outcome(2).join_mode, JoinMode::newborn);
    stop({3});
    install(2, store_with("a", 1));
    start({2});
    pass(6s);
    EXPECT_EQ(outcome(2).plan.newest().name(), outcome(1).plan.newest().name());
    EXPECT_EQ(outcome(2).join_mode, JoinMode::rejoin);
}

// Otherwise a dishonest member could add the number of a new disk to an old plan.
TEST_F(Exchange, RefusesAStoredPlanWithOtherNumbersThanItsNameCovers) {
    start_three();
    confirm({1});
    RecoveryRecord record = all_.at(1).config.record;
    EXPECT_TRUE(decode_recovery_record(encode(record)));
    record.plan->numbers.push_back(crypto::sha256(view_of("of a new disk")));
    EXPECT_FALSE(decode_recovery_record(encode(record)));
}

TEST_F(Exchange, GivesUpMembersOnlyWithLostAndRestartsIfTheOthersLackTheirJournals) {
    install(1, store_with("a", 1)).without = {NodeId(2), NodeId(3), NodeId(4)};
    start({1});
    EXPECT_EQ(stage(1), RecoveryStage::too_few);
    std::swap(all_.at(1).config.lost, all_.at(1).config.without);
    start({1});
    confirm({1});
    EXPECT_EQ(plan(1).lost.size(), 3U);
    approve(1, {1, 2, 3});
    EXPECT_EQ(outcome(1).join_mode, JoinMode::rejoin);
    EXPECT_FALSE(outcome(1).is_final);
}

TEST_F(Exchange, NeedsNoPlanWhileAQuorumHasItsJournals) {
    for (const uint64_t id : {1U, 2U, 3U})
        install(id, store_with("a", 1)).own_journal = {.join_mode = JoinMode::newborn,
                                                       .records = journal_with("ab")};
    install(4, store_with(""));
    start({1, 2, 3, 4});
    for (const uint64_t id : {1U, 4U})
        EXPECT_TRUE(std::holds_alternative<ResumeLedger>(at(id).outcome().value()));
}

// Only the removed member had the certificate of its removal.
TEST_F(Exchange, PlansFromBeforeAChangeOfMembersThatHasNoCertificate) {
    genesis_.engine = chain::EngineKind::raft;
    const Store ahead = store_with("a", 1);
    ledger::OrderedPayload removal = block_of("ab");
    for (uint8_t by = 1; by <= 3; ++by)
        removal.transactions.push_back(make_transaction(by, 0, ledger::validators_address(), 0,
                                                        ledger::encode_remove_member(NodeId(4))));
    execute(*ahead, removal);
    execute(*ahead, block_of("abc"));
    put_certificate(*ahead);
    ASSERT_EQ(ledger::reader_at_head(*ahead).members_since(Height(3)), Height(2));
    install(1, ahead).without = {NodeId(4)};
    for (const uint64_t id : {2U, 3U}) install(id, store_with("a", 1));
    start({1, 2, 3});
    confirm({1, 2, 3});
    EXPECT_EQ(plan(2).certified, Height(1));
    EXPECT_EQ(plan(2).height, Height(3));
}

// With Raft, a member without its journal believes another member's notice without a check.
TEST_F(Exchange, FollowsTheNoticeOfAStrangerOnlyWithValidApprovals) {
    genesis_.engine = chain::EngineKind::raft;
    install(1, store_with(""));
    start({1});
    chain::Recovery recovery =
        plan_restart(*store_with("ab", 2), genesis_, {}, crypto::sha256({})).value().newest();
    at(1).on_recovery_notice(NodeId(9), chain::encode_recoveries({recovery}));
    EXPECT_FALSE(at(1).outcome());
    for (const uint64_t by : {1U, 2U, 3U}) recovery.approvals.push_back(approval(recovery, by));
    at(1).on_recovery_notice(NodeId(9), chain::encode_recoveries({recovery}));
    EXPECT_EQ(outcome(1).plan.newest(), recovery);
    EXPECT_EQ(outcome(1).join_mode, JoinMode::rejoin);
}

}  // namespace
}  // namespace holdfast::node::testing
