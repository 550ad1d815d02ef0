// Whether a restarted node's journal has all durable records. For the checkers of every engine.
#pragma once

#include <functional>

#include <fmt/format.h>

#include "consensus/engine.h"

namespace holdfast::sim {

/// Describes what is wrong with `back`; empty if nothing is. `kept` was written, in the order of
/// its tokens, and not deleted; `stored` gives the journal's record of each.
template <class Kept, class Projection = std::identity>
std::string lost_record(const Kept& kept, consensus::Token on_disk,
                        const std::vector<consensus::JournalRecord>& back, Projection stored = {}) {
    auto found = back.begin();
    for (const auto& one : kept) {
        const consensus::JournalRecord& record = std::invoke(stored, one);
        if (record.token > on_disk) break;
        while (found != back.end() && found->token < record.token) ++found;
        if (found == back.end() || found->token != record.token)
            return fmt::format("without record {}, which was on its platter", record.token);
        if (*found->bytes != *record.bytes)
            return fmt::format("with another record {} than it wrote", record.token);
    }
    return {};
}

}  // namespace holdfast::sim
