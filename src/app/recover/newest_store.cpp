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
#include "ledger/history/block_records.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/state/store_layout.h"
#include "node/shared/sync_block.h"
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

std::optional<Height> head_of_damaged(const env::StateView& copy) {
    const auto head = copy.get(env::Column::meta, view_of(ledger::keys::head));
    return head.and_then(ledger::decode_head).transform([](const auto& one) { return one.height; });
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
            return storage::has_content(store_folder(data_))
                       ? storage::set_aside(store_folder(data_))
                       : Status();
        }
        const auto store = TRY(open_own());
        const ledger::LedgerView reader = ledger::reader_at_head(*store);
        if (reader.genesis() != chain::genesis_hash(genesis_))
            return fail(ledger::errc::wrong_genesis, store_folder(data_).string());
        had_store_ = reader.head() > reader.first() || storage::has_content(journal_folder(data_));
        certified_ = reader.certified();
        print_out("This member's store reaches block {}. Its journal may have later ones.\n",
                  reader.head());
        return {};
    }

    Status look_at_discarded_store(const fs::path& folder) {
        const auto store =
            storage::open_rocks_store(folder, {.read_only = true, .check_tables = true});
        if (!store) {
            damaged_.push_back(folder);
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
        if (!restored && restored.error().code == errc::no_backup && !is_required && had_store_) {
            print_out("No backup is used: {}\n", restored.error().detail);
            return {};
        }
        if (!restored) return std::unexpected(restored.error());
        if (restored->manifest.genesis != chain::genesis_hash(genesis_))
            return fail(errc::init_other_ledger, from.place + " has the backup of another ledger");
        for (const Error& error : restored->skipped)
            print_out("A part of the backup is not used: {}\n", describe(error));
        if (!restored->note.empty()) print_out("The backup may lack blocks: {}\n", restored->note);
        has_damaged_copy_ = has_damaged_copy_ || restored->early_end;
        if (restored->early_end)
            print_out("The backup may have had later blocks: {}\n", describe(*restored->early_end));
        auto store = TRY(storage::open_rocks_store(store_folder(draft_), {.read_only = true}));
        const bool is_better = TRY(is_newer("The backup", *store));
        store.reset();
        return is_better ? use_draft("the backup") : Status();
    }

    Status make_sure_of_store() {
        if (has_store_) return {};
        clear_draft();
        TRY(create_store(draft_, genesis_, options_.state));
        return use_draft("an empty store");
    }

    /// Damage to the state leaves the blocks readable, and the blocks give the state again.
    Status look_at_damaged_stores() {
        for (bool is_longer = !damaged_.empty(); std::exchange(is_longer, false);)
            for (const fs::path& folder : damaged_)
                if (const auto copy = storage::open_damaged_store(folder))
                    is_longer = TRY(take_blocks_from(folder, **copy)) || is_longer;
        const auto store = TRY(open_own());
        const ledger::LedgerView own = ledger::reader_at_head(*store);
        for (const fs::path& folder : damaged_) {
            const auto copy = storage::open_damaged_store(folder);
            const auto head = copy ? head_of_damaged(**copy) : std::nullopt;
            if (head && *head <= own.head()) continue;
            has_damaged_copy_ = true;
            print_out("{} is damaged, and {}.\n", folder.string(),
                      head ? fmt::format("reaches block {}. Block {} cannot be read there", *head,
                                         own.head().next())
                           : "its newest block is unknown");
        }
        return {};
    }

    [[nodiscard]] bool has_damaged_copy() const { return has_damaged_copy_; }
    /// In the member's own store, before any other was chosen; null: it has none.
    [[nodiscard]] std::optional<Height> certified() const { return certified_; }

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
        if (ledger::recoveries_reached(copy) < reached) return false;
        if (ledger::recoveries_reached(copy) > reached) {
            TRY(show_dropped_blocks(data_, genesis_, *store, ledger::recoveries(copy)));
            return true;
        }
        // With proof of work, blocks that are not final may differ.
        const Height common = std::min(own.finalized(), theirs.finalized());
        const auto here = own.block_hash(common), there = theirs.block_hash(common);
        if (!here || !there || here == there) return theirs.finalized() > own.finalized();
        if (options_.accept_loss) return false;
        return fail(errc::recovery_drops_blocks,
                    fmt::format("{} has another block {} than this member's store", name, common),
                    "one of the two is wrong: `holdfast verify` checks each. Move the wrong store "
                    "out of the data folder, or add --accept-loss to use this member's store");
    }

    /// Executes the blocks that follow the store's, until one cannot be read. Returns whether there
    /// was any.
    Result<bool> take_blocks_from(const fs::path& folder, const env::StateView& copy) {
        const auto store = TRY(storage::open_rocks_store(store_folder(data_), {}));
        const Hash32 genesis = chain::genesis_hash(genesis_);
        if (!genesis_.traits().members_vote ||
            ledger::newest_instance(copy, genesis) != ledger::newest_instance(*store, genesis))
            return false;
        auto ledger = TRY(ledger::Ledger::open(*store, genesis_));
        ledger->keep_past(config_.store.old_states);
        const Height before = ledger->head();
        const ledger::LedgerView theirs = ledger::reader_at_head(copy);
        while (const auto block = node::read_sync_block(theirs, ledger->head().next())) {
            if (!node::execute_sync_block(*ledger, *block)) break;
            if (block->certificate)
                std::ignore = node::keep_certificate(*store, genesis_, *block->certificate);
            if (!ledger->is_at_turn()) continue;
            ledger = TRY(ledger::Ledger::open(*store, genesis_));
            ledger->keep_past(config_.store.old_states);
        }
        store->flush();
        if (ledger->head() == before) return false;
        print_out("{} is damaged, but has given the blocks up to {}.\n", folder.string(),
                  ledger->head());
        return true;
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
        print_out("This member continues with {}, and gets any later blocks from the others.\n",
                  name);
        return {};
    }

    const Config& config_;
    const chain::Genesis& genesis_;
    const RecoverOptions& options_;
    fs::path data_;
    fs::path scratch_, draft_;  ///< a node's folder as a restore writes it, and its data folder
    bool has_store_ = false, has_damaged_copy_ = false;
    /// If the member has lost its data, a place without backups is more likely not mounted.
    bool had_store_ = false;
    std::optional<Height> certified_;
    std::vector<fs::path> damaged_;
};

