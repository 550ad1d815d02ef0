// WebSocket: many requests in flight, subscriptions, filters, and clients that are too slow.
#include <thread>

#include "api/http/sessions.h"
#include "api/methods/rpc.h"
#include "api/service/hub.h"
#include "api/testing/test_server.h"

namespace holdfast::api::testing {
namespace {

class Ws : public ServerTest {
  protected:
    /// A block with one log, on top of the real chain.
    std::shared_ptr<const ledger::Executed> block_with_log(size_t data_bytes) {
        auto executed = std::make_shared<ledger::Executed>();
        executed->block.header.number = backend.reader().head().next();
        executed->block.transactions = {led::make_transaction({.from = 7, .to = emitter})};
        chain::Receipt receipt{.type = chain::TxType::dynamic_fee,
                               .success = true,
                               .cumulative_gas_used = 21'000,
                               .logs_bloom = {},
                               .logs = {{emitter, {topic}, Bytes(data_bytes, 0x11)}}};
        receipt.logs_bloom = chain::bloom_of(receipt.logs);
        executed->block.header.logs_bloom = receipt.logs_bloom;
        executed->receipts = {receipt};
        return executed;
    }
    const Address emitter = led::plain_address(77);
    const Hash32 topic = crypto::sha256(to_bytes(std::string_view("topic")));
};

TEST_F(Ws, announces_that_it_goes_away_when_the_server_stops) {
    WebSocket client(server->port());
    ASSERT_EQ(client.rpc("eth_chainId", "[]").at("result"), "0x1092");
    const std::jthread stopping([this] { server->stop(); });
    EXPECT_EQ(client.receive(), "");
    EXPECT_EQ(client.close_code, 1001);
}

TEST_F(Ws, ignores_no_option_of_a_subscription) {
    WebSocket client(server->port());
    EXPECT_TRUE(error_of(client.rpc("eth_subscribe", R"(["newPendingTransactions",true])"))
                    .contains("only hashes"));
    EXPECT_TRUE(error("eth_newPendingTransactionFilter", "[true]").contains("only hashes"));
    const auto subscribe = [&](std::string_view range) {
        return client.rpc("eth_subscribe", fmt::format(R"(["logs",{{{}}}])", range)).at("result");
    };
    subscribe(R"("fromBlock":"0x0","toBlock":"0x0")");
    subscribe(R"("fromBlock":"0x100")");
    const json::value open = subscribe(R"("fromBlock":"0x0")");
    backend.announce(block_with_log(1));
    EXPECT_EQ(json::parse(client.receive()).at("params").at("subscription"), open);
    EXPECT_EQ(client.rpc("eth_chainId", "[]").at("result"), "0x1092");
}

TEST_F(Ws, serves_the_same_methods_and_keeps_many_in_flight) {
    WebSocket client(server->port());
    ASSERT_EQ(client.upgraded.status, 101);
    EXPECT_EQ(client.rpc("eth_chainId", "[]").at("result"), "0x1092");
    constexpr int count = 3000;
    for (int i = 0; i < count; ++i)
        client.send(fmt::format(R"({{"jsonrpc":"2.0","id":{},"method":"eth_gasPrice"}})", i));
    std::vector<bool> seen(count);
    for (int i = 0; i < count; ++i)
        seen[static_cast<size_t>(client.receive_json().at("id").as_int64())] = true;
    EXPECT_EQ(std::ranges::count(seen, true), count);
}

// Their responses are ready at once, while the request is still in the buffer. A read that started
// then would lose the following ones.
TEST_F(Ws, requests_that_arrive_together_are_all_served_rightly) {
    WebSocket client(server->port());
    std::string together;
    constexpr int count = 20;
    for (int i = 0; i < count; ++i)
        together += WebSocket::framed(
            1, fmt::format(R"({{"jsonrpc":"2.0","id":{},"method":"eth_chainId"}})", i));
    client.socket.send(together);
    for (int i = 0; i < count; ++i) {
        const json::value response = client.receive_json();
        EXPECT_EQ(response.at("id"), i);
        ASSERT_TRUE(response.as_object().contains("result")) << response;
        EXPECT_EQ(response.at("result"), "0x1092");
    }
}

TEST_F(Ws, bad_messages_get_a_reply_and_bad_frames_end_it) {
    WebSocket client(server->port());
    client.send("nonsense");
    EXPECT_EQ(client.receive_json().at("error").at("code"), -32700);
    client.send(R"({"jsonrpc":"2.0","method":"net_version"})");
    client.send(R"([])");
    EXPECT_EQ(client.receive_json().at("error").at("code"), -32600);
    client.frame(1, "\xff\xff");
    EXPECT_EQ(client.receive(), "");
    EXPECT_EQ(client.close_code, 1007);

    WebSocket unmasked(server->port());
    unmasked.frame(1, "{}", false);
    EXPECT_EQ(unmasked.receive(), "");
    EXPECT_EQ(unmasked.close_code, 1002);

    start({.request_bytes_max = 1000});
    WebSocket large(server->port());
    large.send(std::string(2000, ' '));
    EXPECT_EQ(large.receive(), "");
    EXPECT_EQ(large.close_code, 1009);
}

TEST_F(Ws, bad_upgrades_are_refused) {
    const auto upgrade = [&](std::string_view headers) {
        Socket socket(server->port());
        socket.send(
            fmt::format("GET / HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\n"
                        "Connection: Upgrade\r\n{}\r\n",
                        headers));
        return socket.read_response().status;
    };
    EXPECT_EQ(upgrade(""), 400);
    EXPECT_EQ(
        upgrade("Sec-WebSocket-Version: 7\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"),
        426);
    EXPECT_EQ(WebSocket(server->port(), "Origin: https://evil.example\r\n").upgraded.status, 403);
    EXPECT_EQ(http->request("GET", "/v1/chain", "", "Upgrade: websocket\r\nConnection: Upgrade\r\n")
                  .status,
              404);
}

TEST_F(Ws, heads_come_to_those_who_subscribed_until_they_unsubscribe) {
    WebSocket client(server->port());
    const json::value response = client.rpc("eth_subscribe", R"(["newHeads"])");
    const std::string id(response.at("result").as_string());
    backend.mine();
    backend.mine();
    for (const auto* number : {"0x1", "0x2"}) {
        const json::value notice = client.receive_json();
        EXPECT_EQ(notice.at("method"), "eth_subscription");
        EXPECT_EQ(notice.at("params").at("subscription"), json::value(json::string(id)));
        EXPECT_EQ(notice.at("params").at("result").at("number"), number);
    }
    EXPECT_EQ(client.rpc("eth_unsubscribe", param(id)).at("result"), true);
    EXPECT_EQ(error_of(client.rpc("eth_unsubscribe", param(id))), "-32000 subscription not found");
    backend.mine();
    EXPECT_EQ(client.rpc("eth_blockNumber", "[]").at("result"), "0x3");
    EXPECT_EQ(error_of(client.rpc("eth_subscribe", R"(["weather"])")),
              "-32602 no \"weather\" subscription in eth namespace");
}

TEST_F(Ws, no_client_ends_the_subscription_of_another) {
    WebSocket one(server->port());
    WebSocket two(server->port());
    const std::string id(one.rpc("eth_subscribe", R"(["newHeads"])").at("result").as_string());
    EXPECT_EQ(error_of(two.rpc("eth_unsubscribe", param(id))), "-32000 subscription not found");
}

TEST_F(Ws, logs_and_pending_transactions_come_filtered) {
    WebSocket client(server->port());
    client.rpc("eth_subscribe", fmt::format(R"(["logs",{{"address":"{}"}}])", hex(emitter)));
    WebSocket other(server->port());
    other.rpc("eth_subscribe",
              fmt::format(R"(["logs",{{"topics":["0x{}"]}}])", std::string(64, '0')));
    other.rpc("eth_subscribe", R"(["newPendingTransactions"])");
    backend.announce(block_with_log(3));
    const json::value notice = client.receive_json();
    EXPECT_EQ(notice.at("params").at("result").at("data"), "0x111111");
    EXPECT_EQ(notice.at("params").at("result").at("removed"), false);
    const auto sent = led::make_transaction({.from = 0, .to = led::plain_address(1)});
    result("eth_sendRawTransaction", param(to_hex0x(sent->raw)));
    EXPECT_EQ(other.receive_json().at("params").at("result"),
              json::value(json::string(hex(sent->hash))));
}

TEST_F(Ws, logs_of_blocks_rolled_back_are_reported_as_removed) {
    WebSocket client(server->port());
    client.rpc("eth_subscribe", R"(["logs",{}])");
    const std::string blocks(result("eth_newBlockFilter").as_string());
    backend.mine();
    const auto notified = block_with_log(3);
    backend.announce(notified);
    EXPECT_EQ(client.receive_json().at("params").at("result").at("removed"), false);
    EXPECT_EQ(result("eth_getFilterChanges", param(blocks)).as_array().size(), 1U);
    const std::string in_block = param(hex(notified->block.transactions[0]->hash));
    EXPECT_TRUE(result("eth_getTransactionReceipt", in_block).is_object());
    chain::Block first = notified->block;
    first.header.number = Height(1);
    first.header.logs_bloom = {};
    backend.roll_back(std::make_shared<const ledger::RolledBack>(ledger::RolledBack{
        .blocks = {first, notified->block}, .receipts = {notified->receipts, notified->receipts}}));
    const json::value removed = client.receive_json().at("params").at("result");
    EXPECT_EQ(removed.at("removed"), true);
    EXPECT_EQ(removed.at("blockNumber"), "0x2");
    EXPECT_TRUE(result("eth_getTransactionReceipt", in_block).is_null());
    EXPECT_EQ(result("eth_getFilterChanges", param(blocks)).as_array().size(), 1U)
        << "what stands there now is told again";
}

TEST_F(Ws, subscriptions_of_a_connection_are_bounded) {
    start({.subscriptions_max = 2});
    WebSocket client(server->port());
    client.rpc("eth_subscribe", R"(["newHeads"])");
    EXPECT_TRUE(client.rpc("eth_newBlockFilter", "[]").as_object().contains("result"));
    EXPECT_EQ(error_of(client.rpc("eth_subscribe", R"(["newHeads"])")),
              "-32005 too many subscriptions (limit 2)");
    EXPECT_EQ(error_of(client.rpc("eth_newBlockFilter", "[]")),
              "-32005 too many filters of one connection (limit 2)");
}

TEST_F(Ws, what_all_connections_watch_is_bounded_together) {
    constexpr size_t at_once = 1'000, held_max = 100'000, clients = 4;
    start({.subscriptions_max = held_max / at_once / clients + 1});
    std::string logs = R"(["logs",{"address":[)";
    for (size_t i = 0; i < at_once; ++i) logs += fmt::format("{}\"0x{:040x}\"", i ? "," : "", i);
    logs += "]}]";
    std::list<WebSocket> all;
    for (size_t i = 0; i < clients; ++i) {
        all.emplace_back(server->port());
        for (size_t held = 0; held < held_max / clients; held += at_once)
            ASSERT_TRUE(all.back().rpc("eth_subscribe", logs).as_object().contains("result"));
    }
    EXPECT_EQ(error_of(all.back().rpc("eth_subscribe", logs)),
              "-32005 too many addresses and topics in the subscriptions of all clients (limit "
              "100000)");
    EXPECT_TRUE(all.back().rpc("eth_subscribe", R"(["newHeads"])").as_object().contains("result"));
    all.pop_front();
    WebSocket next(server->port());
    // A closed connection makes room, once the server has noticed it.
    while (!next.rpc("eth_subscribe", logs).as_object().contains("result"))
        std::this_thread::yield();
}

TEST_F(Ws, as_many_bytes_as_one_request_may_have_wait_and_no_more_are_read) {
    constexpr size_t bytes_max = 1000;
    start({.request_bytes_max = bytes_max});
    WebSocket client(server->port());
    const std::string sent = raw({.from = 3, .to = led::plain_address(5)});
    std::string waits_for_a_block = fmt::format(
        R"({{"jsonrpc":"2.0","id":1,"method":"eth_sendRawTransactionSync","params":["{}"]}})",
        sent);
    waits_for_a_block.resize(bytes_max, ' ');
    client.send(waits_for_a_block);
    client.send(R"({"jsonrpc":"2.0","id":2,"method":"eth_chainId"})");
    while (result("txpool_status").at("pending") == "0x0") std::this_thread::yield();
    backend.mine();
    EXPECT_EQ(client.receive_json().at("id"), 1);
    EXPECT_EQ(client.receive_json().at("id"), 2);
}

TEST_F(Ws, a_subscriber_that_does_not_read_is_dropped_and_the_others_are_not) {
    WebSocket slow(server->port());
    WebSocket good(server->port());
    slow.rpc("eth_subscribe", R"(["logs",{}])");
    good.rpc("eth_subscribe", R"(["newHeads"])");
    constexpr size_t data_bytes = 4 << 20;
    const auto large = block_with_log(data_bytes);
    for (size_t i = 0; i < 2 * websocket_queue_bytes_max / data_bytes; ++i) {
        backend.announce(large);
        EXPECT_FALSE(good.receive().empty());
    }
    // The slow client's loop may be behind.
    const auto metrics = [this] { return http->request("GET", "/metrics").body; };
    while (!metrics().contains("holdfast_rpc_subscriptions 1\n")) std::this_thread::yield();
    EXPECT_TRUE(metrics().contains("holdfast_subscribers_dropped_total 1\n"));
}

TEST(WsPings, come_before_any_usual_proxy_gives_up) {
    EXPECT_LT(ServerConfig{}.websocket_ping_ms, 30'000U);
}

TEST_F(Ws, a_quiet_subscriber_stays_as_long_as_it_replies_to_pings) {
    start({.websocket_ping_ms = 400});
    WebSocket client(server->port());
    client.rpc("eth_subscribe", R"(["newHeads"])");
    // In all, it misses more pings than a client may miss in a row.
    client.replies_to_ping = [&](int number) {
        if (number == 7) backend.mine();
        return number % 2 == 0;
    };
    EXPECT_TRUE(client.receive().contains("eth_subscription"));
}

TEST_F(Ws, a_client_that_replies_to_no_ping_is_dropped) {
    start({.websocket_ping_ms = 5});
    WebSocket client(server->port());
    client.replies_to_ping = [](int) { return false; };
    EXPECT_EQ(client.receive(), "");
    EXPECT_GE(client.pings, 1);
}

TEST_F(Ws, filters_report_each_thing_once) {
    const std::string blocks(result("eth_newBlockFilter").as_string());
    const std::string pending(result("eth_newPendingTransactionFilter").as_string());
    const std::string logs(result("eth_newFilter", "[{}]").as_string());
    EXPECT_EQ(result("eth_getFilterChanges", param(blocks)), json::array());
    const auto sent = led::make_transaction({.from = 0, .to = led::plain_address(1)});
    result("eth_sendRawTransaction", param(to_hex0x(sent->raw)));
    EXPECT_EQ(result("eth_getFilterChanges", param(pending)),
              (json::array{json::string(hex(sent->hash))}));
    EXPECT_EQ(result("eth_getFilterChanges", param(pending)), json::array());
    backend.mine();
    const auto hash = backend.reader().block_hash(Height(1)).value();
    EXPECT_EQ(result("eth_getFilterChanges", param(blocks)),
              (json::array{json::string(hex(hash))}));
    EXPECT_EQ(result("eth_getFilterChanges", param(blocks)), json::array());
    EXPECT_EQ(result("eth_getFilterChanges", param(logs)), json::array());
    EXPECT_EQ(result("eth_getFilterLogs", param(logs)), json::array());
    EXPECT_EQ(error("eth_getFilterLogs", param(blocks)), "-32000 filter not found");
    EXPECT_EQ(result("eth_uninstallFilter", param(blocks)), true);
    EXPECT_EQ(result("eth_uninstallFilter", param(blocks)), false);
    EXPECT_EQ(error("eth_getFilterChanges", param(blocks)), "-32000 filter not found");
}

TEST_F(Ws, filters_over_http_are_bounded) {
    start({.filters_max = 1});
    result("eth_newBlockFilter");
    EXPECT_EQ(error("eth_newBlockFilter"), "-32005 too many filters (limit 1)");
}

}  // namespace
}  // namespace holdfast::api::testing
