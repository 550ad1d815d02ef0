// A copy of the few records that a node needs to keep its journal when its store is replaced. The
// running node writes the copy to a file next to the store, because a damaged store cannot be read.
// The copy has no blocks and no state: those come from the peers.
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "app/config/config.h"
#include "chain/genesis/genesis.h"
#include "chain/members/recovery.h"
#include "env/state_store.h"
#include "journal/journal.h"

namespace holdfast::app {

/// A file in the data folder. It was written when the node last replaced its store by itself, and
/// has the name of the ledger's instance at that time, in hex.
inline constexpr std::string_view store_replaced_name = "store-replaced";

struct StoreNotes {
    /// What this node has heard of another member's journal: node/members/stale_copy.h.
    struct PeerJournal {
        NodeId peer;
        Bytes record;
    };

    Hash32 genesis;
    chain::Recoveries recoveries;  ///< the journal belongs to the newest
    journal::SyncPoint journal;    ///< a journal that ends earlier is an old copy
    chain::MemberSet members;      ///< the newest keys and addresses
    std::vector<PeerJournal> peer_journals;

    /// As journals name it.
    [[nodiscard]] Hash32 instance() const {
        return recoveries.empty() ? genesis : recoveries.back().name();
    }
};

/// `store` must have a ledger.
StoreNotes notes_of(const env::StateView& store);
/// Errors: storage::errc::cannot_write.
Status write_store_notes(const std::filesystem::path& data, const StoreNotes& notes);
/// Null if there is no file, or if it is damaged. Errors: storage::errc::cannot_read.
Result<std::optional<StoreNotes>> read_store_notes(const std::filesystem::path& data);

/// Puts the notes into a new or older store. The node then fetches the blocks up to the newest
/// recovery before it starts its engine. Errors: those of node::apply_recovery.
Status carry_over(const StoreNotes& notes, env::StateStore& store, const chain::Genesis& genesis);

/// The peers to call at the start. A store that was replaced may only know members that have left,
/// moved or changed their keys. Until it has caught up, the members from its notes count too.
Config::Bootstrap bootstrap_for(const env::StateView& store, const Config::Bootstrap& configured);

}  // namespace holdfast::app
