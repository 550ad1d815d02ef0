// What a private ledger can lose, and what it can do afterwards: everything is on the shared
// ledger, so all members may lose all that they have. But only a member with the group key can go
// on.
#pragma once

#include "sim/run/fault_atlas.h"

namespace holdfast::sim {

/// `may_post`: whether a node is a member with a vote now, and has received the group key.
std::unique_ptr<FaultAtlas> make_private_atlas(const FaultAtlas::Machines& machines,
                                               std::function<bool(NodeId)> may_post,
                                               std::function<bool(NodeId)> is_unconfirmed);

}  // namespace holdfast::sim
