// Progress during a fault, not only after it: a minority's disk hangs or is slow, or a member
// stops.
#include <algorithm>

#include <gtest/gtest.h>

#include "sim/run/world.h"

namespace holdfast::sim {
namespace {

constexpr Duration fault_begins = 3s, watch_ends = 7s;
constexpr NodeId victim{1};

/// What happened during the fault.
struct Service {
    bool was_leader = false;  ///< the victim, when the fault began
    Duration longest_gap{};   ///< between two receipts
    uint64_t leaders = 0;     ///< newly elected
};

class ServiceWatch final : public Checker {
  public:
    ServiceWatch(const RunView& stage, Service& service) : stage_(stage), service_(service) {}
    [[nodiscard]] std::string_view name() const override { return "service"; }

    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> /*effects*/) override {
        if (engine.leader() != node || stage_.now() >= watch_ends) return;
        const uint64_t view = engine.status().view;
        if (view <= view_) return;
        view_ = view;
        if (stage_.now() < fault_begins)
            service_.was_leader = node == victim;
        else
            ++service_.leaders;
    }
    void on_response(const Call& /*call*/, const CallResponse& response) override {
        if (response.at < fault_begins || last_ >= watch_ends) return;
        service_.longest_gap = std::max(service_.longest_gap, response.at - last_);
        last_ = response.at;
    }

  private:
    const RunView& stage_;
    Service& service_;
    uint64_t view_ = 0;
    Duration last_ = fault_begins;
};

/// Node 1 leads, and clients send a transfer to one of the others every 25 ms. Each fault lasts
/// beyond the time that is watched.
Service service_despite(const std::string& engine, uint64_t nodes, uint64_t seed,
                        const std::vector<Fault>& faults) {
    Plan plan{.engine = engine, .seed = seed, .nodes = nodes, .duration = watch_ends + 1s};
    plan.faults.push_back({.at = 2s, .kind = FaultKind::transfer_leadership, .node = victim});
    for (Fault fault : faults) {
        fault.at = fault_begins;
        fault.duration = plan.duration - fault_begins;
        plan.faults.push_back(fault);
    }
    uint64_t count = 0;
    for (Duration at = 2500ms; at < plan.duration; at += 25ms, ++count)
        plan.operations.push_back(
            {.at = at, .account = count % plan.accounts, .node = NodeId(2 + count % (nodes - 1))});
    Service service;
    const Outcome outcome = run_plan(plan, {.onlooker = [&](const RunView& stage) {
                                         return std::make_unique<ServiceWatch>(stage, service);
                                     }});
    for (const Violation& it : outcome.violations) ADD_FAILURE() << it.checker << ": " << it.what;
    EXPECT_GE(outcome.transfers_acknowledged, count);
    EXPECT_TRUE(service.was_leader || engine == "bft");
    return service;
}

Fault hung_disk(NodeId node) {
    return {.kind = FaultKind::stall,
            .node = node,
            .amount = static_cast<uint64_t>(env::Lane::journal)};
}

Fault slow_disk(NodeId node, uint64_t sync_ms_max) {
    return {.kind = FaultKind::disk_slow, .node = node, .amount = sync_ms_max};
}

/// With `raft` and `paxos`, one new leader takes over, sooner than any time-out would bring one.
void expect_one_quick_change(const Fault& fault) {
    for (const std::string engine : {"raft", "paxos"})
        for (const uint64_t nodes : {uint64_t{3}, uint64_t{5}}) {
            SCOPED_TRACE(engine + " of " + std::to_string(nodes));
            const Service service = service_despite(engine, nodes, nodes, {fault});
            EXPECT_LT(service.longest_gap, 150ms);
            EXPECT_EQ(service.leaders, 1U);
        }
}

TEST(SlowMembers, ALeaderWithAHungDiskHandsOver) {
    expect_one_quick_change(hung_disk(victim));
}

TEST(SlowMembers, ALeaderWithASlowDiskHandsOver) {
    expect_one_quick_change(slow_disk(victim, 1000));
}

TEST(SlowMembers, ALeaderThatStopsHandsOver) {
    expect_one_quick_change({.kind = FaultKind::stop, .node = victim});
}

// Now and then two followers split the vote, which costs a time-out. So the median counts.
TEST(SlowMembers, AKilledLeaderIsReplacedWhenItsConnectionsClose) {
    constexpr uint64_t seeds = 7;
    const Fault killed{.kind = FaultKind::kill, .node = victim};
    for (const std::string engine : {"raft", "paxos"}) {
        std::vector<Duration> gaps;
        for (uint64_t seed = 1; seed <= seeds; ++seed)
            gaps.push_back(service_despite(engine, 3, seed, {killed}).longest_gap);
        std::ranges::sort(gaps);
        EXPECT_LT(gaps[seeds / 2], 150ms) << engine;
    }
}

TEST(SlowMembers, LeadershipSettlesIfAllDisksAreSlow) {
    for (const std::string engine : {"raft", "paxos"}) {
        const Service service = service_despite(
            engine, 3, 1,
            {slow_disk(NodeId(1), 200), slow_disk(NodeId(2), 200), slow_disk(NodeId(3), 200)});
        EXPECT_LT(service.longest_gap, 1s) << engine;
        EXPECT_LE(service.leaders, 1U) << engine;
    }
}

// Each turn of that member may cost a time-out.
TEST(SlowMembers, ByzantineAgreementContinuesWithOneSlowOrStoppingMember) {
    for (const Fault& fault : {hung_disk(victim), slow_disk(victim, 1000),
                               Fault{.kind = FaultKind::stop, .node = victim}})
        EXPECT_LT(service_despite("bft", 4, 1, {fault}).longest_gap, 2s) << describe(fault);
}

// Each kill becomes a planned stop, and the disks of two leaders hang.
TEST(SlowMembers, HandingOverBreaksNoRuleAmongOtherFaults) {
    constexpr uint64_t seeds = 6;
    for (const std::string engine : {"raft", "paxos"})
        for (uint64_t seed = 1; seed <= seeds; ++seed) {
            auto plan = draw_plan({.engine = engine,
                                   .nodes = 3 + seed % 3,
                                   .seed = seed,
                                   .duration = 20s,
                                   .byzantine = std::nullopt,
                                   .policy = {},
                                   .weight_max = std::nullopt});
            ASSERT_TRUE(plan);
            for (Fault& fault : plan->faults)
                if (fault.kind == FaultKind::kill) fault.kind = FaultKind::stop;
            for (const Duration at : {4s, 12s}) {
                Fault& hang = plan->faults.emplace_back(hung_disk(current_leader));
                hang.at = at;
                hang.duration = 7s;
                plan->faults.push_back({.at = at + 2s,
                                        .kind = FaultKind::stop,
                                        .duration = 1s,
                                        .node = current_leader});
            }
            std::ranges::stable_sort(plan->faults, {}, &Fault::at);
            for (const Violation& it : run_plan(*plan).violations)
                ADD_FAILURE() << engine << ", seed " << seed << ": " << it.checker << ": "
                              << it.what;
        }
}

}  // namespace
}  // namespace holdfast::sim
