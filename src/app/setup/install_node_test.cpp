// A service gets a node's folder as a whole, or not at all.
#include "app/setup/install_node.h"

#include <gtest/gtest.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "app/config/node_keys.h"
#include "app/config/testing/test_folder.h"
#include "app/node/running_node.h"
#include "app/setup/init.h"
#include "storage/testing/sync_watch.h"
#include "storage/testing/test_support.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

struct FakeMachine {
    FakeMachine() {
        EXPECT_TRUE(init_ledger({.out = folder / "ledger", .nodes = 1, .engine = "raft"}));
        const passwd* self = ::getpwuid(::geteuid());
        place = {.settings = folder / "etc/holdfast",
                 .data = folder / "var/holdfast",
                 .user = self == nullptr ? "" : self->pw_name};
    }
    void change_settings(const std::function<void(Config&)>& change) const {
        Config config = read_config(node / "config.toml").value();
        change(config);
        EXPECT_TRUE(
            storage::write_file(node / "config.toml", view_of(config_to_toml(config)), 0644));
    }
    [[nodiscard]] bool is_untouched() const {
        return !fs::exists(folder / "etc") && !fs::exists(folder / "var") &&
               fs::exists(node / "data/journal") && fs::exists(node / "data/store");
    }
    TestFolder folder;
    fs::path node = folder / "ledger/node1";
    ServiceLayout place;
};

uid_t owner_of(const fs::path& path) {
    struct stat about{};
    EXPECT_EQ(::lstat(path.c_str(), &about), 0) << path;
    return about.st_uid;
}

TEST(InstallNode, GivesAWholeNodeToTheService) {
    const FakeMachine machine;
    const auto installed = install_node(machine.node, machine.place);
    ASSERT_TRUE(installed) << describe(installed.error());
    EXPECT_TRUE(installed->has_data);
    const auto config = read_config(installed->config);
    ASSERT_TRUE(config) << describe(config.error());
    EXPECT_EQ(config->path(config->data), machine.place.data / "data");
    const auto genesis = read_genesis(config->path(config->genesis));
    ASSERT_TRUE(genesis);
    EXPECT_TRUE(read_keys(*config, *genesis));
    EXPECT_TRUE(check_data(*config, *genesis));
    struct stat about{};
    ASSERT_EQ(::stat((machine.place.settings / "keys").c_str(), &about), 0);
    EXPECT_EQ(about.st_mode & 0777U, 0700U);
    EXPECT_FALSE(fs::exists(machine.node / "data")) << "two nodes could go on from one journal";
    EXPECT_TRUE(fs::exists(machine.node / "keys/voting.key")) << "the operator's copy";
}

TEST(InstallNode, LeavesAnAuditorWithoutTrustInItsServers) {
    const FakeMachine machine;
    const std::string genesis = to_hex0x(Hash32{}.view());
    machine.change_settings([&](Config& config) {
        config.shared = {.key = "keys/operator.key", .genesis = genesis, .first_block = 7};
    });
    const Config config =
        read_config(install_node(machine.node, machine.place).value().config).value();
    EXPECT_EQ(config.shared.genesis, genesis);
    EXPECT_EQ(config.shared.first_block, 7U);
    EXPECT_TRUE(fs::exists(config.path(config.shared.key)));
}

TEST(InstallNode, KeepsThePlaceOfTheBackup) {
    const FakeMachine machine;
    machine.change_settings([](Config& config) { config.backup.to = "copies"; });
    const Installed installed = install_node(machine.node, machine.place).value();
    EXPECT_EQ(installed.backup_place, (machine.node / "copies").string());
    EXPECT_EQ(read_config(installed.config).value().backup_place(), installed.backup_place);
}

TEST(InstallNode, RefusesWithoutChangingAnything) {
    FakeMachine machine;
    auto unknown = machine.place;
    unknown.user = "no-such-user";
    EXPECT_EQ(install_node(machine.node, unknown).error().code, errc::install_no_user);
    {
        const auto running = storage::FolderLock::take(machine.node / "data");
        EXPECT_EQ(install_node(machine.node, machine.place).error().code, storage::errc::in_use);
    }
    EXPECT_FALSE(fs::exists(machine.place.settings));
    EXPECT_TRUE(fs::exists(machine.node / "data/journal"));

    ASSERT_TRUE(install_node(machine.node, machine.place));
    EXPECT_EQ(install_node(machine.node, machine.place).error().code, errc::install_exists);
}

