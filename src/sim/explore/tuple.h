// One number for each honest member, and sets of such tuples.
#pragma once

#include <array>
#include <unordered_set>

#include "sim/explore/explore.h"

namespace holdfast::sim::explore {

/// Places beyond the last member are 0.
using Tuple = std::array<uint32_t, explored_members_max>;

struct TupleHash {
    size_t operator()(const Tuple& tuple) const noexcept {
        constexpr uint64_t odd = 0x9e3779b97f4a7c15;
        uint64_t hash = 0;
        for (const uint32_t one : tuple) hash = (hash ^ (hash >> 29) ^ one) * odd;
        return hash;
    }
};
using TupleSet = std::unordered_set<Tuple, TupleHash>;

}  // namespace holdfast::sim::explore
