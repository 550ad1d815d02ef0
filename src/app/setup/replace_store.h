// Gives a stopped node another store, for `init --rejoin`, `restore` and a node's own repair. An
// intact journal stays: a member without its journal cannot vote until a quorum of others has
// answered, so a few such members stop the ledger. Nothing is deleted.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "app/setup/init.h"

namespace holdfast::app {

namespace errc {
/// Its detail is a clause, such as "its journal was damaged". No operator sees this name.
inline constexpr Errc journal_cannot_stay{"journal.cannot_stay"};
}  // namespace errc

/// Whether the data folder has a store with a ledger, and every byte matches its checksum. Errors:
/// those of storage::open_rocks_store that do not prove damage, such as errc::cannot_read.
Result<bool> has_sound_store(const std::filesystem::path& data);

struct ReplacedStore {
    std::optional<Height> old_head;  ///< null: the old store was missing or damaged
    std::string journal;             ///< what happened to the journal, as a sentence
};
/// Moves the store of the data folder `draft` into the node's, which the caller has locked. With
/// Discard::everything, the journal is set aside too. Errors: journal::errc::wrong_node,
/// wrong_genesis and unsupported, and ledger::errc::histories_conflict, if the journal is intact
/// but does not fit the new store. The node's store and journal are then unchanged.
/// `may_be_sound`: false if `has_sound_store` has just said no, which saves a second check.
Result<ReplacedStore> replace_store(const Config& config, const chain::Genesis& genesis,
                                    const std::filesystem::path& draft, Discard discard,
                                    bool may_be_sound = true);
/// The same for a damaged store, if the journal stays. Returns the journal's instance. Errors:
/// errc::journal_cannot_stay, with store and journal unchanged; those of files.
Result<Hash32> replace_only_store(const Config& config, const chain::Genesis& genesis,
                                  const std::filesystem::path& draft);

}  // namespace holdfast::app
