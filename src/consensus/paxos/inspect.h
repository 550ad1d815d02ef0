// Looks into the engine for tests and the simulator: its messages as text, and its state.
#pragma once

#include <string>
#include <vector>

#include "consensus/paxos/paxos.h"
#include "consensus/paxos/records.h"

namespace holdfast::paxos {

// Messages and records as text.

/// One line for people: scripts, logs, the simulator. Never parsed.
std::string describe(const Ballot& ballot);
std::string describe(const Configuration& configuration);
std::string describe(const Value& value);
std::string describe(const Message& message);
std::string describe_message(ByteView bytes);
std::string describe_record(ByteView bytes);

/// What must hold after every step of a Paxos engine: for tests and the simulator, never for
/// production decisions.
/// Describes each rule of a single node that `engine` breaks; it must come from paxos::restore.
std::vector<std::string> broken_invariants(const consensus::Engine& engine);

}  // namespace holdfast::paxos
