// Writes backups of a node's folder, and meets what can prevent them.
#include "app/backup/backup.h"

#include <csignal>
#include <fstream>

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/resource.h>

#include "app/backup/backup_origin.h"
#include "app/backup/car_file.h"
#include "app/backup/vault.h"
#include "app/backup/verify.h"
#include "app/config/data_folder.h"
#include "app/config/testing/test_folder.h"
#include "app/setup/init.h"
#include "app/setup/init_refound.h"
#include "ledger/state/store_layout.h"
#include "storage/disk_space.h"
#include "storage/files.h"
#include "storage/rocks_store.h"
#include "storage/store_copy.h"
#include "storage/testing/sync_watch.h"
#include "storage/testing/test_support.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

class Backup : public testing::Test {
  protected:
    void SetUp() override {
        ASSERT_TRUE(init_ledger({.out = folder / "ledger", .nodes = 2, .dev = true, .alloc = {}}));
        node = read_config(folder / "ledger/node2/config.toml").value();
    }
    Result<Manifest> back_up(const std::string& name) {
        auto origin = origin_of(node);
        if (!origin) return std::unexpected(origin.error());
        return write_backup(folder / name, *origin, [this](uint64_t) { ++pieces; });
    }
    TestFolder folder;
    Config node;
    int pieces = 0;
};

TEST_F(Backup, IsANodesFolderWithoutKeysAndJournal) {
    const auto made = back_up("backup");
    ASSERT_TRUE(made) << describe(made.error());
    EXPECT_GT(pieces, 0);
    const Config config = read_config(folder / "backup/config.toml").value();
    EXPECT_EQ(config.id, 2U);
    EXPECT_EQ(config.listen.peers, node.listen.peers);
    EXPECT_FALSE(fs::exists(config.path(config.voting_key)));
    EXPECT_TRUE(is_restored(config.path(config.data)));
    const auto found = verify_data(config);
    ASSERT_TRUE(found) << describe(found.error());
    EXPECT_TRUE(found->is_sound()) << found->ledger.problems.size();
    EXPECT_FALSE(found->has_journal);
    EXPECT_EQ(found->backup->hash, made->hash);
    EXPECT_EQ(found->ledger.head_hash, made->hash);
}

TEST_F(Backup, IsCheckedWhereNothingCanBeWritten) {
    ASSERT_TRUE(back_up("ledger/backup"));
    const storage::test::ReadOnlyView view(folder / "ledger");
    if (!view.is_there()) GTEST_SKIP() << "mounting needs root";
    for (const char* name : {"backup", "node2"}) {
        const Config config = read_config(view.path() / name / "config.toml").value();
        const auto found = verify_data(config);
        ASSERT_TRUE(found) << describe(found.error());
        EXPECT_TRUE(found->is_sound()) << name;
    }
}

TEST_F(Backup, IsNeverWrittenOverAnything) {
    fs::create_directory(folder / "empty");
    EXPECT_TRUE(back_up("empty"));
    EXPECT_EQ(back_up("empty").error().code, errc::backup_not_empty);
    EXPECT_EQ(back_up("ledger").error().code, errc::backup_not_empty);
    std::ofstream(folder / "file") << "x";
    EXPECT_EQ(back_up("file").error().code, errc::backup_not_empty);
}

TEST_F(Backup, ReportsBeforeItBeginsThatThereIsNoSpace) {
    auto origin = origin_of(node).value();
    origin.store_bytes = uint64_t{1} << 60;
    const auto made = write_backup(folder / "backup", origin, [](uint64_t) {});
    EXPECT_EQ(made.error().code, storage::errc::no_space);
    EXPECT_FALSE(fs::exists(folder / "backup"));
}

TEST_F(Backup, LeavesNothingOfOneThatFailed) {
    auto origin = origin_of(node).value();
    const auto next = origin.next;
    origin.next = [&]() -> Result<std::optional<Bytes>> {
        auto piece = next();
        if (piece && *piece) return piece;
        return fail(storage::errc::cannot_read, "the node went away");
    };
    EXPECT_EQ(write_backup(folder / "backup", origin, [](uint64_t) {}).error().code,
              storage::errc::cannot_read);
    EXPECT_FALSE(fs::exists(folder / "backup"));
}

