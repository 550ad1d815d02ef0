// Hand-made histories of ledgers with proof of work: the checkers follow every branch, and find
// what is wrong there.
#include "consensus/pow/headers/difficulty.h"
#include "consensus/pow/headers/header.h"
#include "consensus/pow/pow.h"
#include "crypto/hash.h"
#include "ledger/history/certificates.h"
#include "sim/check/testing/checkers_test.h"

namespace holdfast::sim {
namespace {

using testing::FakeEngine;

class OpenStage final : public RunView {
  public:
    OpenStage() {
        plan_.engine = "pow";
        genesis_ = make_genesis(plan_);
        for (const NodeId node : nodes()) {
            stores[node] = std::make_unique<env::MemoryStore>();
            EXPECT_TRUE(ledger::Ledger::create(*stores[node], genesis_));
            ledgers[node] = ledger::Ledger::open(*stores[node], genesis_).value();
        }
    }
    [[nodiscard]] const Plan& plan() const override { return plan_; }
    [[nodiscard]] const chain::Genesis& genesis() const override { return genesis_; }
    [[nodiscard]] Duration now() const override { return {}; }
    [[nodiscard]] std::vector<NodeId> nodes() const override { return {NodeId(1), NodeId(2)}; }
    [[nodiscard]] NodeView view(NodeId node) const override {
        const env::MemoryStore& store = *stores.at(node);
        return {.id = node, .up = true, .store = &store, .fingerprint = [&store](env::Column one) {
                    return store.fingerprint(one);
                }};
    }
    std::map<NodeId, std::unique_ptr<env::MemoryStore>> stores;
    std::map<NodeId, std::unique_ptr<ledger::Ledger>> ledgers;

  private:
    Plan plan_;
    chain::Genesis genesis_;
};

class PowCheckers : public ::testing::Test {
  protected:
    PowCheckers() : checkers_(make_checkers(stage_)) {
        // It needs a real engine.
        std::erase_if(checkers_, [](const auto& it) { return it->name() == "pow-invariants"; });
    }

    /// A block whose miner is `miner`, with one transfer of account 0.
    void execute(NodeId node, NodeId miner, uint64_t variant = 0) {
        ledger::Ledger& ledger = *stage_.ledgers.at(node);
        const Height height = ledger.head().next();
        const auto paid = transfer(0, height.value - 1, variant);
        ledger::OrderedPayload payload;
        payload.height = height;
        payload.time_ms = stage_.genesis().timestamp * 1000 + height.value;
        payload.fee_recipient = member(miner).operator_account;
        payload.payload_hash.bytes[0] = static_cast<uint8_t>(miner.value);
        payload.transactions = {paid};
        const ledger::Executed executed = ledger.execute(payload);
        notify([&](Checker& it) { it.on_made(paid->hash); });
        notify([&](Checker& it) { it.on_block(node, executed); });
    }
    void roll_back(NodeId node, uint64_t above, const std::function<void()>& meanwhile = {}) {
        const auto taken = stage_.ledgers.at(node)->roll_back(Height(above));
        ASSERT_TRUE(taken);
        if (meanwhile) meanwhile();
        notify([&](Checker& it) { it.on_rolled_back(node, *taken); });
    }
    void settle(NodeId node, uint64_t upto) {
        ledger::put_final(*stage_.stores.at(node), Height(upto));
    }
    template <class F>
    void notify(F what) {
        for (const auto& checker : checkers_) what(*checker);
    }
    void end() {
        notify([](Checker& it) { it.at_end(); });
    }
    std::set<std::string> findings() {
        std::set<std::string> names;
        for (const auto& checker : checkers_)
            for (const std::string& what : checker->take_findings()) {
                names.emplace(checker->name());
                finding_texts_ += what + "\n";
            }
        return names;
    }
    void holds() { EXPECT_THAT(findings(), ::testing::IsEmpty()) << finding_texts_; }
    void flags(const std::string& name) {
        EXPECT_THAT(findings(), ::testing::Contains(name)) << finding_texts_;
    }