TEST(InstallNode, KeepsKeysApartThatHaveTheSameName) {
    const FakeMachine machine;
    const Config before = read_config(machine.node / "config.toml").value();
    const auto genesis = read_genesis(before.path(before.genesis)).value();
    const NodeKeys keys = read_keys(before, genesis).value();
    for (const char* name : {"a", "b"}) fs::create_directory(machine.node / name);
    fs::rename(machine.node / "keys/voting.key", machine.node / "a/node.key");
    fs::rename(machine.node / "keys/transport.key", machine.node / "b/node.key");
    machine.change_settings([](Config& config) {
        config.voting_key = "a/node.key";
        config.transport_key = "b/node.key";
    });
    const auto installed = install_node(machine.node, machine.place);
    ASSERT_TRUE(installed) << describe(installed.error());
    const auto copied = read_keys(read_config(installed->config).value(), genesis);
    ASSERT_TRUE(copied) << describe(copied.error());
    EXPECT_EQ(copied->voting.public_key(), keys.voting.public_key());
    EXPECT_EQ(copied->transport, keys.transport);
}

TEST(InstallNode, ReadsAllKeysFirst) {
    const FakeMachine machine;
    machine.change_settings([](Config& config) { config.listen.operator_token = "none"; });
    EXPECT_EQ(install_node(machine.node, machine.place).error().code, storage::errc::cannot_read);
    EXPECT_TRUE(machine.is_untouched());
}

TEST(InstallNode, NeverOverwritesTheKeysOfAnotherNode) {
    const FakeMachine machine;
    const fs::path key = machine.place.settings / "keys/voting.key";
    fs::create_directories(key.parent_path());
    ASSERT_TRUE(storage::write_file(key, view_of("another"), 0600));
    EXPECT_EQ(install_node(machine.node, machine.place).error().code, errc::install_exists);
    EXPECT_EQ(text_of(storage::read_file(key, 100).value()), "another");
    EXPECT_TRUE(fs::exists(machine.node / "data/journal"));
}

TEST(InstallNode, UndoesEverythingIfTheDataCannotBeGivenAway) {
    FakeMachine machine;
    machine.place.user = "daemon";
    const fs::path data = machine.node / "data", fixed = data / "fixed";
    fs::create_directory(fixed);
    // Not even root can change an owner there.
    const storage::test::ReadOnlyView view(fixed);
    if (!view.is_there() ||
        ::mount(view.path().c_str(), fixed.c_str(), nullptr, MS_BIND, nullptr) != 0)
        GTEST_SKIP() << "mounting needs root";
    const auto refused = install_node(machine.node, machine.place);
    const fs::path now = fs::exists(fixed) ? fixed : machine.place.data / "data/fixed";
    ASSERT_EQ(::umount2(now.c_str(), MNT_DETACH), 0);
    ASSERT_FALSE(refused);
    EXPECT_TRUE(refused.error().detail.ends_with("; nothing was changed"))
        << refused.error().detail;
    ASSERT_TRUE(machine.is_untouched());
    for (const char* name : {"", "journal", "store"})
        EXPECT_EQ(owner_of(data / name), ::geteuid()) << name;

    ASSERT_TRUE(install_node(machine.node, machine.place));
    EXPECT_NE(owner_of(machine.place.data / "data/journal"), ::geteuid());
}

/// A folder that is not on the disk of the node.
class OtherDisk {
  public:
    explicit OtherDisk(const FakeMachine& machine) {
        std::string name = "/dev/shm/holdfast-XXXXXX";
        struct stat here{}, there{};
        if (::stat(machine.node.c_str(), &here) == 0 && ::stat("/dev/shm", &there) == 0 &&
            here.st_dev != there.st_dev && ::mkdtemp(name.data()) != nullptr)
            path = name;
    }
    ~OtherDisk() {
        std::error_code ignored;
        if (!path.empty()) fs::remove_all(path, ignored);
    }
    OtherDisk(const OtherDisk&) = delete;
    OtherDisk& operator=(const OtherDisk&) = delete;

    fs::path path;  ///< empty: there is no other file system
};

TEST(InstallNode, MovesTheDataToAnotherDisk) {
    FakeMachine machine;
    const OtherDisk disk(machine);
    if (disk.path.empty()) GTEST_SKIP() << "there is no other file system";
    machine.place.data = disk.path;
    const auto installed = install_node(machine.node, machine.place);
    EXPECT_TRUE(installed) << describe(installed.error());
    EXPECT_TRUE(fs::exists(machine.place.data / "data/journal"));
    EXPECT_FALSE(fs::exists(machine.node / "data"));
    EXPECT_FALSE(fs::exists(machine.node / "data.moved"));
}