Status look_at_backups(StoreChoice& choice, const Config& config, const chain::Genesis& genesis,
                       const RecoverOptions& options) {
    const NodeKeys keys = TRY(read_keys(config, genesis));
    auto identities = TRY(read_identities(options.identities));
    BackupChoice from{.place = {},
                      .identities = std::move(identities),
                      .own_key = crypto::NodeKey(keys.transport).public_key()};
    for (const std::string& place : options.backups) {
        from.place = place;
        TRY(choice.look_at_backup(from, true));
    }
    from.place = config.backup_place();
    if (from.place.empty() || options.without_backup) return {};
    Status read = choice.look_at_backup(from, false);
    if (!read && read.error().code != errc::recovery_drops_blocks)
        read.error().detail += ". To continue without this backup, add --without-backup";
    return read;
}

}  // namespace

Result<StoreFindings> use_newest_store(const Config& config, const chain::Genesis& genesis,
                                       const RecoverOptions& options,
                                       std::optional<Height> enough) {
    const fs::path store = store_folder(config.path(config.data));
    TRY(storage::finish_move(store));
    StoreChoice choice(config, genesis, options);
    TRY(choice.look_at_own_store());
    if (enough && choice.certified() >= enough) return StoreFindings{};
    for (const fs::path& folder : discarded_copies_of(store))
        TRY(choice.look_at_discarded_store(folder));
    TRY(look_at_backups(choice, config, genesis, options));
    TRY(choice.make_sure_of_store());
    TRY(choice.look_at_damaged_stores());
    return StoreFindings{.has_damaged_copy = choice.has_damaged_copy()};
}

Result<bool> show_dropped_blocks(const fs::path& data, const chain::Genesis& genesis,
                                 const env::StateView& store, const chain::Recoveries& all) {
    TRY(ledger::check_way(ledger::reader_at_head(store), all));
    const size_t known = ledger::recoveries(store).size();
    if (known >= all.size()) return false;
    print_out("The operators have already approved that the ledger continues after block {}.\n",
              all[known].height);
    const LocalCopies copies = TRY(read_local_copies(data, store, genesis));
    const std::string lacking = what_is_dropped(all[known], store, genesis, copies);
    if (!lacking.empty())
        print_out(
            "{}. Those transactions must be sent again. This member's store and journal are kept "
            "as *.discarded-N.\n",
            lacking);
    return !lacking.empty();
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
