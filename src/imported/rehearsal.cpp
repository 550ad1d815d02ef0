// Number, proposer and time of the block stay as they were, so that only the rules differ.
#include "imported/rehearsal.h"

#include "chain/errors.h"
#include "chain/genesis/terms.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/simulate/replay.h"

namespace holdfast::imported {
namespace {

using ChangedSlots = std::map<std::pair<Address, Hash32>, U256>;

/// Keeps what the outermost call has returned.
class OutputTracer final : public evm::Tracer {
  public:
    [[nodiscard]] bool follows_steps() const override { return false; }
    void begin_call(const evm::Message& /*message*/) override {}
    void end_call(const evm::Result& result) override { output = result.output; }
    Bytes output;
};

/// What clients and other contracts can see of a transaction. Gas is not part of it.
struct Outcome {
    ledger::Applied applied;
    Bytes output;
    ChangedSlots slots;
};

/// Without those of a contract that has destroyed itself: no code can read them any more.
ChangedSlots changed_slots(const ledger::JournaledState& state) {
    ChangedSlots changed;
    for (const auto& [address, slots] : state.slots())
        if (state.accounts().at(address).now.code_hash != chain::new_account().code_hash)
            for (const auto& [key, slot] : slots)
                if (slot.now != slot.before) changed[{address, key}] = slot.now;
    return changed;
}

/// Notes the contracts that a transaction destroys. Returns one that it creates where an earlier
/// one was destroyed.
std::optional<Address> note_destroyed(const ledger::JournaledState& state,
                                      std::set<Address>& destroyed) {
    const Hash32 no_code = chain::new_account().code_hash;
    std::optional<Address> reused;
    for (const auto& [address, entry] : state.accounts()) {
        if (entry.before.code_hash != no_code && entry.now.is_empty()) destroyed.insert(address);
        if (entry.before.code_hash == no_code && entry.now.code_hash != no_code &&
            destroyed.contains(address))
            reused = std::min(reused.value_or(address), address);
    }
    return reused;
}

/// Empty: there is none.
std::string difference_between(const Outcome& old, const Result<Outcome>& future) {
    if (!future) return "would be refused: " + describe(future.error());
    if (old.applied.success != future->applied.success)
        return old.applied.success ? "succeeded, and would fail" : "failed, and would succeed";
    if (old.applied.logs != future->applied.logs) return "would emit other logs";
    if (old.output != future->output) return "would return other data";
    return old.slots != future->slots ? "would store other values" : "";
}

/// The future ledger's way to execute one block of the old chain.
class FutureBlock {
  public:
    FutureBlock(const chain::Genesis& future, const ethereum::Forks& forks,
                const ledger::LedgerView& chain, const chain::Header& header)
        : future_(future),
          forks_(forks),
          past_{chain, header.number.previous()},
          rules_(ledger::rules_of(future, {})),
          context_(ledger::context_of(forks, header)) {
        context_.chain_id = future.chain_id;
        context_.base_fee = chain::idle_base_fee(future.fees);
        // In the same unit, contracts get the old time with all its digits.
        const bool is_same_unit = forks.dialect.counts_nanoseconds() ==
                                  (future.parameters.timestamp_unit != chain::TimeUnit::seconds);
        if (is_same_unit)
            rules_.parameters.timestamp_unit = chain::TimeUnit::seconds;
        else
            context_.timestamp = forks.seconds_of(header);
    }

    Result<Outcome> run(const chain::RecoveredTransaction& recovered, ledger::StateSource& before) {
        const chain::Transaction& transaction = recovered.transaction;
        if (ledger::is_private_transaction(forks_, transaction))
            return fail(chain::errc::tx_type_refused, "it is a private transaction");
        const chain::TxRules limits = future_.tx_rules();
        TRY(chain::decode_transaction(recovered.raw, limits.bytes_max));
        TRY(chain::check_transaction(transaction, limits));
        if (transaction.to && ledger::find_native(*transaction.to, rules_) != nullptr)
            return fail(chain::errc::tx_type_refused,
                        "a native contract has its receiver's address");
        ledger::JournaledState state(before, context_);
        OutputTracer tracer;
        auto applied = ledger::apply_transaction(state, recovered, future_.gas_limit, rules_,
                                                 {codes_, &tracer, &past_});
        if (!applied) return std::unexpected(applied.error().reason);
        return Outcome{std::move(*applied), std::move(tracer.output), changed_slots(state)};
    }

  private:
    const chain::Genesis& future_;
    const ethereum::Forks& forks_;
    ledger::PastBlocks past_;
    ledger::Rules rules_;
    ledger::BlockContext context_;
    evm::CodeCache codes_;
};

}  // namespace

Result<std::vector<Difference>> Rehearsal::rehearse(const ledger::LedgerView& chain,
                                                    Height height) {
    std::vector<Difference> found;
    const auto header = chain.header(height);
    if (header && header->transactions_root == chain::empty_trie_root()) return found;
    const auto replay = TRY(ledger::Replay::begin(chain, future_, height));
    const ethereum::Forks forks = ledger::forks_in(chain.view()).value();
    FutureBlock future(future_, forks, chain, replay->block().header);
    for (const auto& recovered : replay->block().transactions) {
        ++transactions_;
        senders_[recovered->sender] |= !recovered->transaction.to;
        Outcome old;
        Result<Outcome> again;
        std::optional<Address> reused;
        OutputTracer tracer;
        old.applied = replay->next(
            &tracer, [&](const ledger::JournaledState& state, ledger::StateSource& before) {
                old.slots = changed_slots(state);
                again = future.run(*recovered, before);
                reused = note_destroyed(state, destroyed_);
            });
        old.output = std::move(tracer.output);
        std::string what = difference_between(old, again);
        // The old state has forgotten that account, and the ledger's would not.
        if (reused)
            what = fmt::format(
                "would not create {} again, because a destroyed contract keeps its address",
                to_hex0x(reused->view()));
        if (!what.empty()) found.push_back({height, recovered->hash, std::move(what)});
    }
    return found;
}

}  // namespace holdfast::imported
