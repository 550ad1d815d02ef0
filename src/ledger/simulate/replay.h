// Executes a block again, to trace it.
#pragma once

#include "ethereum/forks.h"
#include "ledger/ledger_view.h"
#include "ledger/simulate/overridden_state.h"
#include "ledger/state/live_state.h"
#include "ledger/transition.h"

namespace holdfast::ledger {

/// The block as its code saw it.
BlockContext context_of(const chain::Genesis& genesis, const chain::Header& header);

class Replay {
  public:
    /// Errors: errc::unknown_height, if the state before the block or its body is deleted.
    static Result<std::unique_ptr<Replay>> begin(const LedgerView& reader,
                                                 const chain::Genesis& genesis, Height height);

    [[nodiscard]] const chain::Block& block() const { return block_; }
    /// Executes the next transaction. Call it at most once for each in the block.
    Applied next(evm::Tracer* tracer = nullptr, const StateDiffHook& look = {});

  private:
    Replay(const LedgerView& reader, const chain::Genesis& genesis, chain::Block block);
    void begin_ledger_block();
    void begin_ethereum(const ethereum::Forks& forks);

    LedgerView reader_;  ///< keeps the view
    chain::Block block_;
    Rules rules_;
    PastState past_;
    OverriddenState state_;  ///< after the last transaction
    BlockContext context_;
    evm::CodeCache codes_;
    std::optional<ethereum::Forks> forks_;   ///< for an imported chain
    std::optional<PastBlocks> past_blocks_;  ///< likewise
    size_t at_ = 0;
    uint64_t gas_used_ = 0;
};

}  // namespace holdfast::ledger
