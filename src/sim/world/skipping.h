// What tries the rules by which `bft` skips slow members: false reasons to skip a turn, and members
// that know nothing of those rules, as in release 0.3.0.
#pragma once

#include "base/random.h"
#include "consensus/engine.h"

namespace holdfast::sim {

/// A wrong measurement, closed connections, or a request to be skipped. Each node gets those
/// requests from another member, so the members suspect different leaders.
consensus::Input false_alarm(NodeId self, uint64_t nodes, NodeId leader, Random& random);

bool is_unknown_to_older(const consensus::Input& input);
void erase_unknown_to_older(consensus::Effects& effects);

}  // namespace holdfast::sim
