// Parsed JSON, and its scalar parameters. params_objects.cpp reads objects with fields.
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

}  // namespace holdfast::api
