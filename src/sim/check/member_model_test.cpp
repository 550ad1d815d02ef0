// The model of members against the ledger, over random calls under each policy. The checker reports
// if they differ, if an honest member is punished, or if a lie is never reported.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "env/memory_store.h"
#include "ledger/contracts/faults/evidence_contract.h"
#include "ledger/contracts/members/arrivals.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/staking/staking.h"
#include "sim/check/checkers.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t founders = 4, machines = 6, epoch_blocks = 5;

/// "pos", or "pos_6" for the rules under which candidates arrive and only long absences count.
/// "poa_8" has proposals.
Plan plan_by(std::string_view name) {
    const std::string_view policy = name.substr(0, name.find('_'));
    Plan plan{.engine = "bft", .nodes = founders, .spares = machines - founders};
    if (policy != name) plan.rules = name.ends_with('8') ? 8 : 6;
    plan.epoch_blocks = epoch_blocks;
    plan.weight_max = 3;
    plan.byzantine = 0b1000;  // node 4
    plan.reporters = 0b1;
    plan.policy = policy;
    plan.evidence_epochs = 3;
    plan.unbonding_epochs = 4;
    plan.committee_max = 4;
    plan.block_reward = 12'345'678'901;
    plan.slash_per_mille = 77;
    plan.accuser_per_mille = 300;
    plan.missed_per_mille = 400;
    plan.jail_epochs = 1;
    plan.offences_max = 5;
    return plan;
}

/// One ledger whose blocks are reported to the checker.
class MemberModelTest : public ::testing::TestWithParam<std::string_view>, public RunView {
  protected:
    MemberModelTest()
        : plan_(plan_by(GetParam())),
          genesis_(make_genesis(plan_)),
          models_{.stage = *this, .interpreter = {}},
          random_(1) {
        models_.interpreter = std::make_shared<Interpreter>(genesis_, models_.chain);
        checker_ = make_bft_members(models_);
        EXPECT_TRUE(ledger::Ledger::create(store_, genesis_));
        auto opened = ledger::Ledger::open(store_, genesis_);
        EXPECT_TRUE(opened) << describe(opened.error());
        ledger_ = std::move(*opened);
    }
    [[nodiscard]] const Plan& plan() const override { return plan_; }
    [[nodiscard]] const chain::Genesis& genesis() const override { return genesis_; }
    [[nodiscard]] Duration now() const override { return std::chrono::milliseconds(time_ms_); }
    [[nodiscard]] bool has_arrivals() const { return plan_.rules >= 6; }
    [[nodiscard]] std::vector<NodeId> nodes() const override { return {NodeId(1)}; }
    [[nodiscard]] NodeView view(NodeId node) const override {
        return {.id = node, .up = true, .store = &store_};
    }
    [[nodiscard]] std::vector<NodeId> core() const override { return {NodeId(1)}; }