/// After a power failure, a name that was not synced can be gone.
void expect_original_until_synced(const FakeMachine& machine) {
    const fs::path data = machine.place.data / "data";
    {
        const storage::test::SyncWatch watch([&](const fs::path& synced) {
            std::error_code ignored;
            return !fs::exists(data) || !fs::equivalent(synced, data.parent_path(), ignored);
        });
        const auto refused = install_node(machine.node, machine.place);
        ASSERT_FALSE(refused) << "the new name of the data was not synced";
        EXPECT_EQ(refused.error().code, storage::errc::cannot_write);
    }
    EXPECT_TRUE(fs::exists(machine.node / "data/journal"));
    EXPECT_FALSE(fs::exists(data)) << "two nodes could continue from one journal";
    const auto installed = install_node(machine.node, machine.place);
    EXPECT_TRUE(installed) << describe(installed.error());
}

TEST(InstallNode, KeepsTheOriginalUntilTheMoveIsDurable) {
    expect_original_until_synced(FakeMachine());
}

TEST(InstallNode, KeepsTheOriginalUntilTheCopyOnAnotherDiskIsDurable) {
    FakeMachine machine;
    const OtherDisk disk(machine);
    if (disk.path.empty()) GTEST_SKIP() << "there is no other file system";
    machine.place.data = disk.path;
    expect_original_until_synced(machine);
}

TEST(InstallNode, NeverTakesANodeForANewOneAfterAnInterruptedMove) {
    const FakeMachine machine;
    const fs::path data = machine.node / "data";
    fs::create_directories(machine.place.data);
    for (const fs::path& left : {machine.node / "data.moved", machine.place.data / "data.new"}) {
        fs::rename(data, left);
        const auto refused = install_node(machine.node, machine.place);
        ASSERT_FALSE(refused) << left;
        EXPECT_EQ(refused.error().code, errc::install_exists);
        EXPECT_TRUE(refused.error().detail.starts_with(left.string())) << refused.error().detail;
        EXPECT_TRUE(fs::exists(left / "journal"));
        fs::rename(left, data);
    }
    EXPECT_TRUE(install_node(machine.node, machine.place)->has_data);
}

TEST(InstallNode, ANodeIsNotFoundedAgainAfterAnInterruptedMove) {
    const FakeMachine machine;
    const Config config = read_config(machine.node / "config.toml").value();
    const fs::path data = machine.node / "data";
    for (const char* suffix : {".moved", ".new"}) {
        const fs::path left = data.string() + suffix;
        fs::rename(data, left);
        const auto refused = init_found(config);
        ASSERT_FALSE(refused) << left;
        EXPECT_EQ(refused.error().code, errc::init_exists);
        EXPECT_TRUE(refused.error().detail.starts_with(left.string())) << refused.error().detail;
        EXPECT_FALSE(fs::exists(data));
        fs::rename(left, data);
    }
}

TEST(InstallNode, LeavesNoLockThatTheNodeCannotOpen) {
    const FakeMachine machine;
    machine.change_settings([](Config& config) { config.listen.operator_token = "none"; });
    const fs::path data = machine.node / "data";
    constexpr uid_t another = 1;
    if (::chown(data.c_str(), another, another) != 0) GTEST_SKIP() << "this needs root";
    fs::remove(data / "LOCK");
    EXPECT_FALSE(install_node(machine.node, machine.place));
    EXPECT_EQ(owner_of(data / "LOCK"), another);
}

TEST(InstallNode, GivesFilesOfAnEarlierInstallationBack) {
    FakeMachine machine;
    machine.place.user = "daemon";
    const fs::path key = machine.place.settings / "keys/voting.key";
    fs::create_directories(key.parent_path());
    fs::copy_file(machine.node / "keys/voting.key", key);
    constexpr uid_t another = 2;
    if (::chown(key.c_str(), another, another) != 0) GTEST_SKIP() << "this needs root";
    fs::permissions(key, fs::perms(0640));
    {
        const storage::test::SyncWatch watch([](const fs::path& synced) {
            return !synced.filename().string().starts_with("config.toml");
        });
        EXPECT_FALSE(install_node(machine.node, machine.place));
    }
    EXPECT_EQ(owner_of(key), another);
    EXPECT_EQ(fs::status(key).permissions(), fs::perms(0640));

    EXPECT_TRUE(install_node(machine.node, machine.place));
    EXPECT_NE(owner_of(key), another);
    EXPECT_EQ(fs::status(key).permissions(), fs::perms(0600));
}

}  // namespace
}  // namespace holdfast::app
