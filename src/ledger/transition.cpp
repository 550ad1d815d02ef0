// The rules of one transaction. [YP §6]
#include "ledger/transition.h"

#include <fmt/format.h>

#include "base/check.h"
#include "chain/account.h"
#include "chain/errors.h"
#include "chain/transactions/transaction.h"
#include "ethereum/forks.h"
#include "evm/transaction.h"
#include "ledger/contracts/block_hashes.h"
#include "ledger/contracts/governance/parameters.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/contracts/links/links_work.h"
#include "ledger/contracts/members/operators.h"
#include "ledger/contracts/members/seat_recovered_members.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/proposals/proposals.h"
#include "ledger/named_transactions.h"
#include "ledger/senders.h"

namespace holdfast::ledger {
namespace {

/// Highest address of Prague's precompiled contracts, and the address from [EIP-7951].
constexpr uint64_t precompiles_max = 0x11;
constexpr uint64_t precompile_p256 = 0x100;

bool is_precompile(const Address& address) {
    if (!std::ranges::all_of(std::span(address.bytes).first<18>(),
                             [](uint8_t b) { return b == 0; }))
        return false;
    const uint64_t low = uint64_t{address.bytes[18]} << 8 | address.bytes[19];
    return (low >= 1 && low <= precompiles_max) || low == precompile_p256;
}

std::unexpected<Refusal> refuse(Errc code, std::string detail, bool may_fit_later) {
    return std::unexpected(Refusal{{code, std::move(detail)}, may_fit_later});
}

uint64_t blob_gas_of(const chain::Transaction& transaction) {
    return ethereum::gas_per_blob * transaction.blob_hashes.size();
}

/// gas_limit * fee cap + value, or null if that exceeds 256 bits. [EIP-1559]
std::optional<U256> upfront_cost(const chain::Transaction& transaction) {
    const auto gas = checked_mul(U256(transaction.gas_limit), transaction.max_fee_per_gas);
    const auto cost = gas ? checked_add(*gas, transaction.value) : std::nullopt;
    if (transaction.blob_hashes.empty()) return cost;
    const auto blobs =
        checked_mul(U256(blob_gas_of(transaction)), transaction.max_fee_per_blob_gas);
    return cost && blobs ? checked_add(*cost, *blobs) : std::nullopt;
}

/// A contract has no key to sign with: an account with code can send only if the code is a
/// delegation. [EIP-3607, EIP-7702]
bool may_send(JournaledState& state, const chain::RecoveredTransaction& recovered,
              const Rules& rules) {
    const Address& sender = recovered.sender;
    if (chain::is_unsigned(recovered.transaction)) return true;
    if (state.account(sender).code_hash == chain::new_account().code_hash) return true;
    return rules.set.runs_contracts() && chain::delegate_of(state.code(sender)).has_value();
}

std::expected<void, Refusal> check_against_state(JournaledState& state,
                                                 const chain::RecoveredTransaction& recovered,
                                                 uint64_t gas_left, const Rules& rules) {
    const chain::Transaction& transaction = recovered.transaction;
    const uint64_t gas_least = least_gas(transaction, rules.set, rules.revision);
    if (transaction.gas_limit < gas_least) {
        return refuse(chain::errc::tx_gas_below_intrinsic,
                      fmt::format("gas {} of {}", transaction.gas_limit, gas_least), false);
    }
    if (transaction.gas_limit > rules.transaction_gas_max) {
        return refuse(
            chain::errc::tx_gas_above_limit,
            fmt::format("gas {}, at most {}", transaction.gas_limit, rules.transaction_gas_max),
            false);
    }
    const uint64_t init_code_max = chain::init_code_bytes_max(rules.parameters.code_bytes_max);
    if (!transaction.to && transaction.data.size() > init_code_max &&
        rules.revision >= chain::Revision::shanghai) {
        return refuse(chain::errc::tx_init_code_too_large,
                      fmt::format("{} bytes, at most {}", transaction.data.size(), init_code_max),
                      false);
    }
    if (transaction.gas_limit > gas_left) {
        return refuse(
            errc::block_gas_exceeded,
            fmt::format("wants {}, the block has {} left", transaction.gas_limit, gas_left),
            transaction.gas_limit <= state.block().gas_limit);
    }
    const chain::Account& sender = state.account(recovered.sender);
    const auto slots = [&state](const Hash32& key) { return state.storage(links_address(), key); };
    const uint64_t nonce = rules.has_links()
                               ? next_nonce(slots, recovered.sender, sender, rules.parameters)
                               : next_nonce(sender, rules.parameters);
    if (transaction.nonce < nonce) {
        return refuse(errc::nonce_too_low,
                      fmt::format("{}, the account is at {}", transaction.nonce, nonce), false);
    }
    if (transaction.nonce > nonce) {
        return refuse(errc::nonce_too_high,
                      fmt::format("{}, the account is at {}", transaction.nonce, nonce), true);
    }
    if (auto at_home = check_home(slots, rules, recovered, sender); !at_home)
        return std::unexpected(Refusal{at_home.error(), false});
    const RightsView view{
        .rights = [&state](const Hash32& key) { return state.storage(rights_address(), key); },
        .members = [&state] { return with_present_operators(state, load_members(state)); }};
    if (auto may = check_rights(view, rules, recovered, {.time = state.block().timestamp}); !may)
        return std::unexpected(Refusal{may.error(), false});
    const auto cost = upfront_cost(transaction);
    if (!cost || *cost > sender.balance) {
        return refuse(errc::insufficient_funds,
                      fmt::format("has {}, needs {}", sender.balance.to_decimal(),
                                  cost ? cost->to_decimal() : "more than any account can hold"),
                      cost.has_value());
    }
    if (!may_send(state, recovered, rules))
        return refuse(errc::code_not_supported, "the sender is a contract", false);
    return {};
}

evm::TxResult run_in_machine(JournaledState& state, const EvmContext& machine,
                             const chain::RecoveredTransaction& recovered, const U256& price,
                             const Rules& rules, const evm::PayFees& pay_fees) {
    evm::Execution execution =
        begin_execution(state, machine, rules, {.address = recovered.sender, .gas_price = price},
                        recovered.transaction.blob_hashes);
    return evm::run_transaction(execution, recovered.sender, recovered.transaction, pay_fees,
                                evm::Beneficiary::warm,
                                name_guard(execution, recovered.transaction, rules.set));
}

evm::TxResult run_without_contracts(JournaledState& state, const EvmContext& machine,
                                    const chain::RecoveredTransaction& recovered,
                                    const Rules& rules) {
    const chain::Transaction& transaction = recovered.transaction;
    const uint64_t intrinsic = chain::intrinsic_gas(transaction);
    state.set_nonce(recovered.sender, transaction.nonce + 1);
    const uint64_t gas = transaction.gas_limit - intrinsic;
    if (machine.tracer != nullptr)
        machine.tracer->begin_call({.gas = static_cast<int64_t>(gas),
                                    .caller = recovered.sender,
                                    .recipient = *transaction.to,
                                    .code_address = *transaction.to,
                                    .value = transaction.value,
                                    .input = transaction.data,
                                    .salt = {}});
    RunResult run = run_call(state, recovered.sender, *transaction.to, transaction.value,
                             transaction.data, gas, rules);
    if (machine.tracer != nullptr)
        machine.tracer->end_call({.exit = run.success ? evm::Exit::output : evm::Exit::revert,
                                  .gas_left = static_cast<int64_t>(gas - run.gas_used),
                                  .output = run.output,
                                  .created = {}});
    // Data costs at least its floor, however little was executed. [EIP-7623]
    return {.success = run.success,
            .exit = run.success ? evm::Exit::output : evm::Exit::revert,
            .gas_used = std::max(intrinsic + run.gas_used, chain::floor_gas(transaction)),
            .output = std::move(run.output),
            .burnt = {}};
}

}  // namespace

Status check_target(Host& host, const std::optional<Address>& to, const Rules& rules) {
    if (!to) return fail(errc::code_not_supported, "creates a contract");
    if (find_native(*to, rules) != nullptr) return {};
    // Deviation [YP §App. E]: refused, because even a plain transfer to it would run it.
    if (is_precompile(*to)) return fail(errc::code_not_supported, "calls a precompiled contract");
    if (host.account(*to).code_hash != chain::new_account().code_hash)
        return fail(errc::code_not_supported, "calls a contract");
    return {};
}

RunResult run_call(Host& host, const Address& from, const Address& to, const U256& value,
                   ByteView data, uint64_t gas, const Rules& rules) {
    if (const NativeContract* native = find_native(to, rules))
        return native->run(host, {.caller = from, .value = value, .data = data, .gas = gas}, rules);
    return {.success = move_money(host, from, to, value), .gas_used = 0, .output = {}};
}

void begin_block(JournaledState& state, const chain::Header& header, const Rules& rules,
                 const chain::Recoveries& recoveries) {
    if (rules.set.runs_contracts()) keep_parent_hash(state, header.parent_hash);
    begin_native_contracts(state, header.number, rules, recoveries);
}

void begin_native_contracts(JournaledState& state, Height height, const Rules& rules,
                            const chain::Recoveries& recoveries) {
    if (rules.set.runs_contracts()) {
        if (rules.has_links()) put_native_code(state, links_address());
        if (rules.set.changes_parameters()) put_native_code(state, parameters_address());
        if (rules.set.has_proposals()) put_native_code(state, proposals_address());
        if (rules.set.has_named_transactions()) put_native_code(state, names_address());
        count_standstill(state, rules);
        state.end_transaction();
    }
    const chain::Recovery* last = chain::last_before(recoveries, height);
    if (last == nullptr) return;
    for (const chain::Recovery& one : recoveries)
        if (&one == last || (one.height == last->height && rules.set.applies_each_recovery()))
            seat_recovered_members(state, rules, one);
    state.end_transaction();
}

std::expected<Applied, Refusal> apply_transaction(JournaledState& state,
                                                  const chain::RecoveredTransaction& recovered,
                                                  uint64_t gas_left, const Rules& rules,
                                                  const EvmContext& machine) {
    const chain::Transaction& transaction = recovered.transaction;
    const BlockContext& block = state.block();
    const bool runs_contracts = rules.set.runs_contracts();
    if (transaction.type > chain::TxType::dynamic_fee && !runs_contracts)
        return refuse(chain::errc::tx_type_unknown, "newer than the ledger's rules", false);
    if (transaction.type == chain::TxType::set_code && rules.revision < chain::Revision::prague)
        return refuse(chain::errc::tx_type_unknown, "type 4 needs the EVM of prague", false);
    if (!transaction.blob_hashes.empty() && transaction.max_fee_per_blob_gas < block.blob_base_fee)
        return refuse(errc::fee_cap_below_base_fee, "of blobs", true);
    const auto price = chain::effective_gas_price(transaction, block.base_fee);
    if (!price) {
        return refuse(errc::fee_cap_below_base_fee,
                      fmt::format("{} of {}", transaction.max_fee_per_gas.to_decimal(),
                                  block.base_fee.to_decimal()),
                      true);
    }
    TRY(check_against_state(state, recovered, gas_left, rules));
    if (!runs_contracts)
        if (auto target = check_target(state, transaction.to, rules); !target)
            return std::unexpected(Refusal{target.error(), false});
    return execute_transaction(state, recovered, *price, rules, machine);
}

Applied execute_transaction(JournaledState& state, const chain::RecoveredTransaction& recovered,
                            const U256& price, const Rules& rules, const EvmContext& machine) {
    const chain::Transaction& transaction = recovered.transaction;
    const BlockContext& block = state.block();
    // Pay for all gas, run, refund the rest: code can see this order. The price is at most the cap,
    // so no product here overflows.
    const U256 blob_fee = block.blob_base_fee * U256(blob_gas_of(transaction));
    record_nonces(state, rules, recovered);
    if (state.account(recovered.sender).nonce != transaction.nonce)
        state.set_nonce(recovered.sender, transaction.nonce);  // the account's first one here
    state.take_balance(recovered.sender, price * U256(transaction.gas_limit) + blob_fee);
    const auto pay_fees = [&](uint64_t gas_used) {
        CHECK(gas_used <= transaction.gas_limit, "a call never uses more gas than it is given");
        state.add_balance(recovered.sender, price * U256(transaction.gas_limit - gas_used));
        count_gas(state, rules, recovered, gas_used);
        // The tip goes to the account that the payload names. The base fee is burnt. [EIP-1559]
        state.add_balance(block.beneficiary, (price - block.base_fee) * U256(gas_used));
    };
    const bool pays_first = rules.set.pays_fee_before_removal();
    evm::TxResult tx_result = rules.set.runs_contracts()
                                  ? run_in_machine(state, machine, recovered, price, rules,
                                                   pays_first ? pay_fees : evm::PayFees{})
                                  : run_without_contracts(state, machine, recovered, rules);
    if (!pays_first) pay_fees(tx_result.gas_used);
    return Applied{.success = tx_result.success,
                   .gas_used = tx_result.gas_used,
                   .burnt = block.base_fee * U256(tx_result.gas_used) + blob_fee + tx_result.burnt,
                   .logs = state.end_transaction(),
                   .revert_data = tx_result.exit == evm::Exit::revert
                                      ? std::optional(std::move(tx_result.output))
                                      : std::nullopt};
}

}  // namespace holdfast::ledger
