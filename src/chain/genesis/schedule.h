// The leader of each view. Engine and ledger must agree on it.
#pragma once

#include <span>

#include "base/check.h"
#include "base/number.h"
#include "base/wide.h"

namespace holdfast::chain {

struct ProposerWeight {
    NodeId id;
    uint64_t weight = 1;
};

/// Turns are proportional to weight and evenly spread: the multiples of the golden ratio, modulo 1,
/// visit each part of a line in proportion to its length, and hardly ever the same part twice in a
/// row [Weyl 1916]. `turns` is sorted by id, with a total weight above 0 and below 2^63. There is
/// no randomness: the leader is known long before.
inline NodeId leader_of(std::span<const ProposerWeight> turns, uint64_t epoch, uint64_t view) {
    uint64_t whole = 0;
    for (const ProposerWeight& turn : turns) whole += turn.weight;
    CHECK(whole > 0, "a schedule needs weight");
    constexpr uint64_t golden = 0x9e3779b97f4a7c15;  // 2^64 / 1.618...
    const uint64_t fraction = (view + epoch) * golden;
    auto place = static_cast<uint64_t>(static_cast<Wide>(fraction) * whole >> 64);
    for (const ProposerWeight& turn : turns) {
        if (place < turn.weight) return turn.id;
        place -= turn.weight;
    }
    CHECK(false, "a place is inside the line");
    return {};
}

}  // namespace holdfast::chain
