// Throws no exception, whatever the JSON contains: modules without exceptions call the readers.
#include "app/client/json_at.h"

#include <optional>
#include <utility>

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "app/client/rpc_client.h"
#include "base/saved_text.h"

namespace holdfast::app {
namespace {

std::optional<Error>& first_wrong_type() {
    thread_local std::optional<Error> error;
    return error;
}

/// `convert` returns null for a value that is not `wanted`.
template <class Value>
Value converted_at(const boost::json::value& value, const char* path, std::string_view wanted,
                   std::optional<Value> (*convert)(const boost::json::value&)) {
    constexpr size_t shown_bytes_max = 80;
    const boost::json::value* at = field_at(value, path);
    if (at == nullptr || at->is_null()) return {};
    if (auto converted = convert(*at)) return std::move(*converted);
    if (!first_wrong_type())
        first_wrong_type() =
            Error{.code = errc::rpc_malformed,
                  .detail = fmt::format("the JSON field \"{}\" must be {}, and is {}", path, wanted,
                                        cut_text(boost::json::serialize(*at), shown_bytes_max))};
    return {};
}

std::optional<std::string> json_as_text(const boost::json::value& value) {
    return value.is_string() ? std::optional(std::string(value.get_string())) : std::nullopt;
}

template <class Number>
std::optional<Number> json_as_number(const boost::json::value& value) {
    boost::system::error_code error;
    const auto number = value.to_number<Number>(error);
    return error ? std::nullopt : std::optional(number);
}

std::optional<uint64_t> json_as_quantity(const boost::json::value& value) {
    const auto number =
        value.is_string() ? U256::parse(std::string_view(value.get_string())) : std::nullopt;
    return number && number->fits_u64() ? std::optional(number->low64()) : std::nullopt;
}

}  // namespace

const boost::json::array& list_at(const boost::json::value& value, const char* path) {
    static const boost::json::array none;
    const boost::json::value* found = field_at(value, path);
    return found != nullptr && found->is_array() ? found->get_array() : none;
}

bool is_true_at(const boost::json::value& value, const char* path) {
    const boost::json::value* found = field_at(value, path);
    return found != nullptr && *found == true;
}

std::string text_at(const boost::json::value& value, const char* path) {
    return converted_at<std::string>(value, path, "a string", json_as_text);
}

uint64_t number_at(const boost::json::value& value, const char* path) {
    return converted_at<uint64_t>(value, path, "a whole number from 0 on",
                                  json_as_number<uint64_t>);
}

int64_t signed_number_at(const boost::json::value& value, const char* path) {
    return converted_at<int64_t>(value, path, "a whole number", json_as_number<int64_t>);
}

uint64_t quantity_at(const boost::json::value& value, const char* path) {
    return converted_at<uint64_t>(value, path, "a number of 64 bits in a string", json_as_quantity);
}

U256 amount_at(const boost::json::value& value, const char* path) {
    return U256::parse(text_at(value, path)).value_or(U256{});
}

Status check_json_types() {
    auto error = std::exchange(first_wrong_type(), std::nullopt);
    return error ? Status(std::unexpected(std::move(*error))) : Status();
}

}  // namespace holdfast::app
