// The EVM in a block of this ledger: with its block hashes and native contracts.
#pragma once

#include "evm/execution.h"
#include "ledger/ledger_view.h"
#include "ledger/state/host.h"
#include "ledger/state/rules.h"

namespace holdfast::ledger {

/// The blocks of an imported Ethereum chain up to `newest`. Its state does not have all of their
/// hashes.
struct PastBlocks {
    const LedgerView& reader;
    Height newest;
};

/// What the transactions of a block share.
struct EvmContext {
    evm::CodeCache& codes;
    evm::Tracer* tracer = nullptr;
    const PastBlocks* past = nullptr;  ///< for imported chains, without native contracts
    const evm::MovedPrecompiles* moved = nullptr;
    /// For a call in a block with another number than its state: no other blocks exist.
    const PastBlocks* existing = nullptr;
    evm::Frames* frames = nullptr;
};

/// Which account pays for gas, and at which price.
struct Payer {
    Address address;
    U256 gas_price;
};

/// The block as its code sees it. The header need not be complete: its extra data is not read.
BlockContext context_of(const chain::Genesis& genesis, const chain::Header& header,
                        WallMillis time_ms);

/// All arguments must outlive the result.
evm::Execution begin_execution(Host& host, const EvmContext& machine, const Rules& rules,
                               const Payer& payer, std::vector<Hash32> blob_hashes = {});

}  // namespace holdfast::ledger
