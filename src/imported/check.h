// What is checked before a block is executed: that it follows the one before it, and itself.
#pragma once

#include "ethereum/block.h"
#include "ethereum/errors.h"
#include "ethereum/forks.h"
#include "ledger/ledger_view.h"

namespace holdfast::imported {

/// "block 7: why".
std::unexpected<Error> refuse(Errc code, Height number, std::string_view why);

/// Without its ommers. Errors: errc::wrong_header.
Status check_block(const ethereum::Block& block, const chain::Header& parent,
                   const Hash32& parent_hash, const ethereum::Forks& forks,
                   const ethereum::WorkRules& work);

/// Ommers are blocks that came too late: each follows on one of the last blocks of the chain, and
/// is in the chain only once. [YP §11.1] `chain` ends before `block`. Errors: errc::wrong_header.
Status check_ommers(const ethereum::Block& block, const ledger::LedgerView& chain,
                    const ethereum::Forks& forks, const ethereum::WorkRules& work);

}  // namespace holdfast::imported
