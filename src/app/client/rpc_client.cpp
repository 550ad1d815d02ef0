// JSON-RPC over one kept-alive HTTP connection, with a deadline on every exchange.
#include "app/client/rpc_client.h"

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <fmt/format.h>

#include "api/http/tls_stream.h"
#include "app/client/command_key.h"
#include "app/client/https_caller.h"
#include "app/client/json_at.h"
#include "app/config/config.h"
#include "sockets/dialer.h"

namespace holdfast::app {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
namespace json = boost::json;
constexpr size_t response_bytes_max = 64 << 20;
constexpr int unknown_method = -32601;

/// The message of an error, and its name, which is in the documents. The reason of a reverted call
/// is already in the message, so its encoded form is left out.
std::string words_of(const json::value& error) {
    constexpr std::string_view reverted = "execution reverted: ";
    std::string words = text_at(error, "/message");
    const std::string name = text_at(error, "/data/code");
    // Other programs have other forms of errors, such as a number in `data`.
    if (!check_json_types() || words.empty()) return json::serialize(error);
    if (words.starts_with(reverted)) return words.substr(reverted.size());
    if (!name.empty() && !words.contains(name)) words += fmt::format(" ({})", name);
    boost::system::error_code ignored;
    const json::value* code = error.find_pointer("/code", ignored);
    if (code != nullptr && *code == unknown_method) words += fmt::format(" ({})", unknown_method);
    return words;
}

Result<json::value> result_of(json::value answer) {
    json::object* object = answer.if_object();
    if (object == nullptr) return fail(errc::rpc_malformed, "the answer is not an object");
    if (const json::value* error = object->if_contains("error"))
        return fail(errc::rpc_refused, words_of(*error));
    json::value* result = object->if_contains("result");
    if (result == nullptr) return fail(errc::rpc_malformed, "the answer has no result");
    return std::move(*result);
}

std::string request_of(uint64_t id, std::string_view method, json::array params) {
    return json::serialize(json::object{
        {"jsonrpc", "2.0"}, {"id", id}, {"method", method}, {"params", std::move(params)}});
}

constexpr std::string_view genesis_hash = "holdfast_genesisHash";

/// Creates a pass for the ledger that the node named.
Result<api::Pass> pass_for(const Result<json::value>& named, const crypto::AccountKey& key,
                           std::chrono::seconds valid, const std::optional<Hash32>& guarded = {}) {
    if (!named) return std::unexpected(named.error());
    const json::string* text = named->if_string();
    const auto ledger =
        text == nullptr ? std::nullopt : fixed_from_hex<Hash32>(std::string_view(*text));
    if (!ledger) return fail(errc::rpc_malformed, "the answer is not a genesis hash");
    if (ledger == guarded)
        return fail(errc::rpc_malformed,
                    "the node asked for a pass to another ledger: none was created");
    const auto until = std::chrono::system_clock::now().time_since_epoch() + valid;
    return api::sign_pass(*ledger, static_cast<uint64_t>(until / std::chrono::seconds(1)), key);
}

}  // namespace

bool is_unknown_method(const Error& error) {
    return error.code == errc::rpc_refused && error.detail.contains(std::to_string(unknown_method));
}

struct RpcClient::Connection {
    asio::io_context io;
    api::TlsStream stream{io};
    beast::flat_buffer buffer;
    bool open = false;

    /// Runs the pending operation until it ends or reaches the stream's deadline.
    void finish() {
        io.restart();
        io.run();
    }
};

RpcClient::RpcClient(std::string_view url, uint64_t timeout_ms)
    : place_(node_address(url)), timeout_ms_(timeout_ms) {}
RpcClient::~RpcClient() = default;

Status RpcClient::connect() {
    const auto endpoint = parse_endpoint(url());
    if (!endpoint) return fail(errc::rpc_unreachable, endpoint.error().detail);
    if (place_.is_https && https_ == nullptr) https_ = TRY(HttpsCaller::create(place_.ca));
    auto connection = std::make_unique<Connection>();
    // Beast reads as much as the buffer has room for, which is 512 bytes at first.
    constexpr size_t read_bytes = 64 << 10;
    connection->buffer.reserve(read_bytes);
    beast::error_code failure;
    const auto take_error = [&failure](const beast::error_code& error, auto&&...) {
        failure = error;
    };
    const std::chrono::milliseconds timeout(timeout_ms_);
    auto socket = sockets::dial_now(connection->io, *endpoint,
                                    {.lookup_timeout = timeout, .connect_timeout = timeout});
    if (!socket)
        return fail(errc::rpc_unreachable, fmt::format("{}: {}", url(), socket.error().detail));
    connection->stream.socket() = std::move(*socket);
    connection->stream.expires_after(timeout);
    std::ignore = connection->stream.socket().set_option(asio::ip::tcp::no_delay(true), failure);
    if (place_.is_https) {
        connection->stream.handshake(https_->call(endpoint->host), {}, take_error);
        connection->finish();
        if (failure)
            return fail(errc::rpc_tls, fmt::format("{}: {}", url(), connection->stream.failure()));
    }
    connection_ = std::move(connection);
    return {};
}

