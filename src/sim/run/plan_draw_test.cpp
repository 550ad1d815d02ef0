// What plans contain, and how the world handles rare cases: a machine with most of the faults,
// deaths during recovery, networks with equal delays.
#include <algorithm>
#include <set>

#include <gtest/gtest.h>

#include "sim/plan/fixture.h"
#include "sim/run/world.h"
#include "sim/world/network.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t seeds = 400;

Plan drawn(uint64_t seed) {
    auto plan = draw_plan({.nodes = 5, .seed = seed});
    EXPECT_TRUE(plan);
    return plan.value_or(Plan{});
}

TEST(PlanDraw, ASmallPoolGrowsWithTheLoad) {
    uint64_t small_pools = 0;
    for (uint64_t seed = 1; seed <= 40; ++seed) {
        const auto pool_at = [seed](uint64_t load) {
            return draw_plan({.seed = seed, .duration = 1s, .load_per_second = load})
                ->pool_transactions;
        };
        EXPECT_EQ(pool_at(300), 6 * pool_at(10));
        if (pool_at(10) > 0) ++small_pools;
    }
    EXPECT_GT(small_pools, 0U);
}

/// A socket that only records when messages arrive.
class Listener final : public Socket {
  public:
    explicit Listener(const Schedule& schedule) : schedule_(schedule) {}
    [[nodiscard]] bool listening() const override { return true; }
    [[nodiscard]] bool knows(NodeId /*peer*/) const override { return true; }
    void on_message(NodeId /*from*/, Buffer /*message*/) override { received.push_back(now()); }
    void on_connected(NodeId /*peer*/, ConnectionId /*connection*/) override {}
    void on_dial_failed(NodeId /*peer*/) override {}
    void on_bytes(NodeId /*peer*/, ConnectionId /*connection*/, Buffer /*bytes*/) override {}
    void on_writable(NodeId /*peer*/, ConnectionId /*connection*/) override {}
    void on_broken(NodeId /*peer*/, ConnectionId /*connection*/) override {}
    std::vector<Duration> received;

  private:
    [[nodiscard]] Duration now() const { return schedule_.now(); }
    const Schedule& schedule_;
};

std::vector<Duration> arrivals(uint64_t jitter_percent) {
    const Plan plan{.delay_us = 900, .jitter_percent = jitter_percent};
    Schedule schedule;
    Network network(plan, schedule);
    Listener one(schedule), two(schedule);
    network.plug(NodeId(1), one);
    network.plug(NodeId(2), two);
    for (int i = 0; i < 20; ++i) network.send(NodeId(1), NodeId(2), make_buffer({1}));
    while (const auto action = schedule.take()) action();
    return two.received;
}

class Obituary final : public Checker {
  public:
    explicit Obituary(std::vector<NodeId>& dead) : dead_(dead) {}
    [[nodiscard]] std::string_view name() const override { return "obituary"; }
    void on_end(NodeId node, CrashCause /*why*/) override { dead_.push_back(node); }

  private:
    std::vector<NodeId>& dead_;
};

TEST(TriggeredFaults, BefallsWhoeverPassesTheMarkOnce) {
    Plan plan{.duration = 10s, .segment_bytes = 2000};
    for (uint64_t i = 0; i < 200; ++i)
        plan.operations.push_back({.at = Duration(50ms) * i, .node = NodeId(1 + i % 3)});
    const auto deaths_with = [&plan](std::vector<Fault> faults) {
        plan.faults = std::move(faults);
        std::vector<NodeId> dead;
        const Outcome outcome = run_plan(plan, {.onlooker = [&dead](const RunView& /*stage*/) {
                                             return std::make_unique<Obituary>(dead);
                                         }});
        EXPECT_EQ(outcome.verdict, Verdict::held);
        return dead;
    };
    const Fault power{
        .at = 2s, .kind = FaultKind::kill_within, .amount = 1, .point = "journal.segment_begun"};
    EXPECT_EQ(deaths_with({}).size(), 0U);
    EXPECT_EQ(deaths_with({power}).size(), 1U);
    Fault of_two = power;
    of_two.node = NodeId(2);
    EXPECT_EQ(deaths_with({of_two, of_two}), (std::vector{NodeId(2), NodeId(2)}));
    Fault elsewhere = power;
    elsewhere.point = "no.such_mark";
    EXPECT_EQ(deaths_with({elsewhere}).size(), 0U);
}

