// Messages and records as text.
#pragma once

#include "consensus/pow/messages.h"

namespace holdfast::pow {

/// One line for people: scripts, logs, the simulator. Never parsed.
std::string describe(const Header& header);
std::string describe_message(ByteView bytes);
std::string describe_record(ByteView bytes);

}  // namespace holdfast::pow
