// Reads JSON that others wrote. A field that is missing, or has another type, counts as empty.
#pragma once

#include <string_view>

#include <boost/json.hpp>

namespace holdfast::solidity {

namespace json = boost::json;

/// The compiler's syntax trees, which are in the files of build tools, are this deep.
inline constexpr size_t json_depth_max = 512;

/// Null if it is malformed.
inline json::value parse_json(std::string_view text) {
    boost::system::error_code error;
    json::parse_options options;
    options.max_depth = json_depth_max;
    return json::parse(text, error, {}, options);
}
inline const json::value* field_at(const json::value& in, std::string_view name) {
    return in.is_object() ? in.get_object().if_contains(name) : nullptr;
}
inline std::string_view text_at(const json::value& in, std::string_view name) {
    const json::value* found = field_at(in, name);
    return found != nullptr && found->is_string() ? std::string_view(found->get_string()) : "";
}
inline const json::array* array_at(const json::value& in, std::string_view name) {
    const json::value* found = field_at(in, name);
    return found == nullptr ? nullptr : found->if_array();
}
/// Always an object.
inline const json::value& object_at(const json::value& in, std::string_view name) {
    static const json::value none(json::object_kind);
    const json::value* found = field_at(in, name);
    return found != nullptr && found->is_object() ? *found : none;
}

}  // namespace holdfast::solidity
