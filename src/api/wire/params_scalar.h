// Reads single JSON values as the types of this program. Errors are text for the user.
#pragma once

#include <boost/json.hpp>

#include "api/wire/params.h"

namespace holdfast::api::scalar {

template <class T>
using Read = std::expected<T, std::string>;

inline std::string_view view_of(const boost::json::string& text) {
    return {text.data(), text.size()};
}

Read<Bytes> data(const boost::json::value& value);
Read<uint64_t> quantity(const boost::json::value& value);
Read<U256> amount(const boost::json::value& value);
Read<SlotKey> slot_key(const boost::json::value& value);
Read<std::vector<SlotKey>> slot_keys(const boost::json::value& value);
Read<BlockRef> block(const boost::json::value& value);

/// The member `name`. Upper and lower case are equal, as with Go's clients and nodes: "blockhash"
/// means "blockHash". Null: absent, or null.
const boost::json::value* field(const boost::json::object& object, std::string_view name);
enum class UnknownFields : uint8_t { refused, ignored };
/// The problem with the names in `object`: one of `names` is there twice, or in `refused` mode,
/// there is an unknown one. Empty: none.
std::string check_names(const boost::json::object& object,
                        std::initializer_list<std::string_view> names, UnknownFields others);

template <class Fixed>
Read<Fixed> fixed(const boost::json::value& value) {
    const Bytes bytes = TRY(data(value));
    const auto result = Fixed::from(bytes);
    if (!result)
        return std::unexpected(fmt::format("hex string has length {}, want {}", 2 * bytes.size(),
                                           2 * Fixed::size_bytes));
    return *result;
}

/// Reads `name` if it is there. Returns the problem; empty if none.
template <class T, class Target>
std::string read_field(const boost::json::object& object, std::string_view name,
                       Read<T> (*read)(const boost::json::value&), Target& into) {
    const boost::json::value* value = field(object, name);
    if (value == nullptr) return {};
    auto result = read(*value);
    if (!result) return fmt::format("{}: {}", name, result.error());
    into = std::move(*result);
    return {};
}

/// read_field for several fields of one object. `problem` keeps the first problem.
inline auto field_reader(const boost::json::object& object, std::string& problem) {
    return [&object, &problem](std::string_view name, auto read, auto& into) {
        if (problem.empty()) problem = read_field(object, name, read, into);
    };
}

}  // namespace holdfast::api::scalar
