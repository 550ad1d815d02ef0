// Starts from the state before a block, and executes its transactions.
#include "ledger/simulate/replay.h"

#include "base/check.h"
#include "ledger/dev_state.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/simulate/touched_accounts.h"

namespace holdfast::ledger {

BlockContext context_of(const chain::Genesis& genesis, const chain::Header& header) {
    const auto extra = chain::extra_of(header);
    return context_of(genesis, header, extra ? extra->time_ms : header.timestamp * 1000);
}

// NOLINTNEXTLINE(misc-no-recursion): a history has no history of its own
Result<std::unique_ptr<Replay>> Replay::begin(const LedgerView& reader,
                                              const chain::Genesis& genesis, Height height) {
    if (const History* old = reader.history_at(height))
        return begin(old->reader, old->genesis, height);
    auto block = reader.block(height);
    if (!block || height.value == 0 || height.previous() < reader.oldest_state())
        return fail(errc::unknown_height,
                    "its state is not kept here; nodes with store.old_states keep more");
    return std::unique_ptr<Replay>(new Replay(reader, genesis, std::move(*block)));
}

Replay::Replay(const LedgerView& reader, const chain::Genesis& genesis, chain::Block block)
    : reader_(reader),
      block_(std::move(block)),
      rules_(rules_at(reader, genesis, block_.header.number)),
      past_(reader_.view(), block_.header.number.previous(), reader.head()),
      state_(past_, StoredAccounts{reader_.view(), block_.header.number.previous(), reader.head()}),
      context_(context_of(genesis, block_.header)) {
    forks_ = forks_in(reader_.view());
    if (forks_)
        begin_ethereum(*forks_);
    else
        begin_ledger_block();
}

void Replay::begin_ethereum(const ethereum::Forks& forks) {
    rules_ = rules_of(forks, block_.header);
    context_ = context_of(forks, block_.header);
    past_blocks_.emplace(reader_, block_.header.number.previous());
    begin_ethereum_block(state_, forks, block_.header, {codes_, nullptr, &*past_blocks_});
}

void Replay::begin_ledger_block() {
    const chain::Recoveries recoveries = ledger::recoveries(reader_.view());
    JournaledState first(state_, context_);
    begin_block(first, block_.header, rules_, recoveries);
    if (const auto given = overrides_at(reader_.view(), block_.header.number); !given.empty())
        give(first, given);
    state_.lay(first);
}

Applied Replay::next(evm::Tracer* tracer, const StateDiffHook& look) {
    CHECK(at_ < block_.transactions.size(), "next() is called once for each transaction");
    JournaledState state(state_, context_);
    TouchedAccounts touched(state_, tracer);
    const bool creates_touched = rules_.revision < chain::Revision::spurious_dragon;
    const chain::RecoveredTransaction& transaction = *block_.transactions[at_++];
    const uint64_t gas_left = block_.header.gas_limit - gas_used_;
    const EvmContext machine{codes_, creates_touched ? &touched : tracer,
                             past_blocks_ ? &*past_blocks_ : nullptr};
    auto applied = forks_ ? apply_imported(state, transaction, gas_left, *forks_, rules_, machine)
                          : apply_transaction(state, transaction, gas_left, rules_, machine);
    CHECK(applied.has_value(), "what was executed once can be executed again");
    gas_used_ += applied->gas_used;
    if (look) look(state, state_);
    state_.lay(state);
    if (creates_touched) touched.apply_touches(context_.beneficiary, rules_.revision);
    return std::move(*applied);
}

}  // namespace holdfast::ledger
