// Parts of drawing a plan: those for a single engine, and what clients do.
#pragma once

#include "sim/plan/plan.h"

namespace holdfast::sim {

/// Whether the fault ends the process. The node restarts after the fault's duration, or soon.
inline bool ends_the_process(const Fault& fault) {
    return (fault.kind >= FaultKind::kill && fault.kind <= FaultKind::kill_within) ||
           fault.kind == FaultKind::lose_journal || fault.kind == FaultKind::wipe;
}

/// The requests of clients. Some go to nodes that have just restarted, some come with a fault.
void draw_load(Plan& plan, uint64_t per_second);

/// Epochs, timers, weights, dishonest members, the policy, and its rewards and penalties.
void draw_bft(Plan& plan, const PlanOptions& options, bool may_lie);
/// With stakes: newcomers whose nodes start late or never, and an upgrade, in which each member is
/// restarted for some seconds, one after the other.
void draw_late_newcomers(Plan& plan);
void draw_upgrade(Plan& plan);
/// What operators and holders do with their stakes, and accusations without proof.
void draw_stake_operations(Plan& plan);

/// Members whose voting keys are in devices, which hang for some seconds now and then.
void draw_devices(Plan& plan);

/// Nodes delete old blocks early, or not at all.
void draw_archive(Plan& plan);
/// The capacity for old blocks that operators report for their members: any amount, also none.
void draw_capacities(Plan& plan);

/// The time between blocks, the depth of finality, and shares of the mining power.
void draw_pow(Plan& plan);
/// Removes or shortens faults that proof of work does not withstand.
void fit_to_pow(Plan& plan);
/// Finality within seconds, for links, and only the faults that so small a depth withstands.
void hasten_pow(Plan& plan);

/// The classes of faults that ambushes and habits may use.
struct AllowedFaults {
    bool network = false, crash = false, disk = false, damage = false, clock = false,
         membership = false;
};
/// Chains of faults, each aimed at a moment that the one before has brought about.
void draw_ambushes(Plan& plan, const AllowedFaults& allowed);
/// Small portions, old clocks, shared operators, more lies, and things that happen a second time.
void draw_habits(Plan& plan, const AllowedFaults& allowed);
/// For a ledger that others depend on: its clocks show their time, and its pools take their calls.
void fit_to_company(Plan& plan);

}  // namespace holdfast::sim
