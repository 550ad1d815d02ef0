// A starting node replaces its damaged store, or refuses and changes nothing.
#include "app/setup/repair_store.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "app/config/store_notes.h"
#include "app/config/testing/test_folder.h"
#include "app/node/replaced_store.h"
#include "app/setup/replace_store.h"
#include "ledger/ledger_view.h"
#include "storage/damage_marker.h"
#include "storage/files.h"
#include "storage/placed_folder.h"
#include "storage/rocks_store.h"

namespace holdfast::app::repair_store_test {
namespace {

namespace fs = std::filesystem;

/// Node 1 has voted once, and has written its notes.
class RepairStore : public testing::Test {
  protected:
    void create(size_t nodes = 3, const std::string& engine = "raft", bool has_voted = true) {
        ASSERT_TRUE(init_ledger({.out = folder / "ledger",
                                 .nodes = nodes,
                                 .engine = engine,
                                 .dev = true,
                                 .alloc = {}}));
        config = read_config(folder / "ledger/node1/config.toml").value();
        genesis = read_genesis(config.path(config.genesis)).value();
        data = config.path(config.data);
        store = store_folder(data);
        notes = notes_of(*storage::open_rocks_store(store, {}).value());
        if (has_voted) vote(1);
        ASSERT_TRUE(write_store_notes(data, notes));
    }
    void vote(uint64_t token) {
        const auto device = storage::open_journal_folder(journal_folder(data)).value();
        journal::Journal journal(*device);
        const auto opened = journal.open({.genesis = notes.genesis, .node = NodeId(1)}, 1).value();
        journal.append_group({{.token = consensus::Token(token), .record = make_buffer(Bytes{1})}});
        notes.journal = {.incarnation = opened.incarnation, .last = consensus::Token(token)};
    }
    /// Opening the store then marks it, as the start of a node does.
    void damage() {
        ASSERT_TRUE(storage::write_file(store / "FLUSHED", view_of("rot"), 0600));
        ASSERT_EQ(storage::open_rocks_store(store, {}).error().code, storage::errc::damaged);
    }
    Status repair() { return repair_store(config, Logger{}); }
    [[nodiscard]] size_t old_stores() const {
        return storage::damaged_stores_set_aside(store).size();
    }
    void expect_repaired(size_t old = 1) {
        const Status done = repair();
        ASSERT_TRUE(done) << describe(done.error());
        EXPECT_EQ(old_stores(), old);
        EXPECT_TRUE(has_sound_store(data).value());
        EXPECT_FALSE(storage::is_marked_damaged(store));
        EXPECT_FALSE(fs::exists(data / "journal.discarded-1"));
        EXPECT_FALSE(fs::exists(storage::draft_of(store, "repairing")));
    }
    void expect_refused(std::string_view why) {
        const size_t before = old_stores();
        for (int start = 0; start < 2; ++start) {
            const Status done = repair();
            ASSERT_FALSE(done);
            EXPECT_EQ(done.error().code, storage::errc::damaged);
            EXPECT_TRUE(done.error().detail.contains(why)) << done.error().detail;
            EXPECT_FALSE(done.error().repair.empty());
        }
        EXPECT_EQ(old_stores(), before);
        EXPECT_TRUE(storage::is_marked_damaged(store));
        EXPECT_FALSE(fs::exists(data / "journal.discarded-1"));
    }
    std::optional<node::Problem> problem(bool has_caught_up) {
        const auto opened = storage::open_rocks_store(store, {}).value();
        return replaced_store_problem(config, genesis, ledger::reader_at_head(*opened),
                                      has_caught_up, Height{});
    }

