// The size of one portion of work that is done in portions: a chunk, a page, a batch. Tests can
// make all portions small, so that a small ledger crosses their boundaries many times. Only for
// sizes that a node chooses by itself, never for one that decides what a block or a message means.
#pragma once

#include <algorithm>
#include <cstdint>

namespace holdfast {

/// 0 in production. Only the simulator and tests set it, while no other thread runs.
inline uint64_t portion_factor = 0;

/// `usual`, or `least` times the factor if one is set.
inline uint64_t portion(uint64_t usual, uint64_t least) {
    return portion_factor == 0 ? usual : std::min(usual, least * portion_factor);
}

}  // namespace holdfast
