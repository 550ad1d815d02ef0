// Folders that are links. Crashes between the steps: src/app/interrupted_commands_test.cpp.
#include "storage/placed_folder.h"

#include <fstream>
#include <set>

#include <gtest/gtest.h>
#include <sys/fsuid.h>

#include "storage/rocks_store.h"
#include "storage/testing/test_support.h"

namespace holdfast::storage {
namespace {

class PlacedFolder : public ::testing::Test {
  protected:
    PlacedFolder() {
        std::filesystem::create_directories(disk / "lost+found");
        std::ofstream(disk / "1.log.gz") << "of another program";
        std::ofstream(disk / "mark") << "of a journal on the same disk";
        std::filesystem::create_directory_symlink(disk, link);
    }
    static void write_store(const std::filesystem::path& folder) {
        open_rocks_store(folder, {.create = true}).value()->flush();
        open_rocks_store(folder, {}).value()->flush();  // it keeps older logs and options
    }
    [[nodiscard]] std::set<std::string> names() const {
        std::set<std::string> all;
        for (const auto& entry : std::filesystem::directory_iterator(disk))
            all.insert(entry.path().filename());
        return all;
    }

    const test::TemporaryFolder top;
    const std::filesystem::path disk = top.path() / "disk", link = top.path() / "store";
};

TEST_F(PlacedFolder, SetsAsideAllFilesOfAStoreAndNoOthers) {
    EXPECT_FALSE(has_content(link));
    write_store(link);
    EXPECT_TRUE(has_content(link));
    ASSERT_TRUE(set_aside(link));
    std::set<std::string> left = names();
    std::erase_if(left, [](const std::string& name) { return name.starts_with("LO"); });
    EXPECT_EQ(left, (std::set<std::string>{"1.log.gz", "lost+found", "mark", "store.discarded-1"}));
    EXPECT_FALSE(has_content(link));
    EXPECT_TRUE(open_rocks_store(disk / "store.discarded-1", {.read_only = true}));
}

TEST_F(PlacedFolder, GetsItsNextContentOnItsOwnDisk) {
    const auto draft = draft_of(link, "new");
    write_store(draft);
    EXPECT_TRUE(names().contains("store.new"));
    EXPECT_FALSE(has_content(link));
    ASSERT_TRUE(put_in_place(draft, link));
    EXPECT_FALSE(names().contains("store.new"));
    EXPECT_TRUE(open_rocks_store(disk, {.read_only = true}));
}

TEST_F(PlacedFolder, StaysALinkWhileItsDiskIsAway) {
    std::filesystem::remove_all(disk);
    const Status refused = set_aside(link);
    ASSERT_FALSE(refused);
    EXPECT_TRUE(refused.error().detail.contains("is a link to " + disk.string()));
    EXPECT_TRUE(std::filesystem::is_symlink(link));
}

TEST_F(PlacedFolder, IsKnownWithOnlyTheRightToEnterItsParent) {
    namespace fs = std::filesystem;
    constexpr uid_t without_rights = 65534;
    const fs::path before = fs::current_path();
    fs::current_path(disk);
    fs::permissions(disk, fs::perms::all);
    fs::permissions("lost+found", fs::perms::none);
    fs::permissions(top.path(), fs::perms::none);
    const auto own_user = static_cast<uid_t>(::setfsuid(without_rights));  // changes only root
    const auto closed = is_placed("lost+found"), below = is_placed("lost+found/store");
    ::setfsuid(own_user);
    fs::permissions(top.path(), fs::perms::owner_all);
    fs::permissions("lost+found", fs::perms::owner_all);
    fs::current_path(before);
    ASSERT_TRUE(closed);
    EXPECT_FALSE(*closed);
    EXPECT_FALSE(below.has_value());
}

}  // namespace
}  // namespace holdfast::storage
