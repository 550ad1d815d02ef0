// Numbers and times as people read them.
#pragma once

#include <string>

#include "base/time.h"

namespace holdfast::console {

/// "12.3 GB".
std::string size_text(uint64_t bytes);
/// "1,234,567".
std::string grouped(uint64_t number);
/// "08:16:38", or with the date if it is older than a day.
std::string moment(WallMillis time, WallMillis now);
/// "0.9 ms", "12 ms", "1.5 s".
std::string wait_text(uint64_t microseconds);
/// "0.3", "21", "1,500".
std::string rate_text(double rate);

}  // namespace holdfast::console
