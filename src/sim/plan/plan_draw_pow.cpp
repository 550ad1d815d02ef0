// Plans for proof of work: the time between blocks, the depth of finality, shares of the mining
// power, and a network that is whole often enough for final blocks to be safe.
#include <algorithm>

#include "sim/plan/draw.h"
#include "sim/plan/fixture.h"
#include "sim/plan/plan_draw.h"

namespace holdfast::sim {
namespace {

bool is_of_the_network(const Fault& fault) {
    return fault.kind <= FaultKind::bandwidth;
}

/// If the network is split for `final_depth` blocks, each side takes its own chain for final, which
/// breaks no rule. So the network is whole for a while, twice in such a time.
void limit_network_faults(Plan& plan) {
    const int64_t round = time_to_final(plan).count() / 2;
    const int64_t faulty_us = round * 3 / 5;
    std::erase_if(plan.faults, [&](Fault& fault) {
        if (!is_of_the_network(fault)) return false;
        const int64_t left = faulty_us - fault.at.count() % round;
        fault.duration = std::min(fault.duration, Duration(left));
        return left <= 0;
    });
}

/// A clock that is behind is as bad as a cut, so wrong clocks are soon corrected.
void limit_clock_faults(Plan& plan) {
    for (size_t i = 0; i < plan.faults.size(); ++i) {
        Fault& fault = plan.faults[i];
        const uint64_t most = static_cast<uint64_t>(time_to_final(plan).count()) / 4;
        if (fault.kind == FaultKind::clock_step)
            fault.duration = from_us(draw(plan.seed, "set right", i).between(1, most));
        if (fault.kind == FaultKind::drift)
            fault.duration = std::min(fault.duration, from_us(most));
    }
}

/// All miners pause until blocks are easy, from the start or in the middle, as overnight. Then they
/// return, or one of them with much power, and find blocks faster than news of them spreads. A node
/// that cannot follow the others would soon take its own chain for final. So the network is slow,
/// but whole, and no node is delayed.
void draw_standstill(Plan& plan) {
    Random random = draw(plan.seed, "standstill");
    if (plan.faults.empty() || !random.chance(1, 3)) return;
    constexpr uint64_t slow_us_min = 10'000, slow_us_max = 50'000, usual = 1'000;
    constexpr uint64_t depth_min = 20, final_us = 40'000'000;
    plan.selfish_percent = 0;
    // So that the pause skips many times as many blocks as finality needs.
    plan.final_depth = std::max(depth_min, final_us / plan.interval_us);
    plan.half_life_us = plan.interval_us * random.between(4, 12);
    plan.delay_us = random.between(slow_us_min, slow_us_max);
    std::erase_if(plan.faults, [](const Fault& fault) {
        return is_of_the_network(fault) || fault.kind == FaultKind::clock_step ||
               fault.kind == FaultKind::pause || fault.kind == FaultKind::slow ||
               fault.kind == FaultKind::disk_slow;
    });
    const auto duration = static_cast<uint64_t>(plan.duration.count());
    const uint64_t still = random.between(duration / 4, duration / 2);
    const uint64_t from = random.chance(1, 2) ? 0 : random.below(duration / 4);
    const auto rate = [&](uint64_t at, uint64_t for_us, NodeId node, uint64_t per_mille) {
        plan.faults.push_back({.at = from_us(at),
                               .kind = FaultKind::hash_rate,
                               .duration = from_us(for_us),
                               .node = node,
                               .amount = per_mille});
    };
    rate(from, still, {}, 1);
    const NodeId strong(random.chance(1, 2) ? random.between(1, plan.nodes) : 0);
    rate(from + still + 1, duration, strong, usual * random.between(5, 60));
    std::ranges::stable_sort(plan.faults, {}, &Fault::at);
}

}  // namespace

void draw_pow(Plan& plan) {
    Random random = draw(plan.seed, "pow");
    constexpr uint64_t second_us = 1'000'000;
    plan.interval_us = random.between(1, 4) * second_us / 2;
    plan.final_depth = std::max<uint64_t>(20, 80 * second_us / plan.interval_us);
    plan.half_life_us = plan.interval_us * random.between(20, 100);
    plan.power_max = random.chance(1, 2) ? random.between(2, 10) : 1;
    // A miner with so little power undoes no final block, even if many others are down.
    constexpr uint64_t selfish_max = 20;
    if (plan.power_max == 1 && plan.nodes > 3 && random.chance(1, 2))
        plan.selfish_percent = random.between(5, selfish_max);
    plan.spares = 0;  // nodes come and go without being members
    if (plan.blocks_kept != 0) plan.blocks_kept += plan.final_depth;
}

void hasten_pow(Plan& plan) {
    plan.interval_us = 400'000;
    plan.final_depth = 20;
    plan.half_life_us = 100 * plan.interval_us;
    plan.selfish_percent = 0;
    plan.blocks_kept = 0;  // other ledgers need all headers
    plan.execute_us = std::min<uint64_t>(plan.execute_us, 5'000);
    std::erase_if(plan.faults, [](const Fault& it) {
        return it.kind == FaultKind::hash_rate || it.kind == FaultKind::slow ||
               it.kind == FaultKind::clock_step || it.kind == FaultKind::disk_slow ||
               it.kind == FaultKind::stall;
    });
    limit_network_faults(plan);
    limit_clock_faults(plan);
}

void fit_to_pow(Plan& plan) {
    limit_network_faults(plan);
    limit_clock_faults(plan);
    draw_standstill(plan);
}

}  // namespace holdfast::sim
