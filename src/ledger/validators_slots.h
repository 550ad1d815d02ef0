// Reads the storage of native contracts outside execution.
#pragma once

#include "ledger/contracts/archive.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

/// The contract's storage at the reader's head. The reader must outlive the result.
ReadSlot slots_of(const LedgerView& reader, const Address& contract);
ReadSlot validators_slots(const LedgerView& reader);
ReadSlot links_slots(const LedgerView& reader);

}  // namespace holdfast::ledger
