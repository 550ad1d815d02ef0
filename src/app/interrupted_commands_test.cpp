// Commands that create or repair a node's folder, interrupted at every step. No node gets a vote
// that it has lost the record of, no data is lost, and the command can be given again.
#include <CLI/CLI.hpp>

#include "app/backup/backup_origin.h"
#include "app/client/recovery_file.h"
#include "app/commands/commands.h"
#include "app/setup/founder.h"
#include "app/setup/init_refound.h"
#include "app/testing/stopped_nodes.h"

namespace holdfast::app::test::commands {
namespace {

using InterruptedCommands = StoppedNodes;

Result<ExitCode> run_command(std::vector<std::string> command_line) {
    CLI::App program;
    Run chosen;
    add_restore_command(program, chosen);
    add_recover_command(program, chosen);
    std::ranges::reverse(command_line);
    program.parse(std::move(command_line));
    return chosen();
}

TEST_F(InterruptedCommands, ALedgerWithItsGenesisIsComplete) {
    InitOptions options = ledger_of(2);
    options.state = outside.path() / "state.json";  // imported once, and copied for each node
    std::ofstream(options.state)
        << R"({"alloc": {"0x00000000000000000000000000000000000000aa": {"balance": "5"}}})";
    const Interruptions run(root, [&] { ASSERT_DONE(init_ledger(options)); });
    const auto check = [&](const Leftover& left) {
        if (!left.has("ledger/genesis.json")) {
            EXPECT_EQ(left.promises, 0U);
            return;
        }
        for (const uint64_t id : {1U, 2U}) {
            expect_sound(config(id), Height(0));
            ASSERT_DONE(read_keys(config(id), genesis()));
            ASSERT_DONE(read_account_key(config(id).key_source(config(id).report_key)));
        }
    };
    run.each(check, inner_paths);
}

TEST_F(InterruptedCommands, ANewMemberWithItsSettingsIsComplete) {
    ASSERT_DONE(init_ledger(ledger_of(1)));
    const fs::path place = outside.path() / "place";
    fs::create_directory(place);
    const Interruptions run(place, [&] {
        ASSERT_DONE(
            init_join({.out = place / "new", .genesis = root / "ledger/genesis.json", .id = 2}));
    });
    const auto check = [&](const Leftover& left) {
        const auto settings = read_config(place / "new/config.toml");
        ASSERT_EQ(settings.has_value(), left.promises == 1 || left.has("new/config.toml"));
        if (!settings) return;
        expect_sound(*settings, Height(0));
        ASSERT_DONE(read_keys(*settings, genesis()));
    };
    run.each(check, inner_paths);
}

// Other founders may have the file, so its keys must not change.
TEST_F(InterruptedCommands, AFounderIsCompletedByTheSameCommand) {
    const FounderOptions options{.out = root / "node", .id = 1, .host = "node.example"};
    const Interruptions run(root, [&] { ASSERT_DONE(init_founder(options)); });
    const auto check = [&](const Leftover& left) {
        EXPECT_TRUE(left.promises == 0 || left.has("node/config.toml"));
        const auto sent = read_founders({root / "node/member1.json"});
        EXPECT_EQ(sent.has_value(), left.promises == 1 || left.has("node/member1.json"));
        const auto again = init_founder(options);
        ASSERT_TRUE(again) << describe(again.error());
        EXPECT_TRUE(!sent || sent->front() == again->member);
    };
    run.each(check, inner_paths);
}

TEST_F(InterruptedCommands, AFoundingIsCompleteOrIsCompletedByTheSameCommand) {
    ASSERT_DONE(init_ledger(ledger_of(1)));
    fs::remove_all(data());
    const Interruptions run(root, [&] { ASSERT_DONE(init_found(config())); });
    const auto check = [&](const Leftover& left) {
        if (left.promises == 0) {
            const auto again = init_found(config());
            EXPECT_TRUE(again || again.error().code == errc::init_exists)
                << describe(again.error());
        }
        expect_sound(config(), Height(0));
        EXPECT_TRUE(has_vote());
    };
    run.each(check, inner_paths);
}

/// With true, store and journal are links to another disk, and only that is interrupted.
class InterruptedOnDisks : public StoppedNodes, public ::testing::WithParamInterface<bool> {
  protected:
    void place_folders() const {
        if (!GetParam()) return;
        fs::create_directory(watched);
        for (const fs::path& folder : {store_folder(data()), journal_folder(data())}) {
            fs::rename(folder, watched / folder.filename());
            fs::create_directory_symlink(watched / folder.filename(), folder);
        }
    }
    void TearDown() override {
        for (const fs::path& folder : {store_folder(data()), journal_folder(data())})
            EXPECT_EQ(fs::is_symlink(folder), GetParam());
    }
    void lose(const fs::path& folder) const {
        fs::remove_all(fs::canonical(folder));
        if (GetParam()) fs::create_directory(watched / folder.filename());
    }

