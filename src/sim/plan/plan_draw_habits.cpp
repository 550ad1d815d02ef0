// What a young, small and tidy ledger never shows. Each habit has a draw of its own.
#include <algorithm>
#include <array>

#include "chain/rule_set.h"
#include "sim/plan/draw.h"
#include "sim/plan/plan_draw.h"

namespace holdfast::sim {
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

}  // namespace holdfast::sim
