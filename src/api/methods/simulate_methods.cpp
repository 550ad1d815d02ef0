// eth_simulateV1: simulates several blocks of calls on top of a block. [execution-apis]
#include "api/methods/fill.h"
#include "api/methods/methods.h"
#include "api/wire/eth_values.h"
#include "api/wire/params_calls.h"
#include "api/wire/params_scalar.h"
#include "chain/errors.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/simulate/simulate_blocks.h"

namespace holdfast::api::method {
namespace {

namespace json = boost::json;
using scalar::field;

constexpr size_t calls_in_block_max = 5'000;
constexpr size_t calls_max = 10'000;
constexpr size_t simulation_bytes_max = 48 * 1024 * 1024;  ///< of one response

struct SimulationRequest {
    std::vector<ledger::BlockToSimulate> blocks;
    ledger::SimulationRules rules;
    Transactions transactions = Transactions::hashes;
};

/// The chain that the transactions are for.
struct Chain {
    uint64_t id = 0;
    bool has_blobs = false;  ///< only in an imported chain
};

struct Refused {
    Errc code;
    int rpc_code;
    std::string_view prefix;  ///< geth's text before the detail
};
constexpr int too_much = -38026;
constexpr auto refusals = std::to_array<Refused>({
    {ledger::errc::nonce_too_low, -38010, "err: nonce too low: "},
    {ledger::errc::nonce_too_high, -38011, "err: nonce too high: "},
    {ledger::errc::fee_cap_below_base_fee, -38012,
     "err: max fee per gas less than block base fee: "},
    {chain::errc::tx_gas_below_intrinsic, -38013, "err: intrinsic gas too low: "},
    {ledger::errc::insufficient_funds, -38014, "err: insufficient funds for gas * price + value: "},
    {ledger::errc::block_gas_exceeded, -38015, ""},
    {ledger::errc::simulated_numbers, -38020, ""},
    {ledger::errc::simulated_times, -38021, ""},
    {ledger::errc::moved_onto_itself, -38022, ""},
    {chain::errc::tx_init_code_too_large, -38025, "err: max initcode size exceeded: "},
    {ledger::errc::too_many_simulated, too_much, ""},
    // geth has no code of its own for it.
    {chain::errc::tx_nonce_max, rpc_code::internal_error, "err: nonce has max value: "},
});

std::unexpected<RpcError> refuse_simulation(const Error& error) {
    RpcError response = to_rpc_error(error);
    if (const auto* known = std::ranges::find(refusals, error.code, &Refused::code);
        known != refusals.end()) {
        response.code = known->rpc_code;
        response.message = std::string(known->prefix) + error.detail;
    }
    return std::unexpected(std::move(response));
}

/// The type that follows from the object's fields. [geth TransactionArgs.ToTransaction]
chain::TxType type_by_fields(const json::object& object, const chain::Transaction& transaction) {
    if (field(object, "gasPrice") != nullptr) return chain::TxType::legacy;
    if (!transaction.blob_hashes.empty()) return chain::TxType::blob;
    return transaction.authorizations.empty() ? chain::TxType::dynamic_fee
                                              : chain::TxType::set_code;
}

std::string read_blobs(const json::object& object, chain::Transaction& into) {
    const json::value* hashes = field(object, "blobVersionedHashes");
    if (hashes == nullptr) return {};
    if (!hashes->is_array()) return "blobVersionedHashes: expected an array";
    for (const json::value& item : hashes->get_array()) {
        const auto hash = scalar::fixed<Hash32>(item);
        if (!hash) return "blobVersionedHashes: " + hash.error();
        into.blob_hashes.push_back(*hash);
    }
    return scalar::read_field(object, "maxFeePerBlobGas", &scalar::amount,
                              into.max_fee_per_blob_gas);
}

std::string read_transaction(const json::object& object, const Chain& chain,
                             ledger::SimulatedTransaction& into) {
    CallRequest request;
    std::string problem = read_call(object, request);
    if (request.has_blobs && !chain.has_blobs) return std::string(no_blobs);
    if (problem.empty()) problem = request.refusal(chain.id);
    chain::Transaction& transaction = into.transaction;
    const auto read = scalar::field_reader(object, problem);
    read("nonce", &scalar::quantity, transaction.nonce);
    read("gasPrice", &scalar::amount, transaction.max_fee_per_gas);
    transaction.max_priority_fee_per_gas = transaction.max_fee_per_gas;
    read("maxFeePerGas", &scalar::amount, transaction.max_fee_per_gas);
    read("maxPriorityFeePerGas", &scalar::amount, transaction.max_priority_fee_per_gas);
    into.names_nonce = field(object, "nonce") != nullptr;
    into.names_gas = field(object, "gas") != nullptr;
    into.from = request.call.from;
    transaction.gas_limit = request.call.gas_limit;
    transaction.to = request.call.to;
    transaction.value = request.call.value;
    transaction.data = std::move(request.call.data);
    transaction.access_list = std::move(request.call.access_list);
    transaction.authorizations = std::move(request.call.authorizations);
    if (problem.empty()) problem = read_blobs(object, transaction);
    transaction.type = type_by_fields(object, transaction);
    return problem;
}

std::expected<ledger::BlockToSimulate, RpcError> read_simulated_block(const json::value& value,
                                                                      const Chain& chain) {
    if (!value.is_object()) return bad_param(0, "blockStateCalls: expected objects");
    const json::object& object = value.get_object();
    if (const std::string problem = scalar::check_names(
            object, {"blockOverrides", "stateOverrides", "calls"}, scalar::UnknownFields::refused);
        !problem.empty())
        return bad_param(0, "blockStateCalls: " + problem);
    ledger::BlockToSimulate result;
    result.block = TRY(read_block_override(0, field(object, "blockOverrides")));
    result.accounts = TRY(read_overrides(0, field(object, "stateOverrides")));
    const json::value* calls = field(object, "calls");
    if (calls == nullptr) return result;
    if (!calls->is_array()) return bad_param(0, "calls: expected an array");
    if (calls->get_array().size() > calls_in_block_max)
        return rpc_fail(too_much, fmt::format("too many calls in a block: {} > {}",
                                              calls->get_array().size(), calls_in_block_max));
    for (const json::value& call : calls->get_array()) {
        if (!call.is_object()) return bad_param(0, "calls: expected objects");
        auto& transaction = result.transactions.emplace_back();
        transaction.transaction.chain_id = chain.id;
        if (const auto problem = read_transaction(call.get_object(), chain, transaction);
            !problem.empty())
            return bad_param(0, "calls: " + problem);
    }
    return result;
}

std::expected<SimulationRequest, RpcError> read_simulation_of_blocks(const Call& call,
                                                                     const Chain& chain) {
    const json::value* value = call.params().at(0);
    if (value == nullptr || !value->is_object())
        return bad_param(0, "expected an object with blockStateCalls");
    const json::object& object = value->get_object();
    SimulationRequest requested;
    requested.rules.gas_max = call_gas_max;
    bool is_whole = false;
    std::string problem = scalar::check_names(
        object, {"blockStateCalls", "traceTransfers", "validation", "returnFullTransactions"},
        scalar::UnknownFields::refused);
    for (const auto& [name, flag] : {std::pair{"traceTransfers", &requested.rules.logs_payments},
                                     {"validation", &requested.rules.validates},
                                     {"returnFullTransactions", &is_whole}})
        if (problem.empty()) problem = read_flag(object, name, *flag, true);
    if (!problem.empty()) return bad_param(0, problem);
    requested.transactions = is_whole ? Transactions::whole : Transactions::hashes;
    const json::value* blocks = field(object, "blockStateCalls");
    if (blocks == nullptr || !blocks->is_array() || blocks->get_array().empty())
        return rpc_fail(rpc_code::invalid_params, "empty input");
    if (blocks->get_array().size() > ledger::simulated_blocks_max)
        return refuse_simulation({ledger::errc::too_many_simulated, "too many blocks"});
    size_t calls = 0;
    for (const json::value& one : blocks->get_array()) {
        auto block = TRY(read_simulated_block(one, chain));
        calls += block.transactions.size();
        if (calls > calls_max)
            return rpc_fail(too_much, fmt::format("too many calls: {} > {}", calls, calls_max));
        requested.blocks.push_back(std::move(block));
    }
    return requested;
}

void write_failure(JsonOut& out, const ledger::SimulatedResult& result) {
    constexpr int halted = -32015;
    const RpcError error = result.reverted ? reverted(result.output, {})
                                           : RpcError{halted, std::string(result.halted), {}};
    out.key("error").raw(to_json(error));
}

void write_result(JsonOut& out, const ledger::SimulatedBlock& simulated, size_t index) {
    const ledger::SimulatedResult& result = simulated.results[index];
    out.object().key("returnData").data(result.success ? ByteView(result.output) : ByteView());
    out.key("logs").array();
    for (const auto& [log, number] : result.logs)
        write_log(out, log, simulated.block, index, number);
    out.end_array().key("gasUsed").quantity(result.gas_used);
    out.key("maxUsedGas").quantity(result.gas_most);
    out.key("status").quantity(result.success ? 1 : 0);
    if (!result.success) write_failure(out, result);
    out.end_object();
}

}  // namespace

RpcResult simulate_blocks(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const chain::Genesis& genesis = service.backend().genesis();
    auto requested = TRY(read_simulation_of_blocks(
        call, {.id = genesis.chain_id, .has_blobs = ledger::forks_in(reader.view()).has_value()}));
    const auto height = TRY(state_height(call, 1, reader));
    const auto blocks = ledger::simulate_blocks(reader, genesis, height,
                                                std::move(requested.blocks), requested.rules);
    if (!blocks) return refuse_simulation(blocks.error());
    JsonOut out;
    out.array();
    for (const ledger::SimulatedBlock& simulated : *blocks) {
        out.object();
        write_block_fields(out, simulated.block, requested.transactions, Logs::whole,
                           simulated.header_fields);
        out.key("calls").array();
        for (size_t i = 0; i < simulated.results.size(); ++i) {
            write_result(out, simulated, i);
            if (out.size() > simulation_bytes_max)
                return rpc_fail(too_much, fmt::format("the answer takes more than {} MiB",
                                                      simulation_bytes_max >> 20));
        }
        out.end_array().end_object();
    }
    return out.end_array().take();
}

}  // namespace holdfast::api::method