    /// The checkpoint of a block on `parent`, or on genesis if that is null.
    pow::Checkpoint mine(const pow::Checkpoint* parent, WallMillis after_ms,
                         bool at_the_right_target = true) {
        const pow::Rules rules = pow::config_for(stage_.genesis()).rules;
        const pow::Header before = parent == nullptr ? pow::genesis_header(rules) : parent->header;
        pow::Checkpoint made;
        made.header.parent = parent == nullptr ? rules.genesis : pow::hash_of(before);
        made.header.height = before.height.next();
        made.header.time_ms = before.time_ms + after_ms;
        made.header.target = pow::next_target(rules, before.height.value, before.time_ms);
        if (!at_the_right_target) made.header.target = made.header.target - made.header.target / 50;
        const auto target = made.header.target.to_big_endian();
        made.header.nonce = *consensus::find_nonce(encoded(made.header), target, 0, UINT64_MAX);
        made.work = pow::work_of(made.header.target) + (parent == nullptr ? U256{} : parent->work);
        made.times.assign(made.header.height.value, before.time_ms);
        return made;
    }
    void effects(const std::vector<consensus::Effect>& effects) {
        notify([&](Checker& it) { it.on_effects(one, engine_, effects); });
    }
    static consensus::Deliver deliver(const pow::Checkpoint& checkpoint) {
        return {.position = checkpoint.header.height,
                .payload = make_buffer({}),
                .origin = {},
                .checkpoint = encoded(checkpoint)};
    }

    static constexpr NodeId one{1}, two{2};
    OpenStage stage_;
    std::vector<CheckerPtr> checkers_;
    FakeEngine engine_;
    std::string finding_texts_;
};

TEST_F(PowCheckers, GoAlongWithEveryBranch) {
    execute(one, one);
    execute(one, one);
    execute(two, two, 1);
    execute(two, two);
    execute(two, two);
    roll_back(one, 0);
    execute(one, two, 1);
    execute(one, two);
    settle(two, 2);
    execute(one, two);
    settle(one, 1);
    end();
    holds();
}

TEST_F(PowCheckers, SeeStateOfABranchThatIsNoMore) {
    execute(one, one);
    execute(two, one);
    execute(one, one);
    roll_back(one, 1, [&] {
        stage_.stores.at(one)->write(
            {{env::Column::slots, to_bytes("key"), to_bytes("of the branch")}});
    });
    flags("state-equality");
}

TEST_F(PowCheckers, SeeABalanceThatWasNotGivenBack) {
    execute(one, one);
    const Hash32 key = crypto::keccak256(member(one).operator_account.view());
    const auto rewarded = stage_.stores.at(one)->get(env::Column::accounts, key.view());
    roll_back(one, 0, [&] {
        stage_.stores.at(one)->write({{env::Column::accounts, to_bytes(key.view()), rewarded}});
    });
    flags("conservation");
}

TEST_F(PowCheckers, SeeTwoFinalBlocksAtAHeight) {
    execute(one, one);
    execute(two, two);
    settle(one, 1);
    execute(one, one);
    holds();
    settle(two, 1);
    end();
    flags("pow-final");
}

TEST_F(PowCheckers, SeeAMinerWorkOnLessThanItHad) {
    const pow::Checkpoint first = mine(nullptr, 10), second = mine(&first, 10),
                          other = mine(nullptr, 11);
    const consensus::NeedPayload need{.request_id = consensus::RequestId(1), .ancestors = {}};
    effects({deliver(first), deliver(second), need});
    effects({consensus::Revert{Height(1)}});
    holds();
    effects({consensus::Revert{Height(0)}, deliver(other), need});
    flags("pow-work");
}

TEST_F(PowCheckers, SeeATargetThatIsNotTheSchedules) {
    const pow::Checkpoint right = mine(nullptr, 10), wrong = mine(&right, 10, false);
    effects({deliver(right)});
    holds();
    effects({deliver(wrong)});
    flags("pow-work");
}

TEST_F(PowCheckers, SeeATimeBeforeTheMedian) {
    const pow::Checkpoint first = mine(nullptr, 10), second = mine(&first, 0);
    effects({deliver(first), deliver(second)});
    flags("pow-work");
}

}  // namespace
}  // namespace holdfast::sim
