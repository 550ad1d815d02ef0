// Writes the requests of JSON-RPC and reads its responses, for any transport.
#pragma once

#include <span>
#include <vector>

#include <boost/json.hpp>

#include "rpc_client/errors.h"

namespace holdfast::rpc_client {

struct Request {
    std::string method;
    std::string params = "[]";  ///< JSON text
};
/// Errors: errc::rpc_refused, errc::rpc_malformed.
using Response = CallResult<boost::json::value>;

std::string encode_request(const Request& request, uint64_t id);
/// The id of each request is its index.
std::string encode_batch(std::span<const Request> requests);

Response decode_response(boost::json::value response);
/// Returns `count` responses, ordered by id. A single response counts as a list of one.
std::vector<Response> decode_batch(boost::json::value body, size_t count);
/// For a status other than 200. The body may have an error of JSON-RPC or of the REST API.
CallError decode_http_error(std::string_view node, unsigned status, std::string_view body);

/// SIZE_MAX: it has none that is an index.
size_t id_of(const boost::json::value& response);

}  // namespace holdfast::rpc_client