TEST_F(Backup, KnowsTheBlockThatItWasMadeOf) {
    ASSERT_TRUE(back_up("backup"));
    const Config config = read_config(folder / "backup/config.toml").value();
    const fs::path file = config.path(config.data) / manifest_name;
    std::string text(text_of(storage::read_file(file, 10'000).value()));
    const size_t at = text.find("\"hash\":\"0x") + 10;
    text[at] = text[at] == '0' ? '1' : '0';
    ASSERT_TRUE(storage::write_file(file, view_of(text), 0644));
    EXPECT_FALSE(verify_data(config)->is_sound());
    ASSERT_TRUE(storage::write_file(file, view_of("{"), 0644));
    EXPECT_EQ(verify_data(config).error().code, errc::backup_unfinished);
}

TEST_F(Backup, BesideOthersIsReadAgainThoughItsNodeWasQueriedByAddress) {
    auto origin = origin_of(node).value();
    origin.config = {.id = 2};
    origin.config.links.ledgers = {"bank=10.0.0.2:8545?pass=1.ab", "shop=10.0.0.3:8545"};
    const std::shared_ptr<storage::Objects> vault = storage::open_objects(folder / "many").value();
    ASSERT_TRUE(add_backup(*vault, origin, 0, [](uint64_t) {}));
    const auto found = find_backup(*vault, {});
    ASSERT_TRUE(found) << describe(found.error());
    auto copy = origin_in_vault(vault, *found).value();
    ASSERT_TRUE(write_backup(folder / "restored", copy, [](uint64_t) {}));
    const Config restored = read_config(folder / "restored/config.toml").value();
    EXPECT_EQ(restored.listen.peers, node.listen.peers);
    EXPECT_EQ(restored.links.ledgers,
              (std::vector<std::string>{"bank=10.0.0.2:8545", "shop=10.0.0.3:8545"}));
}

TEST_F(Backup, BesideOthersRefusesAHalfInstalledSnapshot) {
    {
        const auto store =
            storage::open_rocks_store(store_folder(node.path(node.data)), {}).value();
        store->write({{env::Column::meta, to_bytes(ledger::keys::importing), to_bytes("plan")}});
        store->flush();
    }
    auto origin = origin_of(node).value();
    const auto vault = storage::open_objects(folder / "many").value();
    const auto added = add_backup(*vault, origin, 0, [](uint64_t) {});
    ASSERT_FALSE(added);
    EXPECT_EQ(added.error().code, errc::backup_unfinished);
    EXPECT_FALSE(find_backup(*vault, {}));
}

TEST_F(Backup, BesideOthersNeverForgetsThem) {
    auto origin = origin_of(node).value();
    const auto vault = storage::open_objects(folder / "many").value();
    const auto add = [&] { return add_backup(*vault, origin, 0, [](uint64_t) {}); };
    const auto added = add();
    ASSERT_TRUE(added) << describe(added.error());
    const fs::path latest = folder / "many/latest", list = folder / "many/backups";

    fs::rename(latest, folder / "latest");
    fs::create_symlink("latest", latest);  // it cannot be read, even by root
    EXPECT_EQ(add().error().code, storage::errc::cannot_read);
    EXPECT_TRUE(fs::is_symlink(latest)) << "it was overwritten";
    fs::rename(folder / "latest", latest);

    fs::rename(list / added->backup.name, folder / "away");
    EXPECT_EQ(add().error().code, errc::backup_damaged);
    EXPECT_TRUE(fs::is_empty(list));
    fs::rename(folder / "away", list / added->backup.name);
    EXPECT_EQ(find_backup(*vault, "another").error().code, errc::no_backup);
    EXPECT_EQ(list_backups(*vault)->backups.size(), 1U);
}

TEST_F(Backup, BesideOthersIsListedThoughAnotherEntryIsMissing) {
    const auto vault = storage::open_objects(folder / "many").value();
    std::vector<std::string> names;
    for (WallMillis now_ms = 0; now_ms < 4; ++now_ms) {
        auto origin = origin_of(node).value();
        names.push_back(add_backup(*vault, origin, now_ms, [](uint64_t) {})->backup.name);
    }
    const auto expect_without = [&](const std::string& lost, const std::string& newest) {
        fs::remove(folder / "many/backups" / lost);
        const auto list = list_backups(*vault);
        ASSERT_TRUE(list) << describe(list.error());
        EXPECT_EQ(list->backups.front().name, newest);
        EXPECT_EQ(list->backups.back().name, names[0]);
        ASSERT_EQ(list->problems.size(), 1U);
        EXPECT_TRUE(list->problems.begin()->contains(lost)) << *list->problems.begin();
    };
    EXPECT_TRUE(list_backups(*vault)->problems.empty());
    expect_without(names[1], names[3]);
    expect_without(names[3], names[2]);
    fs::remove(folder / "many/latest");
    EXPECT_EQ(list_backups(*vault)->problems, std::set<std::string>{"`latest` is missing"});
    ASSERT_TRUE(vault->put("latest", view_of(names[3])));
    for (const std::string& name : {names[0], names[2]}) fs::remove(folder / "many/backups" / name);
    EXPECT_EQ(list_backups(*vault).error().code, errc::backup_damaged);
}

TEST_F(Backup, HoldsNoPassToOtherLedgers) {
    auto origin = origin_of(node).value();
    origin.config.links.ledgers = {"bank=http://10.0.0.2:8545/?pass=1.ab"};
    ASSERT_TRUE(write_backup(folder / "backup", origin, [](uint64_t) {}));
    const auto text = storage::read_file(folder / "backup/config.toml", 100'000).value();
    EXPECT_TRUE(text_of(text).contains("bank=http://10.0.0.2:8545/"));
    EXPECT_FALSE(text_of(text).contains("1.ab"));
}

TEST_F(Backup, AFailedExportOfPiecesCanBeRepeated) {
    const fs::path file = folder / "pieces.car";
    rlimit usual{};
    ASSERT_EQ(::getrlimit(RLIMIT_FSIZE, &usual), 0);
    const rlimit small{.rlim_cur = 10, .rlim_max = usual.rlim_max};
    const auto before = std::signal(SIGXFSZ, SIG_IGN);
    ASSERT_EQ(::setrlimit(RLIMIT_FSIZE, &small), 0);
    const auto failed = export_pieces(node, file);
    ASSERT_EQ(::setrlimit(RLIMIT_FSIZE, &usual), 0);
    std::signal(SIGXFSZ, before);
    ASSERT_FALSE(failed);
    EXPECT_EQ(failed.error().code, storage::errc::cannot_write);
    const auto written = export_pieces(node, file);
    ASSERT_TRUE(written) << describe(written.error());
    EXPECT_EQ(fs::file_size(file), written->bytes);
    EXPECT_FALSE(fs::exists(folder / "pieces.car.new"));
}

TEST_F(Backup, ExportedPiecesHaveTheirNameOnlyIfTheyAreDurable) {
    const fs::path file = folder / "pieces.car", unfinished = folder / "pieces.car.new";
    for (const fs::path& lost : {unfinished, file.parent_path()}) {
        const storage::test::SyncWatch watch([&](const fs::path& synced) {
            std::error_code ignored;
            return !fs::equivalent(synced, lost, ignored);
        });
        const auto failed = export_pieces(node, file);
        ASSERT_FALSE(failed) << lost << " was not synced";
        EXPECT_EQ(failed.error().code, storage::errc::cannot_write);
        EXPECT_FALSE(fs::exists(file));
        EXPECT_FALSE(fs::exists(unfinished));
    }
    EXPECT_TRUE(export_pieces(node, file));
}

TEST_F(Backup, AMemberBeginsAgainOnlyWithoutAJournalThatKnowsMore) {
    EXPECT_EQ(refound(node, {.discard = Discard::nothing}).error().code.name, "journal.exists");
    fs::remove_all(journal_folder(node.path(node.data)));
    EXPECT_EQ(refound(node, {.discard = Discard::nothing}).value().head, Height(0));
    EXPECT_TRUE(verify_data(node)->is_sound());
    EXPECT_EQ(refound(node, {.discard = Discard::everything}).value().head, Height(0));
    EXPECT_TRUE(fs::exists(node.path(node.data) / "journal.discarded-1"));
    fs::remove_all(store_folder(node.path(node.data)));
    EXPECT_EQ(refound(node, {.discard = Discard::everything}).error().code.name, "ledger.missing");
}

TEST(SizeText, IsNeverNothingOfSomething) {
    EXPECT_EQ(size_text(999), "999 bytes");
    EXPECT_EQ(size_text(40'123), "40 kB");
    EXPECT_EQ(size_text(12'345'678), "12.3 MB");
}

}  // namespace
}  // namespace holdfast::app
