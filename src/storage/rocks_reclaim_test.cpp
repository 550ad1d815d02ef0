// The disk space of erased data is freed, even if nothing is written later. And a store that loses
// small amounts is not rewritten each time.
#include <algorithm>
#include <chrono>
#include <fstream>
#include <thread>

#include <gtest/gtest.h>

#include "base/random.h"
#include "storage/buffered_store.h"
#include "storage/rocks_store.h"
#include "storage/testing/test_support.h"

namespace holdfast::storage::reclaim {
namespace {

using namespace std::chrono_literals;
using env::Column;
using test::TemporaryFolder;

constexpr uint64_t blocks = 600, left = 60;
constexpr size_t block_bytes = 20'000;
constexpr size_t small_bytes = 2 * left * block_bytes;

RocksOptions quick() {
    return {.create = true, .reclaim = {.check_every = 10ms, .free_logs_every = 10ms}};
}
std::unique_ptr<env::StateStore> open(const TemporaryFolder& folder,
                                      const RocksOptions& options = quick()) {
    auto store = open_rocks_store(folder.path() / "state", options);
    CHECK(store, "the store can be opened");
    return std::move(*store);
}

Bytes key_of(uint64_t height) {
    return {static_cast<uint8_t>(height >> 16), static_cast<uint8_t>(height >> 8),
            static_cast<uint8_t>(height)};
}
/// As in a ledger, each write also changes another column, so both use the log.
void write_blocks(env::StateStore& store, uint64_t from, uint64_t to) {
    for (uint64_t i = from; i < to; ++i) {
        Random random(i);
        Bytes block(block_bytes);
        for (uint8_t& byte : block) byte = static_cast<uint8_t>(random.next());
        store.write({{Column::blocks, key_of(i), std::move(block)},
                     {Column::meta, to_bytes("head"), key_of(i)}});
    }
}
uint64_t blocks_in(const env::StateView& view) {
    uint64_t found = 0;
    view.scan(Column::blocks, {}, [&](ByteView, ByteView) { return ++found > 0; });
    return found;
}

/// Waits until the folder has at most `bytes_max`, and returns its size at the end.
uintmax_t wait_until_at_most(const TemporaryFolder& folder, uintmax_t bytes_max,
                             std::chrono::milliseconds timeout = 30s) {
    const auto until = std::chrono::steady_clock::now() + timeout;
    while (test::folder_bytes(folder.path()) > bytes_max &&
           std::chrono::steady_clock::now() < until)
        std::this_thread::sleep_for(10ms);
    return test::folder_bytes(folder.path());
}

TEST(Reclaim, WhatIsErasedLeavesTheDiskThoughNothingIsWrittenAfterIt) {
    for (const bool is_in_tables : {true, false}) {
        SCOPED_TRACE(is_in_tables);
        const TemporaryFolder folder;
        auto store = open(folder);
        write_blocks(*store, 0, blocks);
        if (is_in_tables) {
            store.reset();
            store = open(folder);
        }
        store->erase_range(Column::blocks, key_of(0), key_of(blocks - left));
        EXPECT_LT(wait_until_at_most(folder, small_bytes), small_bytes);
        EXPECT_EQ(blocks_in(*store), left);
    }
}

TEST(Reclaim, TheStoreOfARunningNodeAlwaysHoldsASnapshot) {
    const TemporaryFolder folder;
    const auto store = buffer_store(open(folder), 1 << 20);
    write_blocks(*store, 0, blocks);
    store->erase_range(Column::blocks, key_of(0), key_of(blocks - left));
    EXPECT_LT(wait_until_at_most(folder, small_bytes), small_bytes);
    EXPECT_EQ(blocks_in(*store), left);
}

TEST(Reclaim, WaitsForWhoeverStillReads) {
    const TemporaryFolder folder;
    const auto store = open(folder);
    write_blocks(*store, 0, blocks);
    auto before = store->snapshot();
    store->erase_range(Column::blocks, key_of(0), key_of(blocks - left));
    EXPECT_GT(wait_until_at_most(folder, small_bytes, 300ms), blocks * block_bytes);
    EXPECT_EQ(blocks_in(*before), blocks);
    before.reset();
    EXPECT_LT(wait_until_at_most(folder, small_bytes), small_bytes);
}

TEST(Reclaim, WhatAnEarlierLifeErasedGoesWithTheNext) {
    const TemporaryFolder folder;
    RocksOptions slow = quick();
    slow.reclaim.check_every = 1h;
    auto store = open(folder, slow);
    write_blocks(*store, 0, blocks);
    store->erase_range(Column::blocks, key_of(0), key_of(blocks - left - 1));
    store.reset();
    store = open(folder);
    store->erase_range(Column::blocks, key_of(blocks - left - 1), key_of(blocks - left));
    EXPECT_LT(wait_until_at_most(folder, small_bytes), small_bytes);
    EXPECT_EQ(blocks_in(*store), left);
}

TEST(Reclaim, ALittleGoesInTheEnd) {
    const TemporaryFolder folder;
    RocksOptions options = quick();
    auto store = open(folder, options);
    write_blocks(*store, 0, blocks);
    // Reopening puts the blocks into tables. Data that is erased before that never gets into one.
    store.reset();
    store = open(folder, options);
    store->erase_range(Column::blocks, key_of(0), key_of(20));
    const uintmax_t whole = blocks * block_bytes;
    EXPECT_GT(wait_until_at_most(folder, whole, 300ms), whole);
    store.reset();
    options.reclaim.small_erase_delay = 100ms;
    store = open(folder, options);
    store->erase_range(Column::blocks, key_of(20), key_of(21));
    EXPECT_LT(wait_until_at_most(folder, whole), whole);
}

/// All bytes that this process has written.
uint64_t bytes_written() {
    std::ifstream file("/proc/self/io");
    std::string name;
    uint64_t bytes = 0;
    while (file >> name >> bytes)
        if (name == "wchar:") return bytes;
    return 0;
}

TEST(Reclaim, AStoreThatLosesALittleAtATimeIsNotRewrittenEachTime) {
    const TemporaryFolder folder;
    const auto store = open(folder);
    write_blocks(*store, 0, blocks);
    const uint64_t before = bytes_written();
    constexpr uint64_t more = 1500, blocks_per_round = 10;
    constexpr uintmax_t bytes_max = 4 * blocks * block_bytes;
    for (uint64_t i = 0; i < more; i += blocks_per_round) {
        write_blocks(*store, blocks + i, blocks + i + blocks_per_round);
        store->erase_range(Column::blocks, key_of(i), key_of(i + blocks_per_round));
        // However far the writer is ahead of the reclaiming thread.
        ASSERT_LE(wait_until_at_most(folder, bytes_max), bytes_max);
    }
    const double times = static_cast<double>(bytes_written() - before) / (more * block_bytes);
    EXPECT_LT(times, 8) << "each block goes to the log, to a table, and is moved now and then";
}

TEST(Reclaim, CertificatesDoNotLeaveATableForEachFlush) {
    const TemporaryFolder folder;
    RocksOptions options = quick();
    options.write_buffer_bytes = 1 << 20;
    constexpr uint64_t heights = 40;
    // Each opening puts the log into a table.
    for (uint64_t i = 0; i < heights; ++i)
        open(folder, options)->write({{Column::certificates, key_of(i), key_of(i)}});
    const auto tables = [&] {
        return std::ranges::count_if(
            std::filesystem::directory_iterator(folder.path() / "state"),
            [](const auto& file) { return file.path().extension() == ".sst"; });
    };
    const auto store = open(folder, options);
    store->write({{Column::meta, to_bytes("large"), Bytes(options.write_buffer_bytes)}});
    const auto until = std::chrono::steady_clock::now() + 30s;
    while (tables() > 10 && std::chrono::steady_clock::now() < until)
        std::this_thread::sleep_for(10ms);
    EXPECT_LE(tables(), 10);
    for (uint64_t i = 0; i < heights; ++i)
        EXPECT_EQ(store->get(Column::certificates, key_of(i)), key_of(i));
}

}  // namespace
}  // namespace holdfast::storage::reclaim
