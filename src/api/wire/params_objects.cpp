// Parameters that are objects: log filters, and lists of storage slots.
#include "api/wire/params.h"
#include "api/wire/params_scalar.h"

namespace holdfast::api {

namespace json = boost::json;

namespace {

using scalar::field;
using scalar::read_field;

/// Filters take a single value for a list of one.
std::span<const json::value> as_list(const json::value& value) {
    if (!value.is_array()) return {&value, 1};
    return {value.get_array().data(), value.get_array().size()};
}

std::string read_addresses(const json::value& value, std::vector<Address>& into) {
    if (as_list(value).size() > log_addresses_max)
        return fmt::format("more than {} addresses", log_addresses_max);
    for (const json::value& item : as_list(value)) {
        const auto address = scalar::fixed<Address>(item);
        if (!address) return "address: " + address.error();
        into.push_back(*address);
    }
    return {};
}

std::string read_topics(const json::value& value, std::vector<std::vector<Hash32>>& into) {
    if (!value.is_array()) return "topics: expected an array";
    if (value.get_array().size() > log_topics_max)
        return fmt::format("topics: more than {}", log_topics_max);
    for (const json::value& position : value.get_array()) {
        std::vector<Hash32>& choices = into.emplace_back();
        if (as_list(position).size() > log_topic_choices_max)
            return fmt::format("topics: more than {} in one position", log_topic_choices_max);
        for (const json::value& choice : as_list(position)) {
            // A null among the choices makes the position a wildcard. [geth]
            if (choice.is_null()) {
                choices.clear();
                break;
            }
            const auto topic = scalar::fixed<Hash32>(choice);
            if (!topic) return "topics: " + topic.error();
            choices.push_back(*topic);
        }
    }
    return {};
}

std::string read_bound(const json::object& object, std::string_view name,
                       std::optional<BlockRef>& into) {
    const json::value* value = field(object, name);
    if (value == nullptr) return {};
    const auto block = value->is_object()
                           ? std::unexpected(std::string("expected a number or a tag"))
                           : scalar::block(*value);
    if (!block) return fmt::format("{}: {}", name, block.error());
    if (block->kind == BlockRef::Kind::hash) return fmt::format("{}: expected a number", name);
    into = *block;
    return {};
}

std::string read_log_filter(const json::object& object, LogFilter& filter) {
    // If a misspelt name were ignored, the filter would match any address, topic or block.
    std::string problem =
        scalar::check_names(object, {"address", "topics", "fromBlock", "toBlock", "blockHash"},
                            scalar::UnknownFields::refused);
    if (!problem.empty()) return problem;
    const bool has_range =
        field(object, "fromBlock") != nullptr || field(object, "toBlock") != nullptr;
    problem = read_field(object, "blockHash", &scalar::fixed<Hash32>, filter.block_hash);
    if (!problem.empty()) return problem;
    if (filter.block_hash && has_range)
        return "cannot specify both BlockHash and FromBlock/ToBlock, choose one or the other";
    problem = read_bound(object, "fromBlock", filter.from);
    if (problem.empty()) problem = read_bound(object, "toBlock", filter.to);
    if (problem.empty())
        if (const json::value* addresses = field(object, "address"))
            problem = read_addresses(*addresses, filter.addresses);
    if (problem.empty())
        if (const json::value* topics = field(object, "topics"))
            problem = read_topics(*topics, filter.topics);
    return problem;
}

}  // namespace

std::expected<LogFilter, RpcError> Params::log_filter(size_t index) const {
    const json::value* value = at(index);
    LogFilter filter;
    if (value == nullptr) return filter;
    if (!value->is_object()) return bad_param(index, "expected a filter object");
    const std::string problem = read_log_filter(value->get_object(), filter);
    if (!problem.empty()) return bad_param(index, problem);
    return filter;
}

std::expected<std::set<Hash32>, RpcError> Params::transaction_hashes(size_t index) const {
    std::set<Hash32> hashes;
    const json::value* value = at(index);
    if (value == nullptr) return hashes;
    if (!value->is_object()) return bad_param(index, "expected a filter object");
    const json::object& object = value->get_object();
    const std::string problem =
        scalar::check_names(object, {"transactionHashes"}, scalar::UnknownFields::refused);
    if (!problem.empty()) return bad_param(index, problem);
    const json::value* list = field(object, "transactionHashes");
    if (list == nullptr) return hashes;
    if (!list->is_array() || list->get_array().size() > transaction_hashes_max)
        return bad_param(index, fmt::format("transactionHashes: expected an array of at most {}",
                                            transaction_hashes_max));
    for (const json::value& item : list->get_array()) {
        const auto hash = scalar::fixed<Hash32>(item);
        if (!hash) return bad_param(index, "transactionHashes: " + hash.error());
        hashes.insert(*hash);
    }
    return hashes;
}

std::expected<Params::SlotsWanted, RpcError> Params::slots_wanted(size_t index) const {
    const json::value* value = at(index);
    if (value == nullptr || !value->is_object())
        return bad_param(index, "expected an object of addresses and their storage keys");
    SlotsWanted wanted;
    size_t total = 0;
    for (const auto& [name, keys] : value->get_object()) {
        const auto address = fixed_from_hex<Address>({name.data(), name.size()});
        if (!address || !name.starts_with("0x")) return bad_param(index, "invalid address");
        auto list = scalar::slot_keys(keys);
        if (!list) return bad_param(index, list.error());
        total += list->size();
        wanted.push_back({*address, {name.data(), name.size()}, std::move(*list)});
    }
    if (total == 0) return rpc_fail(rpc_code::invalid_params, "empty request");
    if (total > slot_keys_max)
        return rpc_fail(rpc_code::invalid_params,
                        fmt::format("too many slots (max {})", slot_keys_max));
    return wanted;
}

}  // namespace holdfast::api
