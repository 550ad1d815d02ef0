// Neither workers nor the size of the cache change a record. Tries get memory by their need.
#include "ledger/state/state_tries.h"

#include <gtest/gtest.h>

#include "base/testing/test_workers.h"
#include "chain/block.h"
#include "crypto/hash.h"
#include "ledger/state/live_state.h"
#include "ledger/state/trie_cache.h"
#include "ledger/state/undo.h"
#include "ledger/testing/test_store.h"

namespace holdfast::ledger {
namespace {

Hash32 key_numbered(uint64_t number) {
    return crypto::keccak256(U256(number).to_big_endian());
}

Address account_numbered(uint64_t number) {
    return *Address::from(key_numbered(number).view().first(Address::size_bytes));
}

struct StoredState {
    explicit StoredState(size_t cache_bytes) : tries(store, 1, cache_bytes) {}

    /// Adds, changes and removes accounts, and slots of one busy contract and of 100 others.
    Hash32 commit(Height height, size_t changes, Workers& workers) {
        Random random(height.value);
        PastState stored(store);
        JournaledState state(stored, BlockContext{});
        for (size_t i = 0; i < changes; ++i) {
            const Address contract = account_numbered(random.chance(3, 4) ? 0 : random.below(100));
            const Hash32 slot = key_numbered(random.below(2000));
            const uint64_t value = random.chance(1, 4) ? 0 : random.next();
            state.set_nonce(contract, 1);
            state.set_storage(contract, slot, U256(value));
            state.set_nonce(account_numbered(100 + random.below(2000)), value);
        }
        UndoRecorder undo(keeps_past);
        if (keeps_past) undo.keep_tries(store, height);
        env::Batch batch;
        const auto committed = tries.commit(state, &undo, batch, workers);
        undo.finish(height, batch);
        store.write(std::move(batch));
        for (const auto& [address, root] : committed.storage_roots)
            EXPECT_EQ(stored.account(state.accounts().at(address).key).storage_root, root);
        return committed.root;
    }

    env::MemoryStore store;
    StateTries tries;
    bool keeps_past = false;
};

Hash32 root_of_items(const std::vector<chain::TrieItem>& items) {
    std::map<Bytes, Bytes> all;
    for (const auto& [key, value] : items) all.emplace(to_bytes(key.view()), value);
    return chain::trie_root(all);
}

TEST(StateTries, WorkersAndCachesChangeNoRecord) {
    StoredState serial(SIZE_MAX), shuffled(0), threaded(200'000);
    ShuffledWorkers one_thread(1), three_threads(2, 2);
    Hash32 root;
    for (Height height(1); height <= Height(12); ++height) {
        const size_t changes = height.value % 3 == 0 ? 20 : 700;
        serial.keeps_past = shuffled.keeps_past = threaded.keeps_past = height > Height(10);
        root = serial.commit(height, changes, no_workers());
        ASSERT_EQ(shuffled.commit(height, changes, one_thread), root) << height.value;
        ASSERT_EQ(threaded.commit(height, changes, three_threads), root) << height.value;
    }
    const testing::Contents wanted = testing::contents(serial.store);
    EXPECT_EQ(testing::difference(testing::contents(shuffled.store), wanted), "");
    EXPECT_EQ(testing::difference(testing::contents(threaded.store), wanted), "");
    const auto accounts = accounts_below(serial.store, {});
    EXPECT_EQ(root_of_items(accounts), root);
    for (const auto& [key, stored] : accounts)
        ASSERT_EQ(root_of_items(slots_below(serial.store, key, {})),
                  account_from(stored).storage_root);
}

TEST(StateTries, ALargeBlockIsRolledBackAndCommittedAgain) {
    StoredState state(SIZE_MAX);
    ShuffledWorkers workers(1, 2);
    const Hash32 first = state.commit(Height(1), 2000, workers);
    const testing::Contents before = testing::contents(state.store);
    const Hash32 second = state.commit(Height(2), 1000, workers);
    env::Batch batch;
    restore_before(state.store, Height(2), batch);
    state.store.write(std::move(batch));
    EXPECT_EQ(testing::difference(testing::contents(state.store), before), "");
    state.tries.reset(first);
    EXPECT_EQ(state.commit(Height(2), 0, workers), first);
    EXPECT_EQ(state.commit(Height(2), 1000, workers), second);
}

TEST(StateTries, ASmallBlockWakesNoWorker) {
    StoredState state(SIZE_MAX);
    ShuffledWorkers workers(1);
    state.commit(Height(1), 50, workers);
    state.commit(Height(2), 50, workers);
    EXPECT_EQ(workers.calls(), 0U);
}

TEST(TrieCache, OneTrieMayTakeAllUntilOthersNeedIt) {
    constexpr size_t bytes_max = 500'000;
    const env::MemoryStore store;
    TrieCache cache(store, bytes_max, 1);
    const auto fill = [&](uint64_t contract, uint64_t slots) {
        chain::TrieChanges changes;
        for (uint64_t i = 0; i < slots; ++i) changes.emplace_back(key_numbered(i), Bytes{1});
        cache.storage(key_numbered(contract)).update(changes);
        cache.trim(no_workers());
        EXPECT_LE(cache.bytes(), bytes_max);
    };
    const auto bytes_of = [&](uint64_t contract) {
        return cache.storage(key_numbered(contract)).bytes();
    };
    fill(0, 2500);
    EXPECT_GT(bytes_of(0), bytes_max / 4 * 3);
    fill(1, 10);
    const size_t small = bytes_of(1);
    fill(2, 2500);
    EXPECT_EQ(bytes_of(1), small);
    EXPECT_EQ(bytes_of(0), bytes_of(2));
    EXPECT_GT(bytes_of(0), bytes_max / 3);
    for (uint64_t contract = 3; contract < 3000; ++contract) fill(contract, 1);
    EXPECT_EQ(bytes_of(0), 0U) << "it was idle";
}

}  // namespace
}  // namespace holdfast::ledger
