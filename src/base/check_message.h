// How the message of a failed CHECK starts, for code that reads the output of a dead process.
#pragma once

#include <string_view>

namespace holdfast {

inline constexpr std::string_view check_failed_prefix = "CHECK failed";

}  // namespace holdfast
