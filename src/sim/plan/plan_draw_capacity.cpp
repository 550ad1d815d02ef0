// Old blocks, and capacity for them: operators take it away from every member, or from all but one,
// and give it back later. If one member keeps its capacity, it is cut off for longer than the
// ledger waits.
#include <algorithm>

#include "sim/plan/draw.h"
#include "sim/plan/plan_draw.h"

namespace holdfast::sim {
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