    TestFolder folder;
    Config config;
    chain::Genesis genesis;
    fs::path data, store;
    StoreNotes notes;
};

TEST_F(RepairStore, SetsTheStoreAsideAndCarriesItsNotesOver) {
    create();
    damage();
    expect_repaired();
    EXPECT_EQ(notes_of(*storage::open_rocks_store(store, {}).value()).journal.last,
              notes.journal.last);
    expect_repaired();
}

TEST_F(RepairStore, WorksInAFolderThatIsALink) {
    create();
    fs::rename(store, folder / "disk");
    fs::create_directory_symlink(folder / "disk", store);
    damage();
    expect_repaired();
    EXPECT_TRUE(fs::exists(folder / "disk/store.discarded-1/CURRENT"));
}

TEST_F(RepairStore, KeepsTheEmptyJournalOfANodeThatNeverVoted) {
    create(3, "raft", false);
    damage();
    expect_repaired();
}

TEST_F(RepairStore, ContinuesAfterACrashThatLeftNoStore) {
    create();
    damage();
    fs::create_directories(store_folder(storage::draft_of(store, "repairing")));
    ASSERT_TRUE(storage::set_aside(store));
    expect_repaired();
}

TEST_F(RepairStore, LeavesAMissingStoreAlone) {
    create();
    fs::remove_all(store);
    EXPECT_TRUE(repair());
    EXPECT_FALSE(fs::exists(store));
}

TEST_F(RepairStore, KeepsAStoreWithRightChecksumsOnlyOnce) {
    create();
    ASSERT_TRUE(storage::mark_damaged(store, "one bad read"));
    expect_repaired(0);
    ASSERT_TRUE(storage::mark_damaged(store, "another one"));
    expect_repaired(1);
}

TEST_F(RepairStore, RefusesASecondTimeWithinADay) {
    create();
    damage();
    expect_repaired();
    damage();
    expect_refused("within the last day");
    fs::last_write_time(data / store_replaced_name,
                        fs::file_time_type::clock::now() - std::chrono::hours(25));
    expect_repaired(2);
}

TEST_F(RepairStore, RefusesAtTheOnlyMember) {
    create(1);
    damage();
    expect_refused("the only member");
}

TEST_F(RepairStore, RefusesAtAMiner) {
    create(3, "pow");
    damage();
    expect_refused("proof of work");
}

TEST_F(RepairStore, RefusesWithoutNotes) {
    create();
    fs::remove(data / "store-notes");
    damage();
    expect_refused("store-notes is missing");
}

TEST_F(RepairStore, RefusesWithoutAJournal) {
    create();
    fs::remove_all(journal_folder(data));
    damage();
    expect_refused("its journal was missing");
}

TEST_F(RepairStore, RefusesWithAnOldCopyOfTheJournal) {
    create();
    notes.journal.last = consensus::Token(2);
    ASSERT_TRUE(write_store_notes(data, notes));
    damage();
    expect_refused("its journal was out of date");
}

TEST_F(RepairStore, RefusesWithACopyOfTheJournalFromBeforeItsFirstVote) {
    create(3, "raft", false);
    notes.journal = {.incarnation = 7, .last = consensus::Token(2)};
    ASSERT_TRUE(write_store_notes(data, notes));
    damage();
    expect_refused("its journal had no votes");
}

TEST_F(RepairStore, RefusesIfASecondStoreDoesNotFit) {
    create();
    damage();
    config.store.write_buffer_bytes = uint64_t{1} << 50;
    expect_refused("a second store needs");
}

TEST_F(RepairStore, IsAProblemUntilTheOldStoreIsDeleted) {
    create();
    EXPECT_FALSE(problem(true));
    damage();
    expect_repaired();
    EXPECT_EQ(problem(false).value().kind, node::ProblemKind::store_incomplete);
    EXPECT_EQ(problem(true).value().kind, node::ProblemKind::store_replaced);
    EXPECT_EQ(problem(true).value().details,
              "the old store is store.discarded-1 in the data folder");
    ASSERT_TRUE(
        storage::write_file(data / store_replaced_name, view_of(to_hex0x(Hash32{}.view())), 0644));
    EXPECT_TRUE(problem(true).value().details.contains("the ledger has recovered since"));
    fs::remove_all(data / "store.discarded-1");
    EXPECT_FALSE(problem(true));
}

}  // namespace
}  // namespace holdfast::app::repair_store_test
