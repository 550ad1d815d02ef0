// The doctor finds problems before the node starts, each with its repair, and none in a healthy
// node.
#include "app/commands/doctor/doctor.h"

#include <algorithm>
#include <fstream>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <pwd.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "app/client/operators_line.h"
#include "app/config/config.h"
#include "app/config/first_store.h"
#include "app/config/testing/test_folder.h"
#include "app/setup/init.h"
#include "app/setup/new_node.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

class Doctor : public testing::Test {
  protected:
    void SetUp() override {
        ASSERT_TRUE(init_ledger({.out = folder / "ledger", .nodes = 1, .alloc = {}}));
        // The system chooses the ports, because two tests may run at once.
        change([](Config& config) {
            config.listen.peers = "127.0.0.1:0";
            config.listen.api = "127.0.0.1:0";
            config.listen.operators = "127.0.0.1:0";
        });
    }
    template <class Change>
    void change(const Change& change) {
        Config config = read_config(file()).value();
        change(config);
        ASSERT_TRUE(write_config(home(), config));
    }
    fs::path home() { return folder / "ledger/node1"; }
    fs::path file() { return home() / "config.toml"; }
    Diagnosis about(const std::string& subject) {
        const auto all = examine(file(), "");
        const auto found = std::ranges::find(all, subject, &Diagnosis::subject);
        return found == all.end() ? Diagnosis{.subject = "nothing"} : *found;
    }
    TestFolder folder;
};

TEST_F(Doctor, FindsNothingBadInANewNode) {
    const auto all = examine(file(), "");
    EXPECT_GE(all.size(), 10U);
    for (const Diagnosis& one : all)
        EXPECT_NE(one.health, Health::bad) << one.subject << ": " << one.found;
    EXPECT_EQ(about("keys").health, Health::good);
    EXPECT_EQ(about("data").health, Health::good);
    EXPECT_EQ(about("report key").health, Health::good);
    EXPECT_EQ(about("node").found, "not started yet");
    EXPECT_EQ(about("node").command, "holdfast node --config " + file().string());
}

TEST_F(Doctor, RecommendsAContinuousBackup) {
    EXPECT_EQ(about("backup").health, Health::warning);
    EXPECT_TRUE(about("backup").repair.contains("backup.to"));
    change([](Config& config) { config.backup.to = "s3://bucket/node1"; });
    EXPECT_EQ(about("backup").health, Health::good);

    const Config config = read_config(file()).value();
    StatusResponse::Details running;
    EXPECT_TRUE(examine_backup(config, &running)->repair.contains("restart"));
    running.backup = StatusResponse::Backup{};
    EXPECT_EQ(examine_backup(config, &running)->health, Health::warning) << "the lag is not known";
    running.backup = {.lag_ms = 400, .upto = Height(7)};
    EXPECT_EQ(examine_backup(config, &running)->found,
              "s3://bucket/node1 has the ledger up to block 7; the lag is 0.4 s");
}

TEST(DoctorOfLinks, WarnsIfNoCopyKeepsDeletedBlocks) {
    Config config;
    EXPECT_FALSE(examine_link_history(config));
    config.store.blocks_kept = 100;
    EXPECT_EQ(examine_link_history(config).value().health, Health::warning);
    config.backup.to = "s3://bucket/node1";
    EXPECT_FALSE(examine_link_history(config));
}

TEST_F(Doctor, NamesTheServiceWhereThePackageHasOne) {
    EXPECT_EQ(start_command("/etc/holdfast/config.toml"), "systemctl start holdfast");
    EXPECT_EQ(start_command("/etc/holdfast/second/config.toml"), "systemctl start holdfast@second");
    EXPECT_EQ(start_command("node2/config.toml"), "holdfast node --config node2/config.toml");
}

TEST_F(Doctor, LetsTheOwnerOfTheDataGiveTheCommand) {
    if (::geteuid() != 0) GTEST_SKIP() << "only root gets commands for other users";
    fs::remove_all(home() / "data/journal");
    const fs::path key = home() / "keys/voting.key";
    ASSERT_EQ(::chown(key.c_str(), 1, 1), 0);
    const std::string plain = "holdfast init --rejoin --config " + file().string();
    EXPECT_EQ(about("journal").command,
              fmt::format("runuser -u {} -- {}", ::getpwuid(1)->pw_name, plain));
    ASSERT_EQ(::chown(key.c_str(), 0, 0), 0);
    EXPECT_EQ(about("journal").command, plain);
}

TEST_F(Doctor, QuotesAPathWithASpace) {
    fs::remove_all(home() / "data/journal");
    fs::rename(folder / "ledger", folder / "my ledger");
    const fs::path moved = folder / "my ledger/node1/config.toml";
    const auto all = examine(moved, "");
    for (const char* subject : {"journal", "node"})
        EXPECT_TRUE(std::ranges::find(all, subject, &Diagnosis::subject)
                        ->command.ends_with(" --config '" + moved.string() + "'"));
}

