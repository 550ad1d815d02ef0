// Accepts any JSON without an exception: other programs have other forms of errors.
#include "rpc_client/codec.h"

#include <fmt/format.h>

namespace holdfast::rpc_client {
namespace {

namespace json = boost::json;

template <class Number>
Number number_or(const json::value* value, Number otherwise) {
    boost::system::error_code error;
    const Number number = value == nullptr ? otherwise : value->to_number<Number>(error);
    return error ? otherwise : number;
}

/// Null if `value` is null, is no object, or lacks the member.
const json::value* member_of(const json::value* value, std::string_view name) {
    return value != nullptr && value->is_object() ? value->get_object().if_contains(name) : nullptr;
}

std::string string_or_empty(const json::value* value) {
    return value != nullptr && value->is_string() ? std::string(value->get_string()) : "";
}

/// The message of an error, and its name, which is in the documents. The reason of a reverted call
/// is already in the message, so its encoded form is left out.
std::string detail_of(const json::value& error, const CallError& fields) {
    std::string text = string_or_empty(member_of(&error, "message"));
    const json::value* inner = member_of(member_of(&error, "data"), "code");
    if (text.empty() || (inner != nullptr && !inner->is_null() && !inner->is_string()))
        return json::serialize(error);
    if (const auto reason = fields.revert_reason(); reason && !reason->empty())
        return std::string(*reason);
    const std::string name = string_or_empty(inner);
    if (!text.contains(name)) text += fmt::format(" ({})", name);
    if (fields.is(Failure::unknown_method)) text += fmt::format(" ({})", fields.rpc_code);
    return text;
}

CallError decode_error(const json::value& error) {
    const json::value* data = member_of(&error, "data");
    const json::value* named = member_of(&error, "holdfast");
    CallError decoded(Error{.code = errc::rpc_refused});
    decoded.rpc_code = number_or(member_of(&error, "code"), 0);
    // The first is that of REST. Our names have a dot, unlike the codes of other programs.
    for (const json::value* part : {&error, data, named})
        if (const auto name = string_or_empty(member_of(part, "code")); name.contains('.'))
            decoded.name = name;
    decoded.message = string_or_empty(error.is_string() ? &error : member_of(&error, "message"));
    if (decoded.message.empty()) decoded.message = json::serialize(error);
    if (data != nullptr) decoded.data_json = json::serialize(*data);
    if (named != nullptr) decoded.named_json = json::serialize(*named);
    decoded.detail = detail_of(error, decoded);
    return decoded;
}

}  // namespace

std::string encode_request(const Request& request, uint64_t id) {
    return fmt::format(R"({{"jsonrpc":"2.0","id":{},"method":{},"params":{}}})", id,
                       json::serialize(json::string_view(request.method)), request.params);
}

std::string encode_batch(std::span<const Request> requests) {
    std::string body = "[";
    for (size_t i = 0; i < requests.size(); ++i)
        body.append(i == 0 ? "" : ",").append(encode_request(requests[i], i));
    return std::move(body) + "]";
}

Response decode_response(json::value response) {
    json::object* object = response.if_object();
    if (object == nullptr) return fail(errc::rpc_malformed, "the answer is not an object");
    const json::value* error = object->if_contains("error");
    if (error != nullptr && !error->is_null()) return std::unexpected(decode_error(*error));
    json::value* result = object->if_contains("result");
    if (result == nullptr) return fail(errc::rpc_malformed, "the answer has no result");
    return std::move(*result);
}

std::vector<Response> decode_batch(json::value body, size_t count) {
    std::vector<Response> all(count,
                              fail(errc::rpc_malformed, "a call of the batch got no answer"));
    json::array* list = body.if_array();
    for (auto& one : list == nullptr ? std::span(&body, 1) : std::span(list->data(), list->size()))
        if (const size_t id = id_of(one); id < count) all[id] = decode_response(std::move(one));
    return all;
}

CallError decode_http_error(std::string_view node, unsigned status, std::string_view body) {
    boost::system::error_code ignored;
    const Response inner = decode_response(json::parse(body, ignored));
    CallError error = inner ? CallError(Error{}) : inner.error();
    error.code = errc::rpc_refused;
    error.detail = fmt::format("{}: HTTP {}: {}", node, status, body);
    error.http_status = status;
    return error;
}

size_t id_of(const json::value& response) {
    return number_or<size_t>(member_of(&response, "id"), SIZE_MAX);
}

}  // namespace holdfast::rpc_client
