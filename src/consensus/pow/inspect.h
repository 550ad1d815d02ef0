// Looks into the engine for tests and the simulator: its messages as text, and its state.
#pragma once

#include <string>
#include <vector>

#include "consensus/pow/messages.h"
#include "consensus/pow/pow.h"

namespace holdfast::pow {

// Messages and records as text.

/// One line for people: scripts, logs, the simulator. Never parsed.
std::string describe(const Header& header);
std::string describe_message(ByteView bytes);
std::string describe_record(ByteView bytes);

/// What must hold after every step of a proof-of-work engine: for tests and the simulator, never
/// for production decisions.
/// Describes each rule of a single node that `engine` breaks; it must come from pow::restore.
std::vector<std::string> broken_invariants(const consensus::Engine& engine);

}  // namespace holdfast::pow
