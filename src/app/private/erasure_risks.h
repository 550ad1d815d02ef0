// What others could lose if a member erased a private ledger. Each risk is a phrase for its
// operator, with the repair.
#pragma once

#include <string>
#include <vector>

#include "chain/members/member.h"
#include "ledger/contracts/contract.h"

namespace holdfast::app {

/// One ledger's links contract.
struct LinkSlots {
    Hash32 ledger;  ///< the hash of its genesis
    ledger::ReadSlot read;
};

/// Money, tokens and bundles that need the signatures of the private ledger. Both sides are read,
/// because the member's node may have missed a deposit.
std::vector<std::string> risks_to_money(const LinkSlots& erased, const LinkSlots& shared);

/// Whether other members have votes, but too few to sign without this one.
bool is_needed_to_sign(const chain::Member& self, const chain::MemberSet& members);

}  // namespace holdfast::app
