// Skipping slow members of `bft` must stop neither the ledger nor the turns of an honest member.
#include <gtest/gtest.h>

#include "sim/run/world.h"

namespace holdfast::sim {
namespace {

constexpr Duration watched_from = 4s, watched_until = 12s;
constexpr NodeId witness{2}, last_member{4};

/// What the witness has seen in the watched time.
struct TurnTally {
    Duration longest_gap{};  ///< between two blocks
    uint64_t blocks = 0;
    uint64_t turns_of_last = 0, blocks_of_last = 0;
    bool was_last_unseated = false;
};

class TurnWatch final : public Checker {
  public:
    TurnWatch(const RunView& stage, TurnTally& tally) : stage_(stage), tally_(tally) {}
    [[nodiscard]] std::string_view name() const override { return "turns"; }

    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> /*effects*/) override {
        if (node != witness || !is_watched() || engine.leader() != last_member) return;
        const consensus::EngineStatus status = engine.status();
        turns_.emplace(status.members_epoch, status.view);
        tally_.turns_of_last = turns_.size();
    }
    void on_block(NodeId node, const ledger::Executed& executed) override {
        if (node != witness) return;
        if (executed.members.find(last_member) == nullptr) tally_.was_last_unseated = true;
        const chain::Origin origin = chain::extra_of(executed.block.header).value().origin;
        if (turns_.contains({origin.epoch, origin.view})) ++tally_.blocks_of_last;
        if (stage_.now() < watched_from || last_block_at_ >= watched_until) return;
        ++tally_.blocks;
        tally_.longest_gap = std::max(tally_.longest_gap, stage_.now() - last_block_at_);
        last_block_at_ = stage_.now();
    }

  private:
    [[nodiscard]] bool is_watched() const {
        return stage_.now() >= watched_from && stage_.now() < watched_until;
    }

    const RunView& stage_;
    TurnTally& tally_;
    std::set<std::pair<uint64_t, uint64_t>> turns_;  ///< epoch and view
    Duration last_block_at_ = watched_from;
};

/// Four members, and a transfer at the witness every 25 ms.
Plan busy_plan(uint64_t seed) {
    Plan plan{.engine = "bft", .seed = seed, .rules = chain::newest_rules.number, .nodes = 4};
    plan.duration = watched_until + 1s;
    plan.accounts = 32;
    uint64_t count = 0;
    for (Duration at = 1s; at < plan.duration; at += 25ms, ++count)
        plan.operations.push_back({.at = at, .account = count % plan.accounts, .node = witness});
    return plan;
}

TurnTally tally_of(const Plan& plan) {
    TurnTally tally;
    const Outcome outcome = run_plan(plan, {.onlooker = [&](const RunView& stage) {
                                         return std::make_unique<TurnWatch>(stage, tally);
                                     }});
    for (const Violation& it : outcome.violations) ADD_FAILURE() << it.checker << ": " << it.what;
    EXPECT_GT(tally.blocks, 0U);
    return tally;
}

// A member that skips a view cannot finalize it. Without the last member, finality needs all
// others.
TEST(Turns, MembersThatSuspectDifferentLeadersStillFinalize) {
    for (const uint64_t unaware : {0b0000U, 0b0001U, 0b0101U})
        for (const bool is_last_down : {false, true}) {
            SCOPED_TRACE(fmt::format("unaware {:04b}, last down {}", unaware, is_last_down));
            Plan plan = busy_plan(1 + unaware);
            plan.alarms_percent = 30;
            plan.unaware = unaware;
            if (is_last_down)
                plan.faults.push_back({.at = 2s,
                                       .kind = FaultKind::kill,
                                       .duration = watched_until - 2s,
                                       .node = last_member});
            EXPECT_LT(tally_of(plan).longest_gap, 2s);
        }
}

/// The last member is 100 ms away, so certificates often reach it before their proposals.
Plan distant_plan(const std::string& policy, uint64_t seed) {
    Plan plan = busy_plan(seed);
    plan.policy = policy;
    plan.jitter_percent = 10;
    plan.block_reward = 1;
    plan.epoch_blocks = 32;
    plan.faults = {{.at = 0s,
                    .kind = FaultKind::delay,
                    .duration = plan.duration,
                    .node = last_member,
                    .amount = 100'000}};
    return plan;
}

// Each block earns its proposer the reward, which `bft-members` computes again.
TEST(Turns, ADistantMemberKeepsItsTurnsRewardsAndSeat) {
    for (const std::string policy : {"poa", "pos"})
        for (const uint64_t byzantine : {0b0000U, 0b0001U, 0b0100U}) {
            SCOPED_TRACE(fmt::format("{}, dishonest {:04b}", policy, byzantine));
            Plan plan = distant_plan(policy, 1 + byzantine);
            plan.byzantine = byzantine;
            const TurnTally tally = tally_of(plan);
            EXPECT_FALSE(tally.was_last_unseated);
            EXPECT_GE(tally.turns_of_last, 5U);
            // A dishonest member can spoil the parent of a proposal, or keep back its own vote.
            const uint64_t percent_min = byzantine == 0 ? 90 : 66;
            EXPECT_GE(100 * tally.blocks_of_last, percent_min * tally.turns_of_last);
        }
}

}  // namespace
}  // namespace holdfast::sim
