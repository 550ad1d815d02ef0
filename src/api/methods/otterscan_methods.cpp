// The methods that Otterscan needs in addition to Ethereum's, to show a ledger without a database:
// blocks in pages, and the calls inside transactions. Its docs/custom-jsonrpc.md specifies them.
#include "api/methods/find_block.h"
#include "api/methods/methods.h"
#include "api/methods/replay_up_to.h"
#include "api/trace/call_tracer.h"
#include "api/wire/eth_values.h"
#include "evm/precompiles.h"

namespace holdfast::api::method {
namespace {

constexpr uint64_t otterscan_level = 8;  ///< of the supported methods
constexpr uint64_t page_transactions_max = 255;
constexpr size_t selector_bytes = 4;

using CalledList = std::vector<CallTracer::CallFrame>;

/// All calls in the transaction that parameter 0 names.
std::expected<CalledList, RpcError> calls_within(Service& service, const Call& call,
                                                 const ledger::LedgerView& reader,
                                                 CallTracerOptions options = {}) {
    const auto hash = TRY(call.params().hash(0));
    const auto before = TRY(replay_up_to(service, reader, hash));
    CallTracer tracer(options);
    before.replay->next(&tracer);
    if (tracer.is_full()) return trace_too_large();
    return tracer.finish();
}

bool runs_natively(const CallTracer::CallFrame& call) {
    return call.to && evm::find_precompile(*call.to, evm::Revision::osaka) != nullptr;
}

/// Otterscan's number for the operation; null if the call moves no money.
std::optional<uint64_t> operation_of(const CallTracer::CallFrame& call) {
    if (call.type == "SELFDESTRUCT") return 1;
    if (call.type == "CREATE") return 2;
    if (call.type == "CREATE2") return 3;
    const bool pays = call.type == "CALL" && call.value && !call.value->is_zero();
    return pays ? std::optional<uint64_t>(0) : std::nullopt;
}

/// Null: no such block, which is not an error.
std::expected<BlockPtr, RpcError> block_to_show(Service& service, const Call& call,
                                                const ledger::LedgerView& reader) {
    const auto named = TRY(call.params().block(0));
    const auto height = TRY(find_block(call, named, reader));
    return height ? service.blocks().load(reader, *height) : nullptr;
}

/// The money that each block issues.
U256 reward_of(const chain::Genesis& genesis) {
    if (genesis.is_pow()) return genesis.pow.block_reward;
    return genesis.has_stakes() ? genesis.bft.block_reward : U256{};
}

U256 fees_of(const ledger::Executed& executed) {
    U256 fees;
    uint64_t gas_before = 0;
    for (size_t i = 0; i < executed.receipts.size(); ++i) {
        const uint64_t gas = executed.receipts[i].cumulative_gas_used;
        fees += chain::effective_gas_price(executed.block.transactions[i]->transaction,
                                           executed.block.header.base_fee_per_gas)
                    .value_or(U256{}) *
                U256(gas - gas_before);
        gas_before = gas;
    }
    return fees;
}

}  // namespace

RpcResult otterscan_api_level(Service&, const Call&) {
    return std::to_string(otterscan_level);
}

// Without a response to this, an explorer regards the node as unsupported.
RpcResult header_by_number(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto found = TRY(block_to_show(service, call, reader));
    if (found == nullptr) return "null";
    const chain::Block& block = found->block;
    JsonOut out;
    write_header_fields(out.object(), block.header, block.hash);
    return out.end_object().take();
}

RpcResult has_code(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto address = TRY(call.params().address(0));
    const auto height = TRY(state_height(call, 1, reader));
    const auto account = reader.account(address, height);
    if (!account) return rpc_fail(account.error());
    return account->code_hash == chain::new_account().code_hash ? "false" : "true";
}

RpcResult internal_operations(Service& service, const Call& call,
                              const ledger::LedgerView& reader) {
    const auto calls = TRY(calls_within(service, call, reader));
    JsonOut out;
    out.array();
    for (const CallTracer::CallFrame& one : calls) {
        const auto operation = operation_of(one);
        // Reverted operations are left out.
        if (one.depth == 0 || one.is_undone || !operation) continue;
        out.object().key("type").number(*operation).key("from").data(one.from);
        out.key("to").data(one.to.value_or(Address{}));
        out.key("value").quantity(one.value.value_or(U256{})).end_object();
    }
    return out.end_array().take();
}

// The data of a revert. Other failures have no reason in the output.
RpcResult transaction_error(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto calls = TRY(calls_within(service, call, reader, {.only_top_call = true}));
    const bool reverted = !calls.empty() && calls.front().exit == evm::Exit::revert;
    return json_data(reverted ? ByteView(calls.front().output) : ByteView());
}

RpcResult trace_calls(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto calls = TRY(calls_within(service, call, reader));
    JsonOut out;
    out.array();
    for (const CallTracer::CallFrame& one : calls) {
        if (runs_natively(one)) continue;
        out.object().key("type").text(one.type).key("depth").number(uint64_t{one.depth});
        out.key("from").data(one.from).key("to").data(one.to.value_or(Address{})).key("value");
        const bool has_value = one.value && one.type != "DELEGATECALL";
        has_value ? out.quantity(*one.value) : out.null();
        out.key("input").data(one.input).key("output").data(one.output).end_object();
        if (out.size() > trace_bytes_max)
            return rpc_fail(rpc_code::server_error, "the trace is too large");
    }
    return out.end_array().take();
}

RpcResult block_details(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto found = TRY(block_to_show(service, call, reader));
    if (found == nullptr) return "null";
    const chain::Block& block = found->block;
    JsonOut out;
    out.object().key("block").object();
    write_block_fields(out, block, Transactions::none, Logs::left_out);
    out.key("transactionCount").number(uint64_t{block.transactions.size()}).end_object();
    out.key("issuance").object();
    const U256 reward =
        block.header.number.value > 0 ? reward_of(service.backend().genesis()) : U256{};
    out.key("blockReward").quantity(reward).key("uncleReward").quantity(uint64_t{0});
    out.key("issuance").quantity(reward).end_object().key("totalFees").quantity(fees_of(*found));
    return out.end_object().take();
}

// Pages start with the newest transactions, so the last page has the first ones.
RpcResult block_page(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto page = TRY(call.params().quantity(1));
    const auto size = TRY(call.params().quantity(2));
    if (size > page_transactions_max)
        return bad_param(2, fmt::format("more than {} transactions", page_transactions_max));
    const auto found = TRY(block_to_show(service, call, reader));
    if (found == nullptr) return "null";
    const ledger::Executed& executed = *found;
    const chain::Block& block = executed.block;
    const uint64_t count = block.transactions.size();
    const uint64_t after = page > count ? count : std::min(count, page * size);
    const uint64_t end = count - after;
    const uint64_t begin = end - std::min(end, size);
    JsonOut out;
    out.object().key("fullblock").object();
    write_block_fields(out, block, Transactions::none, Logs::left_out);
    out.key("transactionCount").number(count).key("transactions").array();
    for (uint64_t i = begin; i < end; ++i) {
        chain::RecoveredTransaction shown = *block.transactions[i];
        shown.transaction.data.resize(std::min(shown.transaction.data.size(), selector_bytes));
        write_transaction(out, shown, &block, i);
    }
    out.end_array().end_object().key("receipts").array();
    for (uint64_t i = begin; i < end; ++i) write_receipt(out, executed, i, 0, Logs::left_out);
    return out.end_array().end_object().take();
}

}  // namespace holdfast::api::method
