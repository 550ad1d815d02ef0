// Sending and finding transactions, which JSON-RPC and REST share: gaps, refusals, and transactions
// that are replaced, dropped, or executed during a request.
#include "api/service/sending.h"

#include "api/testing/test_holding_loop.h"
#include "api/testing/test_server.h"

namespace holdfast::api::testing {
namespace {

class Sending : public ServerTest {
  protected:
    static ledger::TransactionPtr transfer(uint64_t nonce, uint64_t tip = 1, uint64_t cap = 100) {
        return led::make_transaction({.from = 3,
                                      .nonce = nonce,
                                      .to = led::plain_address(5),
                                      .tip = led::gwei * U256(tip),
                                      .cap = led::gwei * U256(cap)});
    }
    static std::string sync(const ledger::TransactionPtr& transaction) {
        return fmt::format(
            R"({{"jsonrpc":"2.0","id":1,"method":"eth_sendRawTransactionSync","params":["{}"]}})",
            to_hex0x(transaction->raw));
    }
    ReceivedResponse post_and_wait(const ledger::TransactionPtr& transaction) {
        return http->request(
            "POST", "/v1/transactions",
            fmt::format(R"({{"raw":"{}","wait":true}})", to_hex0x(transaction->raw)));
    }
    json::value reported_status(const ledger::TransactionPtr& transaction) {
        return result("holdfast_transactionFate", param(hex(transaction->hash)));
    }
    std::string waiters() {
        const std::string metrics = http->request("GET", "/metrics").body;
        constexpr std::string_view name = "\nholdfast_rpc_receipt_waiters ";
        const size_t at = metrics.find(name) + name.size();
        return metrics.substr(at, metrics.find('\n', at) - at);
    }
    static std::string code_of(const ReceivedResponse& response) {
        return std::string(json::parse(response.body).at("error").at("code").as_string());
    }
};

// [EIP-7966]
TEST_F(Sending, WhoWaitsBehindAGapLearnsTheNonceToUse) {
    const auto ahead = transfer(2);
    const json::value response = json::parse(post(sync(ahead)).body);
    EXPECT_EQ(response.at("error").at("code"), 6);
    EXPECT_EQ(response.at("error").at("data"), "0x0");
    EXPECT_EQ(reported_status(ahead).at("status"), "unknown");
    const ReceivedResponse rest = post_and_wait(ahead);
    EXPECT_EQ(rest.status, 422);
    EXPECT_EQ(code_of(rest), "transaction.nonce_gap");
    EXPECT_EQ(waiters(), "0");
}

TEST_F(Sending, AGapThatClosesMeanwhileIsNone) {
    backend.mines_at_once = true;
    Socket other(server->port());
    const std::string body = sync(transfer(1));
    other.send(fmt::format("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: {}\r\n\r\n{}",
                           body.size(), body));
    while (backend.submitted == 0) std::this_thread::yield();
    EXPECT_EQ(json::parse(post(sync(transfer(0))).body).at("result").at("blockNumber"), "0x1");
    EXPECT_EQ(json::parse(other.read_response().body).at("result").at("blockNumber"), "0x2");
}

TEST_F(Sending, ASenderThatWaitsWithoutPayingTheBaseFeeIsRefusedAtOnce) {
    const auto base_fee = U256::parse(result("eth_baseFee").as_string().c_str()).value();
    const auto poor = led::make_transaction(
        {.from = 3, .to = led::plain_address(5), .tip = U256(1), .cap = base_fee - U256(1)});
    const json::value response = json::parse(post(sync(poor)).body);
    EXPECT_EQ(response.at("error").at("code"), 5) << response;
    EXPECT_EQ(response.at("error").at("data"), json::value(json::string(hex(poor->hash))));
    EXPECT_EQ(reported_status(poor).at("status"), "unknown");
    EXPECT_EQ(waiters(), "0");
}

TEST_F(Sending, WhatIsReplacedNamesItsSuccessorAndItsWaitersAreNotified) {
    Socket other(server->port());
    const auto first = transfer(0), better = transfer(0, 2, 200);
    const std::string body = sync(first);
    other.send(fmt::format("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: {}\r\n\r\n{}",
                           body.size(), body));
    while (reported_status(first).at("status") != "pending") std::this_thread::yield();
    result("eth_sendRawTransaction", param(to_hex0x(better->raw)));
    const json::value reason = reported_status(first).at("reason");
    EXPECT_EQ(reason.at("code"), "transaction.replaced");
    EXPECT_EQ(reason.at("replacedBy"), json::value(json::string(hex(better->hash))));
    EXPECT_TRUE(
        error_of(json::parse(other.read_response().body)).ends_with(" transaction.replaced"));
    const json::value rest =
        json::parse(http->request("GET", "/v1/transactions/" + hex(first->hash)).body);
    EXPECT_EQ(rest.at("reason"), reason);
}

TEST_F(Sending, WhatWasExecutedGetsItsReceiptAgain) {
    backend.mines_at_once = true;
    const ReceivedResponse first = post_and_wait(transfer(0));
    EXPECT_EQ(first.status, 200);
    const ReceivedResponse again = post_and_wait(transfer(0));
    EXPECT_EQ(again.status, 200) << again.body;
    EXPECT_EQ(again.body, first.body);
    EXPECT_EQ(json::parse(first.body).at("receipt"),
              json::parse(post(sync(transfer(0))).body).at("result"));
}

TEST_F(Sending, WhatWasExecutedWhenGasWasCheaperGetsItsReceipt) {
    chain::Genesis genesis = led::make_genesis();
    genesis.gas_limit = 30'000;  // one transfer takes more than half of a block
    TestBackend dearer(genesis);
    const auto cap = chain::next_base_fee(dearer.reader().header(Height(0)).value(), genesis.fees);
    const auto executed =
        led::make_transaction({.from = 3, .to = led::plain_address(5), .tip = U256(1), .cap = cap});
    dearer.submit(executed, {});
    dearer.mine();
    // Started after the block, so that nothing is in memory.
    const auto own = Server::start({.listen = "127.0.0.1:0"}, dearer, {}).value();
    http = std::make_unique<Socket>(own->port());
    ASSERT_GT(U256::parse(result("eth_baseFee").as_string().c_str()).value(), cap);
    const json::value response = json::parse(post(sync(executed)).body);
    ASSERT_TRUE(response.as_object().contains("result")) << response;
    EXPECT_EQ(response.at("result").at("blockNumber"), "0x1");
    EXPECT_EQ(post_and_wait(executed).status, 200);
}

// [EIP-7966]
TEST_F(Sending, ATimeoutThatIsNoneCountsAsNotGiven) {
    backend.mines_at_once = true;
    uint64_t nonce = 0;
    for (const char* timeout : {"0", "\"0x0\"", "-1", "\"soon\"", "null", "5000"}) {
        const json::value receipt =
            result("eth_sendRawTransactionSync",
                   fmt::format(R"(["{}",{}])", to_hex0x(transfer(nonce++)->raw), timeout));
        EXPECT_TRUE(receipt.is_object()) << timeout;
    }
}

// It leaves the pool when it enters a block. A request that searches the blocks before that, and
// the pool after it, finds it in neither.
TEST_F(Sending, ATransactionThatEntersABlockIsNeverUnknown) {
    const auto moving = transfer(0);
    backend.submit(moving, {});
    backend.before_finding = [&] { backend.mine(); };
    const ReceivedResponse response = http->request("GET", "/v1/transactions/" + hex(moving->hash));
    EXPECT_EQ(response.status, 200) << response.body;
    EXPECT_EQ(json::parse(response.body).at("status"), "executed");
}

TEST_F(Sending, AFailedCallIsNoExecutedOneForRestEither) {
    backend.mines_at_once = true;
    const auto failing = led::make_transaction({.from = 3,
                                                .to = ledger::validators_address(),
                                                .data = {1, 2, 3, 4},
                                                .gas_limit = 100'000});
    const ReceivedResponse response = post_and_wait(failing);
    EXPECT_EQ(json::parse(response.body).at("status"), "reverted") << response.body;
}

TEST_F(Sending, RawBytesAreHadFromThePoolToo) {
    const auto pending = transfer(0);
    backend.submit(pending, {});
    for (const char* method : {"eth_getRawTransactionByHash", "debug_getRawTransaction"})
        EXPECT_EQ(result(method, param(hex(pending->hash))),
                  json::value(json::string(to_hex0x(pending->raw))));
}

// With an invented nonce, state or pool, a sender could replace a pending transaction.
TEST_F(Sending, AnOverloadedNodeDoesNotGuessWhatWaits) {
    const auto waiting = transfer(0);
    backend.submit(waiting, {});
    backend.overloaded = true;
    const std::string sender = hex(led::account_address(3)), hash = hex(waiting->hash);
    const std::pair<const char*, std::string> calls[] = {
        {"eth_getTransactionCount", fmt::format(R"(["{}","pending"])", sender)},
        {"txpool_contentFrom", param(sender)},
        {"eth_getTransactionByHash", param(hash)},
        {"holdfast_transactionFate", param(hash)}};
    for (const auto& [method, params] : calls)
        EXPECT_TRUE(error(method, params).ends_with(" node.overloaded")) << method;
    const ReceivedResponse rest = http->request("GET", "/v1/transactions/" + hash);
    EXPECT_EQ(rest.status, 503);
    EXPECT_EQ(code_of(rest), "node.overloaded");
    const json::value behind_a_gap = json::parse(post(sync(transfer(2))).body);
    EXPECT_TRUE(error_of(behind_a_gap).ends_with(" node.overloaded")) << behind_a_gap;
    EXPECT_EQ(waiters(), "0");
}

TEST_F(Sending, ASenderSeesWhatWaitsForWhat) {
    for (const uint64_t nonce : {0UL, 1UL, 3UL}) backend.submit(transfer(nonce), {});
    const json::value content = result("txpool_contentFrom", param(hex(led::account_address(3))));
    EXPECT_EQ(content.at("pending").as_object().size(), 2U);
    EXPECT_EQ(content.at("pending").at("1").at("hash"),
              json::value(json::string(hex(transfer(1)->hash))));
    EXPECT_EQ(content.at("queued").at("3").at("nonce"), "0x3");
    EXPECT_EQ(result("txpool_contentFrom", param(hex(led::account_address(4)))),
              json::value({{"pending", json::object()}, {"queued", json::object()}}));
}

struct HeldSending {
    HeldSending() { service->start(); }
    void send(Bytes raw, Duration timeout) {
        send_and_wait(*service, std::move(raw), Retries::as_geth, loop->clock + timeout,
                      [this](ReceiptWait wait) { outcomes.push_back(std::move(wait.receipt)); });
    }
    void pass(Duration time) {
        loop->clock += time;
        service->tick();
    }

    const Bytes payment = led::make_transaction({.from = 3, .to = led::plain_address(5)})->raw;
    std::vector<RpcResult> outcomes;
    std::shared_ptr<HoldingLoop> loop = std::make_shared<HoldingLoop>();
    TestBackend backend;
    std::shared_ptr<Service> service =
        std::make_shared<Service>(ServerConfig{}, backend, Logger{}, loop);
};

TEST(AwaitedReceipt, AShortTimeoutDoesNotHideThatTheTransactionIsMalformed) {
    HeldSending test;
    test.send(test.payment, 30s);  // so that the next one needs a worker
    test.send({0x02, 0xc0}, 1ms);
    test.pass(100ms);
    for (const auto& job : std::exchange(test.loop->held, {})) job();
    ASSERT_EQ(test.outcomes.size(), 1U);
    EXPECT_NE(test.outcomes[0].error().code, rpc_code::sync_timeout);
}

TEST(AwaitedReceipt, ABlockIsNotMissedWhileItsWaiterIsRenewed) {
    for (int moment = 1; moment <= 3; ++moment) {
        HeldSending test;
        test.send(test.payment, 30s);
        int reads = 0;
        test.loop->on_clock_read = [&] {
            if (++reads == moment) test.backend.mine();
        };
        test.pass(1s);
        ASSERT_EQ(test.outcomes.size(), 1U) << moment;
        EXPECT_TRUE(test.outcomes[0].has_value());
    }
}

}  // namespace
}  // namespace holdfast::api::testing
