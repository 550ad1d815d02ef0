// A state with caches writes the same as one that reads everything from the store.
#include <gtest/gtest.h>

#include "base/random.h"
#include "env/memory_store.h"
#include "ledger/state/live_state.h"
#include "ledger/state/undo.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

struct CachedStorage {
    env::MemoryStore store;
    std::unique_ptr<LiveState> live;

    /// Changes some slots of up to 50 contracts, and returns the values that they had.
    std::vector<U256> execute(Height height) {
        Random random(height.value);
        JournaledState state(*live, BlockContext{});
        std::vector<U256> before;
        for (size_t count = random.below(60); count > 0; --count) {
            const Address contract = plain_address(random.below(random.chance(3, 4) ? 2 : 50));
            const Hash32 slot{U256(random.below(200)).to_big_endian()};
            before.push_back(state.storage(contract, slot));
            state.set_nonce(contract, 1);
            state.set_storage(contract, slot, U256(random.chance(1, 3) ? 0 : random.next()));
        }
        UndoRecorder undo;
        env::Batch batch;
        live->commit(state, &undo, batch);
        undo.finish(height, batch);
        store.write(std::move(batch));
        return before;
    }
    void roll_back(Height height, const Hash32& root) {
        env::Batch batch;
        restore_before(store, height, batch);
        store.write(std::move(batch));
        live->reset(root);
    }
    [[nodiscard]] std::map<Bytes, Bytes> records(env::Column column) const {
        std::map<Bytes, Bytes> all;
        store.scan(column, {}, [&](ByteView key, ByteView value) {
            return all.emplace(to_bytes(key), to_bytes(value)).second;
        });
        return all;
    }
};

TEST(StorageCache, ChangesNoResultWhateverItsSize) {
    for (const size_t cache_bytes : {size_t{1} << 16, size_t{4} << 20, size_t{256} << 20}) {
        CachedStorage cached, fresh;
        cached.live = std::make_unique<LiveState>(cached.store, 1, cache_bytes);
        Hash32 root = chain::empty_trie_root();
        for (Height height(1); height <= Height(150); ++height) {
            if (height.value % 20 == 0) {
                cached.execute(height + 1000);
                cached.roll_back(height + 1000, root);
            }
            fresh.live = std::make_unique<LiveState>(fresh.store, 1);
            fresh.live->set_root(root);
            ASSERT_EQ(cached.execute(height), fresh.execute(height)) << height.value;
            root = fresh.live->root();
            ASSERT_EQ(cached.live->root(), root) << height.value;
        }
        for (const auto column : {env::Column::slots, env::Column::slot_trie})
            EXPECT_EQ(cached.records(column), fresh.records(column));
    }
}

}  // namespace
}  // namespace holdfast::ledger
