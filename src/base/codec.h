// Our own binary encoding: fixed-width little-endian integers, and bytes behind their length, which
// the reader limits. A value has one encoding; trailing bytes are an error.
//
// A type names its fields once, for both directions, and what must hold for them:
//     void fields(auto& codec, Like<Gap> auto& it) {
//         codec(it.first, it.last);
//         codec.expect([&] { return it.first <= it.last; });
//     }
// Then `out(gap)` writes it, and `in(gap)` or `in.read<Gap>()` reads it.
#pragma once

#include <algorithm>
#include <functional>

#include "base/reader.h"
#include "base/writer.h"

namespace holdfast {

/// A T, const or not: const when it is written.
template <class A, class T>
concept Like = std::same_as<std::remove_const_t<A>, T>;

void fields(auto& codec, auto& ordinal)
    requires requires { ordinal.previous(); }
{
    codec(ordinal.value);
}

/// The whole encoding of a value, and back.
Bytes encoded(const auto& value) {
    ByteWriter out;
    out(value);
    return out.take();
}
template <class T>
Result<T> decoded(ByteView bytes) {
    ByteReader in(bytes);
    T value = in.read<T>();
    if (const Status status = in.finish(); !status) return std::unexpected(status.error());
    return value;
}

/// Whether no two are equal in this part and their order is by it: then a set has one encoding.
bool is_ascending(const auto& all, auto part) {
    return std::ranges::adjacent_find(all, std::greater_equal{}, part) == all.end();
}

}  // namespace holdfast
