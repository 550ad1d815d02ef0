// Parsed JSON, and the parameters in it: scalars, and objects with fields.
#include "api/wire/params.h"

#include <algorithm>
#include <array>

#include "api/wire/params_scalar.h"

namespace holdfast::api {

namespace json = boost::json;

struct Document::Impl {
    // Freed as a whole. Small requests fit the first buffer.
    std::array<unsigned char, 2048> first;  // not cleared: most of it is never touched
    json::monotonic_resource memory{first.data(), first.size()};
    json::value root = json::value(json::storage_ptr(&memory));
};

namespace {

/// The number of object members in valid JSON: each has one colon outside strings.
size_t members_written(std::string_view body) {
    size_t count = 0;
    for (size_t at = 0; at < body.size(); ++at) {
        if (body[at] == ':') ++count;
        if (body[at] != '"') continue;
        // Skips to the end of the string at once, since most of a request is hex. An escaped quote
        // has an odd number of backslashes before it.
        size_t backslashes = 0;
        do {
            at = body.find('"', at + 1);
            backslashes = at - 1 - body.find_last_not_of('\\', at - 1);
        } while (backslashes % 2 == 1);
    }
    return count;
}

// The parser has limited the depth.
size_t members_kept(const json::value& value) {  // NOLINT(misc-no-recursion)
    size_t count = 0;
    if (value.is_array())
        for (const json::value& item : value.get_array())
            if (item.is_structured()) count += members_kept(item);
    if (!value.is_object()) return count;
    for (const auto& member : value.get_object())
        count += 1 + (member.value().is_structured() ? members_kept(member.value()) : 0);
    return count;
}

}  // namespace

Document::Document() : impl_(std::make_unique_for_overwrite<Impl>()) {}
Document::~Document() = default;

std::unique_ptr<Document> Document::parse(std::string_view body, std::string& problem,
                                          size_t depth_max) {
    auto document = std::make_unique<Document>();
    json::parse_options options;
    options.max_depth = depth_max;
    boost::system::error_code error;
    document->impl_->root =
        json::parse({body.data(), body.size()}, error, &document->impl_->memory, options);
    if (error) {
        problem = error.message();
        return nullptr;
    }
    // The library keeps the last of two members with the same name. A proxy before this node may
    // take the first, and see another request than the one that is executed.
    if (members_written(body) != members_kept(document->impl_->root)) {
        problem = "an object has two members of one name";
        return nullptr;
    }
    return document;
}

const json::value& Document::root() const {
    return impl_->root;
}

std::optional<BlockRef> BlockRef::of_tag(std::string_view text) {
    if (text == "latest") return BlockRef{};
    if (text == "pending") return BlockRef{.kind = Kind::pending};
    if (text == "safe" || text == "finalized") return BlockRef{.kind = Kind::finalized};
    if (text == "earliest") return BlockRef{.kind = Kind::earliest};
    return std::nullopt;
}

std::optional<Height> BlockRef::resolve(const ledger::LedgerView& reader) const {
    if (kind == Kind::latest || kind == Kind::pending) return reader.head();
    if (kind == Kind::finalized) return reader.finalized();
    // Right after a snapshot, the node has only its header.
    if (kind == Kind::earliest) return std::min(reader.lowest_block(), reader.head());
    if (kind == Kind::hash) return reader.height_of(hash);
    if (height > reader.head()) return std::nullopt;
    return height;
}

std::string SlotKey::named() const {
    const bool is_whole = digits > 62;  // has digits of the 32nd byte
    return is_whole ? to_hex0x(key.view())
                    : U256::from_big_endian(key.view()).value_or(U256()).to_hex_quantity();
}

size_t Params::size() const {
    return items_ == nullptr ? 0 : items_->size();
}

const json::value* Params::at(size_t index) const {
    if (index >= size() || (*items_)[index].is_null()) return nullptr;
    return &(*items_)[index];
}

bool Params::absent(size_t index) const {
    return at(index) == nullptr;
}

namespace {

std::unexpected<RpcError> missing(size_t index) {
    return rpc_fail(rpc_code::invalid_params,
                    fmt::format("missing value for required argument {}", index));
}

template <class T>
std::expected<T, RpcError> required(const json::value* value, size_t index,
                                    std::expected<T, std::string> (*read)(const json::value&)) {
    if (value == nullptr) return missing(index);
    auto result = read(*value);
    if (!result) return bad_param(index, result.error());
    return std::move(*result);
}

}  // namespace

std::expected<Address, RpcError> Params::address(size_t index) const {
    return required(at(index), index, &scalar::fixed<Address>);
}

std::expected<Hash32, RpcError> Params::hash(size_t index) const {
    return required(at(index), index, &scalar::fixed<Hash32>);
}

std::expected<uint64_t, RpcError> Params::quantity(size_t index) const {
    return required(at(index), index, &scalar::quantity);
}

std::expected<uint64_t, RpcError> Params::quantity_or(size_t index, uint64_t otherwise) const {
    return absent(index) ? otherwise : quantity(index);
}

std::expected<U256, RpcError> Params::amount(size_t index) const {
    return required(at(index), index, &scalar::amount);
}

std::expected<Bytes, RpcError> Params::data(size_t index, size_t bytes_max) const {
    const json::value* value = at(index);
    if (value == nullptr) return missing(index);
    // Checks the length before decoding.
    if (value->is_string() && value->get_string().size() > 2 * bytes_max + 2)
        return bad_param(index, fmt::format("more than {} bytes", bytes_max));
    return required(value, index, &scalar::data);
}

std::expected<bool, RpcError> Params::boolean(size_t index, bool otherwise) const {
    const json::value* value = at(index);
    if (value == nullptr) return otherwise;
    if (!value->is_bool()) return bad_param(index, "expected a boolean");
    return value->get_bool();
}

std::expected<std::string_view, RpcError> Params::text(size_t index) const {
    const json::value* value = at(index);
    if (value == nullptr) return missing(index);
    if (!value->is_string()) return bad_param(index, "expected a string");
    return scalar::view_of(value->get_string());
}

std::expected<Hash32, RpcError> Params::slot_key(size_t index) const {
    const json::value* value = at(index);
    if (value == nullptr) return missing(index);
    auto key = scalar::slot_key(*value);
    // geth gives this message without the position, and clients' tests compare it.
    if (!key) return rpc_fail(rpc_code::invalid_params, key.error());
    return key->key;
}

std::expected<std::vector<SlotKey>, RpcError> Params::slot_keys(size_t index) const {
    const json::value* value = at(index);
    if (value == nullptr) return std::vector<SlotKey>{};
    return required(value, index, &scalar::slot_keys);
}

std::expected<BlockRef, RpcError> Params::block(size_t index) const {
    return absent(index) ? BlockRef{} : required_block(index);
}

std::expected<BlockRef, RpcError> Params::required_block(size_t index) const {
    return required(at(index), index, &scalar::block);
}

std::expected<std::vector<double>, RpcError> Params::percentiles(size_t index) const {
    std::vector<double> result;
    const json::value* value = at(index);
    if (value == nullptr) return result;
    if (!value->is_array()) return bad_param(index, "expected an array of percentiles");
    const json::array& items = value->get_array();
    if (items.size() > percentiles_max)
        return rpc_fail(rpc_code::invalid_params,
                        fmt::format("over the query limit {}", percentiles_max));
    for (const json::value& item : items) {
        boost::system::error_code error;
        const auto percentile = item.to_number<double>(error);
        if (error || !(percentile >= 0 && percentile <= 100))
            return rpc_fail(rpc_code::invalid_params, "invalid reward percentile");
        if (!result.empty() && percentile < result.back())
            return rpc_fail(rpc_code::invalid_params,
                            "invalid reward percentile: percentiles must ascend");
        result.push_back(percentile);
    }
    return result;
}

// Parameters that are objects: log filters, and lists of storage slots.

namespace json = boost::json;

namespace {

using scalar::field;
using scalar::read_field;

/// Filters take a single value for a list of one.
std::span<const json::value> as_list(const json::value& value) {
    if (!value.is_array()) return {&value, 1};
    return {value.get_array().data(), value.get_array().size()};
}

std::string read_addresses(const json::value& value, Choices<Address>& into) {
    if (as_list(value).size() > log_addresses_max)
        return fmt::format("more than {} addresses", log_addresses_max);
    std::vector<Address> addresses;
    for (const json::value& item : as_list(value)) {
        const auto address = scalar::fixed<Address>(item);
        if (!address) return "address: " + address.error();
        addresses.push_back(*address);
    }
    into = Choices<Address>(std::move(addresses));
    return {};
}

std::string read_topics(const json::value& value, std::vector<Choices<Hash32>>& into) {
    if (!value.is_array()) return "topics: expected an array";
    if (value.get_array().size() > log_topics_max)
        return fmt::format("topics: more than {}", log_topics_max);
    for (const json::value& position : value.get_array()) {
        std::vector<Hash32> choices;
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
        into.emplace_back(std::move(choices));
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
