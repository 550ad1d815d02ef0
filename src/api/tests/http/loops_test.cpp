// Clients on different loops see one server.
#include <thread>

#include "api/service/pool_replies.h"
#include "api/testing/test_server.h"

namespace holdfast::api::testing {
namespace {

class SeveralLoops : public ServerTest {
  protected:
    void SetUp() override {
        start({.connections_max = 4, .subscriptions_max = 1, .filters_max = 2});
        for (int i = 0; i < 3; ++i) clients.emplace_back(server->port());
    }
    static std::string payment(size_t from, uint64_t nonce) {
        return param(raw({.from = from, .nonce = nonce, .to = led::plain_address(5)}));
    }
    static std::string send_sync(size_t from, uint64_t nonce) {
        return fmt::format(
            R"({{"jsonrpc":"2.0","id":{},"method":"eth_sendRawTransactionSync","params":{}}})",
            nonce, payment(from, nonce));
    }
    static std::string id_in(const json::value& response) {
        return param(response.at("result").as_string().c_str());
    }
    bool has_metric(std::string_view line) {
        return http->request("GET", "/metrics").body.contains(fmt::format("holdfast_{}\n", line));
    }

    std::deque<WebSocket> clients;  ///< one on each loop
};

TEST_F(SeveralLoops, polls_at_the_same_time_report_each_block_once) {
    const std::string poll =
        fmt::format(R"({{"jsonrpc":"2.0","id":1,"method":"eth_getFilterChanges","params":{}}})",
                    id_in(rpc("eth_newBlockFilter")));
    for (int round = 0; round < 20; ++round) {
        backend.mine();
        for (const WebSocket& client : clients) client.send(poll);
        size_t blocks = 0;
        for (WebSocket& client : clients)
            blocks += client.receive_json().at("result").as_array().size();
        ASSERT_EQ(blocks, 1U);
    }
}

TEST_F(SeveralLoops, limits_hold_for_all_together) {
    const std::string first = id_in(clients[0].rpc("eth_newBlockFilter", "[]"));
    clients[1].rpc("eth_newBlockFilter", "[]");
    EXPECT_TRUE(error_of(clients[2].rpc("eth_newBlockFilter", "[]")).contains("(limit 2)"));
    EXPECT_EQ(clients[2].rpc("eth_uninstallFilter", first).at("result"), true);
    EXPECT_TRUE(clients[0].rpc("eth_newBlockFilter", "[]").as_object().contains("result"));
    for (size_t i = 0; i < clients.size(); ++i)
        EXPECT_EQ(Socket(server->port()).request("GET", "/").status, 503);
}

TEST_F(SeveralLoops, all_learn_of_a_pending_transaction) {
    const std::string filter = id_in(rpc("eth_newPendingTransactionFilter"));
    for (WebSocket& client : clients) client.rpc("eth_subscribe", R"(["newPendingTransactions"])");
    EXPECT_TRUE(has_metric("rpc_subscriptions 3"));
    const json::value hash = result("eth_sendRawTransaction", payment(0, 0));
    for (WebSocket& client : clients)
        EXPECT_EQ(client.receive_json().at("params").at("result"), hash);
    EXPECT_EQ(clients[0].rpc("eth_getFilterChanges", filter).at("result").at(0), hash);
}

TEST_F(SeveralLoops, the_pool_gets_each_connections_transactions_in_order) {
    constexpr int count = 100;
    backend.mines_at_once = true;
    std::vector<std::string> bursts(clients.size());
    for (size_t from = 0; from < clients.size(); ++from)
        for (uint64_t nonce = 0; nonce < count; ++nonce)
            bursts[from] += WebSocket::framed(1, send_sync(from, nonce));
    for (size_t from = 0; from < clients.size(); ++from) clients[from].socket.send(bursts[from]);
    for (WebSocket& client : clients)
        for (int i = 0; i < count; ++i)
            ASSERT_EQ(client.receive_json().at("result").at("status"), "0x1");
    EXPECT_EQ(backend.submitted, 3 * count) << "after a gap, a transaction is submitted again";
    EXPECT_TRUE(has_metric("rpc_in_flight 0"));
    EXPECT_TRUE(has_metric("rpc_receipt_waiters 0"));
}

TEST_F(SeveralLoops, all_that_sent_a_transaction_get_its_receipt) {
    backend.mines_at_once = true;
    for (const WebSocket& client : clients) client.send(send_sync(0, 0));
    for (WebSocket& client : clients)
        EXPECT_EQ(client.receive_json().at("result").at("blockNumber"), "0x1");
}

TEST_F(SeveralLoops, all_close_their_websockets_when_the_server_stops) {
    for (size_t from = 0; from < clients.size(); ++from) {
        clients[from].send(send_sync(from, 0));
        clients[from].rpc("eth_chainId", "[]");
    }
    const std::jthread stopping([this] { server->stop(); });
    for (WebSocket& client : clients) {
        EXPECT_TRUE(error_of(client.receive_json()).contains("node.timeout"));
        EXPECT_EQ(client.receive(), "");
        EXPECT_EQ(client.close_code, 1001);
    }
}

TEST(PoolReplies, wake_their_loop_when_many_wait_and_after_the_last) {
    constexpr size_t count = PoolReplies::gathered_max + 3;
    PoolReplies replies;
    for (size_t i = 0; i < count; ++i) replies.expect();
    std::vector<size_t> taken;
    for (size_t i = 0; i < count; ++i)
        if (replies.add({})) taken.push_back(replies.take().size());
    EXPECT_EQ(taken, (std::vector<size_t>{PoolReplies::gathered_max, 3}));
}

}  // namespace
}  // namespace holdfast::api::testing
