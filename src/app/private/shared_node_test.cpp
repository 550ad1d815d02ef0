// What a member asks the nodes of the shared ledger, at a server with scripted answers.
#include "app/private/shared_node.h"

#include <atomic>

#include <gtest/gtest.h>

#include "api/http/server.h"
#include "api/methods/rpc.h"
#include "api/testing/test_backend.h"
#include "app/config/keys.h"
#include "private/group/errors.h"

namespace holdfast::app {
namespace {

class SharedNodeTest : public ::testing::Test {
  protected:
    void offer(const char* name, api::OwnMethod run) {
        methods_.by_name[name] = {.name = name, .params_max = 2, .run = std::move(run)};
    }
    void respond(const char* name, const std::string& always) {
        offer(name, [always](api::Service&, const api::Call&) -> api::RpcResult { return always; });
    }
    std::string start() {
        server_ =
            api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods_}, backend_, {})
                .value();
        return fmt::format("127.0.0.1:{}", server_->port());
    }

  private:
    api::OwnMethods methods_;
    api::testing::TestBackend backend_;
    std::unique_ptr<api::Server> server_;
};

TEST_F(SharedNodeTest, NamesAPayerThatCannotPayForAnyPost) {
    std::atomic<uint64_t> price = 1, balance = 0;
    const auto quantity = [](const std::atomic<uint64_t>& number) {
        return [&number](api::Service&, const api::Call&) -> api::RpcResult {
            return fmt::format(R"("{:#x}")", number.load());
        };
    };
    respond("eth_chainId", R"("0x9")");
    offer("eth_gasPrice", quantity(price));
    offer("eth_getBalance", quantity(balance));
    SharedNode node({start()}, {}, new_account_key());
    EXPECT_EQ(node.check_funds().error().code, errc::shared_refused);
    balance = 100'000;
    EXPECT_TRUE(node.check_funds());
    price = balance = 0;
    EXPECT_TRUE(node.check_funds()) << "gas is free";
}

// A time of zero would become that of a private block, on this member alone.
TEST_F(SharedNodeTest, AHeaderWithoutATimeIsMalformed) {
    respond("eth_getHeaderByNumber",
            fmt::format(R"({{"number":"0x5","hash":"{}"}})", to_hex0x(Hash32{{1}}.view())));
    SharedNode node({start()}, {}, new_account_key());
    EXPECT_EQ(node.block(5).error().code, errc::rpc_malformed);
    EXPECT_EQ(node.latest_time_s().error().code, errc::rpc_malformed);
}

// What a search for posts has found must not outlast the blocks that it has searched.
TEST_F(SharedNodeTest, SearchesAgainIfTheCallerGoesBack) {
    std::atomic<int> searches = 0;
    offer("eth_getLogs", [&](api::Service&, const api::Call&) -> api::RpcResult {
        ++searches;
        return std::string("[]");
    });
    SharedNode node({start()}, {}, new_account_key());

    const group::TxPosition last_post{.block = 3, .index = 0};
    EXPECT_TRUE(node.posts(last_post, 9).value().empty());
    EXPECT_TRUE(node.posts(last_post, 9).value().empty());
    EXPECT_EQ(searches, 2) << "blocks 4 to 9 may be others now";
    EXPECT_TRUE(node.posts({.block = 9, .index = UINT64_MAX}, 9).value().empty());
    EXPECT_EQ(searches, 2);
}

TEST_F(SharedNodeTest, NamesDeletedPostsAndTurnsToTheNextNode) {
    offer("eth_getLogs",
          [](api::Service&, const api::Call&) -> api::RpcResult { return api::history_pruned(); });
    const std::string pruning = start(), next = "http://" + pruning;
    SharedNode alone({pruning}, {}, new_account_key());
    EXPECT_EQ(alone.key_posts({}, 9).error().code, group::errc::pruned);
    SharedNode node({pruning, next}, {}, new_account_key());
    EXPECT_EQ(node.posts({}, 9).error().code, group::errc::pruned);
    EXPECT_EQ(node.address(), next);
}

}  // namespace
}  // namespace holdfast::app
