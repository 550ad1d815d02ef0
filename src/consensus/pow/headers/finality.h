// When a block is final, by the headers on top of it alone. So nodes with the same chain agree,
// whether they saw the blocks arrive or fetched them a year later.
//
// Depth is not enough. After a standstill, blocks are easy until the schedule is met, and hundreds
// may come before news of one reaches the other nodes. So the blocks on top must also have taken
// half of the time that the schedule gives for them. In normal operation, they take less once in
// some thousand blocks.
#pragma once

#include <span>

#include "consensus/pow/headers/header.h"

namespace holdfast::pow {

/// For Rules::final_time_ms: how long the blocks on top must have taken, from the median time of
/// the first few to that of the last few. Medians, so that a single wrong clock matters little.
uint64_t final_time_ms(uint64_t final_depth, uint64_t interval_ms);

/// `times` are those of the blocks on top of the newest final one, oldest first. Returns how many
/// of them are final as well.
size_t count_final(const Rules& rules, std::span<const WallMillis> times);

}  // namespace holdfast::pow
