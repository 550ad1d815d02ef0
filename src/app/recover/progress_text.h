// What `holdfast recover` prints while it waits: who must act, and the plan.
#pragma once

#include <string>

#include "node/recover/progress.h"

namespace holdfast::app {

/// What the command waits for, and a line for each source. Empty if there is nothing to wait for.
std::string progress_text(const node::RecoveryProgress& progress, chain::QuorumRule rule);

/// The plan, and what it would lose. `progress` must have a plan.
std::string plan_text(const node::RecoveryProgress& progress);

/// The command for an operator whose key is not on a member's machine.
std::string approve_command(const chain::Recovery& recovery);
/// Whether the text is exactly of the form that chain::Recovery::text gives.
bool is_recovery_text(std::string_view text);

}  // namespace holdfast::app