    /// It is the leader's turn; some leaders miss theirs.
    ledger::Executed execute(std::vector<ledger::TransactionPtr> transactions) {
        const uint64_t epoch = chain::epoch_after(ledger_->head(), epoch_blocks);
        if (epoch != epoch_) view_ = 0;
        epoch_ = epoch;
        view_ += 1 + (random_.chance(1, 3) ? random_.below(4) : 0);
        const auto turns = chain::turns_of(ledger_->members());
        if (has_arrivals()) {
            constexpr uint64_t four_days_ms = uint64_t{4} * 86'400'000;  // so that proposals expire
            time_ms_ += random_.below(plan_.has_stakes() ? 30'000 : four_days_ms);
            // For some epochs, one member is silent.
            const NodeId silent(epoch / 12 % (founders + 1));
            for (int i = 0; i < 9 && chain::leader_of(turns, epoch, view_) == silent; ++i) ++view_;
        }
        return ledger_->execute({.height = ledger_->head().next(),
                                 .time_ms = time_ms_,
                                 .fee_recipient = account(7),
                                 .payload_hash = {},
                                 .origin = {.proposer = chain::leader_of(turns, epoch, view_),
                                            .epoch = epoch,
                                            .view = view_},
                                 .checkpoint = {},
                                 .transactions = std::move(transactions)});
    }
    std::vector<std::string> notify(const ledger::Executed& executed) {
        models_.chain->take(executed, nullptr);
        checker_->on_block(NodeId(1), executed);
        return checker_->take_findings();
    }
    ledger::TransactionPtr sign(uint64_t caller, const ContractCall& call) {
        return contract_call(caller, nonces_[caller]++, call);
    }
    [[nodiscard]] chain::Evidence lie(NodeId offender, uint64_t epoch, uint64_t view) const {
        chain::Evidence made{.offender = offender, .first = {}, .second = {}};
        chain::Statement voted{
            .kind = chain::StatementKind::notarize, .epoch = epoch, .view = view};
        const crypto::NodeKey key(voting_seed(offender));
        for (chain::SignedStatement* part : {&made.first, &made.second}) {
            ++voted.digest.bytes[0];
            *part = {voted, key.sign(chain::statement_bytes(chain::genesis_hash(genesis_), voted))};
        }
        return made;
    }
    ContractCall accusation(const chain::Evidence& evidence) {
        return {
            .to = ledger::faults_address(), .value = {}, .data = ledger::encode_accuse(evidence)};
    }
    ledger::TransactionPtr some_call();

    Plan plan_;
    chain::Genesis genesis_;
    env::MemoryStore store_;
    Models models_;
    CheckerPtr checker_;
    std::unique_ptr<ledger::Ledger> ledger_;
    Random random_;
    std::map<uint64_t, uint64_t> nonces_;
    uint64_t epoch_ = 0, view_ = 0, time_ms_ = genesis_.timestamp * 1000;
};

ledger::TransactionPtr MemberModelTest::some_call() {
    const NodeId id(random_.between(1, machines)), other(random_.between(1, machines));
    const uint64_t holder = holder_number(random_.between(1, holders_max));
    const uint64_t operates = operator_number(id);
    const U256 coins = U256(random_.between(1, 3000)) * (stake_unit() / U256(1000)) + U256(7);
    const U256 amount = random_.chance(1, 6) ? U256{} - U256(1) : coins;
    const uint64_t who = random_.chance(1, 2) ? holder : operates;
    const uint64_t kind = random_.below(has_arrivals() ? 18 : 13);
    if (kind >= 13) {
        const chain::Arrival arrival{
            .id = id, .height = ledger_->head(), .block = ledger_->head_block().hash};
        const auto signature =
            chain::sign(arrival, crypto::NodeKey(voting_seed(id)), chain::genesis_hash(genesis_));
        return sign(holder, {.to = ledger::validators_address(),
                             .value = {},
                             .data = ledger::encode_arrive(arrival, signature)});
    }
    if (kind == 0) {
        const uint64_t back = random_.below(std::min<uint64_t>(epoch_ + 1, 6));
        return sign(reporter_number(NodeId(1)),
                    accusation(lie(NodeId(4), epoch_ - back, random_.between(1, 2))));
    }
    if (plan_.policy == "poa") {
        const NodeId voter(random_.between(1, founders));
        const bool joins = random_.chance(1, 2);
        return sign(operator_number(voter),
                    {.to = ledger::validators_address(),
                     .value = {},
                     .data = joins ? ledger::encode_add_member(member(plan_, id))
                                   : ledger::encode_remove_member(id)});
    }
    const chain::Member it = member(id);
    const auto call = [](Bytes data, const U256& value = {}) {
        return ContractCall{
            .to = ledger::staking_address(), .value = value, .data = std::move(data)};
    };
    switch (kind) {
        case 1:
        case 2:
            return sign(
                operates,
                call(ledger::encode_bond(id, it.voting_key, it.transport_key, it.endpoint), coins));
        case 3:
            return sign(operates, call(ledger::encode_bond_more(id), coins));
        case 4:
        case 5:
            return sign(who, call(ledger::encode_unbond(id, amount)));
        case 6:
            return sign(who, call(ledger::encode_undelegate(id, amount)));
        case 7:
            return sign(who, call(ledger::encode_redelegate(id, other, amount)));
        case 8:
            return sign(who, call(ledger::encode_withdraw(id)));
        case 9:
        case 10:
            return sign(operates, call(ledger::encode_unjail(id)));
        default:
            return sign(holder, call(ledger::encode_delegate(id), coins));
    }
}

TEST_P(MemberModelTest, AgreesWithTheLedger) {
    uint64_t done = 0, refused = 0, changes = 0;
    for (int i = 0; i < 400; ++i) {
        std::vector<ledger::TransactionPtr> calls;
        for (uint64_t n = random_.below(6); n > 0; --n) calls.push_back(some_call());
        const ledger::Executed executed = execute(std::move(calls));
        ASSERT_TRUE(executed.left_out.empty());
        ASSERT_THAT(notify(executed), ::testing::IsEmpty()) << i;
        for (const auto& receipt : executed.receipts) ++(receipt.success ? done : refused);
        changes += executed.members_changed ? 1U : 0U;
    }
    EXPECT_FALSE(models_.interpreter->offences().empty());
    EXPECT_EQ(models_.interpreter->members()->absences().empty(),
              !has_arrivals() || !plan_.has_stakes());
    EXPECT_EQ(models_.interpreter->members()->arrivals().empty(), !has_arrivals());
    // The votes are about few ids, and each joins only once.
    EXPECT_GT(done, plan_.policy == "poa" ? 10U : 120U);
    EXPECT_GT(refused, 50U);
    EXPECT_GT(changes, plan_.policy == "poa" ? 1U : 20U);
}

TEST_P(MemberModelTest, AnotherCommitteeIsNoticed) {
    for (uint64_t i = 1; i < epoch_blocks; ++i)
        ASSERT_THAT(notify(execute({})), ::testing::IsEmpty());
    ledger::Executed executed = execute({});
    executed.members.members.back().weight += 1;
    EXPECT_THAT(notify(executed), ::testing::SizeIs(1));
}

TEST_P(MemberModelTest, AnotherOutcomeIsNoticed) {
    ledger::Executed executed =
        execute({sign(reporter_number(NodeId(1)), accusation(lie(NodeId(4), 0, 1)))});
    ASSERT_TRUE(executed.receipts[0].success);
    executed.receipts[0].success = false;
    EXPECT_THAT(notify(executed), ::testing::Not(::testing::IsEmpty()));
}

// This takes a stolen key: the statements are signed, but the node is not a dishonest one.
TEST_P(MemberModelTest, AnHonestMemberIsPunished) {
    EXPECT_THAT(
        notify(execute({sign(reporter_number(NodeId(1)), accusation(lie(NodeId(4), 0, 1)))})),
        ::testing::IsEmpty());
    EXPECT_THAT(
        notify(execute({sign(reporter_number(NodeId(1)), accusation(lie(NodeId(2), 0, 1)))})),
        ::testing::ElementsAre(::testing::HasSubstr("node 2, who is honest")));
}

TEST_P(MemberModelTest, TheRunWaitsUntilTheLedgerKnows) {
    class Mute final : public consensus::Engine {
        void step(Instant /*now*/, consensus::Input /*in*/, consensus::Effects& /*out*/) override {}
        [[nodiscard]] consensus::EngineStatus status() const override { return {}; }
        [[nodiscard]] consensus::Probe probe() const override { return {}; }
    } engine;
    const chain::Evidence evidence = lie(NodeId(4), 0, 1);
    const std::vector<consensus::Effect> effects{consensus::Accuse{chain::encode(evidence)}};
    checker_->on_effects(NodeId(2), engine, effects);
    EXPECT_EQ(checker_->waits_for(), "") << "it has nothing to report with";
    checker_->on_effects(NodeId(1), engine, effects);
    EXPECT_THAT(checker_->waits_for(), ::testing::HasSubstr("node 4 lies"));
    notify(execute({sign(reporter_number(NodeId(1)), accusation(evidence))}));
    EXPECT_EQ(checker_->waits_for(), "");
}

INSTANTIATE_TEST_SUITE_P(Policies, MemberModelTest,
                         ::testing::Values("poa", "pos", "dpos", "pos_6", "dpos_6", "poa_8"),
                         [](const auto& each) { return std::string(each.param); });

}  // namespace
}  // namespace holdfast::sim
