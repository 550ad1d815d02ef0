// What a search for posts has found must not outlast the blocks that it has searched.
#include "app/private/shared_node.h"

#include <atomic>

#include <gtest/gtest.h>

#include "api/http/server.h"
#include "api/methods/rpc.h"
#include "api/testing/test_backend.h"
#include "app/config/keys.h"

namespace holdfast::app {
namespace {

TEST(SharedNode, SearchesAgainIfTheCallerGoesBack) {
    std::atomic<int> searches = 0;
    const api::OwnMethod no_logs = [&](api::Service&, const api::Call&) -> api::RpcResult {
        ++searches;
        return std::string("[]");
    };
    api::OwnMethods methods;
    methods.by_name["eth_getLogs"] = {.name = "eth_getLogs", .params_max = 1, .run = no_logs};
    api::testing::TestBackend backend;
    const auto server =
        api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods}, backend, {}).value();
    SharedNode node({fmt::format("127.0.0.1:{}", server->port())}, {}, new_account_key());

    const group::TxPosition last_post{.block = 3, .index = 0};
    EXPECT_TRUE(node.posts(last_post, 9).value().empty());
    EXPECT_TRUE(node.posts(last_post, 9).value().empty());
    EXPECT_EQ(searches, 2) << "blocks 4 to 9 may be others now";
    EXPECT_TRUE(node.posts({.block = 9, .index = UINT64_MAX}, 9).value().empty());
    EXPECT_EQ(searches, 2);
}

}  // namespace
}  // namespace holdfast::app
