// Raft's messages and records as text.
#pragma once

#include "consensus/raft/records.h"

namespace holdfast::raft {

/// One line for people: scripts, logs, the simulator. Never parsed.
std::string describe(EntryId id);
std::string describe(const Configuration& configuration);
std::string describe(const Entry& entry, Index index);
std::string describe(const Message& message);
std::string describe_message(ByteView bytes);
std::string describe_record(ByteView bytes);

}  // namespace holdfast::raft
