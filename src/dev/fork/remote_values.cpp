// Numbers are hexadecimal, with or without leading zeros.
#include "dev/fork/remote_values.h"

#include <fmt/format.h>

#include "base/saved_text.h"

namespace holdfast::dev::fork {
namespace {

std::unexpected<Error> unexpected_value(const boost::json::value& value, std::string_view wanted) {
    constexpr size_t shown_max = 100;
    return fail(errc::malformed,
                fmt::format("the node of the forked network returned {} instead of {}",
                            cut_text(boost::json::serialize(value), shown_max), wanted));
}

std::string_view text_in(const boost::json::value& value) {
    const boost::json::string* text = value.if_string();
    return text == nullptr ? std::string_view() : std::string_view(text->data(), text->size());
}

}  // namespace

Result<U256> number_in(const RemoteResult& value) {
    if (!value) return std::unexpected(value.error().error);
    const std::string_view text = text_in(*value);
    if (text == "0x") return U256{};
    const auto number = text.starts_with("0x") ? U256::parse(text) : std::nullopt;
    if (!number) return unexpected_value(*value, "a number");
    return *number;
}

Result<Bytes> bytes_in(const RemoteResult& value) {
    if (!value) return std::unexpected(value.error().error);
    const std::string_view text = text_in(*value);
    auto bytes = text.starts_with("0x") ? from_hex(text.substr(2)) : std::nullopt;
    if (!bytes) return unexpected_value(*value, "bytes");
    return std::move(*bytes);
}

RemoteResult member_of(const RemoteResult& object, std::string_view name) {
    if (!object) return object;
    const boost::json::object* members = object->if_object();
    const boost::json::value* found = members != nullptr ? members->if_contains(name) : nullptr;
    return found != nullptr ? *found : boost::json::value();
}

std::string hex_number(uint64_t number) {
    return fmt::format("0x{:x}", number);
}

}  // namespace holdfast::dev::fork