    const fs::path watched = GetParam() ? outside.path() / "disk" : root;
};
INSTANTIATE_TEST_SUITE_P(InterruptedOn, InterruptedOnDisks, ::testing::Bool());

class InterruptedRepairs : public InterruptedOnDisks {
  protected:
    void SetUp() override {
        ASSERT_DONE(init_ledger(ledger_of(1)));
        grow(2);
        auto origin = origin_of(config()).value();
        ASSERT_DONE(write_backup(backup, origin, [](uint64_t) {}));
        origin = {};
        grow(3);
        place_folders();
    }
    /// The blocks of this node may be the only copy.
    void expect_old_store() {
        EXPECT_TRUE(head_in(store_folder(data())) == Height(5) ||
                    head_in(data() / (GetParam() ? "store" : ".") / "store.discarded-1") ==
                        Height(5));
    }
    /// A journal that is to be discarded never votes next to the new store.
    void expect_no_vote_without_old_data() {
        if (!has_vote() || !head_in(store_folder(data()))) return;
        EXPECT_EQ(head_in(store_folder(data())), Height(5));
        EXPECT_EQ(journal().last, consensus::Token(5));
    }
    void rejoin_again(const Leftover& left, Discard discard) {
        if (left.promises > 0) return;
        const auto again = init_rejoin(config(), discard);
        EXPECT_TRUE(again || again.error().code == journal::errc::exists)
            << describe(again.error());
    }

