// The copies of a ledger that a recovery or a restart could discard: a stopped member's store and
// journal, those that earlier commands set aside, and observers. Each is compared with the plan
// before the plan replaces it. Nothing here changes a copy.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "app/client/recovery_file.h"
#include "app/config/config.h"
#include "ledger/ledger_view.h"

namespace holdfast::app {

namespace errc {
/// A copy on this machine has transactions that the plan lacks, or cannot be compared with it.
inline constexpr Errc recovery_drops_blocks{"recovery.drops_blocks"};
inline constexpr Errc recovery_observer_unknown{"recovery.observer_unknown"};
inline constexpr Errc recovery_observer_ahead{"recovery.observer_ahead"};
}  // namespace errc

/// What storage::set_aside has left of `folder`: next to it or, if it is a link or a mount point,
/// in it.
std::vector<std::filesystem::path> discarded_copies_of(const std::filesystem::path& folder);

struct JournalCopy {
    std::filesystem::path folder;
    NodeId member;
    consensus::JournalRecords records;
    bool is_damaged = false;  ///< later records are missing
};

/// Reads the journal of any member of this instance. Warns on standard error if it is damaged.
/// Errors: journal::errc::missing, journal::errc::wrong_genesis, those of storage.
Result<JournalCopy> read_journal(const std::filesystem::path& folder, const Hash32& instance);

/// What a stopped member has in addition to its store.
struct LocalCopies {
    std::vector<JournalCopy> journals;          ///< of the store's instance
    std::vector<std::filesystem::path> stores;  ///< that were set aside
    std::vector<std::string> not_comparable;    ///< the other journals, each with the reason
    /// The same for those of the instance before, if no block has followed the store's last plan.
    /// That plan may have been abandoned, because it lacked their blocks.
    std::vector<std::string> before_last_plan = {};

    [[nodiscard]] std::vector<consensus::JournalRecords> records() const;
    /// For RecoveryFile::journals.
    [[nodiscard]] std::vector<std::string> journal_hashes() const;
};

/// Reads the copies in `data`, whose store is `store`, and the journals that the operator has
/// named. Errors: those of `read_journal`, for a named journal.
Result<LocalCopies> read_local_copies(const std::filesystem::path& data,
                                      const env::StateView& store, const chain::Genesis& genesis,
                                      const std::vector<std::string>& named_journals = {});

/// Refuses a plan that lacks a transaction of `store` or of a copy. Blocks without transactions do
/// not count, since each journal can end with proposals that were never decided. A store that the
/// plan does not continue is left to other checks. Errors: errc::recovery_drops_blocks.
Status check_nothing_dropped(const RecoveryFile& plan, const env::StateView& store,
                             const chain::Genesis& genesis, const LocalCopies& copies);

/// For a plan that is approved already: says which transactions of the store or of a journal it
/// lacks. Empty: none.
std::string what_is_dropped(const chain::Recovery& plan, const env::StateView& store,
                            const chain::Genesis& genesis, const LocalCopies& copies);

/// The last block of a stopped member's store and journal together. Errors: those of
/// node::replay_journals and of `read_journal`.
Result<Height> last_block_with_journal(const Config& config);

/// The ledger has no API address of an observer, so the operator gives it.
struct ObserverOptions {
    std::vector<std::string> addresses;
    std::vector<uint64_t> without;  ///< ids of observers that are not asked
    bool without_all = false;       ///< for a drill, which must reach no real node
};

/// Asks the nodes at these addresses for their newest block, and returns their ids. Errors:
/// errc::recovery_observer_unknown, errc::recovery_observer_ahead.
Result<std::vector<uint64_t>> query_observers(const std::vector<std::string>& addresses,
                                              const chain::Recovery& plan,
                                              const chain::Genesis& genesis);
/// The same for a new plan. Each observer of the ledger must be among those nodes, or be left out
/// explicitly. `reader` is at the plan's last block. Standbys that were not asked are
/// named on standard error.
Status check_observers(const chain::Recovery& plan, const ledger::LedgerView& reader,
                       const chain::Genesis& genesis, const ObserverOptions& options);

}  // namespace holdfast::app
