// The memtable orders keys as RocksDB's tables do: keys of any length, prefixes of each other, and
// many versions of one, with range deletions between them.
#include <gtest/gtest.h>

#include "base/random.h"
#include "env/memory_store.h"
#include "storage/rocks_store.h"
#include "storage/testing/test_support.h"

namespace holdfast::storage::memtable {
namespace {

constexpr auto column = env::Column::slots;

/// Lengths around a word, and around 120, from which the stored length takes two bytes.
Bytes random_key(Random& random) {
    constexpr std::array<size_t, 4> common_bytes{0, 6, 14, 118};
    constexpr std::array<uint8_t, 4> bytes{0, 1, 0x80, 0xff};
    Bytes key(common_bytes[random.below(common_bytes.size())], 1);
    for (uint64_t more = random.below(4); more > 0; --more)
        key.push_back(bytes[random.below(bytes.size())]);
    return key;
}

std::vector<std::pair<Bytes, Bytes>> content_of(const env::StateView& view) {
    std::vector<std::pair<Bytes, Bytes>> content;
    view.scan(column, {}, [&](ByteView key, ByteView value) {
        content.emplace_back(to_bytes(key), to_bytes(value));
        EXPECT_EQ(view.get(column, key), to_bytes(value));
        return true;
    });
    return content;
}

TEST(Memtable, AgreesWithAPlainStoreAlsoAfterItBecameATable) {
    const test::TemporaryFolder folder;
    auto store = open_rocks_store(folder.path() / "state", {.create = true}).value();
    env::MemoryStore model;
    Random random(3);
    for (uint8_t round = 0; round < 40; ++round) {
        const auto before = store->snapshot(), model_before = model.snapshot();
        env::Batch batch;
        for (uint8_t i = 0; i < 60; ++i) {
            batch.push_back({column, random_key(random), Bytes{round, i}});
            if (random.below(4) == 0) batch.back().value.reset();
        }
        if (round % 2 == 0) std::ranges::stable_sort(batch, ByteOrder(), &env::BatchItem::key);
        const Bytes from = random_key(random), to = random_key(random);
        for (env::StateStore* one : std::array<env::StateStore*, 2>{store.get(), &model}) {
            if (round % 3 == 0 && ByteOrder()(from, to)) one->erase_range(column, from, to);
            one->write(batch);
        }
        ASSERT_EQ(content_of(*store), content_of(model));
        ASSERT_EQ(content_of(*before), content_of(*model_before));
    }
    store.reset();
    store = open_rocks_store(folder.path() / "state", {}).value();
    EXPECT_EQ(content_of(*store), content_of(model));
}

}  // namespace
}  // namespace holdfast::storage::memtable