Result<std::string> RpcClient::exchange(const std::string& body) {
    if (!connection_) TRY(connect());
    const auto broken = [this](const beast::error_code& error) {
        connection_.reset();
        return fail(errc::rpc_unreachable, fmt::format("{}: {}", url(), error.message()));
    };
    beast::error_code failure;
    const auto take_error = [&failure](const beast::error_code& error, auto&&...) {
        failure = error;
    };
    http::request<http::string_body> request(http::verb::post, place_.target(), 11);
    request.set(http::field::host, place_.host_header());
    request.set(http::field::content_type, "application/json");
    if (const std::string secret = place_.authorization(); !secret.empty())
        request.set(http::field::authorization, secret);
    if (surely_) request.set("Holdfast-Consistency", "linearizable");
    request.body() = body;
    request.prepare_payload();
    connection_->stream.expires_after(std::chrono::milliseconds(timeout_ms_));
    http::async_write(connection_->stream, request, take_error);
    connection_->finish();
    if (failure) return broken(failure);
    http::response_parser<http::string_body> parser;
    parser.body_limit(response_bytes_max);
    http::async_read(connection_->stream, connection_->buffer, parser, take_error);
    connection_->finish();
    if (failure) return broken(failure);
    auto response = parser.release();
    if (!response.keep_alive()) connection_.reset();
    if (response.result() != http::status::ok)
        return fail(errc::rpc_refused,
                    fmt::format("{}: HTTP {}: {}", url(), response.result_int(), response.body()));
    return std::move(response.body());
}

Result<json::value> RpcClient::post(const std::string& body) {
    TRY(check_json_types());
    // The server may have closed the kept-alive connection. All our requests can safely be
    // repeated.
    const bool was_open = connection_ != nullptr;
    auto text = exchange(body);
    if (!text && was_open && text.error().code == errc::rpc_unreachable) text = exchange(body);
    if (!text) return std::unexpected(text.error());
    boost::system::error_code error;
    json::value value = json::parse(*text, error);
    if (error) return fail(errc::rpc_malformed, fmt::format("{}: {}", url(), error.message()));
    return value;
}

Result<json::value> RpcClient::ask(const std::string& body) {
    return result_of(TRY(post(body)));
}

Result<json::value> RpcClient::call(std::string_view method, json::array params) {
    // A node that receives a pass can use it elsewhere, so keep its lifetime short.
    constexpr std::chrono::hours longer_than_a_command{1};
    const std::string body = request_of(next_id_++, method, std::move(params));
    auto result = ask(body);
    if (result || !asks_for_pass(result.error())) return result;
    if (!reader_ && place_.pass.empty()) reader_ = TRY(read_command_key());
    if (!reader_) return result;
    const auto pass = pass_for(ask(request_of(next_id_++, genesis_hash, {})), *reader_,
                               longer_than_a_command, guarded_);
    if (!pass) return result;
    place_.pass = api::to_token(*pass);
    return ask(body);
}

Result<std::vector<Result<json::value>>> RpcClient::batch(std::string_view method,
                                                          const std::vector<json::array>& params) {
    std::vector<Result<json::value>> results(
        params.size(), fail(errc::rpc_malformed, "a call of the batch got no answer"));
    for (size_t begin = 0; begin < params.size(); begin += batch_max) {
        json::array requests;
        for (size_t i = begin; i < std::min(begin + batch_max, params.size()); ++i)
            requests.push_back(json::object{
                {"jsonrpc", "2.0"}, {"id", i}, {"method", method}, {"params", params[i]}});
        const auto answers = TRY(post(json::serialize(requests)));
        const json::array* list = answers.if_array();
        if (list == nullptr) {
            const auto result = result_of(answers);
            return result ? fail(errc::rpc_malformed, "the answer to a batch is not a list")
                          : std::unexpected(result.error());
        }
        for (const json::value& answer : *list) {
            const json::object* object = answer.if_object();
            const json::value* id = object == nullptr ? nullptr : object->if_contains("id");
            boost::system::error_code error;
            const auto index = id == nullptr ? SIZE_MAX : id->to_number<size_t>(error);
            if (!error && index < results.size()) results[index] = result_of(answer);
        }
    }
    return results;
}

Result<U256> quantity_of(const json::value& value) {
    const json::string* text = value.if_string();
    const auto number = text == nullptr ? std::nullopt : U256::parse(std::string_view(*text));
    if (!number)
        return fail(errc::rpc_malformed, "not a hexadecimal number: " + json::serialize(value));
    return *number;
}

Result<U256> ask_quantity(RpcClient& client, std::string_view method, json::array params) {
    return quantity_of(TRY(client.call(method, std::move(params))));
}

Result<uint64_t> ask_number(RpcClient& client, std::string_view method, json::array params) {
    const auto value = TRY(ask_quantity(client, method, std::move(params)));
    if (!value.fits_u64()) return fail(errc::rpc_malformed, "a number has more than 64 bits");
    return value.low64();
}

Result<api::Pass> make_pass(RpcClient& client, const crypto::AccountKey& key,
                            std::chrono::seconds valid) {
    return pass_for(client.call(genesis_hash), key, valid);
}

Result<std::optional<json::object>> ask_receipt(RpcClient& client, const Hash32& hash) {
    const auto value = TRY(client.call("eth_getTransactionReceipt", {to_hex0x(hash.view())}));
    if (value.is_null()) return std::optional<json::object>();
    const json::object* object = value.if_object();
    if (object == nullptr) return fail(errc::rpc_malformed, "the receipt is not an object");
    return *object;
}

}  // namespace holdfast::app