    const fs::path backup = outside.path() / "backup";
};
INSTANTIATE_TEST_SUITE_P(InterruptedOn, InterruptedRepairs, ::testing::Bool());

TEST_P(InterruptedRepairs, ARestoreKeepsTheOldStoreAndTheJournal) {
    const auto restore = [&] {
        ASSERT_DONE(run_command({"restore", backup, "--config", config_file()}));
    };
    const Interruptions run(watched, restore);
    const auto check = [&](const Leftover& left) {
        expect_old_store();
        if (left.promises == 0) restore();
        expect_sound(config(), Height(2));
        EXPECT_TRUE(has_vote());
        EXPECT_EQ(journal().last, consensus::Token(5));
    };
    run.each(check, inner_paths);
}

TEST_P(InterruptedRepairs, ALostJournalNeverComesBackWithAVote) {
    lose(journal_folder(data()));
    const Interruptions run(watched, [&] { ASSERT_DONE(init_rejoin(config(), Discard::nothing)); });
    const auto check = [&](const Leftover& left) {
        EXPECT_FALSE(has_vote());
        rejoin_again(left, Discard::nothing);
        expect_sound(config(), Height(5));
        EXPECT_FALSE(has_vote());
    };
    run.each(check, inner_paths);
}

TEST_P(InterruptedRepairs, ALostStoreIsCreatedByTheSameCommand) {
    lose(store_folder(data()));
    const Interruptions run(watched, [&] { ASSERT_DONE(init_rejoin(config(), Discard::nothing)); });
    const auto check = [&](const Leftover& left) {
        rejoin_again(left, Discard::nothing);
        expect_sound(config(), Height(0));
        EXPECT_TRUE(has_vote());
        EXPECT_EQ(journal().last, consensus::Token(5));
    };
    run.each(check, inner_paths);
}

TEST_P(InterruptedRepairs, DiscardedDataIsKeptEachTime) {
    const Interruptions run(watched,
                            [&] { ASSERT_DONE(init_rejoin(config(), Discard::everything)); });
    const auto check = [&](const Leftover& left) {
        expect_no_vote_without_old_data();
        rejoin_again(left, Discard::everything);
        expect_old_store();
        expect_sound(config(), Height(0));
        EXPECT_FALSE(has_vote());
    };
    run.each(check, inner_paths);
}

/// It also writes files next to the settings, so all of the ledger's folder is interrupted.
using InterruptedRestart = InterruptedRepairs;
INSTANTIATE_TEST_SUITE_P(InterruptedOn, InterruptedRestart, ::testing::Values(false));

TEST_P(InterruptedRestart, FromABackupCanBeCompleted) {
    lose(journal_folder(data()));
    const Hash32 before = instance_of(data(), genesis());
    const Interruptions run(watched, [&] { ASSERT_DONE(refound(config(), {})); });
    const auto check = [&](const Leftover& left) {
        const Hash32 instance = instance_of(data(), genesis());
        EXPECT_TRUE(instance != before || (left.promises == 0 && !has_vote()));
        if (left.promises == 0 && !refound(config(), {})) {
            // The plan says that this member has used it. The error tells the operator to do this.
            EXPECT_EQ(instance, before);
            fs::remove(root / "ledger" / restart_file_name);
            ASSERT_DONE(refound(config(), {}));
        }
        // As each start of the node does.
        ASSERT_DONE(finish_recovery(data(), instance_of(data(), genesis())));
        expect_sound(config(), Height(5));
        EXPECT_NE(instance_of(data(), genesis()), before);
        EXPECT_TRUE(has_vote());
    };
    run.each(check, inner_paths);
}

TEST_F(InterruptedCommands, ARecoveryThatIsRepeatedWithoutTheStoreKeepsTheJournal) {
    ASSERT_DONE(init_ledger(ledger_of(1)));
    fs::remove_all(journal_folder(data()));
    const auto file = refound(config(), {}).value().file;
    grow(1);
    fs::rename(store_folder(data()), outside.path() / "unmounted");
    fs::create_directory(store_folder(data()));
    EXPECT_FALSE(apply_recovery(config(), read_recovery_file(file).value().recovery,
                                journal::JoinMode::newborn));
    fs::remove_all(store_folder(data()));
    fs::rename(outside.path() / "unmounted", store_folder(data()));
    ASSERT_DONE(finish_recovery(data(), instance_of(data(), genesis())));
    EXPECT_EQ(journal().last, consensus::Token(1));
}

TEST_P(InterruptedOnDisks, StoreAndJournalFollowARecoveryTogether) {
    ASSERT_DONE(init_ledger(ledger_of(3)));
    place_folders();
    const std::string plan = outside.path() / "recovery.json";
    ASSERT_DONE(run_command({"recover", "plan", "--lost", "2,3", "--though-they-answer", "--out",
                             plan, "--config", config_file()}));
    for (const uint64_t id : {1U, 2U})
        ASSERT_DONE(run_command(
            {"recover", "approve", plan, "--key", config(id).key_source(config(id).report_key)}));
    const Hash32 planned = read_recovery_file(plan).value().decision().name();
    const auto apply = [&] {
        ASSERT_DONE(run_command({"recover", "apply", plan, "--config", config_file()}));
    };
    const Interruptions run(GetParam() ? watched : data(), apply);
    const auto check = [&](const Leftover& left) {
        const Hash32 instance = instance_of(data(), genesis());
        EXPECT_TRUE(instance == planned || left.promises == 0);
        ASSERT_DONE(finish_recovery(data(), instance));
        EXPECT_TRUE(has_vote()) << journal().note;
        if (instance != planned) apply();
        EXPECT_EQ(instance_of(data(), genesis()), planned);
        EXPECT_TRUE(has_vote()) << journal().note;
    };
    run.each(check, inner_paths);
}

}  // namespace
}  // namespace holdfast::app::test::commands
