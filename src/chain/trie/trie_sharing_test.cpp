// An update that is split among workers stores the same as its changes one by one.
#include <gtest/gtest.h>

#include "base/testing/test_workers.h"
#include "chain/trie/trie.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

struct StoredTrie {
    std::map<Nibbles, Bytes, ByteOrder> records;
    Trie trie{[this](ByteView path) {
        const auto at = records.find(path);
        return at != records.end() ? make_buffer(at->second) : nullptr;
    }};
    Hash32 root;

    void update(const TrieChanges& changes, Workers& workers) {
        const TrieUpdate done = trie.update(changes, workers);
        root = done.root;
        EXPECT_TRUE(std::ranges::is_sorted(done.nodes, ByteOrder{}, &NodeChange::path));
        for (const auto& [path, before, now] : done.nodes) {
            const auto old = records.extract(path);
            EXPECT_EQ(before, old ? std::optional(old.mapped()) : std::nullopt) << to_hex(path);
            if (now) records[path] = *now;
        }
    }
};

/// Each of three children of the root loses all keys, or keeps a few or half of them. So the root
/// also becomes an extension, a leaf or nothing.
TrieChanges changes_of_three_children(Random& random) {
    TrieChanges changes;
    for (uint8_t child = 0; child < 3; ++child) {
        const uint64_t percent = std::array{0U, 1U, 50U}.at(random.below(3));
        for (uint8_t i = 0; i < 90; ++i) {
            Hash32 key = crypto::keccak256(Bytes{i});
            key.bytes[0] = static_cast<uint8_t>(child * 0x70 + i % (1 + child));
            changes.emplace_back(key, std::nullopt);
            if (random.chance(percent, 100)) changes.back().value = Bytes(1 + random.below(40), i);
        }
    }
    return changes;
}

TEST(TrieSharing, ChangesNoRecordWhateverTheRootBecomes) {
    Random random(1);
    ShuffledWorkers workers(1, 2);
    StoredTrie shared, one_by_one;
    for (int round = 0; round < 60; ++round) {
        const TrieChanges changes = changes_of_three_children(random);
        shared.update(changes, workers);
        for (const TrieChange& change : changes) one_by_one.update({change}, no_workers());
        ASSERT_EQ(shared.root, one_by_one.root) << "round " << round;
        ASSERT_EQ(shared.records, one_by_one.records) << "round " << round;
        const size_t bytes_max = random.below(20'000);
        shared.trie.shrink(bytes_max);
        ASSERT_LE(shared.trie.bytes(), bytes_max);
    }
    EXPECT_GT(workers.calls(), 10U);
}

}  // namespace
}  // namespace holdfast::chain
