// Counts the time in which this ledger made no blocks, from rules 8 on.
//
// A chain with proof of work must wait before it counts, so that relayers can replace a false one
// (links_work.h). They cannot do that during an outage, or in blocks that a restart has discarded.
// So that time is no part of the wait. A ledger counts it from the first headers that it follows.
#pragma once

#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

/// Field 7 of the globals: {0, 0, seconds of standstill so far, time of the newest block}.
Hash32 standstill_slot();
uint64_t standstill_s(const ReadSlot& read);

/// Neither costs gas.
void start_counting_standstills(Host& host, const Rules& rules);
/// Before the first transaction of each block.
void count_standstill(Host& host, const Rules& rules);

}  // namespace holdfast::ledger
