// Lets a starting node replace its own damaged store, without an operator. It does what `init
// --rejoin` does, but only if the journal stays and peers can send the ledger. It deletes nothing,
// and never replaces a store that is only missing or unreadable.
#pragma once

#include "app/config/config.h"
#include "base/log.h"

namespace holdfast::app {

/// Call it before the store is opened. Does nothing unless the store is marked as damaged
/// (storage/damage_marker.h), or a crash has interrupted this function. Errors:
/// storage::errc::damaged with the repair, if only an operator may decide; those of check_data and
/// of files.
Status repair_store(const Config& config, const Logger& logger);

}  // namespace holdfast::app
