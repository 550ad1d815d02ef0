// How many failures a set of members withstands, whichever members fail.
#pragma once

#include <map>
#include <set>
#include <string>

#include "chain/genesis/genesis.h"

namespace holdfast::chain {

/// The zone of each member. A member without one is a zone by itself.
using Zones = std::map<NodeId, std::string>;

struct Tolerance {
    size_t failing = 0;  ///< this many may be silent, and the ledger still works
    size_t lying = 0;    ///< this many may be dishonest, and the others still agree
};

/// For the heaviest members, as the worst case. With proof of work, no member is needed, so this
/// has no meaning. With `zones`, counts whole zones.
Tolerance tolerance_of(const MemberSet& members, EngineKind engine, const Zones& zones = {});
/// For the lightest members: the most that may be missing while the others keep working.
size_t missing_members_max(const MemberSet& members, EngineKind engine);
/// Whether the remaining members can decide anything.
bool is_live_without(const std::set<NodeId>& gone, const MemberSet& members, EngineKind engine);
size_t count_zones(const MemberSet& members, const Zones& zones);

}  // namespace holdfast::chain
