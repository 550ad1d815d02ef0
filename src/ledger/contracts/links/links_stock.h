// Slots of the links contract that show, under all rules, how much money is on other ledgers. See
// links_accounts.h. Two more slots show whether a lost payment can still arrive.
#pragma once

#include "base/bytes.h"

namespace holdfast::ledger {

/// How much of the asset is on that ledger.
Hash32 remote_balance_slot(const Hash32& ledger, const Hash32& asset);
/// How much of a token exists here, with what is reserved.
Hash32 supply_slot(const Hash32& asset);
Hash32 owed_slot();

/// These hold LinksStore::released_at and LinksStore::window_end.
Hash32 released_at_slot();
Hash32 window_end_slot(const Hash32& instance, const Hash32& payer);

}  // namespace holdfast::ledger
