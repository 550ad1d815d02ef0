// Reads single JSON values as the types of this program.
#include "api/wire/params_scalar.h"

#include <algorithm>

#include "api/wire/number_forms.h"
#include "base/saved_text.h"

namespace holdfast::api {

std::atomic<bool>& takes_any_number() {
    static std::atomic<bool> does = false;
    return does;
}

}  // namespace holdfast::api

namespace holdfast::api::scalar {

namespace json = boost::json;

namespace {

/// A client's text, shortened: errors must not repeat megabytes.
std::string shown(std::string_view text) {
    constexpr size_t shown_bytes_max = 80;
    if (text.size() <= shown_bytes_max) return std::string(text);
    return std::string(cut_text(text, shown_bytes_max)) + "...";
}

bool has_prefix(std::string_view text) {
    return text.starts_with("0x") || text.starts_with("0X");
}

bool same_name(std::string_view a, std::string_view b) {
    const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
    return std::ranges::equal(a, b, {}, lower, lower);
}

std::string_view name_of(const json::key_value_pair& member) {
    return {member.key().data(), member.key().size()};
}

}  // namespace

const json::value* field(const json::object& object, std::string_view name) {
    const auto found = std::ranges::find_if(
        object, [&](const auto& member) { return same_name(name_of(member), name); });
    return found == object.end() || found->value().is_null() ? nullptr : &found->value();
}

std::string check_names(const json::object& object, std::initializer_list<std::string_view> names,
                        UnknownFields others) {
    for (const std::string_view name : names) {
        const auto is_it = [&](const auto& member) { return same_name(name_of(member), name); };
        if (std::ranges::count_if(object, is_it) > 1)
            return fmt::format("\"{}\" is there twice", name);
    }
    if (others == UnknownFields::ignored) return {};
    for (const auto& member : object) {
        const auto is_it = [&](std::string_view name) { return same_name(name_of(member), name); };
        if (std::ranges::none_of(names, is_it))
            return fmt::format("unknown field \"{}\"", shown(name_of(member)));
    }
    return {};
}

Read<Bytes> data(const json::value& value) {
    if (!value.is_string()) return std::unexpected("expected a hex string");
    const std::string_view text = view_of(value.get_string());
    if (!has_prefix(text)) return std::unexpected("hex string without 0x prefix");
    auto bytes = from_hex(text.substr(2));
    if (!bytes) {
        if (text.size() % 2 != 0) return std::unexpected("hex string of odd length");
        return std::unexpected("invalid hex string");
    }
    return std::move(*bytes);
}

namespace {

/// Null: it must be in the one form that nodes take.
std::optional<U256> any_number(std::string_view text) {
    if (!takes_any_number() || text.empty()) return std::nullopt;
    if (!has_prefix(text)) return U256::parse(text);
    text.remove_prefix(2);
    while (text.size() > 1 && text.front() == '0') text.remove_prefix(1);
    return U256::parse("0x" + std::string(text));
}

}  // namespace

Read<U256> amount(const json::value& value) {
    if (value.is_int64() && value.get_int64() >= 0)
        return U256(static_cast<uint64_t>(value.get_int64()));
    if (value.is_uint64()) return U256(value.get_uint64());
    if (!value.is_string()) return std::unexpected("expected a hex quantity");
    const std::string_view text = view_of(value.get_string());
    if (const auto number = any_number(text)) return *number;
    if (!has_prefix(text)) return std::unexpected("hex string without 0x prefix");
    if (text.size() > 66) return std::unexpected("hex number of more than 256 bits");
    // One form for each number, so that no proxy can read it differently. [EIP-1474]
    if (text.size() > 3 && text[2] == '0')
        return std::unexpected("hex number with leading zero digits");
    const auto number = U256::parse("0x" + std::string(text.substr(2)));
    if (!number) return std::unexpected(fmt::format("invalid hex number \"{}\"", shown(text)));
    return *number;
}

Read<uint64_t> quantity(const json::value& value) {
    const auto number = TRY(amount(value));
    if (!number.fits_u64()) return std::unexpected("hex number of more than 64 bits");
    return number.low64();
}

Read<SlotKey> slot_key(const json::value& value) {
    if (!value.is_string()) return std::unexpected("expected a storage key as a hex string");
    const std::string_view text = view_of(value.get_string());
    std::string digits(has_prefix(text) ? text.substr(2) : text);
    if (digits.size() > 64)
        return std::unexpected(
            fmt::format("storage key too long (want at most 32 bytes): \"{}\"", shown(text)));
    const size_t written = digits.size();
    digits.insert(0, 64 - written, '0');
    const auto key = fixed_from_hex<Hash32>(digits);
    if (!key)
        return std::unexpected(fmt::format("invalid hex in storage key: \"{}\"", shown(text)));
    return SlotKey{*key, written};
}

Read<std::vector<SlotKey>> slot_keys(const json::value& value) {
    if (!value.is_array()) return std::unexpected("expected an array of storage keys");
    const json::array& items = value.get_array();
    if (items.size() > slot_keys_max)
        return std::unexpected(fmt::format("more than {} storage keys", slot_keys_max));
    std::vector<SlotKey> keys;
    keys.reserve(items.size());
    for (const json::value& item : items) {
        keys.push_back(TRY(slot_key(item)));
    }
    return keys;
}

namespace {

// [EIP-1898]
Read<BlockRef> block_object(const json::object& object) {  // NOLINT(misc-no-recursion)
    std::string problem = check_names(object, {"blockNumber", "blockHash", "requireCanonical"},
                                      UnknownFields::refused);
    if (!problem.empty()) return std::unexpected(std::move(problem));
    const json::value* number = field(object, "blockNumber");
    const json::value* hash = field(object, "blockHash");
    // Its value does not matter: only blocks of this chain are stored and found.
    const json::value* canonical = field(object, "requireCanonical");
    if (canonical != nullptr && !canonical->is_bool())
        return std::unexpected("requireCanonical: expected a boolean");
    if ((number != nullptr) == (hash != nullptr))
        return std::unexpected("expected either blockNumber or blockHash");
    if (number != nullptr) {
        if (number->is_object()) return std::unexpected("blockNumber is an object");
        return block(*number);
    }
    const auto value = TRY(fixed<Hash32>(*hash));
    return BlockRef{BlockRef::Kind::hash, {}, value};
}

}  // namespace

// Recurses once at most: the number inside an object is no object.
Read<BlockRef> block(const json::value& value) {  // NOLINT(misc-no-recursion)
    if (value.is_object()) return block_object(value.get_object());
    if (value.is_string()) {
        const std::string_view text = view_of(value.get_string());
        if (const auto tag = BlockRef::of_tag(text)) return *tag;
        if (text.size() == 66 && has_prefix(text)) {
            const auto hash = TRY(fixed<Hash32>(value));
            return BlockRef{BlockRef::Kind::hash, {}, hash};
        }
    }
    const auto number = quantity(value);
    if (!number) return std::unexpected("invalid block: " + number.error());
    return BlockRef{BlockRef::Kind::number, Height(*number), {}};
}

}  // namespace holdfast::api::scalar
