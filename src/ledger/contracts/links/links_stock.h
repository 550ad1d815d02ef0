// Slots of the links contract that show, under all rules, how much money is on other ledgers. See
// links_accounts.h.
#pragma once

#include "base/bytes.h"

namespace holdfast::ledger {

/// How much of the asset is on that ledger.
Hash32 remote_balance_slot(const Hash32& ledger, const Hash32& asset);
/// Of a token.
Hash32 supply_slot(const Hash32& asset);
Hash32 owed_slot();

}  // namespace holdfast::ledger
