// Calls that change nothing, for eth_call and eth_estimateGas.
#include "ledger/simulate/simulate.h"

#include <algorithm>

#include "chain/errors.h"
#include "crypto/typed_address.h"
#include "evm/transaction.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/dev_state.h"
#include "ledger/ledger.h"
#include "ledger/named_transactions.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/senders.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/simulate/overridden_state.h"
#include "ledger/simulate/replay.h"
#include "ledger/simulate/touched_accounts.h"
#include "ledger/state/live_state.h"

namespace holdfast::ledger {
namespace {

void apply(BlockContext& block, const BlockOverride& change) {
    if (change.number) block.number = Height(*change.number);
    if (change.timestamp) block.time_ms = *change.timestamp * 1000;
    block.timestamp = change.timestamp.value_or(block.timestamp);
    block.gas_limit = change.gas_limit.value_or(block.gas_limit);
    block.beneficiary = change.beneficiary.value_or(block.beneficiary);
    block.prev_randao = change.prev_randao.value_or(block.prev_randao);
    block.base_fee = change.base_fee.value_or(block.base_fee);
    block.blob_base_fee = change.blob_base_fee.value_or(block.blob_base_fee);
}

/// The transaction that the call would be.
chain::Transaction shape_of(const Call& call, const BlockContext& block, uint64_t nonce) {
    chain::Transaction shape;
    shape.nonce = nonce;
    shape.gas_limit = call.gas_limit == 0 ? block.gas_limit : call.gas_limit;
    shape.to = call.to;
    shape.value = call.value;
    shape.data = call.data;
    shape.access_list = call.access_list;
    shape.authorizations = call.authorizations;
    return shape;
}

CallResult run(JournaledState& state, const Call& call, const chain::Transaction& shape,
               const Rules& rules, const EvmContext& machine) {
    evm::Execution execution =
        begin_execution(state, machine, rules, {.address = call.from, .gas_price = call.gas_price});
    const bool is_unknown = call.is_estimate && !call.block.beneficiary;
    evm::TxResult tx_result =
        evm::run_transaction(execution, call.from, shape, {},
                             is_unknown ? evm::Beneficiary::cold : evm::Beneficiary::warm,
                             name_guard(execution, shape, rules.set));
    const bool has_ended = tx_result.success || tx_result.exit == evm::Exit::revert;
    return {.success = tx_result.success,
            .output = std::move(tx_result.output),
            .gas_used = tx_result.gas_used,
            .gas_most = std::max(tx_result.gas_most, tx_result.gas_used),
            .logs = {},
            .halted = has_ended ? std::string_view{} : evm::error_text(tx_result.exit),
            .accessed = state.accessed()};
}

Result<CallResult> run_without_contracts(JournaledState& state, const Call& call,
                                         const chain::Transaction& shape, const Rules& rules) {
    TRY(check_target(state, call.to, rules));
    const uint64_t intrinsic = chain::intrinsic_gas(shape);
    RunResult run = run_call(state, call.from, *call.to, call.value, call.data,
                             shape.gas_limit - intrinsic, rules);
    return CallResult{.success = run.success,
                      .output = std::move(run.output),
                      .gas_used = std::max(intrinsic + run.gas_used, chain::floor_gas(shape)),
                      .gas_most = std::max(intrinsic + run.gas_used, chain::floor_gas(shape)),
                      .logs = {},
                      .halted = {},
                      .accessed = {}};
}

}  // namespace

// NOLINTNEXTLINE(misc-no-recursion): a history has no history of its own
Result<CallResult> simulate(const LedgerView& reader, const chain::Genesis& genesis, Height height,
                            const Call& call, evm::Tracer* tracer, const StateDiffHook& look) {
    if (const History* old = reader.history_at(height))
        return simulate(old->reader, old->genesis, height, call, tracer, look);
    // Also checks that the state of this height is kept.
    TRY(reader.account(call.from, height));
    const auto header = reader.header(height);
    if (!header) return fail(errc::unknown_height, "no such block here");
    TRY(MoneySupply(genesis).add(call.overrides));

    PastState past(reader.view(), height, reader.head());
    OverriddenState source(past, StoredAccounts{reader.view(), height, reader.head()});
    source.lay(set_after(reader.view(), height, reader.head()));
    source.lay(call.overrides);
    const auto forks = forks_in(reader.view());
    BlockContext block = forks ? context_of(*forks, *header) : context_of(genesis, *header);
    apply(block, call.block);
    const Rules rules =
        forks ? rules_of(*forks, *header) : rules_at(reader, genesis, height.next());
    // Without a gas price, code sees no base fee either, unless the call sets one: contracts
    // subtract it from the price. [geth core/vm/evm.go] To native contracts it says whether gas
    // costs money on this ledger.
    const bool is_native = call.to && find_native(*call.to, rules) != nullptr;
    if (call.gas_price.is_zero() && !call.block.base_fee && !is_native) block.base_fee = {};
    JournaledState state(source, block);
    if (!forks) {
        TRY(check_overrides(call.overrides, rules));
        TRY(check_payer(call.from, call.value, rules));
    }
    const auto moved = TRY(move_precompiles(call.overrides, rules));
    const chain::Account sender = state.account(call.from);
    const auto links = [&state](const Hash32& key) { return state.storage(links_address(), key); };
    const uint64_t nonce = next_nonce(links, call.from, sender, genesis.parameters);
    if (nonce != sender.nonce) state.set_nonce(call.from, nonce);
    const chain::Transaction shape = shape_of(call, block, nonce);
    // The first payment may have taken the money. Its repeat must not look like one that is unpaid.
    const auto names = [&state](const Hash32& key) { return state.storage(names_address(), key); };
    if (sender.balance < call.value && !find_repeat(names, call.from, shape, rules.set)) {
        return fail(
            errc::insufficient_funds,
            fmt::format("has {}, sends {}", sender.balance.to_decimal(), call.value.to_decimal()));
    }
    const uint64_t least = least_gas(shape, rules.set, rules.revision);
    if (shape.gas_limit < least) {
        return fail(chain::errc::tx_gas_below_intrinsic,
                    fmt::format("gas {} of {}", shape.gas_limit, least));
    }
    evm::CodeCache codes;
    const PastBlocks blocks{reader, height};
    TouchedAccounts touched(source, tracer);
    const bool creates_touched = rules.revision < chain::Revision::spurious_dragon;
    const EvmContext machine{codes, creates_touched ? &touched : tracer, forks ? &blocks : nullptr,
                             &moved, call.block.number ? &blocks : nullptr};
    auto result = rules.set.runs_contracts() ? run(state, call, shape, rules, machine)
                                             : run_without_contracts(state, call, shape, rules);
    if (result) result->logs = state.end_transaction();
    if (result && look) look(state, source);
    return result;
}

// The same as geth, but always in the same order. Geth's changes with that of its maps. [geth
// internal/ethapi/override]

namespace {

std::unexpected<Error> refuse_move(Errc code, const Address& account, std::string_view why) {
    return fail(code, fmt::format("account {} {}", crypto::with_checksum(account), why));
}

}  // namespace

Result<evm::MovedPrecompiles> move_precompiles(const std::vector<AccountOverride>& overrides,
                                               const Rules& rules) {
    std::map<Address, const AccountOverride*> by_address;
    for (const AccountOverride& change : overrides) by_address[change.address] = &change;
    evm::MovedPrecompiles result;
    for (const auto& [address, change] : by_address) {
        const evm::Precompile* precompile =
            rules.set.runs_contracts() ? evm::find_precompile(address, rules.revision) : nullptr;
        if (precompile != nullptr && (change->code || change->precompile_to))
            result[address] = nullptr;
        if (!change->precompile_to) continue;
        const Address& to = *change->precompile_to;
        if (precompile == nullptr)
            return refuse_move(errc::not_a_precompile, address, "is not a precompile");
        if (to == address)
            return refuse_move(errc::moved_onto_itself, address, "is to move where it is");
        if (by_address.contains(to))
            return refuse_move(errc::moved_onto_override, to, "is already overridden");
        result[to] = precompile;
    }
    return result;
}

}  // namespace holdfast::ledger
