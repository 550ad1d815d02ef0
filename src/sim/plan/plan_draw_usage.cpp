// Draws how a ledger is used: the load from clients, their habits, and the capacity for old blocks.
#include <algorithm>
#include <array>

#include "chain/rule_set.h"
#include "sim/plan/draw.h"
#include "sim/plan/plan_draw.h"

namespace holdfast::sim {
namespace {

// The load from clients: a rate, bursts, and crowds around some faults.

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

// What a young, small and tidy ledger never shows. Each habit has a draw of its own.

namespace {

constexpr uint64_t day_ms = 24 * 3'600'000;

// Half of these ledgers keep so few blocks that a node needs a snapshot after a short absence.
void draw_portions(Plan& plan) {
    Random random = draw(plan.seed, "portions");
    if (!random.chance(1, 3)) return;
    plan.portions = random.between(1, 4);
    if (random.chance(1, 3)) plan.pool_transactions = random.between(48, 128);
    if (plan.is_pow() || plan.old != 0 || plan.block_bytes_kept != 0 || random.chance(1, 3)) return;
    plan.blocks_kept = random.between(8, 32);
    plan.log_bytes_retained = random.below(2'000);
}

// During the run, a count of milliseconds since the machine started, or of seconds since 1970,
// passes 31 or 32 bits.
void draw_age(Plan& plan) {
    constexpr uint64_t genesis_s = 1'700'000'000, bits_31 = uint64_t{1} << 31;
    constexpr std::array edges_ms{bits_31, 2 * bits_31, (bits_31 - genesis_s) * 1000,
                                  (2 * bits_31 - genesis_s) * 1000};
    Random random = draw(plan.seed, "age");
    if (plan.is_pow() || !random.chance(1, 4)) return;
    const uint64_t edge_ms = edges_ms.at(random.below(edges_ms.size()));
    plan.age_ms = edge_ms - random.below(static_cast<uint64_t>(plan.duration / 1ms));
}

// Everything that expires does so at once. With stakes, an absence would rightly cost the seat.
void draw_leaps(Plan& plan) {
    constexpr std::array<uint64_t, 4> most_ms{120'000, 3'600'000, 2 * day_ms, 60 * day_ms};
    Random random = draw(plan.seed, "leaps");
    if (plan.is_pow() || plan.has_stakes() || !random.chance(1, 4)) return;
    for (uint64_t left = random.between(1, 4); left > 0; --left) {
        const uint64_t most = most_ms.at(random.below(most_ms.size()));
        const uint64_t at_ms = random.below(static_cast<uint64_t>(plan.duration / 1ms));
        plan.faults.push_back({.at = std::chrono::milliseconds(at_ms),
                               .kind = FaultKind::leap,
                               .amount = random.between(most / 4, most)});
    }
    std::ranges::stable_sort(plan.faults, {}, &Fault::at);
}

}  // namespace

void draw_habits(Plan& plan, const AllowedFaults& allowed) {
    draw_portions(plan);
    draw_age(plan);
    if (allowed.clock) draw_leaps(plan);
    if (Random random = draw(plan.seed, "operators"); plan.nodes > 1 && random.chance(1, 4))
        plan.operators = random.between(1, plan.nodes - 1);
    if (Random random = draw(plan.seed, "slate");
        chain::RuleSet{plan.rules}.runs_contracts() && random.chance(2, 3))
        plan.slate_percent = random.between(5, 30);
    if (chain::RuleSet{plan.rules}.has_named_transactions())
        plan.names_percent = draw(plan.seed, "names").between(20, 80);
    if (Random random = draw(plan.seed, "patient");
        plan.is_pow() && plan.pool_transactions == 0 && random.chance(2, 3))
        plan.no_resend_percent = random.between(50, 100);
    if (Random random = draw(plan.seed, "more lies"); plan.byzantine != 0 && random.chance(1, 2))
        plan.more_lies = random.between(1, 3);
}

void fit_to_company(Plan& plan) {
    plan.age_ms = plan.pool_transactions = 0;
    // Calls carry proofs of some kilobytes. The smallest windows could not pass on a pool of them.
    plan.portions *= 8;
    std::erase_if(plan.faults, [](const Fault& it) { return it.kind == FaultKind::leap; });
}

// Old blocks, and capacity for them: operators take it away from every member, or from all but one,
// and give it back later. If one member keeps its capacity, it is cut off for longer than the
// ledger waits.

namespace {

constexpr uint64_t rules_with_archive = 4, members_with_archive = 4;
constexpr uint64_t capacity_second_us = 1'000'000, capacity_usual = 1'000;

Fault capacity_fault(uint64_t id, uint64_t at_us, uint64_t gigabytes) {
    return {
        .at = from_us(at_us), .kind = FaultKind::capacity, .node = NodeId(id), .amount = gigabytes};
}

}  // namespace

void draw_archive(Plan& plan) {
    Random random = draw(plan.seed, "archive");
    if (plan.is_pow() || !random.chance(2, 3)) return;
    plan.archive_range_bytes = random.between(8'000, 40'000);
    if (random.chance(3, 4)) plan.blocks_kept = 0;  // a node that deletes blocks seals none
    if (random.chance(3, 4))
        plan.block_bytes_kept = plan.archive_range_bytes * random.between(1, 4);
}

void draw_capacities(Plan& plan) {
    Random random = draw(plan.seed, "rooms");
    const bool has_archive = plan.archive_range_bytes != 0 && plan.rules >= rules_with_archive;
    const auto duration = static_cast<uint64_t>(plan.duration.count());
    if (!has_archive || plan.nodes < members_with_archive || duration < 4 * capacity_second_us ||
        !random.chance(1, 2))
        return;
    const uint64_t from = random.below(duration / 2),
                   back = random.between(duration / 2, duration - 1);
    const uint64_t spread = random.chance(1, 2) ? 0 : random.below(duration / 4);
    const bool is_any = random.chance(1, 4), comes_back = random.chance(3, 4);
    const uint64_t last_one = random.chance(1, 2) ? random.between(1, plan.nodes) : 0;
    for (uint64_t id = 1; id <= plan.nodes; ++id) {
        const uint64_t gigabytes = is_any ? random.below(2 * capacity_usual) : 0;
        const uint64_t after = spread == 0 ? 0 : random.below(spread);
        if (id == last_one) continue;
        plan.faults.push_back(capacity_fault(id, from + after, gigabytes));
        if (comes_back) plan.faults.push_back(capacity_fault(id, back, capacity_usual));
    }
    if (last_one != 0)
        plan.faults.push_back(
            {.at = from_us(from + spread),
             .kind = FaultKind::isolate,
             .duration = from_us(random.between(10 * capacity_second_us, 60 * capacity_second_us)),
             .node = NodeId(last_one)});
    std::ranges::stable_sort(plan.faults, {}, &Fault::at);
}

}  // namespace holdfast::sim
