// What the newest state reads ahead and keeps in its cache, and the small parts beside it.
#include "ledger/state/live_state.h"

#include <gtest/gtest.h>

#include "env/memory_store.h"
#include "ledger/state/meta.h"
#include "ledger/state/node_patch.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/subtree.h"
#include "ledger/state/value_cache.h"

namespace holdfast::ledger::live_state_test {
namespace {

using env::Column;

const U256 wide(1, 0, 0, 0);

Hash32 key(uint64_t number) {
    return {U256(number).to_big_endian()};
}
chain::Account owning(const U256& balance) {
    chain::Account account = chain::new_account();
    account.balance = balance;
    return account;
}

/// An empty store replaces the filled one, so each value that is still found comes from the cache.
struct StoredValues : ::testing::Test {
    void put_account(uint64_t number, const U256& balance = U256(7)) {
        store.write(
            {{Column::accounts, to_bytes(key(number).view()), stored_form(owning(balance))}});
    }
    void put_slot(uint64_t account, uint64_t number, const U256& value = U256(7)) {
        store.write({{Column::slots, keys::joined(key(account).view(), key(number).view()),
                      stored_form(value)}});
    }
    void lose_store() { state.begin(empty, {}, Height(1)); }
    bool has_account(uint64_t number) { return !state.account(key(number)).is_empty(); }
    bool has_slot(uint64_t account, uint64_t number) {
        return !state.slot(key(account), key(number)).is_zero();
    }

    env::MemoryStore store, empty;
    LiveState state{store, 1, 1 << 20};
};

using ReadAhead = StoredValues;

TEST_F(ReadAhead, Takes256ValuesFromTheOneThatIsRead) {
    for (uint64_t number = 1; number <= 260; ++number) {
        put_account(number);
        put_slot(1, number);
    }
    EXPECT_TRUE(has_account(2) && has_slot(1, 2));
    lose_store();
    for (const uint64_t number : {1U, 3U, 257U, 258U}) {
        const bool is_cached = number == 3 || number == 257;
        EXPECT_EQ(has_account(number), is_cached) << number;
        EXPECT_EQ(has_slot(1, number), is_cached) << number;
    }
}

TEST_F(ReadAhead, EndsAtAWideValueAndDoesNotBeginAtOneOrAtAMissingOne) {
    for (const uint64_t number : {1U, 2U, 3U, 4U, 6U}) {
        put_account(number, number == 3 ? wide : U256(7));
        put_slot(1, number, number == 3 ? wide : U256(7));
    }
    for (const uint64_t number : {1U, 3U, 5U}) {
        EXPECT_EQ(has_account(number), number != 5);
        EXPECT_EQ(has_slot(1, number), number != 5);
    }
    lose_store();
    for (const uint64_t number : {2U, 3U, 4U, 6U}) {
        EXPECT_EQ(has_account(number), number <= 3) << number;
        EXPECT_EQ(has_slot(1, number), number <= 3) << number;
    }
}

TEST_F(ReadAhead, NeverReplacesANewerValueOrTakesAnotherAccountsSlots) {
    put_slot(1, 1);
    put_slot(1, 2);
    put_slot(2, 1);
    put_slot(3, 2);
    state.set_slot(key(1), key(2), U256(9));
    EXPECT_TRUE(has_slot(1, 1) && has_slot(2, 1));
    EXPECT_EQ(state.slot(key(1), key(2)), U256(9));
    EXPECT_FALSE(has_slot(2, 2));

    put_account(2);
    EXPECT_TRUE(has_account(2));
    state.set_storage_root(key(2), key(77));
    put_account(1);
    EXPECT_TRUE(has_account(1));
    EXPECT_EQ(state.account(key(2)).storage_root, key(77));
}

TEST_F(ReadAhead, IsOffOnAFork) {
    put_account(1);
    put_account(2);
    env::Batch batch;
    put_meta(batch, keys::forked_from, {1});
    store.write(std::move(batch));
    LiveState forked(store, 1, 1 << 20);
    forked.account(key(1));
    forked.begin(empty, {}, Height(1));
    EXPECT_FALSE(forked.account(key(1)).is_empty());
    EXPECT_TRUE(forked.account(key(2)).is_empty());
}

TEST_F(StoredValues, NewCodeIsKeptUntilTheStoreHasItsBlock) {
    JournaledState block(state, {.number = Height(5)});
    block.set_code({}, {1, 2});
    const Hash32 hash = block.account({}).code_hash;
    state.apply(block);
    state.begin(store, Height(4), Height(6));
    EXPECT_EQ(state.code(hash), (Bytes{1, 2}));
    state.begin(store, Height(5), Height(6));
    EXPECT_EQ(state.code(hash), Bytes{});
}

TEST(CachedValues, AreTheLastThatWerePutWhateverTheirWidth) {
    ValueCache cache(1 << 20, 1);
    for (const U256& value : {U256(0, 0, 2, 1), U256(4, 3, 2, 1), U256(0, 3, 2, 1), U256(5)}) {
        chain::Account account = owning(value);
        account.nonce = 9;
        cache.put(key(1), account);
        cache.put(key(1), key(1), value);
        EXPECT_EQ(cache.find(key(1)), account);
        EXPECT_EQ(cache.find(key(1), key(1)), value);
    }
}

TEST(NodePatches, JoinDifferencesThatAreCloserThanAHeader) {
    const Bytes newer(16);
    const auto patch_size = [&](size_t second) {
        Bytes older = newer, patched = newer;
        older[7] = older[second] = 1;
        const Bytes patch = patch_to(older, newer);
        EXPECT_TRUE(apply_patch(patch, patched));
        EXPECT_EQ(patched, older);
        return patch.size();
    };
    EXPECT_EQ(patch_size(11), 4U + 5U);
    EXPECT_EQ(patch_size(15), 2 * (4U + 1U));
    EXPECT_EQ(patch_to(newer, newer), Bytes{});
}

TEST(NodePatches, ThatAreCutOffOrReachBeyondTheValueDoNotFit) {
    const Bytes patch = patch_to(Bytes{0, 1}, Bytes{0, 0});
    Bytes shorter(1), whole(2);
    EXPECT_FALSE(apply_patch(patch, shorter));
    EXPECT_FALSE(apply_patch(ByteView(patch).first(patch.size() - 1), whole));
}

TEST_F(StoredValues, ASubtreeListsItsFirstRecords) {
    for (uint64_t number = 1; number <= 3; ++number) put_account(number);
    const Bytes path{0};
    const Subtree part{Column::accounts, {}, path};
    EXPECT_EQ(items_now(store, part).size(), 3U);
    EXPECT_EQ(items_now(store, part, 2).size(), 2U);
    EXPECT_FALSE(part.hash_in(Bytes(5)));
}

}  // namespace
}  // namespace holdfast::ledger::live_state_test
