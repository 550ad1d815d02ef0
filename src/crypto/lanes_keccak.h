// Keccak-f[1600] of eight states at once.
#pragma once

#include "crypto/keccak_rounds.h"
#include "crypto/lanes_vector.h"

namespace holdfast::crypto {
namespace {

void permute_lanes(uint64_t (*state)[lane_count], unsigned wanted) {
    for (size_t first = 0; first < lane_count; first += width) {
        if ((wanted >> first) % (1U << width) == 0) continue;
        Vector lanes[25];
        for (int i = 0; i < 25; ++i) lanes[i] = load(state[i], first);
        all_rounds(lanes);
        for (int i = 0; i < 25; ++i) store(state[i], first, lanes[i]);
    }
}

}  // namespace
}  // namespace holdfast::crypto
