// The cache of blocks, while the ledger outgrows it, rolls back and jumps. It never has a block or
// a transaction other than the store's.
#include "api/service/block_cache.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::api::window_of_blocks {
namespace {

class WindowOfBlocks : public ::testing::Test {
  protected:
    /// `is_cached` is false for blocks that a snapshot skips.
    void grow(uint64_t blocks, bool is_cached) {
        while (blocks-- > 0) {
            std::vector<ledger::TransactionPtr> transactions;
            // A transaction that was rolled back may come again, at another place.
            if (random.chance(1, 3))
                transactions.push_back(rights.make(random.below(2), Address{{1}}, {}, 21'000));
            for (const auto& one : transactions) hashes.push_back(one->hash);
            auto executed = std::make_shared<ledger::Executed>(rights.chain.execute(transactions));
            if (is_cached) cache.add(std::move(executed));
        }
    }

    void expect_as_store() {
        const ledger::LedgerView reader = rights.chain.reader();
        const uint64_t head = reader.head().value;
        for (uint64_t back = 0; back < head + 3; back += 1 + back / 30) {
            const Height height(head + 3 - back);
            const BlockPtr block = cache.load(reader, height);
            ASSERT_EQ(block ? std::optional(block->block.hash) : std::nullopt,
                      reader.block_hash(height));
        }
        const Height from(random.between(1, head)), to(random.between(from.value, head));
        std::vector<BlockPtr> expected;
        for (Height height = from; height <= to; ++height)
            if (const BlockPtr block = cache.recent(height)) expected.push_back(block);
        ASSERT_EQ(cache.recent(from, to), expected);
        ASSERT_LE(expected.size(), recent_blocks_max);
        for (const Hash32& hash : hashes) {
            const auto found = cache.load_transaction(reader, hash);
            ASSERT_EQ(found.has_value(), reader.place_of(hash).has_value());
            if (!found) continue;
            ASSERT_EQ(found->block->block.hash, reader.block_hash(reader.place_of(hash)->height));
        }
    }

    Random random{1};
    ledger::testing::RightsChain rights{ledger::testing::free_genesis()};
    BlockCache cache;
    std::vector<Hash32> hashes;
};

TEST_F(WindowOfBlocks, HasOnlyWhatTheStoreHas) {
    for (int round = 0; round < 12 && !HasFailure(); ++round) {
        SCOPED_TRACE(round);
        if (round % 3 == 2) grow(20, false);
        grow(round % 6 == 0 ? recent_blocks_max + 10 : 5, true);
        expect_as_store();
        const Height stays = rights.chain.ledger().head() - random.between(1, 15);
        ASSERT_TRUE(rights.chain.ledger().roll_back(stays));
        cache.roll_back(stays.next());
        expect_as_store();
        grow(16, true);
        expect_as_store();
    }
}

}  // namespace
}  // namespace holdfast::api::window_of_blocks
