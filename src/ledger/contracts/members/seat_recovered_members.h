// The effect of a recovery (chain/members/recovery.h) on the state. It happens first in the next
// block.
#pragma once

#include "chain/members/recovery.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

/// Replaces the members with those of the recovery. With stakes, members that were given up go to
/// jail: otherwise the next epoch would seat them again. Standbys must arrive again, since they may
/// be lost too. Approvals and approved changes that are not in force yet are void. A restart from a
/// backup gives up no member, and approved changes still take effect.
void seat_recovered_members(Host& host, const Rules& rules, const chain::Recovery& recovery);

/// The slot of the validators contract with the name of a recovery, by the height of its block.
Hash32 recovery_slot(Height height);

}  // namespace holdfast::ledger
