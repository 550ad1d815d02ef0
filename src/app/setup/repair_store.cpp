// The draft's folder exists from the first change until the last. So after a crash, a missing store
// next to that folder is one that this node has set aside, and not a disk that is not mounted.
#include "app/setup/repair_store.h"

#include <algorithm>

#include <fmt/format.h>

#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "app/config/store_notes.h"
#include "app/setup/replace_store.h"
#include "ledger/ledger.h"
#include "storage/damage_marker.h"
#include "storage/disk_space.h"
#include "storage/files.h"
#include "storage/placed_folder.h"
#include "storage/rocks_store.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

/// Its time is when a marked store last passed the check of all its checksums.
constexpr std::string_view store_checked_name = "store-checked";
/// Damage that returns within this time comes from the machine, and a new store would not last.
constexpr std::chrono::hours repair_interval_min{24};

constexpr std::string_view by_rejoin =
    "check the disk, then fetch the state again: holdfast init --rejoin --config FILE";
constexpr std::string_view by_backup =
    "check the disk, keep a copy of the data folder, and restore a backup: holdfast restore BACKUP "
    "--config FILE";

/// A time in the future counts too, because the clock may have been set back.
bool was_written_recently(const fs::path& file) {
    std::error_code error;
    const auto written = fs::last_write_time(file, error);
    return !error &&
           std::chrono::abs(fs::file_time_type::clock::now() - written) < repair_interval_min;
}

class StoreRepair {
  public:
    StoreRepair(const Config& config, chain::Genesis genesis, fs::path draft, const Logger& logger)
        : config_(config),
          genesis_(std::move(genesis)),
          data_(config.path(config.data)),
          store_(store_folder(data_)),
          draft_(std::move(draft)),
          logger_(logger) {}

    Status run() {
        TRY(storage::finish_move(store_));
        const bool was_interrupted = storage::is_there(draft_) && !storage::has_content(store_);
        if (was_interrupted) return replace();
        remove_draft();
        if (!storage::is_marked_damaged(store_)) return {};
        damage_ = storage::marked_damage(store_);
        if (TRY(gets_another_chance())) return storage::unmark_damaged(store_);
        TRY(check_peers_can_fill_it());
        TRY(check_machine());
        const Status replaced = replace();
        if (!replaced && storage::has_content(store_)) remove_draft();
        return replaced;
    }

  private:
    [[nodiscard]] std::unexpected<Error> refuse(std::string_view why,
                                                std::string_view repair) const {
        return std::unexpected(
            Error{storage::errc::damaged,
                  fmt::format("store {}: {}. The node does not replace it by itself, because {}",
                              store_.string(), damage_, why),
                  repair});
    }

    /// One bad read, as from faulty memory, leaves the files intact. But RocksDB also finds damage
    /// that no checksum shows, so a store that fails again counts as damaged.
    Result<bool> gets_another_chance() {
        if (was_written_recently(data_ / store_checked_name)) return false;
        logger_.warn("app", "checking all of the store, because it was found damaged: {}", damage_);
        const auto opened =
            storage::open_rocks_store(store_, {.read_only = true, .check_tables = true});
        if (!opened && opened.error().code == storage::errc::damaged) return false;
        if (!opened) return std::unexpected(opened.error());
        TRY(storage::write_file(data_ / store_checked_name, {}, 0644));
        logger_.warn("app",
                     "all checksums are right, so the store stays: check the disk and the "
                     "memory of this machine");
        return true;
    }

    [[nodiscard]] Status check_peers_can_fill_it() const {
        if (genesis_.traits().is_private)
            return refuse("it belongs to a private ledger", by_rejoin);
        if (!genesis_.traits().members_vote)
            return refuse("with proof of work, no other node is known to have its blocks",
                          by_rejoin);
        const auto notes = TRY(read_store_notes(data_));
        if (!notes) return refuse("the file store-notes is missing or damaged", by_rejoin);
        const auto is_self = [this](const chain::Member& one) {
            return one.id.value == config_.id;
        };
        if (std::ranges::all_of(notes->members.members, is_self))
            return refuse("it is the only member, so no other member has the ledger", by_backup);
        const auto gave_it_up = [&](const chain::Recovery& one) {
            return std::ranges::any_of(one.lost, is_self);
        };
        if (!genesis_.has_stakes() && std::ranges::any_of(notes->recoveries, gave_it_up))
            return refuse("a recovery gave this member up, so it gets no blocks", by_backup);
        return {};
    }

    [[nodiscard]] Status check_machine() const {
        if (was_written_recently(data_ / store_replaced_name))
            return refuse("it has replaced its store within the last day",
                          "replace the disk or the memory of this machine, then fetch the state "
                          "again: holdfast init --rejoin --discard-store --config FILE");
        const uint64_t buffers = 2 * config_.store.write_buffer_bytes;
        const uint64_t needed = storage::store_bytes(store_, buffers) + buffers;
        // Only a trial shows a quota, but a trial that fails can fill the disk for a moment.
        const auto space = storage::disk_space_at(store_);
        if ((space && space->free_bytes < needed) || !storage::check_free_space(store_, needed))
            return refuse(fmt::format("a second store needs {} MB, and the disk has less space",
                                      needed / 1'000'000 + 1),
                          "free that space, and start the node again");
        return {};
    }

    Status replace() {
        std::error_code ignored;
        fs::remove_all(store_folder(draft_), ignored);
        const Status created = create_store(draft_, genesis_, {});
        if (!created && created.error().code == ledger::errc::no_import)
            return refuse("block 0 needs the accounts that genesis imports",
                          "give the file that the ledger started with: holdfast init --rejoin "
                          "--state STATE --config FILE");
        TRY(created);
        const auto replaced = replace_only_store(config_, genesis_, draft_);
        if (!replaced && replaced.error().code == errc::journal_cannot_stay)
            return refuse(replaced.error().detail, by_rejoin);
        const Hash32 instance = TRY(replaced);
        TRY(storage::write_file(data_ / store_replaced_name, view_of(to_hex0x(instance.view())),
                                0644));
        fs::remove(data_ / store_checked_name, ignored);
        remove_draft();
        logger_.warn("app",
                     "the damaged store is set aside, and the journal stays. The node fetches the "
                     "ledger again");
        return {};
    }

    void remove_draft() const {
        std::error_code ignored;
        fs::remove_all(draft_, ignored);
    }

    const Config& config_;
    const chain::Genesis genesis_;
    const fs::path data_, store_, draft_;
    const Logger& logger_;
    std::string damage_ = "it was set aside";
};

}  // namespace

Status repair_store(const Config& config, const Logger& logger) {
    const fs::path data = config.path(config.data), store = store_folder(data);
    const fs::path draft = storage::draft_of(store, "repairing");
    if (!storage::is_marked_damaged(store) && !storage::is_there(draft)) return {};
    auto genesis = TRY(read_genesis(config.path(config.genesis)));
    TRY(check_data(config, genesis));
    const auto lock = TRY(storage::FolderLock::take(data));
    return StoreRepair(config, std::move(genesis), draft, logger).run();
}

}  // namespace holdfast::app
