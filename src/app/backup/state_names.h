// The addresses and slot keys of a state. A store has only their hashes, but other clients need the
// names themselves. So the ledger is executed again in a store that notes each name that is used.
#pragma once

#include <filesystem>
#include <set>

#include "chain/genesis/genesis.h"
#include "env/state_store.h"

namespace holdfast::app {

/// Finds names by their hashes. They are in a store, so that their number is not limited.
class StateNames {
  public:
    explicit StateNames(std::unique_ptr<env::StateStore> store) : store_(std::move(store)) {}

    void note(const Address& account);
    void note(const Hash32& slot);
    /// All names in the state of block 0, except for those of imported accounts.
    void note_first_state(const chain::Genesis& genesis);
    /// Every text in this JSON file that could be a name. Errors: storage::errc::cannot_read.
    Status note_all_in(const std::filesystem::path& file);

    /// `column`: accounts or slots.
    std::optional<Bytes> find(env::Column column, ByteView hash);

  private:
    void write();

    std::unique_ptr<env::StateStore> store_;
    std::set<Address> accounts_;  ///< not written yet
    std::set<Hash32> slots_;
};

/// Passes everything on to `store`, and the names to `names`.
std::unique_ptr<env::StateStore> name_recording_store(env::StateStore& store, StateNames& names);

}  // namespace holdfast::app