TEST(PlanDraw, ReachesWhatIsRare) {
    uint64_t steady = 0, forgetful = 0, again = 0, long_ones = 0, quiet = 0, greeted = 0;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
        const Plan plan = drawn(seed);
        steady += plan.jitter_percent == 0 ? 1U : 0U;
        forgetful += plan.log_bytes_retained <= 500 ? 1U : 0U;
        quiet += plan.operations.size() < 300 ? 1U : 0U;
        for (const Fault& first : plan.faults) {
            long_ones +=
                first.kind <= FaultKind::bandwidth && first.duration > Duration(20s) ? 1U : 0U;
            if (first.kind != FaultKind::kill && first.kind != FaultKind::power) continue;
            const Duration back = first.at + first.duration;
            again += std::ranges::any_of(plan.faults, [&](const Fault& it) {
                return it.kind == FaultKind::kill_within && it.node == first.node &&
                       it.at > first.at && it.at < back;
            });
            greeted += std::ranges::count_if(plan.operations, [&](const Operation& it) {
                           return it.kind == OperationKind::read && it.node == first.node &&
                                  it.at > back && it.at < back + 500ms;
                       }) > 5;
        }
    }
    EXPECT_GT(steady, seeds / 10);
    EXPECT_GT(forgetful, seeds / 10);
    EXPECT_GT(quiet, seeds / 10);
    EXPECT_GT(again, seeds / 10);
    EXPECT_GT(long_ones, seeds / 10);
    EXPECT_GT(greeted, seeds / 10);
}

TEST(PlanDraw, FaultsFindTheLeaderAndTheBusy) {
    uint64_t leaders = 0, crowded = 0, dark = 0, upheavals = 0;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
        Plan plan = drawn(seed);
        std::erase_if(plan.faults, [](const Fault& it) { return it.ambush != 0; });
        const auto at_leaders = std::ranges::count(plan.faults, current_leader, &Fault::node);
        leaders += at_leaders * 2 > std::ssize(plan.faults) ? 1U : 0U;
        const Fault last = plan.faults.empty() ? Fault{} : plan.faults.back();
        dark += last.kind == FaultKind::power_all && last.at > plan.duration - 1ms ? 1U : 0U;
        for (const Fault& fault : plan.faults) {
            const auto is_near = [&](Duration at) {
                return at > fault.at - 60ms && at < fault.at + 60ms;
            };
            crowded += std::ranges::count_if(plan.operations, is_near, &Operation::at) > 10;
            upheavals +=
                fault.kind >= FaultKind::transfer_leadership &&
                std::ranges::any_of(plan.faults, [&](const Fault& it) {
                    return it.node == current_leader && it.at > fault.at && it.at < fault.at + 2s;
                });
        }
    }
    EXPECT_GT(leaders, seeds / 20);
    EXPECT_GT(crowded, seeds);
    EXPECT_GT(dark, seeds / 30);
    EXPECT_GT(upheavals, seeds / 4);
}

TEST(PlanDraw, EachPolicyHasItsStakesAndItsByzantineMembers) {
    std::map<std::string, uint64_t> policies, kinds;
    uint64_t unequal = 0, standbys = 0, strict = 0;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
        const auto plan = draw_plan({.engine = "bft", .nodes = 7, .seed = seed});
        ASSERT_TRUE(plan);
        EXPECT_FALSE(is_third_dishonest(*plan));
        EXPECT_TRUE(chain::validate_genesis(make_genesis(*plan))) << seed;
        ++policies[plan->policy];
        unequal += plan->weight_max > 1 ? 1U : 0U;
        standbys +=
            plan->has_stakes() && plan->committee_max < plan->nodes + plan->spares ? 1U : 0U;
        strict += plan->has_stakes() && plan->missed_per_mille < 1000 ? 1U : 0U;
        for (const Operation& it : plan->operations)
            if (is_about_stakes(it.kind)) ++kinds[std::string(to_string(it.kind))];
    }
    EXPECT_EQ(policies.size(), 3U);
    for (const auto& [policy, times] : policies) EXPECT_GT(times, seeds / 6) << policy;
    EXPECT_EQ(kinds.size(), 6U);
    EXPECT_GT(unequal, seeds / 6);
    EXPECT_GT(standbys, seeds / 20);
    EXPECT_GT(strict, seeds / 20);
    const auto wanted = draw_plan({.engine = "bft", .nodes = 4, .policy = "pos", .weight_max = 3});
    ASSERT_TRUE(wanted);
    EXPECT_EQ(wanted->policy, "pos");
    EXPECT_EQ(wanted->weight_max, 3U);
    EXPECT_FALSE(draw_plan({.engine = "bft", .policy = "raft"}));
    EXPECT_TRUE(draw_plan({.engine = "paxos"}));
}

// If the network is split for too long, both sides take their own chain for final.
TEST(PlanDraw, WhereWorkDecidesTheNetworkIsWholeNowAndThen) {
    uint64_t with_faults = 0, selfish = 0, unequal = 0;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
        const auto plan = draw_plan({.engine = "pow", .nodes = 5, .seed = seed, .duration = 10min});
        ASSERT_TRUE(plan);
        EXPECT_TRUE(chain::validate_genesis(make_genesis(*plan))) << seed;
        EXPECT_EQ(parse_plan(to_text(*plan)).value(), *plan) << seed;
        const Duration round = time_to_final(*plan) / 2;
        for (const Fault& it : plan->faults) {
            if (it.kind > FaultKind::bandwidth) continue;
            EXPECT_LE((it.at % round + it.duration) * 3, round * 2) << seed;
            ++with_faults;
        }
        selfish += plan->selfish_percent != 0 ? 1U : 0U;
        unequal += plan->power_max > 1 ? 1U : 0U;
    }
    EXPECT_GT(with_faults, seeds);
    EXPECT_GT(selfish, seeds / 10);
    EXPECT_GT(unequal, seeds / 10);
}

