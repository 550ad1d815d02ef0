// All executed blocks of one instance are final, so its stores differ only in their length. Each
// copy is still compared with the store, because a damaged or wrong one would break that rule.
#include "app/recover/newest_store.h"

#include "app/backup/part_cipher.h"
#include "app/backup/restore_backup.h"
#include "app/backup/vault.h"
#include "app/client/bootstrap.h"
#include "app/config/data_folder.h"
#include "app/config/first_store.h"
#include "app/config/node_keys.h"
#include "app/config/print.h"
#include "app/config/store_notes.h"
#include "app/setup/other_copies.h"
#include "app/setup/replace_store.h"
#include "ledger/recovery/recoveries.h"
#include "storage/files.h"
#include "storage/placed_folder.h"
#include "storage/rocks_store.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

Status copy_store(const fs::path& from, const fs::path& to) {
    TRY(make_folder(to));
    TRY(storage::copy_store_files(from, to));
    return storage::sync_tree(to);
}

/// Chooses among the copies, one at a time.
class StoreChoice {
  public:
    StoreChoice(const Config& config, const chain::Genesis& genesis, const RecoverOptions& options)
        : config_(config),
          genesis_(genesis),
          options_(options),
          data_(config.path(config.data)),
          scratch_(storage::draft_of(store_folder(data_), "recovering")),
          draft_(scratch_ / "data") {}
    StoreChoice(const StoreChoice&) = delete;
    StoreChoice& operator=(const StoreChoice&) = delete;
    ~StoreChoice() { clear_draft(); }

    Status look_at_own_store() {
        has_store_ = TRY(has_sound_store(data_));
        if (!has_store_) {
            print_out("This member's store is missing or damaged.\n");
            return {};
        }
        const auto store = TRY(open_own());
        const ledger::LedgerView reader = ledger::reader_at_head(*store);
        if (reader.genesis() != chain::genesis_hash(genesis_))
            return fail(ledger::errc::wrong_genesis, store_folder(data_).string());
        print_out("This member's store reaches block {}. Its journal may have later ones.\n",
                  reader.head());
        return {};
    }

    Status look_at_discarded_store(const fs::path& folder) {
        const auto store =
            storage::open_rocks_store(folder, {.read_only = true, .check_tables = true});
        if (!store) {
            print_out("{} cannot be read: {}\n", folder.string(), describe(store.error()));
            return {};
        }
        if (!TRY(is_newer(folder.string(), **store))) return {};
        clear_draft();
        TRY(copy_store(folder, store_folder(draft_)));
        return use_draft(folder.string());
    }

    Status look_at_backup(const BackupChoice& from, bool is_required) {
        print_out("Reading the backup in {}.\n", from.place);
        clear_draft();
        const auto restored = restore_backup(from, scratch_, TailEnd::executed);
        if (!restored && restored.error().code == errc::no_backup && !is_required) {
            print_out("There is no backup yet.\n");
            return {};
        }
        if (!restored) return std::unexpected(restored.error());
        if (restored->manifest.genesis != chain::genesis_hash(genesis_))
            return fail(errc::init_other_ledger, from.place + " has the backup of another ledger");
        for (const Error& error : restored->skipped)
            print_out("A part of the backup is not used: {}\n", describe(error));
        if (!restored->note.empty()) print_out("The backup may lack blocks: {}\n", restored->note);
        if (restored->early_end)
            print_out("The backup may have had later blocks: {}\n", describe(*restored->early_end));
        auto store = TRY(storage::open_rocks_store(store_folder(draft_), {.read_only = true}));
        const bool is_better = TRY(is_newer("The backup", *store));
        store.reset();
        return is_better ? use_draft("The backup") : Status();
    }

    Status make_sure_of_store() {
        if (has_store_) return {};
        clear_draft();
        TRY(create_store(draft_, genesis_, options_.state));
        return use_draft("An empty store");
    }

  private:
    [[nodiscard]] Result<std::unique_ptr<env::StateStore>> open_own() const {
        return storage::open_rocks_store(store_folder(data_), {.read_only = true});
    }

    void clear_draft() const {
        std::error_code ignored;
        fs::remove_all(scratch_, ignored);
    }

    /// The recoveries that this member knows, also if its store is lost.
    [[nodiscard]] Result<chain::Recoveries> known_recoveries() const {
        if (has_store_) return ledger::recoveries(*TRY(open_own()));
        const auto notes = TRY(read_store_notes(data_));
        const bool are_own = notes && notes->genesis == chain::genesis_hash(genesis_);
        return are_own ? notes->recoveries : chain::Recoveries{};
    }

