// Parameters that describe a simulation, and the tracers that follow it.
#include "api/wire/params_calls.h"

#include "api/wire/params_scalar.h"
#include "api/wire/trace_options.h"
#include "ledger/simulate/simulate.h"

namespace holdfast::api {

// The parameters of a simulation: the call, and the changes to accounts and the block.

namespace json = boost::json;

namespace {

using scalar::field;
using scalar::read_field;

// A simulation is free, but an invalid call is refused as if it were sent.
std::string read_fees(const json::object& object, CallRequest& request) {
    std::optional<U256> price, cap, tip;
    std::string problem = read_field(object, "gasPrice", &scalar::amount, price);
    const auto read = scalar::field_reader(object, problem);
    read("maxFeePerGas", &scalar::amount, cap);
    read("maxPriorityFeePerGas", &scalar::amount, tip);
    if (problem.empty() && price && (cap || tip))
        problem = "both gasPrice and (maxFeePerGas or maxPriorityFeePerGas) specified";
    if (problem.empty() && cap && tip && *cap < *tip)
        problem = fmt::format("maxFeePerGas ({}) < maxPriorityFeePerGas ({})", cap->to_decimal(),
                              tip->to_decimal());
    request.call.gas_price = price.value_or(cap.value_or(tip ? U256{} - U256(1) : U256{}));
    request.fee_cap = price.value_or(cap.value_or(U256{}));
    if (!price) request.tip = tip.value_or(U256{});
    return problem;
}

std::string read_access_list(const json::object& object,
                             std::vector<chain::AccessListEntry>& into) {
    const json::value* list = field(object, "accessList");
    if (list == nullptr) return {};
    if (!list->is_array()) return "accessList: expected an array";
    for (const json::value& item : list->get_array()) {
        if (!item.is_object()) return "accessList: expected objects";
        chain::AccessListEntry& entry = into.emplace_back();
        std::string problem =
            read_field(item.get_object(), "address", &scalar::fixed<Address>, entry.address);
        if (!problem.empty()) return "accessList: " + problem;
        const json::value* keys = field(item.get_object(), "storageKeys");
        if (keys == nullptr) continue;
        if (!keys->is_array()) return "accessList: storageKeys: expected an array";
        for (const json::value& key : keys->get_array()) {
            const auto read = scalar::fixed<Hash32>(key);
            if (!read) return "accessList: storageKeys: " + read.error();
            entry.storage_keys.push_back(*read);
        }
    }
    return {};
}

std::string read_authorization(const json::object& object, chain::Authorization& into) {
    U256 parity, r, s;
    std::string problem = read_field(object, "chainId", &scalar::amount, into.chain_id);
    const auto read = scalar::field_reader(object, problem);
    read("address", &scalar::fixed<Address>, into.code_address);
    read("nonce", &scalar::quantity, into.nonce);
    read("yParity", &scalar::amount, parity);
    read("r", &scalar::amount, r);
    read("s", &scalar::amount, s);
    into.signature = {.r = {r.to_big_endian()},
                      .s = {s.to_big_endian()},
                      .y_parity = static_cast<uint8_t>(std::min(parity, U256(UINT8_MAX)).low64())};
    return problem;
}

std::string read_authorizations(const json::object& object,
                                std::vector<chain::Authorization>& into) {
    const json::value* list = field(object, "authorizationList");
    if (list == nullptr) return {};
    if (!list->is_array()) return "authorizationList: expected an array";
    for (const json::value& item : list->get_array()) {
        if (!item.is_object()) return "authorizationList: expected objects";
        const std::string problem = read_authorization(item.get_object(), into.emplace_back());
        if (!problem.empty()) return "authorizationList: " + problem;
    }
    return {};
}

/// Clients send an empty list for none.
bool is_filled(const json::object& object, std::string_view name) {
    const json::value* list = field(object, name);
    return list != nullptr && !(list->is_array() && list->get_array().empty());
}

}  // namespace

std::string CallRequest::refusal(uint64_t own_chain_id) const {
    if (chain_id.value_or(own_chain_id) != own_chain_id)
        return fmt::format("chainId does not match node's (have={}, want={})", *chain_id,
                           own_chain_id);
    if (!call.to && !call.authorizations.empty())
        return "authorizationList provided for contract creation, but \"to\" field is missing";
    return {};
}

std::string read_call(const json::object& object, CallRequest& request) {
    ledger::Call& call = request.call;
    request.has_from = field(object, "from") != nullptr;
    // Libraries add their own fields, which do not matter here.
    std::string problem = scalar::check_names(
        object,
        {"from", "to", "gas", "value", "input", "data", "gasPrice", "maxFeePerGas",
         "maxPriorityFeePerGas", "accessList", "authorizationList"},
        scalar::UnknownFields::ignored);
    const auto read = scalar::field_reader(object, problem);
    read("from", &scalar::fixed<Address>, call.from);
    read("to", &scalar::fixed<Address>, call.to);
    read("gas", &scalar::quantity, call.gas_limit);
    read("value", &scalar::amount, call.value);
    // "input" is the newer name; both are in use, and may be given together if they agree.
    std::optional<Bytes> input;
    std::optional<Bytes> data;
    read("input", &scalar::data, input);
    read("data", &scalar::data, data);
    if (problem.empty() && input && data && *input != *data)
        problem = "both \"data\" and \"input\" are set and not equal";
    if (input) {
        call.data = std::move(*input);
    } else if (data) {
        call.data = std::move(*data);
    }
    read("chainId", &scalar::quantity, request.chain_id);
    request.has_blobs = is_filled(object, "blobVersionedHashes") || is_filled(object, "blobs");
    if (problem.empty()) problem = read_access_list(object, call.access_list);
    if (problem.empty()) problem = read_authorizations(object, call.authorizations);
    return problem.empty() ? read_fees(object, request) : problem;
}

namespace {

std::string read_slots(const json::value& value, std::map<Hash32, U256>& into) {
    if (!value.is_object()) return "expected an object of slots";
    for (const auto& [name, word] : value.get_object()) {
        const auto key = fixed_from_hex<Hash32>({name.data(), name.size()});
        const auto read = scalar::fixed<Hash32>(word);
        if (!key || !read) return "a slot and its value have 32 bytes each, in hex";
        into[*key] = U256::from_big_endian(read->view()).value_or(U256{});
    }
    return {};
}

std::expected<ledger::AccountOverride, RpcError> read_override(size_t index, std::string_view name,
                                                               const json::value& value) {
    const auto address = fixed_from_hex<Address>(name);
    if (!address || !name.starts_with("0x")) return bad_param(index, "invalid address");
    if (!value.is_object()) return bad_param(index, "expected an object of overrides");
    const json::object& object = value.get_object();
    std::string problem = scalar::check_names(
        object, {"balance", "nonce", "code", "state", "stateDiff", "movePrecompileToAddress"},
        scalar::UnknownFields::refused);
    ledger::AccountOverride result{.address = *address};
    const auto read = scalar::field_reader(object, problem);
    read("balance", &scalar::amount, result.balance);
    read("nonce", &scalar::quantity, result.nonce);
    read("code", &scalar::data, result.code);
    read("movePrecompileToAddress", &scalar::fixed<Address>, result.precompile_to);
    const json::value* whole = field(object, "state");
    const json::value* some = field(object, "stateDiff");
    if (problem.empty() && whole != nullptr && some != nullptr)
        problem = "both \"state\" and \"stateDiff\" are set";
    result.clears_storage = whole != nullptr;
    const json::value* slots = whole != nullptr ? whole : some;
    if (problem.empty() && slots != nullptr) problem = read_slots(*slots, result.slots);
    if (!problem.empty()) return bad_param(index, problem);
    return result;
}

}  // namespace

std::expected<std::vector<ledger::AccountOverride>, RpcError> read_overrides(
    size_t index, const json::value* value) {
    std::vector<ledger::AccountOverride> result;
    if (value == nullptr) return result;
    if (!value->is_object()) return bad_param(index, "expected an object of addresses");
    if (value->get_object().size() > overrides_max)
        return bad_param(index, fmt::format("more than {} overrides", overrides_max));
    for (const auto& [name, wish] : value->get_object()) {
        result.push_back(TRY(read_override(index, {name.data(), name.size()}, wish)));
    }
    return result;
}

std::expected<ledger::BlockOverride, RpcError> read_block_override(size_t index,
                                                                   const json::value* value) {
    ledger::BlockOverride block;
    if (value == nullptr) return block;
    if (!value->is_object()) return bad_param(index, "expected an object of block overrides");
    const json::object& object = value->get_object();
    std::string problem = scalar::check_names(
        object,
        {"number", "time", "gasLimit", "feeRecipient", "coinbase", "prevRandao", "random",
         "baseFeePerGas", "baseFee", "blobBaseFee", "difficulty", "withdrawals", "beaconRoot"},
        scalar::UnknownFields::refused);
    const auto read = scalar::field_reader(object, problem);
    read("number", &scalar::quantity, block.number);
    read("time", &scalar::quantity, block.timestamp);
    read("gasLimit", &scalar::quantity, block.gas_limit);
    // Two names each: those of eth_simulateV1, and geth's older ones.
    read("coinbase", &scalar::fixed<Address>, block.beneficiary);
    read("feeRecipient", &scalar::fixed<Address>, block.beneficiary);
    read("random", &scalar::fixed<Hash32>, block.prev_randao);
    read("prevRandao", &scalar::fixed<Hash32>, block.prev_randao);
    read("baseFee", &scalar::amount, block.base_fee);
    read("baseFeePerGas", &scalar::amount, block.base_fee);
    read("blobBaseFee", &scalar::amount, block.blob_base_fee);
    Hash32 beacon_root;
    read("beaconRoot", &scalar::fixed<Hash32>, beacon_root);
    if (!beacon_root.is_zero()) problem = "beaconRoot: this ledger has no beacon chain";
    if (is_filled(object, "withdrawals"))
        problem = "withdrawals: this ledger has none; override the balances instead";
    if (!problem.empty()) return bad_param(index, problem);
    return block;
}

std::string read_flag(const json::object& object, std::string_view name, bool& into, bool means) {
    const json::value* value = field(object, name);
    if (value == nullptr) return {};
    if (!value->is_bool()) return fmt::format("{}: expected a boolean", name);
    into = value->get_bool() == means;
    return {};
}

std::expected<CallRequest, RpcError> Params::call(size_t index,
                                                  std::optional<uint64_t> chain_id) const {
    const json::value* value = at(index);
    if (value == nullptr || !value->is_object())
        return bad_param(index, "expected a transaction call object");
    CallRequest request;
    std::string problem = read_call(value->get_object(), request);
    if (problem.empty() && chain_id) problem = request.refusal(*chain_id);
    if (!problem.empty()) return bad_param(index, problem);
    return request;
}

std::expected<std::vector<ledger::AccountOverride>, RpcError> Params::overrides(
    size_t index) const {
    return read_overrides(index, at(index));
}

std::expected<ledger::BlockOverride, RpcError> Params::block_override(size_t index) const {
    return read_block_override(index, at(index));
}

// The parameter that chooses tracers, and what each of them shows.

namespace json = boost::json;

namespace {

using scalar::field;

std::string read_call_tracer(const json::object& object, TracerChoice& choice) {
    std::string problem = read_flag(object, "onlyTopCall", choice.calls.only_top_call, true);
    if (problem.empty()) problem = read_flag(object, "withLog", choice.calls.with_log, true);
    return problem;
}

std::string read_flat_call_tracer(const json::object& object, TracerChoice& choice) {
    bool has_parity_errors = false;
    std::string problem = read_flag(object, "convertParityErrors", has_parity_errors, true);
    if (problem.empty())
        problem = read_flag(object, "includePrecompiles", choice.calls.with_precompiles, true);
    choice.calls.has_parity_errors = has_parity_errors;
    return problem;
}

std::string read_prestate_tracer(const json::object& object, TracerChoice& choice) {
    PrestateOptions& options = choice.prestate;
    std::string problem = read_flag(object, "diffMode", options.only_changes, true);
    if (problem.empty()) problem = read_flag(object, "disableCode", options.code, false);
    if (problem.empty()) problem = read_flag(object, "disableStorage", options.storage, false);
    if (problem.empty()) problem = read_flag(object, "includeEmpty", options.with_empty, true);
    if (problem.empty() && options.only_changes && options.with_empty)
        problem = "cannot use diffMode with includeEmpty";
    return problem;
}

std::string read_validation_tracer(const json::object& object, TracerChoice& choice) {
    const json::value* ignored = field(object, "ignoredOpcodes");
    if (ignored != nullptr) {
        if (!ignored->is_array()) return "ignoredOpcodes: expected an array";
        choice.validation.ignored.emplace();
        for (const json::value& item : ignored->get_array()) {
            const auto op = scalar::quantity(item);
            if (!op || *op > UINT8_MAX) return "ignoredOpcodes: expected numbers of opcodes";
            choice.validation.ignored->insert(static_cast<uint8_t>(*op));
        }
    }
    return read_flag(object, "withLog", choice.validation.with_log, true);
}

std::string read_nothing(const json::object& /*object*/, TracerChoice& /*choice*/) {
    return {};
}

struct NamedTracer {
    std::string_view name;
    TraceKind kind;
    CallForm form;
    std::string (*read)(const json::object& config, TracerChoice& choice);
};

constexpr auto named_tracers = std::to_array<NamedTracer>({
    {"callTracer", TraceKind::calls, CallForm::nested, &read_call_tracer},
    {"flatCallTracer", TraceKind::calls, CallForm::flat, &read_flat_call_tracer},
    {"prestateTracer", TraceKind::prestate, CallForm::nested, &read_prestate_tracer},
    {"4byteTracer", TraceKind::selectors, CallForm::nested, &read_nothing},
    {"erc7562Tracer", TraceKind::validation, CallForm::nested, &read_validation_tracer},
    {"noopTracer", TraceKind::nothing, CallForm::nested, &read_nothing},
});
constexpr std::string_view all_together = "muxTracer";

/// `config` may be null.
std::string read_choice(std::string_view name, const json::value* config, TracerChoice& choice) {
    const auto* const found = std::ranges::find(named_tracers, name, &NamedTracer::name);
    if (found == named_tracers.end()) {
        std::string known;
        for (const NamedTracer& one : named_tracers) known.append(one.name).append(", ");
        return fmt::format(
            "tracer: there are {}and {}, and every step without a name; tracers in "
            "JavaScript are not supported",
            known, all_together);
    }
    choice.name = name;
    choice.kind = found->kind;
    choice.calls.form = found->form;
    if (config == nullptr || config->is_null()) return {};
    if (!config->is_object()) return "tracerConfig: expected an object";
    return found->read(config->get_object(), choice);
}

/// The config has the config of each, by name.
std::string read_all_together(const json::value* config, TraceOptions& options) {
    options.is_named_each = true;
    options.tracers.clear();
    if (config == nullptr) return {};
    if (!config->is_object()) return "tracerConfig: expected an object";
    for (const auto& [name, own] : config->get_object()) {
        // No name is there twice, so there are only a few.
        const std::string problem =
            read_choice({name.data(), name.size()}, &own, options.tracers.emplace_back());
        if (!problem.empty()) return problem;
    }
    return {};
}

std::string read_step_tracer(const json::object& object, StepTracerOptions& steps) {
    std::string problem = read_flag(object, "enableMemory", steps.memory, true);
    const auto read = [&](std::string_view name, bool& into, bool means) {
        if (problem.empty()) problem = read_flag(object, name, into, means);
    };
    read("disableStack", steps.stack, false);
    read("disableStorage", steps.storage, false);
    read("enableReturnData", steps.return_data, true);
    read("disableMemory", steps.memory, false);  // Hardhat's name
    const json::value* limit = field(object, "limit");
    if (limit == nullptr || limit->is_uint64()) return problem;
    if (!limit->is_int64()) return "limit: expected an integer";
    steps.steps_max = static_cast<uint64_t>(std::max<int64_t>(0, limit->get_int64()));
    return problem;
}

std::string read_tracers(const json::object& object, TraceOptions& options) {
    std::string problem = read_step_tracer(object, options.tracers.front().steps);
    const json::value* tracer = field(object, "tracer");
    if (tracer == nullptr || !problem.empty()) return problem;
    if (!tracer->is_string()) return "tracer: expected a name";
    const std::string_view name = scalar::view_of(tracer->get_string());
    const json::value* config = field(object, "tracerConfig");
    if (name.empty()) return {};
    if (name == all_together) return read_all_together(config, options);
    return read_choice(name, config, options.tracers.front());
}

}  // namespace

std::expected<TraceOptions, RpcError> Params::trace_options(size_t index) const {
    TraceOptions options;
    const json::value* value = at(index);
    if (value == nullptr) return options;
    if (!value->is_object()) return bad_param(index, "expected an object of options");
    if (field(value->get_object(), "txIndex") != nullptr)
        return bad_param(index, "txIndex is not supported: a call runs after a whole block");
    const std::string problem = read_tracers(value->get_object(), options);
    if (!problem.empty()) return bad_param(index, problem);
    options.accounts = TRY(read_overrides(index, field(value->get_object(), "stateOverrides")));
    options.block = TRY(read_block_override(index, field(value->get_object(), "blockOverrides")));
    return options;
}

}  // namespace holdfast::api
