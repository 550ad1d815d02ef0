// For tests: a running server with its own backend, and short functions to call it.
#pragma once

#include "api/http/server.h"
#include "api/testing/test_backend.h"
#include "api/testing/test_client.h"

namespace holdfast::api::testing {

/// A server on ports of the system's choice, over a fresh backend. Consecutive connections are on
/// different loops.
class ServerTest : public ::testing::Test {
  protected:
    explicit ServerTest(chain::Genesis genesis = led::make_genesis())
        : backend(std::move(genesis)) {}
    void SetUp() override { start({}); }
    void start(ServerConfig config) {
        config.listen = config.operator_listen = "127.0.0.1:0";
        config.loops = 3;
        server.reset();
        auto started = Server::start(std::move(config), backend, {});
        ASSERT_TRUE(started.has_value());
        server = std::move(*started);
        http = std::make_unique<Socket>(server->port());
    }
    ReceivedResponse post(std::string_view body) { return http->request("POST", "/", body); }
    json::value rpc(std::string_view method, std::string_view params = "[]") {
        const ReceivedResponse response = post(
            fmt::format(R"({{"jsonrpc":"2.0","id":1,"method":"{}","params":{}}})", method, params));
        EXPECT_EQ(response.status, 200);
        return response.body.empty() ? json::value() : json::parse(response.body);
    }
    json::value result(std::string_view method, std::string_view params = "[]") {
        const json::value response = rpc(method, params);
        EXPECT_TRUE(response.is_object() && response.as_object().contains("result"))
            << method << params << ": " << response;
        const json::value* found =
            response.is_object() ? response.as_object().if_contains("result") : nullptr;
        return found == nullptr ? json::value() : *found;
    }
    /// "code message", and the name in the data if there is one.
    std::string error(std::string_view method, std::string_view params = "[]") {
        return error_of(rpc(method, params));
    }
    static std::string error_of(const json::value& response) {
        if (!response.is_object() || !response.as_object().contains("error"))
            return "no error: " + json::serialize(response);
        const json::object& error = response.at("error").as_object();
        std::string text = fmt::format("{} {}", error.at("code").as_int64(),
                                       error.at("message").as_string().c_str());
        if (const auto* data = error.if_contains("data"); data != nullptr && data->is_object())
            text.append(" ").append(data->at("code").as_string().c_str());
        return text;
    }
    static std::string raw(const led::TxFields& fields) {
        return to_hex0x(led::make_transaction(fields)->raw);
    }
    static std::string param(std::string_view text) { return fmt::format(R"(["{}"])", text); }
    static std::string hex(const auto& fixed) { return to_hex0x(fixed.view()); }

    TestBackend backend;
    std::unique_ptr<Server> server;
    std::unique_ptr<Socket> http;
};

}  // namespace holdfast::api::testing
