// Cheap reads for lists and searches, which need not decode whole blocks.
#pragma once

#include "ledger/ledger_view.h"

namespace holdfast::ledger {

/// Null: the block is not here.
std::optional<size_t> transaction_count(const LedgerView& reader, Height height);

/// Hashes of blocks and transactions whose lower-case hex starts with `digits`, ascending.
std::vector<Hash32> hashes_starting_with(const LedgerView& reader, std::string_view digits,
                                         size_t count_max);

}  // namespace holdfast::ledger
