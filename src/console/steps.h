// What an operator has to do, with the command for each step.
#pragma once

#include "console/overview.h"

namespace holdfast::console {

struct Step {
    std::string_view code;        ///< its texts are "step.CODE" and "step.CODE.more"
    std::vector<NodeId> members;  ///< that it is about
    std::string command;          ///< empty: none
    NodeId place;                 ///< the member on whose machine the command runs
    uint64_t bytes = 0;           ///< of disk space to free; 0: not known
};
/// `config`: the settings of this node, as in commands; empty: not known.
std::vector<Step> steps_of(const Overview& overview, NodeId self, const std::string& config);

}  // namespace holdfast::console
