// Writing responses.
#include "api/http/http_response.h"

#include <boost/beast/http/status.hpp>

namespace holdfast::api {
namespace {

/// Longer bodies are not copied into the string of the head.
constexpr size_t short_body_bytes = 16 * 1024;

}  // namespace

HttpResponse::HttpResponse(unsigned status) {
    const auto reason =
        boost::beast::http::obsolete_reason(boost::beast::http::int_to_status(status));
    head_.reserve(512);
    head_.append("HTTP/1.1 ").append(std::to_string(status)).push_back(' ');
    head_.append(reason.data(), reason.size()).append("\r\n");
}

void HttpResponse::set(std::string_view name, std::string_view value) {
    head_.append(name).append(": ").append(value).append("\r\n");
}

void HttpResponse::set_body(std::string body, bool is_shown) {
    set("Content-Length", std::to_string(body.size()));
    if (is_shown) body_ = std::move(body);
}

std::array<boost::asio::const_buffer, 2> HttpResponse::finish() {
    head_.append("\r\n");
    if (body_.size() <= short_body_bytes) {
        head_.append(body_);
        body_.clear();
    }
    return {boost::asio::buffer(head_), boost::asio::buffer(body_)};
}

}  // namespace holdfast::api
