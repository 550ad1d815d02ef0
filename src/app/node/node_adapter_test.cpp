// What clients get while the core thread accepts no more calls.
#include "app/node/node_adapter.h"

#include <gtest/gtest.h>

#include "app/begin/init.h"
#include "app/folder/genesis_file.h"
#include "app/folder/testing/test_folder.h"
#include "env/memory_store.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

TEST(NodeAdapter, DoesNotGuessWhatThePoolHoldsWhenItCannotAsk) {
    const SystemClock clock;
    CoreLoop full(clock, {.calls_max = 0});
    env::MemoryStore store;
    chain::Genesis genesis;
    genesis.alloc[Address{}].nonce = 5;
    ASSERT_TRUE(ledger::Ledger::create(store, genesis));
    api::ReceiptTimes receipts;
    NodeAdapter adapter(genesis, {}, store, full, receipts, {});
    int refused = 0;
    const auto look = [&](const auto& answer) {
        ASSERT_FALSE(answer);
        EXPECT_EQ(answer.error().code, node::errc::overloaded);
        ++refused;
    };
    adapter.next_nonce({}, [&](const Result<uint64_t>& nonce) { look(nonce); });
    adapter.find_pending({}, [&](const Result<api::PendingTransaction>& found) { look(found); });
    adapter.pooled_of({}, [&](const Result<mempool::Mempool::OfSender>& found) { look(found); });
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

TEST(NodeAdapter, ReadsTheAccountsOfGenesisAgainForWhoeverAsks) {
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
