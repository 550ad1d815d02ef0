// The parameters of a simulation: the call, and the changes to accounts and the block.
#include "api/wire/params_calls.h"

#include "api/wire/params.h"
#include "api/wire/params_scalar.h"
#include "ledger/simulate/simulate.h"

namespace holdfast::api {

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

}  // namespace holdfast::api
