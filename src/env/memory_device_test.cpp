// The disk in memory keeps its promises, and breaks whatever it did not promise.
#include "env/memory_device.h"

#include <algorithm>
#include <set>

#include <gtest/gtest.h>

namespace holdfast::env {
namespace {

TEST(MemoryDevice, KeepsWhatWasSyncedThroughAPowerLoss) {
    for (uint64_t seed = 0; seed < 50; ++seed) {
        MemoryDevice device;
        Random random(seed);
        device.append(1, Bytes(1000, 'a'));
        device.sync(1);
        device.write_superblock(Bytes(100, 'm'));
        device.sync_superblock();
        device.append(1, Bytes(5000, 'b'));
        device.lose_power(random);
        const Bytes left = device.read(1);
        ASSERT_GE(left.size(), 1000u);
        EXPECT_TRUE(equal(ByteView(left).first(1000), Bytes(1000, 'a')));
        EXPECT_EQ(device.read_superblock(), Bytes(100, 'm'));
    }
}

// As on a copy-on-write file system: each file returns in its own version.
TEST(MemoryDevice, SyncOfAFilePromisesNothingAboutTheMarkOrOtherFiles) {
    std::set<Bytes> superblocks;
    std::set<size_t> sizes;
    for (uint64_t seed = 0; seed < 200; ++seed) {
        MemoryDevice device;
        Random random(seed);
        device.append(1, Bytes(10, 'a'));
        device.write_superblock(Bytes(100, '0'));
        device.sync_superblock();
        for (const char version : {'1', '2', '3'}) {
            device.write_superblock(Bytes(100, static_cast<uint8_t>(version)));
            device.append(2, Bytes(10, 'b'));
            device.sync(2);
        }
        device.lose_power(random);
        EXPECT_EQ(device.read(2), Bytes(30, 'b'));
        superblocks.insert(device.read_superblock());
        sizes.insert(device.read(1).size());
    }
    for (const char version : {'0', '1', '2', '3'})
        EXPECT_TRUE(superblocks.contains(Bytes(100, static_cast<uint8_t>(version)))) << version;
    EXPECT_TRUE(sizes.contains(0) && sizes.contains(10));
}

TEST(MemoryDevice, NamesLastOnceTheirFolderIsSynced) {
    std::set<std::vector<uint64_t>> left;
    for (uint64_t seed = 0; seed < 50; ++seed) {
        MemoryDevice device;
        Random random(seed);
        for (const uint64_t file : {uint64_t{1}, uint64_t{2}}) {
            device.append(file, Bytes(10, 'a'));
            device.sync(file);
        }
        device.remove(1);
        device.die_after(1);  // between the removal and the folder's sync
        device.remove(2);
        device.revive();
        EXPECT_TRUE(device.list().empty());
        device.die_after(1);  // between the creation of a file and the folder's sync
        device.append(3, Bytes(10, 'a'));
        device.lose_power(random);
        left.insert(device.list());
        if (std::ranges::binary_search(device.list(), 2)) {
            EXPECT_EQ(device.read(2), Bytes(10, 'a')) << "whole, if at all";
        }
    }
    EXPECT_EQ(left, (std::set<std::vector<uint64_t>>{{}, {2}, {3}, {2, 3}}));
}

TEST(MemoryDevice, LosesTearsAndKeepsWhatWasNot) {
    std::set<Bytes> outcomes;
    for (uint64_t seed = 0; seed < 200; ++seed) {
        MemoryDevice device;
        Random random(seed);
        device.append(1, {});
        device.append(1, Bytes(2048, 'b'));
        device.lose_power(random);
        outcomes.insert(device.read(1));
    }
    EXPECT_TRUE(outcomes.contains(Bytes(2048, 'b')));
    EXPECT_GT(outcomes.size(), 20u);
}

TEST(MemoryDevice, KillKeepsEverything) {
    MemoryDevice device;
    device.append(1, Bytes(10, 'a'));
    device.die_after(0);
    EXPECT_TRUE(device.dead());
    device.append(1, Bytes(10, 'b'));
    device.remove(1);
    device.revive();
    EXPECT_EQ(device.read(1), Bytes(10, 'a'));
}

TEST(MemoryDevice, KnowsWhetherThePowerWouldTakeAnything) {
    MemoryDevice device;
    EXPECT_TRUE(device.all_synced());
    device.append(1, Bytes(10, 'a'));
    EXPECT_FALSE(device.all_synced());
    device.sync(1);
    device.append(2, Bytes(10, 'b'));
    device.sync(1);
    EXPECT_FALSE(device.all_synced());
    device.sync(2);
    EXPECT_TRUE(device.all_synced());
    device.truncate(1, 5);
    EXPECT_FALSE(device.all_synced());
    device.revive();
    EXPECT_FALSE(device.all_synced()) << "a kill syncs nothing";
    Random random(1);
    device.lose_power(random);
    EXPECT_TRUE(device.all_synced()) << "what is left is all there is";
}

TEST(MemoryDevice, DiesBetweenMakingAFileAndFillingIt) {
    MemoryDevice device;
    device.die_after(2);
    device.append(4, Bytes(10, 'a'));
    EXPECT_TRUE(device.dead());
    device.revive();
    EXPECT_EQ(device.list(), std::vector<uint64_t>{4});
    EXPECT_TRUE(device.read(4).empty());
}

TEST(MemoryDevice, QuarantineTakesTheMarkFirst) {
    MemoryDevice device;
    device.append(1, Bytes(1, 'a'));
    device.append(2, Bytes(1, 'a'));
    device.write_superblock(Bytes(1, 'm'));
    device.die_after(3);
    device.quarantine();
    Random random(1);
    device.lose_power(random);
    EXPECT_TRUE(device.read_superblock().empty()) << "durably removed before any other file";
    EXPECT_TRUE(std::ranges::binary_search(device.list(), 2));
}

}  // namespace
}  // namespace holdfast::env