TEST(PlanDraw, SomeRunsHaveAWeakMachine) {
    size_t weak = 0;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
        std::map<NodeId, size_t> times;
        size_t all = 0;
        for (const Fault& fault : drawn(seed).faults) {
            if (fault.node == NodeId{} || fault.kind > FaultKind::clock_step) continue;
            ++times[fault.node];
            ++all;
        }
        weak += std::ranges::any_of(
            times, [&](const auto& it) { return all >= 20 && 2 * it.second > all; });
    }
    EXPECT_GT(weak, seeds / 10);
    EXPECT_LT(weak, seeds / 2);
}

TEST(World, ANodeCanDieWhileItRecovers) {
    Plan plan;
    plan.duration = 6s;
    plan.faults = {{.at = 1s, .kind = FaultKind::kill, .duration = 1s, .node = NodeId(2)},
                   {.at = 1500ms, .kind = FaultKind::kill_within, .node = NodeId(2), .amount = 2}};
    Recorder recorder;
    const Outcome outcome = run_plan(plan, {.recorder = &recorder});
    EXPECT_EQ(outcome.verdict, Verdict::held);
    ASSERT_EQ(recorder.faults.size(), 2U);
    EXPECT_EQ(recorder.faults[1].why_not, "");
    const auto ends = std::ranges::count_if(recorder.boots, [](const Recorder::Boot& boot) {
        return boot.node == NodeId(2) && boot.end == "killed";
    });
    EXPECT_EQ(ends, 2);
    EXPECT_TRUE(std::ranges::any_of(recorder.boots, [](const Recorder::Boot& boot) {
        return boot.node == NodeId(2) && boot.end == "killed" && boot.to == Duration(2s);
    })) << "as soon as it was back";
}

TEST(World, AFaultFindsWhoeverLeads) {
    Plan plan;
    plan.duration = 9s;
    plan.faults = {{.at = 3s, .kind = FaultKind::kill, .duration = 20s, .node = current_leader},
                   {.at = 6s, .kind = FaultKind::cut, .node = NodeId(1), .peer = current_leader}};
    for (const std::string_view engine : {"raft", "paxos"}) {
        plan.engine = engine;
        Recorder recorder;
        const Outcome outcome = run_plan(plan, {.recorder = &recorder});
        EXPECT_EQ(outcome.verdict, Verdict::held);
        EXPECT_GE(outcome.elections, 2U) << "another had to be elected";
        ASSERT_EQ(recorder.faults.size(), 2U);
        const NodeId first = recorder.faults[0].fault.node;
        EXPECT_TRUE(first >= NodeId(1) && first <= NodeId(3)) << "the story names it";
        EXPECT_NE(recorder.faults[1].fault.peer, first);
    }
}

TEST(World, AHealedNodeKeepsRunning) {
    Plan plan;
    plan.duration = 2s;
    plan.faults = {{.at = 1s, .kind = FaultKind::kill, .duration = 9s, .node = NodeId(2)},
                   {.at = 1500ms, .kind = FaultKind::kill_within, .node = NodeId(2), .amount = 2}};
    Recorder recorder;
    EXPECT_EQ(run_plan(plan, {.recorder = &recorder}).verdict, Verdict::held);
    const auto ends = std::ranges::count_if(recorder.boots, [](const Recorder::Boot& boot) {
        return boot.node == NodeId(2) && boot.end == "killed";
    });
    EXPECT_EQ(ends, 1);
}

TEST(World, AReplayBringsTheLastMessagesAgain) {
    const Plan plan;
    Schedule schedule;
    Network network(plan, schedule);
    Listener one(schedule), two(schedule);
    network.plug(NodeId(1), one);
    network.plug(NodeId(2), two);
    const auto play = [&] {
        while (const auto action = schedule.take()) action();
    };
    const Fault replay{.kind = FaultKind::replay, .duration = 1s, .node = NodeId(2), .amount = 2};
    EXPECT_FALSE(network.replay(replay)) << "nothing was ever said";
    for (int i = 0; i < 3; ++i) network.send(NodeId(1), NodeId(2), make_buffer({1}));
    play();
    ASSERT_EQ(two.received.size(), 3U);
    EXPECT_TRUE(network.replay(replay));
    play();
    EXPECT_GT(two.received.size(), 3U + 2 * 2);
    EXPECT_TRUE(one.received.empty());
    EXPECT_LE(two.received.back(), two.received[2] + 1s);
}

TEST(World, DelaysAreAllEqualWithoutJitter) {
    const auto steady = arrivals(0);
    EXPECT_EQ(steady, std::vector<Duration>(20, Duration(900)));
    const auto usual = arrivals(100);
    EXPECT_EQ(usual.size(), 20U);
    EXPECT_GT(std::set<Duration>(usual.begin(), usual.end()).size(), 10U);
}

}  // namespace
}  // namespace holdfast::sim
