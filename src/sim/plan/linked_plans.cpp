// Draws each ledger's plan as if it were alone, with the newest rules.
#include "sim/plan/linked_plans.h"

#include <algorithm>
#include <array>

#include "base/check.h"
#include "chain/rule_set.h"
#include "sim/plan/draw.h"
#include "sim/plan/plan_draw.h"
#include "sim/plan/private_plans.h"

namespace holdfast::sim {
namespace {

/// All nodes get their stores back from an old backup at once. Their journals reach back that far.
void restore_all(Plan& plan, Random& random) {
    const auto duration = static_cast<uint64_t>(plan.duration / 1ms);
    const uint64_t at = random.between(duration / 4, duration);
    plan.log_bytes_retained = plan.segment_bytes = 32 << 20;
    plan.blocks_kept = plan.block_bytes_kept = 0;
    plan.faults.push_back({.at = std::chrono::milliseconds(at),
                           .kind = FaultKind::restore,
                           .duration = std::chrono::milliseconds(random.between(1, 3'000)),
                           .node = {},
                           .peer = {},
                           .amount = random.between(1, at)});
    std::ranges::stable_sort(plan.faults, {}, &Fault::at);
}

enum class Guest : uint8_t { none, work, private_ledger };

Guest guest_of(const PlanOptions& options, uint64_t ledgers) {
    const bool is_plain =
        ledgers < 2 || options.profile == "none" || has_disaster(mix(options.seed, 0));
    return is_plain ? Guest::none : static_cast<Guest>(draw(options.seed, "guest").below(3));
}

}  // namespace

bool has_disaster(uint64_t first_seed) {
    return draw(first_seed, "disaster").chance(1, 2);
}

Result<std::vector<Plan>> draw_linked_plans(const PlanOptions& options, uint64_t ledgers) {
    CHECK(ledgers >= 1 && ledgers <= linked_ledgers_max, "sim: each ledger has an engine");
    constexpr std::array<std::string_view, linked_ledgers_max> engines{"raft", "bft", "paxos"};
    constexpr uint64_t nodes_max = 5;
    const Guest guest = guest_of(options, ledgers);
    const bool has_private = guest == Guest::private_ledger;
    std::vector<Plan> plans;
    for (uint64_t i = 0; i < ledgers - (has_private ? 1 : 0); ++i) {
        PlanOptions one = options;
        one.may_move_in = false;
        const bool mines = guest == Guest::work && i + 1 == ledgers;
        one.engine = mines ? "pow" : engines.at((options.seed + i) % engines.size());
        one.seed = mix(options.seed, i);
        const uint64_t nodes_min = one.engine == "bft" ? 4 : 3;
        one.nodes = draw(options.seed, "linked", i).between(nodes_min, nodes_max);
        auto plan = TRY(has_private && i == 0 ? draw_shared_plan(one, 1) : draw_plan(one));
        if (mines) hasten_pow(plan);
        fit_to_company(plan);
        plan.rules = chain::newest_rules.number;
        plan.old = 0;
        std::erase_if(plan.faults,
                      [](const Fault& it) { return it.kind == FaultKind::adopt_rules; });
        plans.push_back(std::move(plan));
    }
    Random random = draw(options.seed, "restore");
    if (options.profile != "none" && guest == Guest::none && random.chance(1, 2))
        restore_all(plans[random.below(ledgers)], random);
    return plans;
}

}  // namespace holdfast::sim
