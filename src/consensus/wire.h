// For the messages and records of all engines: numbers that cannot wrap.
#pragma once

#include "base/codec.h"
#include "base/number.h"
#include "consensus/engine.h"

namespace holdfast::consensus {

/// Larger than any honest node can reach, and so far from 2^64 that adding to one never wraps.
inline constexpr uint64_t ordinal_max = uint64_t{1} << 62;

void fields(auto& codec, Like<Origin> auto& it) {
    codec(it.proposer, it.epoch, it.view);
}

/// Numbers that only count up. One above `ordinal_max` fails the reader.
void counters(auto& codec, auto&... numbers) {
    codec(numbers...);
    codec.expect([&] {
        return ((numbers <=
                 std::remove_const_t<std::remove_reference_t<decltype(numbers)>>(ordinal_max)) &&
                ...);
    });
}

}  // namespace holdfast::consensus
