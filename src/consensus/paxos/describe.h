// Messages and records as text.
#pragma once

#include "consensus/paxos/records.h"

namespace holdfast::paxos {

/// One line for people: scripts, logs, the simulator. Never parsed.
std::string describe(const Ballot& ballot);
std::string describe(const Configuration& configuration);
std::string describe(const Value& value);
std::string describe(const Message& message);
std::string describe_message(ByteView bytes);
std::string describe_record(ByteView bytes);

}  // namespace holdfast::paxos