    Result<bool> is_newer(const std::string& name, const env::StateView& copy) const {
        const ledger::LedgerView theirs = ledger::reader_at_head(copy);
        if (theirs.genesis() != chain::genesis_hash(genesis_)) return false;
        print_out("{} reaches block {}.\n", name, theirs.head());
        if (!ledger::check_way(theirs, TRY(known_recoveries()))) {
            print_out("It is not used, because an earlier recovery has discarded its blocks.\n");
            return false;
        }
        if (!has_store_) return true;
        const auto store = TRY(open_own());
        const ledger::LedgerView own = ledger::reader_at_head(*store);
        const size_t reached = ledger::recoveries_reached(*store);
        if (ledger::recoveries_reached(copy) != reached)
            return ledger::recoveries_reached(copy) > reached;
        const Height common = std::min(own.head(), theirs.head());
        const auto here = own.block_hash(common), there = theirs.block_hash(common);
        if (!here || !there || here == there) return theirs.head() > own.head();
        if (options_.accept_loss) return false;
        return fail(errc::recovery_drops_blocks,
                    fmt::format("{} has another block {} than this member's store", name, common),
                    "one of the two is wrong: `holdfast verify` checks each. Move the wrong store "
                    "out of the data folder, or add --accept-loss to use this member's store");
    }

    // A store that forgot a recovery could start a second one in its place.
    Status use_draft(const std::string& name) {
        if (const auto known = TRY(known_recoveries()); !known.empty()) {
            const auto store = TRY(storage::open_rocks_store(store_folder(draft_), {}));
            TRY(node::apply_recovery(*store, genesis_,
                                     {.recoveries = known, .tail_from = {}, .tail = {}}));
        }
        auto replaced = replace_store(config_, genesis_, draft_, Discard::store, has_store_);
        // The journal is of a recovery that only the peers know. It is read where it is set aside.
        if (!replaced && replaced.error().code == journal::errc::wrong_genesis)
            replaced = replace_store(config_, genesis_, draft_, Discard::everything, has_store_);
        TRY(replaced);
        has_store_ = true;
        print_out("{} is this member's store now. {}.\n", name, replaced->journal);
        return {};
    }

    const Config& config_;
    const chain::Genesis& genesis_;
    const RecoverOptions& options_;
    fs::path data_;
    fs::path scratch_, draft_;  ///< a node's folder as a restore writes it, and its data folder
    bool has_store_ = false;
};

Status look_at_backups(StoreChoice& choice, const Config& config, const chain::Genesis& genesis,
                       const RecoverOptions& options) {
    const NodeKeys keys = TRY(read_keys(config, genesis));
    auto identities = TRY(read_identities(options.identities));
    BackupChoice from{.place = config.backup_place(),
                      .identities = std::move(identities),
                      .own_key = crypto::NodeKey(keys.transport).public_key()};
    for (const std::string& place : options.backups) {
        from.place = place;
        TRY(choice.look_at_backup(from, true));
    }
    if (!options.backups.empty() || from.place.empty() || options.without_backup) return {};
    Status read = choice.look_at_backup(from, false);
    if (!read && read.error().code != errc::recovery_drops_blocks)
        read.error().detail += ". To continue without this backup, add --without-backup";
    return read;
}

}  // namespace

Status use_newest_store(const Config& config, const chain::Genesis& genesis,
                        const RecoverOptions& options, bool reads_backups) {
    const fs::path store = store_folder(config.path(config.data));
    TRY(storage::finish_move(store));
    const std::vector<fs::path> discarded = discarded_copies_of(store);
    StoreChoice choice(config, genesis, options);
    TRY(choice.look_at_own_store());
    for (const fs::path& folder : discarded) TRY(choice.look_at_discarded_store(folder));
    if (reads_backups) TRY(look_at_backups(choice, config, genesis, options));
    return choice.make_sure_of_store();
}

Status keep_copy_of_store(const fs::path& data) {
    const fs::path store = store_folder(data), copy = storage::draft_of(store, "copy");
    std::error_code ignored;
    fs::remove_all(copy, ignored);
    TRY(copy_store(store, copy));
    TRY(storage::set_aside(store));
    return storage::put_in_place(copy, store);
}

}  // namespace holdfast::app
