// A server that stops finishes its requests, refuses new ones, and leaves none without a response.
#include <thread>

#include "api/service/drain.h"
#include "api/testing/test_server.h"

namespace holdfast::api::testing {
namespace {

class StoppingServer : public ServerTest {
  protected:
    static std::string payment(uint64_t from) {
        return raw({.from = from, .nonce = 0, .to = led::plain_address(5)});
    }
    static std::string call_text(std::string_view method, std::string_view params) {
        return fmt::format(R"({{"jsonrpc":"2.0","id":1,"method":"{}","params":{}}})", method,
                           params);
    }
    static void begin_post(const Socket& socket, std::string_view path, std::string_view body) {
        socket.send(
            fmt::format("POST {} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {}\r\n\r\n{}", path,
                        body.size(), body));
    }
    static void wait_for(const std::function<bool()>& is_so) {
        const auto deadline = std::chrono::steady_clock::now() + 1min;
        while (!is_so()) {
            ASSERT_LT(std::chrono::steady_clock::now(), deadline);
            std::this_thread::sleep_for(1ms);
        }
    }
    /// One client for each way to wait for a receipt.
    void wait_for_receipts() {
        rest.emplace(server->port());
        websocket.emplace(server->port());
        begin_post(*http, "/", call_text("eth_sendRawTransactionSync", param(payment(1))));
        begin_post(*rest, "/v1/transactions",
                   fmt::format(R"({{"raw":"{}","wait":true}})", payment(2)));
        websocket->send(call_text("eth_sendRawTransactionSync", param(payment(3))));
        wait_for([this] { return backend.submitted == 3; });
    }

    std::optional<Socket> rest;
    std::optional<WebSocket> websocket;
};

TEST_F(StoppingServer, FinishesTheRequestsThatItHasBegun) {
    wait_for_receipts();
    server->drain();
    EXPECT_FALSE(server->is_drained());
    backend.mine();
    const ReceivedResponse response = http->read_response();
    EXPECT_EQ(json::parse(response.body).at("result").at("status"), "0x1");
    EXPECT_TRUE(response.has("Connection: close"));
    EXPECT_EQ(rest->read_response().status, 200);
    EXPECT_EQ(websocket->receive_json().at("result").at("status"), "0x1");
    wait_for([this] { return server->is_drained(); });
}

TEST_F(StoppingServer, RefusesNewRequestsButShowsItsCondition) {
    WebSocket open(server->port());
    server->drain();
    const auto request = [this](std::string_view verb, std::string_view path,
                                std::string_view body = {}) {
        return Socket(server->port()).request(verb, path, body);
    };
    EXPECT_TRUE(error("eth_sendRawTransaction", param(payment(1))).contains("node.stopped"));
    EXPECT_TRUE(http->ended());
    EXPECT_TRUE(error_of(open.rpc("eth_gasPrice", "[]")).contains("node.stopped"));
    EXPECT_EQ(open.rpc("eth_blockNumber", "[]").at("result"), "0x0");
    EXPECT_EQ(WebSocket(server->port()).upgraded.status, 503);
    EXPECT_EQ(request("GET", "/v1/chain").status, 503);
    EXPECT_EQ(
        request("POST", "/v1/transactions", fmt::format(R"({{"raw":"{}"}})", payment(1))).status,
        503);
    EXPECT_EQ(backend.submitted, 0);
    EXPECT_EQ(request("GET", "/live").status, 200);
    EXPECT_EQ(request("GET", "/metrics").status, 200);
    EXPECT_EQ(open.rpc("holdfast_status", "[]").at("result").at("self"), 1);
}

TEST_F(StoppingServer, KeepsServingItsOwnGateway) {
    start({.own_token = "secret"});
    server->drain();
    const ReceivedResponse response = http->request("POST", "/", call_text("eth_gasPrice", "[]"),
                                                    "Authorization: Bearer secret\r\n");
    EXPECT_TRUE(json::parse(response.body).as_object().contains("result"));
}

TEST_F(StoppingServer, RespondsToTheRestBeforeItCloses) {
    wait_for_receipts();
    const uint16_t port = server->port();
    std::jthread stopping([this] { server->stop(); });
    const std::string unfinished = error_of(json::parse(http->read_response().body));
    EXPECT_TRUE(unfinished.contains("node.timeout") && unfinished.contains("may still be executed"))
        << unfinished;
    const ReceivedResponse response = rest->read_response();
    EXPECT_EQ(response.status, 503);
    EXPECT_TRUE(response.body.contains("node.stopped"));
    EXPECT_EQ(error_of(websocket->receive_json()), unfinished);
    EXPECT_EQ(websocket->receive(), "");
    EXPECT_EQ(websocket->close_code, 1001);
    stopping.join();
    EXPECT_FALSE(Socket(port).connected());
}

TEST(StoppingServerWithABusyNode, DoesNotRefuseATransactionThatTheNodeMayHave) {
    struct BusyBackend : TestBackend {
        void submit(ledger::TransactionPtr, std::function<void(Status)>) override { ++submitted; }
    } busy;
    const auto server = Server::start({.listen = "127.0.0.1:0"}, busy, {}).value();
    Socket client(server->port());
    const std::jthread stopping([&](const std::stop_token& has_failed) {
        while (busy.submitted == 0 && !has_failed.stop_requested()) std::this_thread::yield();
        server->stop();
    });
    const auto paid = led::make_transaction({.from = 1, .nonce = 0, .to = led::plain_address(5)});
    const std::string response =
        client.rpc("eth_sendRawTransaction", fmt::format(R"("{}")", to_hex0x(paid->raw)));
    EXPECT_TRUE(response.contains("request timed out")) << response;
}

TEST(Drain, WaitsAMomentForTheNextRequestOfARecentClient) {
    const Instant now = Instant{} + 1h;
    Drain idle, busy;
    EXPECT_TRUE(idle.is_done(now));
    ASSERT_TRUE(idle.begin_request() && busy.begin_request());
    idle.end_request(now);
    idle.begin();
    busy.begin();
    EXPECT_FALSE(idle.is_done(now));
    EXPECT_TRUE(idle.is_done(now + Drain::idle_pause));
    EXPECT_FALSE(busy.is_done(now + 1h));
    busy.end_request(now);
    EXPECT_FALSE(busy.is_done(now + Drain::idle_pause));
    EXPECT_FALSE(busy.begin_request());
    busy.on_connected(now + Drain::busy_pause);
    EXPECT_TRUE(busy.is_done(now + Drain::busy_pause)) << "late clients do not prolong the wait";
}

}  // namespace
}  // namespace holdfast::api::testing
