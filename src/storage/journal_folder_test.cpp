// The journal's real files: appends, space in advance, superblocks, quarantine, and errors of the
// disk.
#include <csignal>
#include <fstream>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "storage/files.h"
#include "storage/testing/test_support.h"

namespace holdfast::storage {
namespace {

namespace fs = std::filesystem;
using test::TemporaryFolder;

std::unique_ptr<env::ByteDevice> device_in(const TemporaryFolder& folder) {
    auto device = open_journal_folder(folder.path());
    EXPECT_TRUE(device) << describe(device.error());
    return std::move(*device);
}

ByteView without_padding(ByteView bytes) {
    while (!bytes.empty() && bytes.back() == 0) bytes = bytes.first(bytes.size() - 1);
    return bytes;
}

TEST(JournalFolder, AppendsComeBackWithNothingButZerosBehind) {
    const TemporaryFolder folder;
    Bytes expected;
    {
        const auto device = device_in(folder);
        for (uint8_t i = 1; i < 100; ++i) {
            const Bytes more(100U * i, i);
            device->append(1, more);
            append(expected, more);
            device->sync(1);
        }
        const Bytes large(9 << 20, 0x77);
        device->append(1, large);
        append(expected, large);
        device->sync(1);
        EXPECT_TRUE(equal(without_padding(device->read(1)), expected));
    }
    const auto device = device_in(folder);
    EXPECT_EQ(device->list(), std::vector<uint64_t>{1});
    EXPECT_TRUE(equal(without_padding(device->read(1)), expected));
    // As in recovery: cut the zeros off, then append after the last valid byte.
    device->truncate(1, expected.size());
    device->append(1, view_of("more"));
    append(expected, view_of("more"));
    device->sync(1);
    EXPECT_TRUE(equal(without_padding(device->read(1)), expected));
}

TEST(JournalFolder, SyncedAppendsGoIntoSpaceMadeAhead) {
    const TemporaryFolder folder;
    const auto device = device_in(folder);
    device->append(1, Bytes(10, 1));
    device->sync(1);
    const auto size = fs::file_size(folder.path() / "00000001.journal");
    for (int i = 0; i < 1000; ++i) device->append(1, Bytes(100, 1));
    device->sync(1);
    EXPECT_EQ(fs::file_size(folder.path() / "00000001.journal"), size);
}

TEST(JournalFolder, ListsOnlyItsOwnNamesInOrder) {
    const TemporaryFolder folder;
    for (const auto* name : {"00000010.journal", "00000009.journal", "123456789.journal", "mark",
                             "9.journal", "x.journal", "00000001.journal.new"})
        std::ofstream(folder.path() / name) << "x";
    EXPECT_EQ(device_in(folder)->list(), (std::vector<uint64_t>{9, 10, 123456789}));
}

TEST(JournalFolder, RemovesDurably) {
    const TemporaryFolder folder;
    const auto device = device_in(folder);
    device->append(1, Bytes(10, 1));
    device->append(2, Bytes(10, 2));
    device->remove(1);
    EXPECT_EQ(device->list(), std::vector<uint64_t>{2});
    EXPECT_TRUE(device->read(1).empty());
}

TEST(JournalFolder, MarkIsReplacedInPlace) {
    const TemporaryFolder folder;
    const auto device = device_in(folder);
    EXPECT_TRUE(device->read_superblock().empty());
    Bytes superblock(8192, 'a');
    device->write_superblock(superblock);
    struct stat before{};
    ASSERT_EQ(::stat((folder.path() / "mark").c_str(), &before), 0);
    superblock[5000] = 'b';
    device->write_superblock(superblock);
    device->sync_superblock();
    EXPECT_EQ(device->read_superblock(), superblock);
    struct stat after{};
    ASSERT_EQ(::stat((folder.path() / "mark").c_str(), &after), 0);
    EXPECT_EQ(before.st_ino, after.st_ino);
    // Another process, or a restart of this one, reads the same superblock and continues from it.
    const auto again = device_in(folder);
    EXPECT_EQ(again->read_superblock(), superblock);
    superblock[1] = 'c';
    again->write_superblock(superblock);
    EXPECT_EQ(again->read_superblock(), superblock);
    EXPECT_EQ(fs::file_size(folder.path() / "mark"), superblock.size());
}

TEST(JournalFolder, QuarantineKeepsEverything) {
    const TemporaryFolder folder;
    const auto device = device_in(folder);
    for (int round = 1; round <= 2; ++round) {
        device->append(1, Bytes(10, 1));
        device->append(2, Bytes(10, 2));
        device->write_superblock(Bytes(8, 'm'));
        device->quarantine();
        EXPECT_TRUE(device->list().empty());
        EXPECT_TRUE(device->read_superblock().empty());
        const auto corner = folder.path() / ("quarantine-" + std::to_string(round));
        for (const auto* name : {"00000001.journal", "00000002.journal", "mark"})
            EXPECT_TRUE(fs::exists(corner / name)) << corner << name;
    }
}

TEST(JournalFolder, FilesArePrivate) {
    const TemporaryFolder folder;
    const auto device = device_in(folder);
    device->append(1, Bytes(10, 1));
    device->write_superblock(Bytes(8, 'm'));
    for (const auto* name : {"00000001.journal", "mark"}) {
        struct stat about{};
        ASSERT_EQ(::stat((folder.path() / name).c_str(), &about), 0);
        EXPECT_EQ(about.st_mode & 0777, 0600u);
    }
}

TEST(JournalFolder, MissingFolderNamesTheRepair) {
    const TemporaryFolder folder;
    const auto device = open_journal_folder(folder.path() / "none");
    ASSERT_FALSE(device);
    EXPECT_EQ(device.error().code, errc::cannot_open);
    EXPECT_NE(device.error().detail.find("holdfast init"), std::string::npos);
}

using JournalFolderDeathTest = testing::Test;

/// A limit on file sizes makes writes fail as a disk does, also for root.
void write_beyond_a_limit(const TemporaryFolder& folder) {
    std::signal(SIGXFSZ, SIG_IGN);
    rlimit limit{};
    limit.rlim_cur = limit.rlim_max = 1 << 20;
    ::setrlimit(RLIMIT_FSIZE, &limit);
    const auto device = device_in(folder);
    for (;;) device->append(1, Bytes(100'000, 1));
}

TEST(JournalFolderDeathTest, AWriteThatFailsEndsTheProcessWithPathAndCause) {
    const TemporaryFolder folder;
    EXPECT_EXIT(write_beyond_a_limit(folder), testing::ExitedWithCode(70),
                "cannot write to .*00000001.journal: File too large.*restart");
}

TEST(JournalFolderDeathTest, AFullDiskIsReported) {
    // The kernel's device that is always full.
    const TemporaryFolder folder;
    fs::create_symlink("/dev/full", folder.path() / "00000001.journal");
    EXPECT_EXIT(device_in(folder)->append(1, Bytes(10, 1)), testing::ExitedWithCode(70),
                "No space left on device.*free space and restart; nothing acknowledged is lost");
}

}  // namespace
}  // namespace holdfast::storage
