// What else an operator would ask about: clocks, rules, dishonest members, the archive.
#pragma once

#include "console/overview.h"
#include "console/texts.h"

namespace holdfast::console {

struct Check {
    std::string name, text;
    bool is_well = true;
};
/// `lies`: how many were proven of each member; empty: the engine does not prove any.
std::vector<Check> checks_of(const Overview& overview, const node::NodeStatus& status,
                             const std::map<NodeId, uint64_t>& lies, const Texts& texts);

}  // namespace holdfast::console
