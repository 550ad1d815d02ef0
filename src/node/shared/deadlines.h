// Combines the deadlines of a node's parts.
#pragma once

#include <initializer_list>
#include <optional>

#include "base/time.h"

namespace holdfast::node {

/// Null if all are.
inline std::optional<Instant> earliest_of(std::initializer_list<std::optional<Instant>> deadlines) {
    std::optional<Instant> earliest;
    for (const std::optional<Instant>& at : deadlines)
        if (at && (!earliest || *at < *earliest)) earliest = at;
    return earliest;
}

}  // namespace holdfast::node
