// The speed of agreement, in message delays: all links take equally long, so the time until a block
// is final is a number of messages in sequence.
#include <algorithm>

#include <gtest/gtest.h>

#include "consensus/bft/messages.h"
#include "node/shared/messages.h"
#include "sim/run/world.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t second_us = 1'000'000;
constexpr Duration run_duration = 16s, settled_at = 6s;

Duration us(uint64_t count) {
    return Duration(static_cast<int64_t>(count));
}

/// What was seen between two moments.
struct Figures {
    Duration from{}, to{};
    std::vector<Duration> finalities;  ///< of every block on every node, since it was proposed
    std::vector<Duration> latencies;   ///< of transfers, since their clients first sent them
    uint64_t blocks = 0;               ///< delivered by node 1
};

class Stopwatch final : public Checker {
  public:
    Stopwatch(const RunView& stage, Figures& figures)
        : stage_(stage),
          figures_(figures),
          tag_(node::encode_message(node::EngineMessage{})->front()) {}
    [[nodiscard]] std::string_view name() const override { return "stopwatch"; }

    void on_send(NodeId /*from*/, NodeId /*to*/, ByteView message) override {
        if (message.empty() || message.front() != tag_) return;
        const auto body = bft::decode(message.subspan(1));
        if (!body) return;
        if (const auto* propose = std::get_if<bft::Propose>(&*body))
            proposed_.try_emplace(*propose->candidate.payload, stage_.now());
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            const auto* deliver = std::get_if<consensus::Deliver>(&effect);
            if (deliver == nullptr || !is_now()) continue;
            if (node == NodeId(1)) ++figures_.blocks;
            const auto since = proposed_.find(*deliver->payload);
            if (since != proposed_.end())
                figures_.finalities.push_back(stage_.now() - since->second);
        }
    }
    void on_response(const Call& call, const CallResponse& response) override {
        if (call.kind == OperationKind::transfer && is_now())
            figures_.latencies.push_back(response.at - call.invoked);
    }

  private:
    [[nodiscard]] bool is_now() const {
        return stage_.now() >= figures_.from && stage_.now() < figures_.to;
    }
    const RunView& stage_;
    Figures& figures_;
    uint8_t tag_;
    std::map<Bytes, Duration> proposed_;
};

/// A constant delay on every link, disks that take no time, and steady load on the first nodes.
Plan steady(uint64_t nodes, uint64_t delay_us, uint64_t calls_per_second, uint64_t queried) {
    Plan plan{.engine = "bft", .nodes = nodes, .duration = run_duration, .streams = false};
    plan.delay_us = delay_us;
    plan.jitter_percent = 0;
    plan.sync_us = 0;
    plan.delta_us = 4 * delay_us;
    const uint64_t calls = static_cast<uint64_t>(run_duration / 1s) * calls_per_second;
    for (uint64_t i = 0; i < calls; ++i)
        plan.operations.push_back({.at = us(i * second_us / calls_per_second),
                                   .kind = OperationKind::transfer,
                                   .account = i % plan.accounts,
                                   .node = NodeId(1 + i % queried)});
    return plan;
}

Figures measured(const Plan& plan) {
    Figures figures{.from = settled_at, .to = run_duration};
    const Outcome outcome = run_plan(plan, {.onlooker = [&](const RunView& stage) {
                                         return std::make_unique<Stopwatch>(stage, figures);
                                     }});
    EXPECT_EQ(outcome.verdict, Verdict::held)
        << (outcome.violations.empty() ? "" : outcome.violations.front().what);
    std::ranges::sort(figures.finalities);
    std::ranges::sort(figures.latencies);
    return figures;
}

double ratio(Duration part, Duration whole) {
    return static_cast<double>(part.count()) / static_cast<double>(whole.count());
}

// Proposal, notarizations, finalizations.
TEST(Speed, ABlockIsFinalThreeMessagesAfterItsLeaderProposesIt) {
    constexpr uint64_t delay_us = 100'000;
    for (const uint64_t nodes : {uint64_t{4}, uint64_t{10}}) {
        const Figures seen = measured(steady(nodes, delay_us, 5, nodes));
        ASSERT_GT(seen.finalities.size(), 10 * nodes);
        // All else, such as work on lanes, is short compared with a message.
        EXPECT_GE(ratio(seen.finalities.front(), us(delay_us)), 3.0) << nodes;
        EXPECT_LT(ratio(seen.finalities.back(), us(delay_us)), 3.1) << nodes;
    }
}

