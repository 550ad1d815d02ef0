// What clients get while the core thread accepts no more calls.
#include "app/node/node_adapter.h"

#include <gtest/gtest.h>

#include "api/http/server.h"
#include "api/testing/test_client.h"
#include "app/config/genesis_file.h"
#include "app/config/testing/test_folder.h"
#include "app/setup/init.h"
#include "env/memory_store.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

TEST(NodeAdapter, DoesNotGuessWhatThePoolHoldsWhenItCannotQueryIt) {
    const SystemClock clock;
    CoreLoop full(clock, {.calls_max = 0});
    env::MemoryStore store;
    chain::Genesis genesis;
    genesis.alloc[Address{}].nonce = 5;
    ASSERT_TRUE(ledger::Ledger::create(store, genesis));
    api::ReceiptTimes receipts;
    NodeAdapter adapter(genesis, {}, store, full, receipts, {});
    int refused = 0;
    const auto look = [&](const auto& response) {
        ASSERT_FALSE(response);
        EXPECT_EQ(response.error().code, node::errc::overloaded);
        ++refused;
    };
    adapter.next_nonce({}, [&](const Result<uint64_t>& nonce) { look(nonce); });
    adapter.find_pending({}, [&](const Result<api::PendingTransaction>& found) { look(found); });
    adapter.pooled_of({}, [&](const Result<mempool::Mempool::SenderQueue>& found) { look(found); });
    adapter.pooled([&](const Result<mempool::BySender>& found) { look(found); });
    EXPECT_EQ(refused, 4);
    bool is_gathering = true;
    adapter.together([&] {
        for (int i = 0; i < 2; ++i)
            adapter.submit({}, [&](const Status& status) {
                EXPECT_FALSE(is_gathering);
                look(status);
            });
        is_gathering = false;
    });
    EXPECT_EQ(refused, 6) << "what was to reach the node at once is refused one by one";
}

TEST(NodeAdapter, ClientsGetNoZerosInPlaceOfItsStatus) {
    const SystemClock clock;
    CoreLoop full(clock, {.calls_max = 0});
    env::MemoryStore store;
    const chain::Genesis genesis;
    ASSERT_TRUE(ledger::Ledger::create(store, genesis));
    api::ReceiptTimes receipts;
    NodeAdapter adapter(genesis, {}, store, full, receipts, {});
    api::ServerConfig config;
    config.listen = "127.0.0.1:0";
    const auto server = api::Server::start(config, adapter, {}).value();
    api::testing::Socket http(server->port());

    const std::string metrics = http.request("GET", "/metrics").body;
    for (const std::string line : {"overloaded 1", "ready 0", "http_requests_total 1"})
        EXPECT_TRUE(metrics.contains("holdfast_" + line + "\n")) << line;
    for (const std::string name : {"head_height", "quorum", "members", "journal_syncs_total"})
        EXPECT_FALSE(metrics.contains("holdfast_" + name)) << name;
    for (const std::string method :
         {"txpool_status", "eth_syncing", "eth_mining", "eth_hashrate", "holdfast_rules"}) {
        const std::string call = R"({"jsonrpc":"2.0","id":1,"method":")" + method + R"("})";
        EXPECT_TRUE(http.request("POST", "/", call).body.contains("node.overloaded")) << method;
    }
    const std::string page = http.request("GET", "/console").body;
    EXPECT_TRUE(page.contains("This node is overloaded."));
    EXPECT_FALSE(page.contains("ode 0"));
    EXPECT_EQ(http.request("GET", "/console/ledgers").status, 503);
    EXPECT_EQ(http.request("GET", "/health").status, 503);
    EXPECT_EQ(http.request("GET", "/live").status, 200);
}

TEST(NodeAdapter, ReadsTheAccountsOfGenesisAgainOnRequest) {
    const TestFolder folder;
    const Config config{.genesis = folder / "genesis.json"};
    ASSERT_TRUE(init_ledger({.out = folder / "", .nodes = 1, .dev = true, .alloc = {}}));
    const chain::Genesis whole = read_genesis(config.genesis).value();
    const SystemClock clock;
    CoreLoop core(clock, {});
    env::MemoryStore store;
    api::ReceiptTimes receipts;
    const NodeAdapter adapter(chain::without_accounts(whole), config, store, core, receipts, {});
    EXPECT_TRUE(adapter.genesis().alloc.empty());
    EXPECT_EQ(adapter.whole_genesis(), whole);

    chain::Genesis other = whole;
    other.alloc.clear();
    ASSERT_TRUE(storage::write_file(config.genesis, view_of(chain::genesis_to_json(other)), 0644));
    EXPECT_EQ(adapter.whole_genesis().error().code, ledger::errc::wrong_genesis);
}

}  // namespace
}  // namespace holdfast::app