TEST_F(Doctor, ChangesNothing) {
    const auto count = [&] {
        const fs::recursive_directory_iterator all(folder / "ledger");
        return std::distance(begin(all), end(all));
    };
    const auto before = count();
    examine(file(), "");
    EXPECT_EQ(count(), before);
}

TEST_F(Doctor, StopsAtAConfigurationThatCannotBeRead) {
    std::ofstream(file()) << "id = \n";
    const auto all = examine(file(), "");
    ASSERT_EQ(all.size(), 1U);
    EXPECT_EQ(all.front().health, Health::bad);
    EXPECT_FALSE(all.front().repair.empty());
}

TEST_F(Doctor, SeesKeysThatOthersCanReadOrThatAreAnotherNodes) {
    fs::permissions(home() / "keys/voting.key", fs::perms(0644));
    EXPECT_EQ(about("keys").health, Health::bad);
    EXPECT_NE(about("keys").repair.find("chmod 600"), std::string::npos);
    fs::permissions(home() / "keys/voting.key", fs::perms(0600));

    fs::remove(home() / "keys/voting.key");
    ASSERT_TRUE(write_key(home() / "keys/voting.key", new_node_key().view()));
    EXPECT_EQ(about("seat").health, Health::bad);
}

TEST_F(Doctor, WarnsOfAReportKeyThatIsMissing) {
    fs::remove(home() / "keys/operator.key");
    EXPECT_EQ(about("report key").health, Health::warning);
    std::ofstream(home() / "keys/operator.key") << "nonsense";
    EXPECT_EQ(about("report key").health, Health::bad);
}

TEST_F(Doctor, ClosesEachKeyThatOthersCanRead) {
    const fs::path key = home() / "keys/operator.key";
    fs::permissions(key, fs::perms(0644));
    EXPECT_EQ(about("report key").command, "chmod 600 " + key.string());
}

TEST_F(Doctor, SeesThatTheStoreIsAnotherLedgers) {
    ASSERT_TRUE(init_ledger({.out = folder / "other", .nodes = 1, .chain_id = 5, .alloc = {}}));
    fs::rename(folder / "other/genesis.json", folder / "ledger/genesis.json");
    EXPECT_TRUE(about("store").found.contains("belongs to another ledger")) << about("store").found;
}

TEST_F(Doctor, SendsAFounderToFoundAndNotToRejoin) {
    fs::remove_all(home() / "data");
    EXPECT_EQ(about("data").health, Health::bad);
    EXPECT_NE(about("data").repair.find("holdfast init --found"), std::string::npos);
    fs::remove(folder / "ledger/genesis.json");
    EXPECT_NE(about("genesis").repair.find("--genesis FILE"), std::string::npos);
}

TEST_F(Doctor, SeesThatTheMembersCallAnotherAddress) {
    EXPECT_EQ(about("seat").health, Health::warning) << "it listens at another port";
    change([](Config& config) { config.listen.peers = "0.0.0.0:8546"; });
    EXPECT_EQ(about("seat").health, Health::good);
}

TEST_F(Doctor, SeesAnAddressThatIsTaken) {
    boost::asio::io_context io;
    const boost::asio::ip::tcp::acceptor other(io, {boost::asio::ip::make_address("127.0.0.1"), 0});
    const std::string taken = fmt::format("127.0.0.1:{}", other.local_endpoint().port());
    change([&](Config& config) { config.listen.api = taken; });
    EXPECT_EQ(about("listen.api").health, Health::bad);
    EXPECT_TRUE(
        about("listen.api")
            .found.starts_with(fmt::format("{} is in use by process {}, ", taken, ::getpid())))
        << about("listen.api").found;
    EXPECT_EQ(about("listen.api").command, fmt::format("kill {}", ::getpid()));
    EXPECT_EQ(about("listen.peers").health, Health::good);

    // Another ledger needs its node.
    char name[16] = {};
    ASSERT_EQ(::prctl(PR_GET_NAME, name), 0);
    ASSERT_EQ(::prctl(PR_SET_NAME, "holdfast"), 0);
    const Diagnosis node = about("listen.api");
    ASSERT_EQ(::prctl(PR_SET_NAME, name), 0);
    EXPECT_EQ(node.command, "");
    EXPECT_TRUE(node.repair.contains("correct listen.api")) << node.repair;
}

TEST_F(Doctor, KnowsARunningNodeByItsLock) {
    const auto lock = storage::FolderLock::take(home() / "data");
    ASSERT_TRUE(lock);
    EXPECT_NE(about("data").found.find("running"), std::string::npos);
    EXPECT_EQ(about("data").health, Health::good);
}

}  // namespace
}  // namespace holdfast::app
