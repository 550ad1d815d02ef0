// Splits one job into parts that other processors may help with. Each part writes only its own
// result, so the outcome does not depend on their order, or on the number of threads.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>

namespace holdfast {

class Workers {
  public:
    using Part = std::function<void(size_t index)>;

    virtual ~Workers() = default;
    /// Calls `part` once for each index below `count`, in any order or at the same time, and
    /// returns when all are done. Thread-safe. The caller works too, so a part may call this again.
    virtual void for_each(size_t count, const Part& part) {
        for (size_t index = 0; index < count; ++index) part(index);
    }
};

/// The calling thread does all parts, in order.
inline Workers& no_workers() {
    static Workers none;
    return none;
}

// Splits a list among workers, in ranges that do not depend on the number of threads.

/// Calls `visit(first, size)` for ranges of at most `size_max` that cover the indexes below
/// `count`. A single range wakes no worker.
void for_each_range(Workers& workers, size_t count, size_t size_max, const auto& visit) {
    if (count <= size_max) return visit(size_t{0}, count);
    workers.for_each((count + size_max - 1) / size_max, [&](size_t range) {
        const size_t first = range * size_max;
        visit(first, std::min(size_max, count - first));
    });
}

/// The same as Workers::for_each, for items that may be too many and too small for a part each.
void for_each_in_ranges(Workers& workers, size_t count, const auto& visit) {
    constexpr size_t ranges_max = 64;
    for_each_range(workers, count, count / ranges_max + 1, [&](size_t first, size_t size) {
        for (size_t index = first; index < first + size; ++index) visit(index);
    });
}

}  // namespace holdfast
