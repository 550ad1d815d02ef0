// Methods that only some of Ethereum's nodes have, and that tools ask for.
#include "api/testing/test_server.h"
#include "api/wire/json.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {
namespace {

class MoreMethods : public ServerTest {
  protected:
    MoreMethods() : ServerTest(led::genesis_with_contracts()) {}
    void SetUp() override {
        ServerTest::SetUp();
        backend.submit(sent, {});
        backend.mine();
    }
    const Address payee = led::plain_address(5);
    const std::string sender = hex(led::account_address(1));
    const ledger::TransactionPtr sent = led::send(1, 0, payee, {}, U256(5));
};

TEST_F(MoreMethods, ShowBlocksAndAccountsInOtherForms) {
    const json::value block = result("eth_getBlockByNumber", R"(["0x1",false])");
    const json::value header = result("eth_getHeaderByNumber", R"(["0x1"])");
    for (const auto& [name, value] : header.as_object()) EXPECT_EQ(value, block.at(name)) << name;
    EXPECT_EQ(result("eth_getHeaderByHash", param(block.at("hash").as_string())), header);
    EXPECT_TRUE(result("eth_getHeaderByNumber", R"(["0x9"])").is_null());
    const json::value raw = json::value(to_hex0x(sent->raw));
    EXPECT_EQ(result("eth_getRawTransactionByBlockNumberAndIndex", R"(["0x1","0x0"])"), raw);
    EXPECT_TRUE(result("eth_getRawTransactionByBlockNumberAndIndex", R"(["0x1","0x1"])").is_null());
    const json::value proof = result("eth_getProof", fmt::format(R"(["{}",[]])", sender));
    EXPECT_EQ(result("eth_getAccount", param(sender)),
              json::value({{"balance", proof.at("balance")},
                           {"codeHash", proof.at("codeHash")},
                           {"nonce", "0x1"},
                           {"storageRoot", proof.at("storageHash")}}));
    EXPECT_EQ(result("eth_getAccountInfo", param(sender)),
              json::value({{"balance", proof.at("balance")}, {"nonce", "0x1"}, {"code", "0x"}}));
    EXPECT_EQ(result("eth_getTransactionBySenderAndNonce", fmt::format(R"(["{}","0x0"])", sender)),
              result("eth_getTransactionByHash", param(hex(sent->hash))));
    EXPECT_EQ(result("eth_requestAccounts"), json::array());
    EXPECT_EQ(result("debug_getBadBlocks"), json::array());
    EXPECT_EQ(result("eth_protocolVersion"), "0x44");
}

// A client that signs it gets a valid transaction.
TEST_F(MoreMethods, CompleteATransaction) {
    const auto fill = [&](const std::string& more) {
        return result("eth_fillTransaction",
                      fmt::format(R"([{{"from":"{}","to":"{}","value":"0x1"{}}}])", sender,
                                  hex(payee), more));
    };
    const json::value filled = fill("");
    const json::value& transaction = filled.at("tx");
    EXPECT_EQ(transaction.at("nonce"), "0x1");
    EXPECT_EQ(transaction.at("gas"), "0x5208");
    EXPECT_EQ(transaction.at("type"), "0x2");
    EXPECT_EQ(transaction.at("maxPriorityFeePerGas"), result("eth_maxPriorityFeePerGas"));
    const auto raw = from_hex(filled.at("raw").as_string().c_str()).value();
    chain::Transaction decoded = chain::decode_transaction(raw).value();
    ASSERT_TRUE(chain::sign_transaction(decoded, led::secret_key(1)));
    const json::value hash =
        result("eth_sendRawTransaction", param(to_hex0x(chain::encode_transaction(decoded))));
    backend.mine();
    EXPECT_EQ(result("eth_getTransactionReceipt", param(hash.as_string())).at("status"), "0x1");

    const json::value priced = fill(R"(,"gasPrice":"0x77359400","nonce":"0x9","gas":"0x7530")");
    EXPECT_EQ(priced.at("tx").at("nonce"), "0x9");
    EXPECT_EQ(priced.at("tx").at("gas"), "0x7530");
    EXPECT_EQ(priced.at("tx").at("type"), "0x0");
}

TEST_F(MoreMethods, NotifySubscribersOfEachChangeOfTheSyncState) {
    WebSocket client(server->port());
    client.rpc("eth_subscribe", R"(["syncing"])");
    const auto next = [&] { return client.receive_json().at("params").at("result"); };
    EXPECT_EQ(next(), false);
    backend.state = node::NodeState::syncing;
    EXPECT_EQ(next().at("syncing"), true);
    backend.state = node::NodeState::running;
    EXPECT_EQ(next(), false);
}

TEST_F(MoreMethods, NotifySubscribersOfReceiptsAndOfCatchingUp) {
    WebSocket client(server->port());
    const auto subscribe = [&](const std::string& params) {
        return client.rpc("eth_subscribe", params).at("result");
    };
    const auto next = [&] { return client.receive_json().at("params"); };
    const json::value syncing = subscribe(R"(["syncing"])");
    EXPECT_EQ(next(), json::value({{"subscription", syncing}, {"result", false}}));
    const auto wanted = led::send(2, 0, payee), other = led::send(3, 0, payee);
    const json::value receipts = subscribe(fmt::format(
        R"(["transactionReceipts",{{"transactionHashes":["{}"]}}])", hex(wanted->hash)));
    backend.submit(wanted, {});
    backend.submit(other, {});
    backend.mine();
    const json::value notice = next();
    EXPECT_EQ(notice.at("subscription"), receipts);
    EXPECT_EQ(notice.at("result"),
              json::array({result("eth_getTransactionReceipt", param(hex(wanted->hash)))}));
    // All receipts of a block are a large notice.
    EXPECT_TRUE(subscribe(R"(["transactionReceipts"])").is_string());
    EXPECT_TRUE(
        client.rpc("eth_subscribe", R"(["transactionReceipts"])").as_object().contains("error"));
}

}  // namespace
}  // namespace holdfast::api::testing
