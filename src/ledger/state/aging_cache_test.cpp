// What a full cache keeps, and what it drops.
#include "ledger/state/aging_cache.h"

#include <map>

#include <gtest/gtest.h>

#include "base/random.h"
#include "ledger/state/value_cache.h"

namespace holdfast::ledger {
namespace {

using NumberCache = AgingCache<uint64_t, uint64_t, std::hash<uint64_t>>;

size_t count_cached(NumberCache& cache, uint64_t below) {
    size_t count = 0;
    for (uint64_t key = 0; key < below; ++key) count += cache.find(key) != nullptr ? 1U : 0U;
    return count;
}

TEST(AgingCache, StaysWithinItsBytesAndKeepsWhatIsUsed) {
    constexpr size_t entry_bytes = 3 * sizeof(uint64_t);
    NumberCache cache(1000 * entry_bytes, {});
    for (uint64_t key = 0; key < 5000; ++key) {
        cache.set_heights(Height(key), Height(key + 1));
        cache.put(key, key);
        ASSERT_NE(cache.find(0), nullptr);
    }
    EXPECT_EQ(cache.find(1), nullptr);
    EXPECT_GT(count_cached(cache, 5000), 600U);
    EXPECT_LT(count_cached(cache, 5000), 1000U);
}

TEST(AgingCache, DropsNothingUntilItIsStored) {
    NumberCache cache(0, {});
    for (uint64_t key = 0; key < 400; ++key) {
        cache.set_heights(Height(0), Height(1 + key / 100));
        cache.put(key, key);
    }
    EXPECT_EQ(count_cached(cache, 400), 400U);
    cache.set_heights(Height(4), Height(5));
    for (uint64_t key = 400; key < 600; ++key) cache.put(key, key);
    EXPECT_EQ(count_cached(cache, 400), 0U);
}

TEST(AgingCache, NeverReturnsAnOutdatedValueOrDropsAnUnstoredOne) {
    Random random(1);
    NumberCache cache(300 * 3 * sizeof(uint64_t), {});
    struct Written {
        uint64_t value, block;
    };
    std::map<uint64_t, Written> model;
    for (uint64_t step = 0; step < 100'000; ++step) {
        const uint64_t block = 4 + step / 50, key = random.below(1000);
        cache.set_heights(Height(block - 4), Height(block));
        cache.prefetch(key);
        const uint64_t* found = cache.find(key);
        const auto known = model.find(key);
        if (found != nullptr) {
            ASSERT_TRUE(known != model.end() && *found == known->second.value) << step;
        } else {
            ASSERT_TRUE(known == model.end() || known->second.block <= block - 4) << step;
        }
        if (random.below(4) == 0) {
            cache.erase(key);
            model.erase(key);
        } else {
            cache.put(key, step);
            model[key] = {step, block};
        }
    }
    EXPECT_TRUE(cache.was_full());
}

TEST(ValueCache, SpreadsTheSameSlotOfManyContracts) {
    ValueCache cache(16 << 20, 1);
    for (uint64_t contract = 0; contract < 20'000; ++contract) {
        cache.set_heights(Height(contract), Height(contract + 1));
        cache.put({U256(contract).to_big_endian()}, Hash32{}, U256(1));
    }
    EXPECT_FALSE(cache.was_full());
}

}  // namespace
}  // namespace holdfast::ledger
