// The load from clients: a rate, bursts, and crowds around some faults.
#include <algorithm>

#include "sim/plan/draw.h"
#include "sim/plan/plan_draw.h"

namespace holdfast::sim {
namespace {

/// Some clients wait for a node to restart, and ask it before it has recovered.
void draw_reads_after_restarts(Plan& plan) {
    constexpr uint64_t requested = 12;
    for (size_t i = 0; i < plan.faults.size(); ++i) {
        const Fault& fault = plan.faults[i];
        Random random = draw(plan.seed, "greeting", i);
        const bool is_one = fault.node != NodeId{} && fault.node != current_leader;
        const bool greeted = ends_the_process(fault) && is_one && random.chance(1, 2);
        Duration at = fault.at + fault.duration;
        for (uint64_t n = 0; greeted && n < requested; ++n) {
            at += from_us(random.between(1'000, 100'000));
            if (at >= plan.duration) break;
            plan.operations.push_back({.at = at,
                                       .kind = OperationKind::read,
                                       .account = random.below(plan.accounts),
                                       .node = fault.node});
        }
    }
    std::ranges::stable_sort(plan.operations, {}, &Operation::at);
}

/// Some faults come under load: a leader that dies then leaves much work half done.
void draw_load_near_faults(Plan& plan) {
    constexpr uint64_t crowd_max = 20, window_us = 100'000;
    for (size_t i = 0; i < plan.faults.size(); ++i) {
        const Fault& fault = plan.faults[i];
        Random random = draw(plan.seed, "crowd", i);
        const uint64_t percent = fault.node == current_leader ? 25 : 8;
        if (fault.kind > FaultKind::pause || !random.chance(percent, 100)) continue;
        for (uint64_t n = random.between(5, crowd_max); n > 0; --n) {
            const Duration at =
                fault.at + from_us(random.below(window_us)) - Duration(window_us / 2);
            if (at < Duration{} || at >= plan.duration) continue;
            plan.operations.push_back({.at = at,
                                       .kind = OperationKind::transfer,
                                       .account = random.below(plan.accounts),
                                       .node = NodeId(random.between(1, plan.nodes))});
        }
    }
    std::ranges::stable_sort(plan.operations, {}, &Operation::at);
}

void draw_operations(Plan& plan, uint64_t per_second) {
    Random shape = draw(plan.seed, "load");
    Random pace = draw(plan.seed, "pace");
    // In quiet runs little happens between two faults.
    if (pace.chance(1, 4)) per_second = std::max<uint64_t>(1, per_second / pace.between(4, 10));
    const uint64_t conflicts = shape.chance(1, 2) ? shape.below(20) : 0;  // percent
    const uint64_t reads = shape.between(5, 40);
    // In some runs, requests come in bursts: pools fill, payloads grow.
    uint64_t burst = shape.chance(1, 3) ? shape.between(5, 30) : 1;
    if (burst > 1 && pace.chance(1, 4)) burst *= 5;
    // At once, or closely after each other.
    const uint64_t spacing = pace.chance(1, 2) ? pace.between(1'000, 20'000) : 0;
    const uint64_t mean = burst * 1'000'000 / per_second;
    const uint64_t excesses = shape.chance(1, 3) ? shape.between(1, 5) : 0;  // percent
    const auto duration = static_cast<uint64_t>(plan.duration.count());
    uint64_t at = 0;
    for (uint64_t i = 0;; ++i) {
        Random one = draw(plan.seed, "operation", i);
        if (i % burst == 0)
            at += 1 + exponential(one, mean);
        else if (spacing != 0)
            at += draw(plan.seed, "spacing", i).below(2 * spacing);
        if (at >= duration) break;
        const uint64_t roll = one.below(100);
        plan.operations.push_back({.at = from_us(at),
                                   .kind = roll < reads               ? OperationKind::read
                                           : roll < reads + conflicts ? OperationKind::conflict
                                           : roll >= 100 - excesses   ? OperationKind::excess
                                                                      : OperationKind::transfer,
                                   .account = one.below(plan.accounts),
                                   .node = NodeId(one.between(1, plan.nodes))});
    }
}

}  // namespace

void draw_load(Plan& plan, uint64_t per_second) {
    draw_operations(plan, per_second);
    draw_reads_after_restarts(plan);
    draw_load_near_faults(plan);
}

}  // namespace holdfast::sim
