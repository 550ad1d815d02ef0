// Roots and blooms that workers compute in ranges, against those of each item alone.
#include <gtest/gtest.h>

#include "base/testing/test_workers.h"
#include "chain/hidden_logs.h"
#include "chain/trie/trie.h"
#include "crypto/hash.h"
#include "ledger/block_runner.h"

namespace holdfast::ledger {
namespace {

struct UnsealedContents {
    explicit UnsealedContents(size_t count) {
        Random random(count);
        for (size_t i = 0; i < count; ++i) {
            auto transaction = std::make_shared<chain::RecoveredTransaction>();
            transaction->raw = Bytes(1 + random.below(300), static_cast<uint8_t>(i));
            const chain::Log log{{}, {crypto::keccak256(transaction->raw)}, {}};
            receipts.emplace_back().logs.assign(random.below(4), log);
            block.transactions.push_back(std::move(transaction));
        }
    }

    chain::Block block;
    std::vector<chain::Receipt> receipts;
};

/// A proof is built from the whole trie, without ranges.
Hash32 root_by_proof(const std::vector<Bytes>& items) {
    if (items.empty()) return chain::empty_trie_root();
    return crypto::keccak256(chain::prove_ordered({items.begin(), items.end()}, 0).front());
}

TEST(BlockContents, DoNotDependOnWorkers) {
    for (const size_t count : {0U, 1U, 100U, 256U, 257U, 512U, 900U}) {
        auto [block, receipts] = UnsealedContents(count);
        ShuffledWorkers workers(count, 2);
        env::Batch batch;
        seal_contents(block, receipts, false, batch, workers);
        EXPECT_EQ(workers.calls() > 0, count > 100);
        EXPECT_EQ(batch.size(), 2 + count);
        chain::Bloom bloom;
        std::vector<Bytes> raw, results;
        for (size_t i = 0; i < count; ++i) {
            ASSERT_EQ(receipts[i].logs_bloom, chain::bloom_of(receipts[i].logs));
            chain::add_to(bloom, receipts[i].logs_bloom);
            raw.push_back(block.transactions[i]->raw);
            results.push_back(chain::encode_receipt(receipts[i]));
        }
        EXPECT_EQ(block.header.logs_bloom, bloom);
        EXPECT_EQ(block.header.transactions_root, root_by_proof(raw));
        EXPECT_EQ(block.header.receipts_root, root_by_proof(results));

        seal_contents(block, receipts, true, batch, workers);
        EXPECT_EQ(block.header.receipts_root == root_by_proof(results), count == 0);
        EXPECT_TRUE(chain::has_receipts(block.header, block.transactions, receipts));
    }
}

}  // namespace
}  // namespace holdfast::ledger
