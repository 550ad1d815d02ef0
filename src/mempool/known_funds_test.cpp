// When the pool uses accounts that its caller knows, and when it reads them itself.
#include <gtest/gtest.h>

#include "mempool/mempool.h"

namespace holdfast::mempool {
namespace {

/// One sender, whose transactions cost 10 each.
class KnownFunds : public ::testing::Test {
  protected:
    static TransactionPtr payment(uint8_t nonce) {
        auto made = std::make_shared<chain::RecoveredTransaction>();
        made->transaction.nonce = nonce;
        made->transaction.value = U256(10);
        made->hash.bytes.back() = nonce;
        return made;
    }
    Status add(uint8_t nonce, const chain::AccountFunds& known) {
        return pool.add(payment(nonce), U256{}, Admit::any, &known);
    }
    void execute(uint8_t nonce, uint64_t balance) {
        const chain::AccountFunds after{.nonce = nonce + 1U, .balance = U256(balance)};
        pool.executed({payment(nonce)}, U256{}, {&after, 1});
    }

    chain::Account stored;
    size_t reads = 0;
    Mempool pool{{}, 30'000'000, [this](const Address&) {
                     ++reads;
                     return stored;
                 }};
};

TEST_F(KnownFunds, SaveAllReads) {
    for (uint8_t nonce = 0; nonce < 3; ++nonce) ASSERT_TRUE(add(nonce, {.balance = U256(30)}));
    execute(0, 20);
    EXPECT_EQ(pool.ready(), 2U);
    EXPECT_EQ(reads, 0U);
}

TEST_F(KnownFunds, FromAnOlderStateRemoveNothing) {
    stored = {.nonce = 2, .balance = U256(20)};
    ASSERT_TRUE(pool.add(payment(2), U256{}));
    execute(0, 100);
    EXPECT_EQ(pool.ready(), 1U);
    execute(1, 0);
    EXPECT_TRUE(add(3, {.nonce = 2, .balance = U256(10)}));
    EXPECT_EQ(pool.ready(), 2U);
}

TEST_F(KnownFunds, RemoveWhatTheStoreCannotPayEither) {
    for (uint8_t nonce = 0; nonce < 3; ++nonce) ASSERT_TRUE(add(nonce, {.balance = U256(30)}));
    stored = {.nonce = 1, .balance = U256(15)};
    execute(0, 15);
    EXPECT_EQ(pool.size(), 1U);
    EXPECT_EQ(pool.dropped_because(payment(2)->hash).value().code, errc::insufficient_funds);
}

using SharedPrefix = KnownFunds;

TEST_F(SharedPrefix, FindsAnyOfItsTransactions) {
    for (uint8_t nonce = 0; nonce < 2; ++nonce) ASSERT_TRUE(add(nonce, {.balance = U256(30)}));
    const uint64_t prefix = prefix_of(payment(0)->hash);
    EXPECT_FALSE(pool.find_by_prefix(prefix + 1));
    execute(0, 20);
    EXPECT_FALSE(pool.contains(payment(0)->hash));
    ASSERT_TRUE(pool.find_by_prefix(prefix));
    EXPECT_EQ(pool.find_by_prefix(prefix), pool.find(payment(1)->hash));
}

}  // namespace
}  // namespace holdfast::mempool
