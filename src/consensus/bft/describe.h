// Messages and records as text.
#pragma once

#include "consensus/bft/messages.h"
#include "consensus/bft/records.h"

namespace holdfast::bft {

/// One line for people: scripts, logs, the simulator. Never parsed.
std::string describe(const Statement& statement);
std::string describe(const Proposal& proposal);
std::string describe(const Certificate& certificate);
std::string describe_message(ByteView bytes);
std::string describe_record(ByteView bytes);
std::string describe_evidence(ByteView bytes);

}  // namespace holdfast::bft
