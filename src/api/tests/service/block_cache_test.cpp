// Older blocks stay while there is space, and the most recently requested ones the longest.
#include "api/service/block_cache.h"

#include <gtest/gtest.h>

namespace holdfast::api {
namespace {

constexpr size_t older_transactions_max = 16'384;

BlockPtr block_of(uint64_t height, size_t transactions, size_t raw_bytes = 0) {
    const auto transaction = std::make_shared<chain::RecoveredTransaction>();
    transaction->raw.resize(raw_bytes);
    auto block = std::make_shared<ledger::Executed>();
    block->block.header.number = Height(height);
    block->block.transactions.resize(transactions, transaction);
    return block;
}

TEST(OlderBlocks, ThoseThatNoClientRequestsGoFirst) {
    OlderBlocks blocks(older_transactions_max);
    constexpr size_t third = older_transactions_max / 3;
    for (uint64_t height = 1; height <= 3; ++height) blocks.add(block_of(height, third));
    EXPECT_NE(blocks.find(Height(1)), nullptr);
    blocks.add(block_of(4, third));
    EXPECT_EQ(blocks.find(Height(2)), nullptr);
    for (const uint64_t height : {1U, 3U, 4U}) EXPECT_NE(blocks.find(Height(height)), nullptr);
    blocks.add(block_of(5, 2 * older_transactions_max));
    EXPECT_NE(blocks.find(Height(5)), nullptr) << "one has room, however large it is";
    EXPECT_EQ(blocks.find(Height(4)), nullptr);
}

TEST(OlderBlocks, SmallOnesAreCountedToo) {
    OlderBlocks blocks(older_transactions_max);
    for (uint64_t height = 1; height <= older_blocks_max + 1; ++height)
        for (int times = 0; times < 2; ++times) blocks.add(block_of(height, 0));
    EXPECT_EQ(blocks.find(Height(1)), nullptr);
    EXPECT_NE(blocks.find(Height(2)), nullptr);
    blocks.roll_back(Height(3));
    EXPECT_NE(blocks.find(Height(2)), nullptr);
    EXPECT_EQ(blocks.find(Height(3)), nullptr);
}

TEST(BlockCache, KeepsFewerLargeTransactionsAndFreesThemLater) {
    BlockCache blocks(18 << 20);
    constexpr size_t count = 40, raw_bytes = 64 * 1024;
    blocks.add(block_of(1, count, raw_bytes));
    const std::weak_ptr first = blocks.recent(Height(1));
    blocks.add(block_of(2, count, raw_bytes));
    EXPECT_EQ(blocks.recent(Height(1)), nullptr);
    EXPECT_FALSE(first.expired());
    blocks.tick();
    EXPECT_TRUE(first.expired());
}

}  // namespace
}  // namespace holdfast::api
