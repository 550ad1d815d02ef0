// Reads the numbers in scenario files, as fault_table.h writes them. Null for anything else.
#pragma once

#include <optional>
#include <string_view>

#include "sim/plan/fault_table.h"

namespace holdfast::sim {

inline constexpr uint64_t us_per_second = 1'000'000;
inline constexpr uint64_t duration_max_us = 24 * 3600 * us_per_second;

/// All of `word`, in decimal.
std::optional<uint64_t> whole_number(std::string_view word);
/// "1.5s", "300ms", "17us", "2m", in microseconds.
std::optional<uint64_t> time_of(std::string_view word);
/// "1,2" or "none", as a bit set.
std::optional<uint64_t> node_set(std::string_view word);
std::optional<uint64_t> amount_of(Unit unit, std::string_view word);

}  // namespace holdfast::sim
