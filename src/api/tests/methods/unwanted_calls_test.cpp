// Requests are skipped if their time is up, the client has disconnected, or the response has no
// space for more.
#include "api/methods/rpc.h"
#include "api/testing/test_backend.h"
#include "api/testing/test_holding_loop.h"

namespace holdfast::api::testing {
namespace {

size_t executed = 0;

class UnwantedCalls : public ::testing::Test {
  protected:
    void SetUp() override { executed = 0; }
    void send_request(size_t times, std::function<bool()> has_gone = {}) {
        std::string body;
        for (size_t i = 0; i < times; ++i)
            body += (i == 0 ? "[" : ",") +
                    std::string(R"({"jsonrpc":"2.0","id":1,"method":"eth_estimateGas"})");
        serve_rpc(*service, body + "]", {.trust = Trust::readers, .has_gone = std::move(has_gone)},
                  [this](const std::string& text) { response = text; });
    }
    void pass(Duration time) {
        loop->clock += time;
        service->tick();
    }
    void work() {
        for (const auto& one : std::exchange(loop->held, {})) one();
    }

    std::string response;
    OwnMethods methods{
        {{"eth_estimateGas",
          {.name = "eth_estimateGas",
           .run = LongRead{[](Service&, const Call&, const ledger::LedgerView&) -> RpcResult {
               ++executed;
               return std::string(response_bytes_max / 3 * 2, '1');
           }}}}}};
    std::shared_ptr<HoldingLoop> loop = std::make_shared<HoldingLoop>();
    TestBackend backend;
    std::shared_ptr<Service> service =
        std::make_shared<Service>(ServerConfig{.own_methods = &methods}, backend, Logger{}, loop);
};

TEST_F(UnwantedCalls, AreDoneWhileACallerWaits) {
    send_request(1, [] { return false; });
    pass(5s);
    work();
    EXPECT_EQ(executed, 1U);
    EXPECT_FALSE(response.empty());
}

TEST_F(UnwantedCalls, AreLeftOnceTheirTimeIsUp) {
    send_request(3);
    pass(32s);
    EXPECT_TRUE(response.contains("no answer within the time allowed")) << response;
    work();
    EXPECT_EQ(executed, 0U);
}

// The backend may keep a call after the server has stopped, and a socket must not outlive its loop.
TEST_F(UnwantedCalls, KeepNoConnectionOnceTheirTimeIsUp) {
    struct Client : Subscriber {
        void push(std::shared_ptr<const std::string>) override {}
    };
    const auto client = std::make_shared<Client>();
    serve_rpc(*service, R"({"jsonrpc":"2.0","id":1,"method":"eth_estimateGas"})",
              {.trust = Trust::readers, .subscriber = client}, [client](const std::string&) {});
    pass(32s);
    ASSERT_EQ(loop->held.size(), 1U);
    EXPECT_EQ(client.use_count(), 1);
}

TEST_F(UnwantedCalls, AreLeftOnceTheClientHasGone) {
    send_request(3, [] { return true; });
    pass(5s);
    work();
    EXPECT_EQ(executed, 0U);
}

TEST_F(UnwantedCalls, AreLeftOnceTheResponseIsFull) {
    send_request(10);
    work();
    EXPECT_EQ(executed, 2U) << "the second was the one too many";
}

}  // namespace
}  // namespace holdfast::api::testing
