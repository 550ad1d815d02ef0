// Why transactions left the pool, and for how long it remembers that.
#include <cstring>

#include <gtest/gtest.h>

#include "mempool/mempool.h"

namespace holdfast::mempool {
namespace {

Hash32 numbered_hash(uint64_t number) {
    Hash32 hash;
    std::memcpy(hash.bytes.data(), &number, sizeof number);
    return hash;
}

class Dropped : public ::testing::Test {
  protected:
    void drop_others(uint64_t count) {
        for (; count > 0; --count) pool.drop(numbered_hash(++others), Error{errc::underpriced, {}});
    }
    Mempool pool{{}, 30'000'000, [](const Address&) { return chain::Account{}; }};
    uint64_t others = 0;
};

TEST_F(Dropped, ReasonsAreForgottenInTheEnd) {
    drop_others(70'000);
    EXPECT_FALSE(pool.dropped_because(numbered_hash(1)));
    EXPECT_TRUE(pool.dropped_because(numbered_hash(70'000)));
}

TEST_F(Dropped, ANewReasonIsKeptAsLongAsThatOfAnotherTransaction) {
    const auto free = std::make_shared<chain::RecoveredTransaction>();
    free->hash = numbered_hash(0);
    for (const bool is_readmitted : {false, true}) {
        SCOPED_TRACE(is_readmitted);
        for (const Errc& reason : {errc::underpriced, errc::pool_full}) {
            if (is_readmitted) {
                ASSERT_TRUE(pool.add(free, U256{}));
            }
            pool.drop(free->hash, Error{reason, {}});
            drop_others(40'000);
        }
        const auto kept = pool.dropped_because(free->hash);
        ASSERT_TRUE(kept);
        EXPECT_EQ(kept->code, errc::pool_full);
    }
}

TEST(FreeTransactions, ReplaceEachOtherOnlyIfThatIsAllowed) {
    for (const bool replaces_free : {true, false}) {
        Mempool pool({.replaces_free = replaces_free}, 30'000'000,
                     [](const Address&) { return chain::Account{}; });
        const auto add = [&](uint64_t number) {
            const auto free = std::make_shared<chain::RecoveredTransaction>();
            free->hash = numbered_hash(number);
            return pool.add(free, U256{});
        };
        ASSERT_TRUE(add(1));
        const Status second = add(2);
        EXPECT_EQ(pool.contains(numbered_hash(2)), replaces_free);
        EXPECT_TRUE(replaces_free || second.error().code == errc::replacement_underpriced);
    }
}

}  // namespace
}  // namespace holdfast::mempool
