// Looks into the engine for tests and the simulator: its messages as text, and its state.
#pragma once

#include <string>
#include <vector>

#include "consensus/bft/bft.h"
#include "consensus/bft/messages.h"
#include "consensus/bft/records.h"

namespace holdfast::bft {

// Messages and records as text.

/// One line for people: scripts, logs, the simulator. Never parsed.
std::string describe(const Statement& statement);
std::string describe(const Proposal& proposal);
std::string describe(const Certificate& certificate);
std::string describe_message(ByteView bytes);
std::string describe_record(ByteView bytes);
std::string describe_evidence(ByteView bytes);

/// What must hold after every step of an engine: for tests and the simulator, never for production
/// decisions.
/// Describes each rule of a single node that `engine` breaks; it must come from bft::restore.
std::vector<std::string> broken_invariants(const consensus::Engine& engine);

}  // namespace holdfast::bft
