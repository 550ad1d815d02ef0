// Draws a plan by swarm testing: which classes of faults this run has (some faults hide others),
// their rates, each fault, and the operations of clients. Rare events should coincide. So some runs
// have one weak machine, or a leader that is hit again and again, and some faults are long, come in
// series, or come under load.
#include "sim/plan/plan_draw.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/sometimes.h"
#include "chain/genesis/genesis.h"
#include "sim/plan/draw.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t nodes_max = 40;
constexpr uint64_t load_max = 1000;
constexpr uint64_t small_pool_load = 50;  ///< the calls a second that a small pool is drawn for
constexpr uint64_t second_us = 1'000'000;

/// A run has a class of faults, or has it not.
enum Class : uint8_t { network, crash, disk, damage, clock, membership, class_count };
using Mask = std::array<bool, class_count>;

struct Profile {
    std::string_view name;
    bool drawn;  ///< the seed decides about each class; else exactly these
    Mask classes;
};
constexpr std::array<Profile, 9> profile_table{{
    {"swarm", true, {true, true, true, true, true, true}},
    {"none", false, {}},
    {"network", false, {true}},
    {"crash", false, {false, true}},
    {"disk", false, {false, true, true}},
    {"damage", false, {false, true, true, true}},
    {"clock", false, {false, false, false, false, true}},
    {"membership", false, {false, false, false, false, false, true}},
    {"all", false, {true, true, true, true, true, true}},
}};
static_assert(std::ranges::equal(profile_table, profiles, {}, &Profile::name));

