// Looks into the engine for tests and the simulator: its messages as text, and its state.
#pragma once

#include <string>
#include <vector>

#include "consensus/raft/raft.h"
#include "consensus/raft/records.h"

namespace holdfast::raft {

// Raft's messages and records as text.

/// One line for people: scripts, logs, the simulator. Never parsed.
std::string describe(EntryId id);
std::string describe(const Configuration& configuration);
std::string describe(const Entry& entry, Index index);
std::string describe(const Message& message);
std::string describe_message(ByteView bytes);
std::string describe_record(ByteView bytes);

/// What must hold after every step of a Raft engine: for tests and the simulator, never for
/// production decisions.
/// Describes each rule of a single node that `engine` breaks; it must come from raft::restore.
std::vector<std::string> broken_invariants(const consensus::Engine& engine);

}  // namespace holdfast::raft
