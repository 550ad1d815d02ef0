// A relayer's calls, at a server that notes what it is sent.
#include "app/links/linked_node.h"

#include <atomic>
#include <mutex>

#include <gtest/gtest.h>

#include "api/http/server.h"
#include "api/methods/rpc.h"
#include "api/testing/test_backend.h"
#include "app/client/json_at.h"
#include "app/client/sender.h"
#include "app/config/keys.h"

namespace holdfast::app {
namespace {

class LinkedNodeTest : public ::testing::Test {
  protected:
    LinkedNodeTest() {
        respond("holdfast_rules", fmt::format(R"({{"rules":{}}})", chain::newest_rules.number));
        respond("holdfast_home", fmt::format(R"({{"ledger":"{}"}})", to_hex0x(Hash32{{7}}.view())));
        respond("holdfast_bundle", "{}");
    }
    void offer(const char* name, api::OwnMethod run) {
        methods_.by_name[name] = {.name = name, .params_max = 2, .run = std::move(run)};
    }
    void respond(const char* name, const api::RpcResult& always) {
        offer(name, [always](api::Service&, const api::Call&) { return always; });
    }
    std::unique_ptr<LinkedNode> connect() {
        server_ =
            api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods_}, backend_, {})
                .value();
        return LinkedNode::connect({.name = "other",
                                    .endpoint = fmt::format("127.0.0.1:{}", server_->port()),
                                    .key = new_account_key()})
            .value();
    }

  private:
    api::OwnMethods methods_;
    api::testing::TestBackend backend_;
    std::unique_ptr<api::Server> server_;
};

// After a gap, all later calls would wait in the pool, and the next round would leave the same gap.
TEST_F(LinkedNodeTest, ACallThatWouldRevertUsesNoNonce) {
    respond("eth_gasPrice", R"("0x1")");
    respond("eth_chainId", R"("0x9")");
    respond("eth_getTransactionCount", R"("0x5")");
    offer("eth_estimateGas", [](api::Service&, const api::Call& call) -> api::RpcResult {
        if (text_at(*call.params().at(0), "/data") == "0xff")
            return api::rpc_fail(Error{errc::reverted, {}});
        return std::string(R"("0x5208")");
    });
    std::mutex lock;
    std::map<uint64_t, Bytes> sent;
    offer("eth_sendRawTransaction", [&](api::Service&, const api::Call& call) -> api::RpcResult {
        const Bytes raw = call.params().data(0, 1000).value();
        const auto transaction = chain::decode_transaction(raw).value();
        const std::scoped_lock guard(lock);
        sent[transaction.nonce] = transaction.data;
        return std::string(R"("0x")");
    });

    const auto done = connect()->send({Bytes{0xff}, Bytes{1}, Bytes{0xff}, Bytes{2}}).value();
    ASSERT_EQ(done.size(), 4U);
    EXPECT_TRUE(!done[0] && done[1] && !done[2] && done[3]);
    const std::scoped_lock guard(lock);
    EXPECT_EQ(sent, (std::map<uint64_t, Bytes>{{5, {1}}, {6, {2}}}));
}

// The genesis can be large, and a busy node would get that question again and again.
TEST_F(LinkedNodeTest, OnlyAnOlderNodeIsAskedForItsGenesis) {
    respond("holdfast_genesis", "{}");
    respond("holdfast_recoveries", api::rpc_fail(Error{api::errc::overloaded, {}}));
    EXPECT_FALSE(connect()->has_gone_back().has_value());
}

TEST_F(LinkedNodeTest, AnOlderNodeNamesRecoveriesInItsGenesis) {
    respond("holdfast_genesis", "{}");
    respond("holdfast_recoveries", api::rpc_fail(-32601, "no such method"));
    EXPECT_EQ(connect()->has_gone_back(), false);
}

TEST_F(LinkedNodeTest, AsksOnceForTheStepsAfterGenesis) {
    std::atomic<int> requested = 0;
    offer("holdfast_memberSteps", [&requested](api::Service&, const api::Call&) -> api::RpcResult {
        ++requested;
        return std::string("[]");
    });
    EXPECT_TRUE(connect()->member_steps({}));
    EXPECT_EQ(requested, 1);
}

}  // namespace
}  // namespace holdfast::app
