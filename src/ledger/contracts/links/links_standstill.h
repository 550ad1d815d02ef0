// Counts the time in which this ledger made no blocks, from rules 8 on.
//
// A chain with proof of work must wait before it counts, so that relayers can replace a false one
// (links_work.h). They cannot do that during an outage, or in blocks that a restart has discarded.
// So that time is no part of the wait.
#pragma once

#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

/// Field 7 of the globals: {0, 0, seconds of standstill so far, time of the newest block}.
Hash32 standstill_slot();
uint64_t standstill_s(const ReadSlot& read);

/// Before the first transaction of each block. It costs no gas.
void count_standstill(Host& host, const Rules& rules);

}  // namespace holdfast::ledger