/// One kind of fault: its class, how often it comes at most, how long it lasts, how strong it is.
struct Shape {
    FaultKind kind;
    Class of;
    uint64_t per_minute_max;  ///< the run's own rate is drawn below it
    uint64_t duration_mean_ms;
    uint64_t amount_low, amount_high;
};
constexpr std::array shapes{
    Shape{FaultKind::loss, network, 6, 4000, 10, 300},
    Shape{FaultKind::repeat, network, 6, 4000, 10, 500},
    Shape{FaultKind::delay, network, 6, 3000, 2000, 150'000},
    Shape{FaultKind::clog, network, 10, 1500, 0, 0},
    Shape{FaultKind::cut, network, 10, 3000, 0, 0},
    Shape{FaultKind::isolate, network, 8, 2000, 0, 0},
    Shape{FaultKind::deaf, network, 4, 3000, 0, 0},
    Shape{FaultKind::mute, network, 4, 3000, 0, 0},
    Shape{FaultKind::split, network, 8, 3000, 0, 0},
    Shape{FaultKind::bridge, network, 4, 3000, 0, 0},
    Shape{FaultKind::bandwidth, network, 3, 4000, 20, 2000},
    Shape{FaultKind::disconnect, network, 12, 0, 0, 0},
    Shape{FaultKind::replay, network, 3, 500, 10, 200},
    Shape{FaultKind::kill, crash, 10, 1500, 0, 0},
    Shape{FaultKind::power, crash, 10, 1500, 0, 0},
    Shape{FaultKind::power_all, crash, 2, 800, 0, 0},
    Shape{FaultKind::kill_within, crash, 16, 1000, 1, 40},
    Shape{FaultKind::pause, crash, 8, 1200, 0, 0},
    Shape{FaultKind::slow, crash, 4, 4000, 2, 50},
    Shape{FaultKind::disk_slow, disk, 6, 4000, 2, 200},
    Shape{FaultKind::disk_error, disk, 3, 1500, 0, 0},
    Shape{FaultKind::disk_full, disk, 2, 3000, 0, 0},
    Shape{FaultKind::bit_rot, damage, 4, 1500, 0, 0},
    Shape{FaultKind::misdirected, damage, 2, 1500, 0, 0},
    Shape{FaultKind::lose_journal, damage, 2, 1500, 0, 0},
    Shape{FaultKind::wipe, damage, 2, 2500, 0, 0},
    Shape{FaultKind::rot_piece, damage, 6, 0, 0, 0},
    Shape{FaultKind::lose_pieces, damage, 2, 0, 0, 0},
    Shape{FaultKind::drift, clock, 6, 10'000, 800, 1250},
    Shape{FaultKind::clock_step, clock, 6, 0, 999'970'000, 1'000'030'000},
    Shape{FaultKind::transfer_leadership, membership, 8, 0, 0, 0},
    Shape{FaultKind::add_member, membership, 5, 0, 0, 0},
    Shape{FaultKind::remove_member, membership, 5, 0, 0, 0},
};
static_assert(shapes.size() == static_cast<size_t>(FaultKind::hash_rate));

Mask draw_mask(const Profile& profile, Random& random) {
    if (!profile.drawn) return profile.classes;
    Mask mask = profile.classes;
    if (random.chance(5, 100)) return {};  // to measure liveness and speed without faults
    for (bool& on : mask) on = random.chance(1, 2);
    if (random.chance(10, 100)) mask[network] = false;
    if (random.chance(10, 100)) mask[disk] = mask[damage] = false;
    return mask;
}

/// Any set but none and all.
uint64_t draw_side(Random& random, uint64_t nodes) {
    return nodes < 2 ? 1 : random.between(1, (uint64_t{1} << nodes) - 2);
}

void aim(Fault& fault, const Plan& plan, NodeId weak, Random& random) {
    const uint64_t machines = plan.nodes + plan.spares;
    fault.node = NodeId(random.between(1, machines));
    const FaultKind kind = fault.kind;
    if (weak != NodeId{} && kind <= FaultKind::clock_step) fault.node = weak;
    if (kind == FaultKind::power_all || kind == FaultKind::split) fault.node = NodeId{};
    if (kind == FaultKind::split || kind == FaultKind::bridge)
        fault.amount = draw_side(random, machines);
    if (kind > FaultKind::cut) return;
    // Of links: all, all of one node, or one.
    if (kind != FaultKind::cut && random.chance(1, 3)) {
        fault.node = NodeId{};
    } else if (kind == FaultKind::cut || random.chance(1, 2)) {
        fault.peer = NodeId(random.between(1, machines));
        if (fault.peer == fault.node) fault.peer = NodeId{};
    }
}

/// Some nodes die again just after their restart, from the same cause, or during their recovery: so
/// they meet half-finished work.
void draw_series(Plan& plan, const Fault& first, const Mask& mask, Random random) {
    constexpr uint64_t early_effects = 12, remembered = 200, replay_duration_us = 500'000;
    constexpr uint64_t alone_us = 10 * second_us;
    if (!ends_the_process(first)) return;
    const Duration back_at = first.at + first.duration;
    if (mask[network] && first.node != NodeId{} && back_at < plan.duration && random.chance(1, 8)) {
        // It restarts, but reaches no other node.
        plan.faults.push_back({.at = back_at,
                               .kind = FaultKind::isolate,
                               .duration = from_us(random.below(alone_us)),
                               .node = first.node});
    }
    Fault again = first;
    const bool may_repeat = mask[network] && !plan.streams && first.node != NodeId{};
    if (may_repeat && random.chance(1, 2)) {
        // Messages to the previous boot are delivered again to this one.
        again.kind = FaultKind::replay;
        again.at += first.duration + from_us(random.below(replay_duration_us));
        again.duration = from_us(replay_duration_us);
        again.amount = random.between(10, remembered);
    } else if (!random.chance(1, 4)) {
        return;
    } else if (mask[crash] && random.chance(1, 2)) {
        again.kind = FaultKind::kill_within;
        again.at += from_us(random.below(1 + static_cast<uint64_t>(first.duration.count())));
        again.amount = random.between(0, early_effects);
        if (again.node == NodeId{}) again.node = NodeId(random.between(1, plan.nodes));
    } else {
        again.at += first.duration + from_us(random.below(3 * second_us));
    }
    if (again.at < plan.duration) plan.faults.push_back(again);
}

/// While members change, the leader may die or be cut off.
void draw_fault_during_change(Plan& plan, const Fault& change, const Mask& mask, Random random) {
    constexpr uint64_t soon_us = 2 * second_us, duration_us = 4 * second_us;
    constexpr std::array<FaultKind, 4> kinds{FaultKind::kill, FaultKind::power, FaultKind::isolate,
                                             FaultKind::mute};
    const FaultKind kind = kinds.at(random.below(kinds.size()));
    const bool is_change = change.kind >= FaultKind::transfer_leadership;
    if (!is_change || !mask[kind < FaultKind::kill ? network : crash] || !random.chance(1, 2))
        return;
    const Fault follow_up{.at = change.at + from_us(random.below(soon_us)),
                          .kind = kind,
                          .duration = from_us(random.below(duration_us)),
                          .node = current_leader};
    if (follow_up.at < plan.duration) plan.faults.push_back(follow_up);
}

/// The power fails everywhere at the last moment, and only the healed core restarts. The newest
/// change of members may be lost with the others.
void draw_final_power_cut(Plan& plan, const Mask& mask) {
    Random random = draw(plan.seed, "dark end");
    if (!mask[crash] || !random.chance(1, mask[membership] ? 3 : 8)) return;
    plan.faults.push_back(
        {.at = plan.duration - 1us, .kind = FaultKind::power_all, .duration = plan.duration});
    if (!mask[membership] || !random.chance(1, 2)) return;
    constexpr uint64_t just_before_us = 2 * second_us;
    plan.faults.push_back(
        {.at = plan.duration - from_us(random.between(1'000, just_before_us)),
         .kind = random.chance(2, 3) ? FaultKind::add_member : FaultKind::remove_member,
         .node = NodeId(random.between(1, plan.nodes + plan.spares))});
}

/// A node loses its journal in its first boot, so whatever counts boots starts from one again.
void draw_early_loss(Plan& plan, const Mask& mask) {
    constexpr uint64_t early_us = 5 * second_us;
    Random random = draw(plan.seed, "early loss");
    if (!mask[damage] || !random.chance(1, 6)) return;
    const Fault loss{.at = from_us(random.between(second_us / 2, early_us)),
                     .kind = FaultKind::lose_journal,
                     .duration = from_us(random.below(second_us)),
                     .node = NodeId(random.between(1, plan.nodes))};
    std::erase_if(plan.faults, [&](const Fault& it) {
        return it.at < loss.at && ends_the_process(it) && it.node == loss.node;
    });
    plan.faults.push_back(loss);
    draw_series(plan, loss, mask, random);
}

/// One machine is gone for the rest of the run: all other faults hit those that are left.
void draw_permanent_loss(Plan& plan, const Mask& mask, NodeId weak) {
    constexpr std::array<FaultKind, 6> kinds{FaultKind::kill, FaultKind::power, FaultKind::isolate,
                                             FaultKind::cut,  FaultKind::mute,  FaultKind::deaf};
    Random random = draw(plan.seed, "for good");
    const FaultKind kind = kinds.at(random.below(kinds.size()));
    const bool possible = mask[kind < FaultKind::kill ? network : crash];
    const bool wanted = random.chance(1, 4);
    if (!possible || !wanted) return;
    Fault fault{.at = time_below(random, plan.duration), .kind = kind, .duration = plan.duration};
    aim(fault, plan, weak, random);
    plan.faults.push_back(fault);
}

/// Until the end, one node hears another that does not hear it. So it must get what it missed while
/// it was away from elsewhere. No later fault ends that.
void draw_cut_off(Plan& plan, const Mask& mask) {
    constexpr uint64_t late_us = 10 * second_us, away_us = 3 * second_us;
    Random random = draw(plan.seed, "unheard");
    const auto duration = static_cast<uint64_t>(plan.duration.count());
    // A connection needs both directions: only bare messages get through in one.
    const bool wanted = random.chance(1, plan.streams ? 8 : 2);
    if (!mask[network] || plan.nodes < 2 || duration <= late_us || !wanted) return;
    const uint64_t node = random.between(1, plan.nodes);
    const uint64_t other = 1 + (node - 1 + random.between(1, plan.nodes - 1)) % plan.nodes;
    Fault away{.at = from_us(duration - random.between(away_us, late_us)),
               .kind = mask[crash] ? FaultKind::kill : FaultKind::isolate,
               .duration = from_us(random.below(away_us)),
               .node = NodeId(node)};
    Fault cut_off = away;
    cut_off.kind = FaultKind::cut;
    cut_off.peer = random.chance(1, 2) ? current_leader : NodeId(other);
    cut_off.duration = plan.duration;
    std::erase_if(plan.faults, [&](const Fault& it) { return it.at >= away.at; });
    plan.faults.push_back(away);
    plan.faults.push_back(cut_off);
    if (!mask[membership] || !random.chance(1, 2)) return;
    // The leader is removed, and does not hear all members that stay.
    plan.faults.push_back({.at = away.at + away.duration + from_us(random.below(2 * second_us)),
                           .kind = FaultKind::remove_member,
                           .node = current_leader});
}

/// A fault at a random time hardly ever hits a state that lasts for one effect or a millisecond. So
/// some faults wait at the coverage points of rare paths for the first node that passes.
void draw_faults_at_points(Plan& plan, const Mask& mask) {
    constexpr std::array<FaultKind, 4> kinds{FaultKind::kill_within, FaultKind::kill_within,
                                             FaultKind::disconnect, FaultKind::disk_slow};
    constexpr uint64_t effects_max = 12, slow_ms = 200, away_ms = 1000;
    for (const std::string& point : CoveragePoint::all()) {
        const std::string_view prefix = std::string_view(point).substr(0, point.find('.'));
        const bool is_of_others = chain::engine_kind_from(prefix).has_value() ||
                                  prefix == "group" || prefix == "sim" || prefix == "links";
        const bool is_ours =
            prefix == plan.engine || (prefix == "group" && plan.is_private_ledger());
        if (is_of_others && !is_ours) continue;
        Random random = draw(plan.seed, "ambush", name_hash(point));
        const FaultKind kind = kinds.at(random.below(kinds.size()));
        const bool possible = mask[kind == FaultKind::kill_within ? crash
                                   : kind == FaultKind::disk_slow ? disk
                                                                  : network];
        const Duration at = time_below(random, plan.duration);
        if (!possible || !random.chance(1, 6)) continue;
        Fault fault{.at = at, .kind = kind, .point = point};
        if (kind == FaultKind::kill_within) fault.amount = random.below(effects_max);
        if (kind == FaultKind::disk_slow) fault.amount = random.between(2, slow_ms);
        if (kind == FaultKind::disk_slow) fault.duration = std::chrono::milliseconds(away_ms);
        plan.faults.push_back(std::move(fault));
    }
}

void draw_faults(Plan& plan, const Mask& mask) {
    constexpr uint64_t long_outage = 8;
    Random luck = draw(plan.seed, "weak");
    NodeId weak = luck.chance(1, 3) ? NodeId(luck.between(1, plan.nodes)) : NodeId{};
    if (weak == NodeId{} && luck.chance(1, 2)) weak = current_leader;
    for (const Shape& shape : shapes) {
        if (!mask[shape.of]) continue;
        const auto number = static_cast<uint64_t>(shape.kind);
        Random random = draw(plan.seed, "faults", number);
        // Some runs have many of a kind, some few, some none.
        if (random.chance(1, 3)) continue;
        const uint64_t rate = random.between(1, shape.per_minute_max);
        const auto duration = static_cast<uint64_t>(plan.duration.count());
        const uint64_t count = (rate * duration + 60 * second_us - 1) / (60 * second_us);
        for (uint64_t i = 0; i < count; ++i) {
            Random one = draw(plan.seed, "fault", number, i);
            Random more = draw(plan.seed, "more", number, i);
            Fault fault{.at = time_below(one, plan.duration),
                        .kind = shape.kind,
                        .amount = one.between(shape.amount_low, shape.amount_high)};
            if (shape.duration_mean_ms != 0) {
                uint64_t ms = 1 + exponential(one, shape.duration_mean_ms);
                if (more.chance(1, 12)) ms *= long_outage;
                fault.duration = from_us(ms * 1000);
            }
            aim(fault, plan, more.chance(2, 3) ? weak : NodeId{}, one);
            plan.faults.push_back(fault);
            draw_series(plan, fault, mask, more);
            draw_fault_during_change(plan, fault, mask, draw(plan.seed, "upheaval", number, i));
        }
    }
    draw_permanent_loss(plan, mask, luck.chance(1, 3) ? weak : NodeId{});
    draw_cut_off(plan, mask);
    draw_final_power_cut(plan, mask);
    draw_early_loss(plan, mask);
    draw_faults_at_points(plan, mask);
    // Faults that follow others, or have a fixed distance from the end, may be outside the run.
    std::erase_if(plan.faults,
                  [&](const Fault& it) { return it.at < Duration{} || it.at >= plan.duration; });
    std::ranges::stable_sort(plan.faults, {}, &Fault::at);
}

/// Half of the ledgers that can do so continue another network. Half of those begin at an epoch's
/// end, or one block before or after it.
void draw_first_block(Plan& plan) {
    Random random = draw(plan.seed, "first block");
    if (plan.is_pow() || plan.is_private_ledger() || plan.has_stakes() || random.chance(1, 2))
        return;
    plan.first_block = random.between(1, uint64_t{1} << random.between(1, 40));
    if (random.chance(1, 2))
        plan.first_block =
            (plan.first_block / plan.epoch_blocks + 2) * plan.epoch_blocks + random.below(3) - 1;
}

/// Ledgers with older rules change to newer ones during other faults. One node that can be spared
/// may not know the new rules, and stops.
void draw_rules(Plan& plan, const Mask& mask) {
    Random random = draw(plan.seed, "rules");
    plan.rules = random.between(1, chain::final_rules.number);
    if (plan.first_block != 0) plan.rules = chain::final_rules.number;
    const bool is_quiet = std::ranges::none_of(mask, std::identity());
    if (plan.rules >= chain::final_rules.number || plan.is_pow() || is_quiet || random.chance(1, 3))
        return;
    plan.faults.push_back(
        {.at = time_below(random, plan.duration), .kind = FaultKind::adopt_rules});
    std::ranges::stable_sort(plan.faults, {}, &Fault::at);
    // If members change, those that are left might all be old.
    const uint64_t spare = plan.engine == "bft" ? 4 : 3;
    if (plan.rules != 1 || mask[membership] || plan.byzantine != 0 || plan.has_stakes() ||
        plan.weight_max != 1 || plan.nodes < spare || !random.chance(1, 2))
        return;
    plan.old = uint64_t{1} << random.below(plan.nodes);
}

/// Votes for other parameters, also while the rules do not allow them yet.
void draw_parameters(Plan& plan, const Mask& mask) {
    Random random = draw(plan.seed, "parameters");
    if (plan.is_pow() || std::ranges::none_of(mask, std::identity()) || random.chance(1, 2)) return;
    for (uint64_t left = random.between(1, 3); left > 0; --left)
        plan.faults.push_back(
            {.at = time_below(random, plan.duration), .kind = FaultKind::change_parameters});
    std::ranges::stable_sort(plan.faults, {}, &Fault::at);
}

/// One member changes its keys, or all at once; some change them twice.
void draw_other_keys(Plan& plan, const Mask& mask) {
    constexpr uint64_t first_rules = 4, together_us = 2 * second_us;
    Random random = draw(plan.seed, "other keys");
    const bool is_quiet = std::ranges::none_of(mask, std::identity());
    if (plan.rules < first_rules || plan.is_pow() || is_quiet || !random.chance(1, 3)) return;
    const auto duration = static_cast<uint64_t>(plan.duration.count());
    const uint64_t from = random.below(duration);
    const bool is_all = random.chance(1, 2);
    const uint64_t one = random.between(1, plan.nodes);
    for (uint64_t id = 1; id <= plan.nodes; ++id) {
        for (uint64_t left = random.between(1, 2); left > 0 && (is_all || id == one); --left)
            plan.faults.push_back(
                {.at = from_us(std::min(from + random.below(together_us), duration - 1)),
                 .kind = FaultKind::change_keys,
                 .node = NodeId(id)});
    }
    std::ranges::stable_sort(plan.faults, {}, &Fault::at);
}

/// Sizes and speeds for the whole run. Small ones reach code that large ones never do.
void draw_constants(Plan& plan, const Mask& mask) {
    Random random = draw(plan.seed, "constants");
    plan.streams = random.chance(1, 2);
    plan.accounts = random.between(2, 12);
    plan.segment_bytes = random.chance(1, 2) ? random.between(2'000, 60'000) : 32 << 20;
    plan.log_bytes_retained = random.chance(1, 2) ? random.between(500, 20'000) : 1 << 20;
    // Blocks that a lagging node needs may be deleted: then it takes a snapshot.
    plan.blocks_kept = random.chance(1, 3) ? random.between(64, 200) : 0;
    plan.delay_us = random.chance(1, 4) ? random.between(2'000, 30'000) : random.between(50, 2'000);
    plan.sync_us = random.chance(1, 4) ? random.between(2'000, 20'000) : random.between(50, 2'000);
    plan.spares = mask[membership] ? random.between(1, 2) : 0;
    if (!plan.is_pow()) plan.reporters = (uint64_t{1} << (plan.nodes + plan.spares)) - 1;
    plan.outbid_percent = random.chance(1, 2) ? random.between(10, 60) : 0;
    plan.calls_percent = draw(plan.seed, "contracts").between(5, 50);
    // Rarely, but then for a whole run: equal delays, so that no accident breaks a tie, and nodes
    // that keep almost nothing for nodes that are behind.
    Random extreme = draw(plan.seed, "extremes");
    if (extreme.chance(1, 5)) plan.jitter_percent = 0;
    const bool is_poor = extreme.chance(1, 8);
    if (is_poor || extreme.chance(1, 8)) plan.log_bytes_retained = extreme.between(0, 500);
    if (is_poor || extreme.chance(1, 8)) plan.blocks_kept = extreme.between(8, 64);
    // Then a restarted node stays far behind for long, although it votes.
    if (extreme.chance(1, 5)) plan.execute_us = extreme.between(5'000, 25'000);
}

}  // namespace

Result<Plan> draw_plan(const PlanOptions& options) {
    const auto profile = std::ranges::find(profile_table, options.profile, &Profile::name);
    if (profile == profile_table.end()) return fail(errc::unknown_profile, options.profile);
    if (!chain::engine_kind_from(options.engine))
        return fail(errc::bad_options, "engine " + options.engine + " is not there");
    if (!options.policy.empty() && !chain::policy_from(options.policy))
        return fail(errc::bad_options, "policy " + options.policy + " is not there");
    if (options.weight_max == 0 || options.weight_max > uint64_t{1'000'000})
        return fail(errc::bad_options, "weights are 1 to 1000000");
    if (options.nodes == 0 || options.nodes > nodes_max)
        return fail(errc::bad_options, fmt::format("nodes must be 1 to {}", nodes_max));
    if (options.load_per_second == 0 || options.load_per_second > load_max)
        return fail(errc::bad_options, "load must be 1 to 1000 a second");
    if (options.duration < Duration(1s) || options.duration > Duration(24h))
        return fail(errc::bad_options, "a run lasts from a second to a day");

    Plan plan;
    plan.engine = options.engine;
    plan.profile = options.profile;
    plan.seed = options.seed;
    plan.nodes = options.nodes;
    plan.duration = options.duration;
    Random random = draw(plan.seed, "mask");
    const Mask mask = draw_mask(*profile, random);
    draw_constants(plan, mask);
    const bool may_lie = options.byzantine || profile->drawn || options.profile == "all";
    if (plan.engine == "bft") draw_bft(plan, options, may_lie);
    if (plan.is_pow()) draw_pow(plan);
    draw_faults(plan, mask);
    if (options.may_move_in) draw_first_block(plan);
    draw_rules(plan, mask);
    draw_parameters(plan, mask);
    draw_other_keys(plan, mask);
    draw_archive(plan);
    draw_capacities(plan);
    if (plan.is_pow()) fit_to_pow(plan);
    draw_load(plan, options.load_per_second);
    if (mask[crash]) {
        draw_late_newcomers(plan);
        draw_upgrade(plan);
        std::ranges::stable_sort(plan.faults, {}, &Fault::at);
        std::ranges::stable_sort(plan.operations, {}, &Operation::at);
    }
    if (plan.engine == "bft") {
        draw_stake_operations(plan);
        draw_devices(plan);
    }
    if (plan.is_private_ledger() || std::ranges::none_of(mask, std::identity())) return plan;
    const auto has = [&](Class one) { return profile->drawn || mask[one]; };
    const AllowedFaults allowed{has(network), mask[crash], has(disk),
                                mask[damage], has(clock),  mask[membership]};
    draw_habits(plan, allowed);
    // A pool that is too small for the load would look like a ledger that has stalled.
    plan.pool_transactions *= std::max<uint64_t>(1, options.load_per_second / small_pool_load);
    draw_ambushes(plan, allowed);
    return plan;
}

}  // namespace holdfast::sim
