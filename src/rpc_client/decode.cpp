// The values that have no parts. No function throws, whatever the JSON contains.
#include "rpc_client/decode.h"

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "base/saved_text.h"

namespace holdfast::rpc_client {
namespace {

using detail::Outcome;
using detail::Value;

std::optional<std::string_view> text_in(const Value* value) {
    if (value == nullptr || !value->is_string()) return std::nullopt;
    return std::string_view(value->get_string());
}

template <class Number>
Outcome read_number(const Value* value, Number& into, std::string_view wanted) {
    boost::system::error_code error;
    if (value != nullptr) into = value->to_number<Number>(error);
    return value == nullptr || error ? Outcome(Mismatch(wanted, value)) : std::nullopt;
}

/// Stores `found` if there is one.
template <class T, class Found>
Outcome store(const Value* value, T& into, std::optional<Found> found, std::string_view wanted) {
    if (!found) return Mismatch(wanted, value);
    into = std::move(*found);
    return {};
}

}  // namespace

Mismatch::Mismatch(std::string_view wanted_form, const Value* found) : wanted(wanted_form) {
    constexpr size_t shown_bytes_max = 80;
    shown =
        found == nullptr ? "missing" : std::string(cut_text(serialize(*found), shown_bytes_max));
}

Mismatch Mismatch::below(std::string_view step) && {
    constexpr size_t step_bytes_max = 80;
    path = fmt::format("/{}{}", cut_text(step, step_bytes_max), path);
    return std::move(*this);
}

Error Mismatch::error(Errc code, std::string_view subject) const {
    const std::string field = path.empty() ? "" : fmt::format(": the JSON field \"{}\"", path);
    return {.code = code,
            .detail = fmt::format("{}{} must be {}, and is {}", subject, field, wanted, shown)};
}

void Fields::refuse(std::string_view name, std::string_view wanted) {
    if (!mismatch) mismatch = Mismatch(wanted, object_.if_contains(name)).below(name);
}

bool Fields::has(std::string_view name) const {
    const Value* value = object_.if_contains(name);
    return value != nullptr && !value->is_null();
}

namespace detail {

Outcome Reader::read(const Value* value, bool& into) {
    if (value == nullptr || !value->is_bool()) return Mismatch("true or false", value);
    into = value->get_bool();
    return {};
}

Outcome Reader::read(const Value* value, uint64_t& into) const {
    if (form == NumberForm::plain) return read_number(value, into, "a whole number from 0 on");
    const auto number = text_in(value).and_then(U256::parse);
    if (!number || !number->fits_u64()) return Mismatch("a number of 64 bits in a string", value);
    into = number->low64();
    return {};
}

Outcome Reader::read(const Value* value, int64_t& into) {
    return read_number(value, into, "a whole number");
}

Outcome Reader::read(const Value* value, double& into) {
    return read_number(value, into, "a number");
}

Outcome Reader::read(const Value* value, std::string& into) {
    return store(value, into, text_in(value), "a string");
}

Outcome Reader::read(const Value* value, U256& into) {
    return store(value, into, text_in(value).and_then(U256::parse),
                 "a number of 256 bits in a string");
}

Outcome Reader::read(const Value* value, Bytes& into) {
    return store(value, into, text_in(value).and_then(from_hex), "hexadecimal bytes");
}

Outcome Reader::read(const Value* value, Value& into) {
    if (value == nullptr) return Mismatch("present", value);
    into = *value;
    return {};
}

Outcome Reader::read_fixed(const Value* value, std::span<uint8_t> into) {
    const auto bytes = text_in(value).and_then(from_hex);
    if (!bytes || bytes->size() != into.size())
        return Mismatch(fmt::format("{} hexadecimal bytes", into.size()), value);
    std::ranges::copy(*bytes, into.begin());
    return {};
}

}  // namespace detail
}  // namespace holdfast::rpc_client
