// A relayer's calls, at a server that notes what it is sent.
#include "app/links/linked_node.h"

#include <mutex>

#include <gtest/gtest.h>

#include "api/rpc.h"
#include "api/testing/test_backend.h"
#include "app/client/json_at.h"
#include "app/client/sender.h"
#include "app/folder/keys.h"

namespace holdfast::app {
namespace {

// After a gap, all later calls would wait in the pool, and the next round would leave the same gap.
TEST(LinkedNodeSends, ACallThatWouldRevertUsesNoNonce) {
    api::OwnMethods methods;
    const auto offer = [&methods](const char* name, api::OwnMethod run) {
        methods.by_name[name] = {.name = name, .params_max = 2, .run = std::move(run)};
    };
    const auto answer = [&offer](const char* name, const std::string& json) {
        offer(name, [json](api::Service&, const api::Call&) -> api::Answer { return json; });
    };
    answer("holdfast_rules", fmt::format(R"({{"rules":{}}})", chain::newest_rules.number));
    answer("holdfast_home", fmt::format(R"({{"ledger":"{}"}})", to_hex0x(Hash32{{7}}.view())));
    answer("holdfast_bundle", "{}");
    answer("eth_gasPrice", R"("0x1")");
    answer("eth_chainId", R"("0x9")");
    answer("eth_getTransactionCount", R"("0x5")");
    offer("eth_estimateGas", [](api::Service&, const api::Call& call) -> api::Answer {
        if (text_at(*call.params().at(0), "/data") == "0xff")
            return api::rpc_fail(Error{errc::reverted, {}});
        return std::string(R"("0x5208")");
    });
    std::mutex lock;
    std::map<uint64_t, Bytes> sent;
    offer("eth_sendRawTransaction", [&](api::Service&, const api::Call& call) -> api::Answer {
        const Bytes raw = call.params().data(0, 1000).value();
        const auto transaction = chain::decode_transaction(raw).value();
        const std::scoped_lock guard(lock);
        sent[transaction.nonce] = transaction.data;
        return std::string(R"("0x")");
    });
    api::testing::TestBackend backend;
    const auto server =
        api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods}, backend, {});
    ASSERT_TRUE(server);
    const auto node =
        LinkedNode::connect({.name = "other",
                             .endpoint = fmt::format("127.0.0.1:{}", (*server)->port()),
                             .key = new_account_key()});
    ASSERT_TRUE(node) << describe(node.error());

    const auto done = (*node)->send({Bytes{0xff}, Bytes{1}, Bytes{0xff}, Bytes{2}}).value();
    ASSERT_EQ(done.size(), 4U);
    EXPECT_TRUE(!done[0] && done[1] && !done[2] && done[3]);
    const std::scoped_lock guard(lock);
    EXPECT_EQ(sent, (std::map<uint64_t, Bytes>{{5, {1}}, {6, {2}}}));
}

}  // namespace
}  // namespace holdfast::app
