// Splits one job into parts that other processors may help with. Each part writes only its own
// result, so the outcome does not depend on their order, or on the number of threads.
#pragma once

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

}  // namespace holdfast
