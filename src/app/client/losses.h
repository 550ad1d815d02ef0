// How many members, and how many whole zones, a ledger can lose before and after a change of its
// members.
#pragma once

#include <string>

#include "chain/members/tolerance.h"

namespace holdfast::app {

/// Compares the members `now` and `then`; empty if they are the same. Mentions zones if any member
/// has one.
std::string losses_text(const chain::MemberSet& now, const chain::MemberSet& then,
                        chain::EngineKind engine, const chain::Zones& zones = {});

}  // namespace holdfast::app
