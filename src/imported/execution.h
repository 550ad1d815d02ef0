// A block executed on the state before it.
#pragma once

#include "ethereum/block.h"
#include "ethereum/forks.h"
#include "ledger/ledger_view.h"
#include "ledger/simulate/overridden_state.h"

namespace holdfast::imported {

using TransactionPtr = std::shared_ptr<const chain::RecoveredTransaction>;

/// The transactions with their senders. Errors: errc::wrong_header.
Result<std::vector<TransactionPtr>> recover_transactions(const ethereum::Block& block,
                                                         const ethereum::Forks& forks);

struct Executed {
    std::vector<chain::Receipt> receipts;
    std::vector<Hash32> roots;    ///< after each transaction, before Byzantium
    std::vector<Bytes> requests;  ///< to the validators [EIP-7685]
    Hash32 requests_hash;
};

/// Writes the block's results over `state`, the state after the block before it.
/// `has_empty_accounts`: that state may have empty accounts. Errors: errc::wrong_result.
Result<Executed> execute(const ethereum::Block& block, const Address& proposer,
                         const std::vector<TransactionPtr>& transactions,
                         const ethereum::Forks& forks, const ledger::LedgerView& reader,
                         bool has_empty_accounts, ledger::OverriddenState& state);

}  // namespace holdfast::imported