// Its turns are skipped while the view before still runs.
TEST(Speed, WhoIsDeadCostsTheOthersNextToNothing) {
    constexpr uint64_t delay_us = 10'000, calls_per_second = 60;
    for (const uint64_t nodes : {uint64_t{4}, uint64_t{7}}) {
        const Plan all = steady(nodes, delay_us, calls_per_second, nodes - 1);
        Plan fewer = all;
        fewer.faults.push_back(
            {.at = 1s, .kind = FaultKind::kill, .duration = all.duration, .node = NodeId(nodes)});
        const Figures before = measured(all), after = measured(fewer);
        EXPECT_GE(10 * after.blocks, 9 * before.blocks) << nodes;
        EXPECT_GE(10 * after.latencies.size(), 9 * before.latencies.size()) << nodes;
        RecordProperty(fmt::format("blocks_of_{}", nodes),
                       fmt::format("{} {}", before.blocks, after.blocks));
    }
}

// Their turns are skipped one view early. But the next leader cannot propose early, so each such
// turn costs one message delay. With stakes no leader proposes early, and it costs nothing.
TEST(Speed, ThreeSilentOfTenCostOneDelayEachAtMost) {
    constexpr uint64_t delay_us = 50'000, nodes = 10, alive = 7, calls_per_second = 40;
    constexpr uint64_t delays = (run_duration - settled_at) / Duration(delay_us);
    const std::map<std::string, uint64_t> blocks_max{{"poa", delays * alive / nodes},
                                                     {"pos", delays / 2}};
    for (const auto& [policy, limit] : blocks_max) {
        SCOPED_TRACE(policy);
        Plan all = steady(nodes, delay_us, calls_per_second, alive);
        all.policy = policy;
        Plan fewer = all;
        for (uint64_t dead = alive + 1; dead <= nodes; ++dead)
            fewer.faults.push_back({.at = 1s,
                                    .kind = FaultKind::kill,
                                    .duration = all.duration,
                                    .node = NodeId(dead)});
        const Figures before = measured(all), after = measured(fewer);
        const auto median = [](const Figures& it) { return it.latencies[it.latencies.size() / 2]; };
        ASSERT_GT(before.latencies.size(), 5 * calls_per_second);
        EXPECT_GE(100 * after.blocks, 95 * limit);
        ASSERT_GE(4 * after.latencies.size(), 3 * before.latencies.size());
        EXPECT_LE(median(after), 2 * median(before));
        RecordProperty("blocks_" + policy, fmt::format("{} {}", before.blocks, after.blocks));
        RecordProperty("median_us_" + policy,
                       fmt::format("{} {}", median(before).count(), median(after).count()));
    }
}

// Clients use node 2, in the last two seconds. Repetition alone would take up to four.
TEST(Speed, TransfersPassABrokenLinkToALeaderAtOnce) {
    for (const std::string engine : {"raft", "bft"}) {
        for (const uint64_t peer : {1U, 3U, 4U}) {
            SCOPED_TRACE(fmt::format("{}, link to {}", engine, peer));
            Plan plan = steady(4, 2'000, 20, 1);
            plan.engine = engine;
            plan.delta_us = Plan{}.delta_us;
            std::erase_if(plan.operations, [](auto& it) { return it.at < run_duration - 2s; });
            for (auto& operation : plan.operations) operation.node = NodeId(2);
            plan.faults.push_back({.at = 2s,
                                   .kind = FaultKind::cut,
                                   .duration = plan.duration,
                                   .node = NodeId(2),
                                   .peer = NodeId(peer)});
            const Figures seen = measured(plan);
            EXPECT_GT(seen.blocks, 25U) << "an idle ledger has ten, and the 40 transfers add more";
            // A follower that its leader does not hear gets the blocks only when it asks for them.
            if (engine == "raft") continue;
            ASSERT_GT(seen.latencies.size(), 30U);
            EXPECT_LT(seen.latencies.back(), 400ms);
        }
    }
}

// A round trip takes more than three times as long as the time-outs of genesis. With paxos,
// candidates get in each other's way for ten seconds in one of six seeds, so the mean counts.
TEST(Speed, TimeOutsFollowASlowNetwork) {
    constexpr uint64_t delay_us = 500'000, calls_per_second = 2, seeds = 8;
    for (const std::string engine : {"raft", "paxos", "bft"}) {
        Plan plan = steady(4, delay_us, calls_per_second, 4);
        plan.engine = engine;
        plan.delta_us = Plan{}.delta_us;
        size_t responded = 0;
        for (plan.seed = 0; plan.seed < seeds; ++plan.seed)
            responded += measured(plan).latencies.size();
        EXPECT_GT(responded, seeds * 5 * calls_per_second) << engine;
    }
}

}  // namespace
}  // namespace holdfast::sim
