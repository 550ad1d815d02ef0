// What each block overwrote, so that older state and its proofs can be read (see
// LedgerView::oldest_state), and the newest blocks can be rolled back (see Ledger::roll_back). That
// includes all of the state, and those sums in the meta column that no other record has.
//
// The old values of a block are spread over `undo_shards` records by the first nibble of their key.
// So a small block costs a few writes, a full one not many more, and looking up a key reads one
// small record a block. A record is a list of {column, key, old value}. The index record, with the
// shard number 255, lists the existing shards, so that they are deleted without a search.
//
// For trie nodes, only the changed bytes are kept: whole ones would be most of what a block writes.
#pragma once

#include <array>
#include <memory>
#include <optional>

#include "base/codec.h"
#include "chain/trie/trie.h"
#include "env/state_store.h"
#include "ledger/state/past_tries.h"

namespace holdfast::ledger {

inline constexpr size_t undo_shards = 16;
/// An account and the trie nodes above it are in one shard, and so are a slot and its nodes. Keys
/// are hashes, so they spread evenly.
inline size_t undo_shard_of_key(ByteView key) {
    return key.empty() ? 0 : key[0] >> 4;
}
inline size_t undo_shard_of_path(ByteView path) {
    return path.empty() ? 0 : path[0];
}

class UndoRecorder {
  public:
    /// `keeps_past`: also keeps old values by key.
    explicit UndoRecorder(bool keeps_past = false) : keeps_past_(keeps_past) {}
    /// Keeps old tries too. `before` has the state before the block at `height`.
    void keep_tries(const env::StateView& before, Height height) { tries_.emplace(before, height); }
    /// Whether threads may add to different shards at the same time.
    [[nodiscard]] bool has_independent_shards() const { return !keeps_past_ && !tries_; }
    /// `old` is null if the key did not exist.
    void add(env::Column column, ByteView key, const std::optional<Bytes>& old);
    void add_node(env::Column column, ByteView key, const chain::NodeChange& node);
    /// Appends the records of the block at `height`.
    void finish(Height height, env::Batch& batch);

  private:
    /// Each in its own line of the processor's cache.
    struct alignas(64) Shard {
        ByteWriter out;
    };

    ByteWriter& begin(env::Column column, ByteView key);

    std::array<Shard, undo_shards> shards_;
    bool keeps_past_;
    std::vector<PreviousValue> past_;
    std::optional<PastTrieRecorder> tries_;
};

/// The first height from which all undo records exist, in a store whose newest block is `head`.
/// Erases those of an older version, which used another layout.
Height first_undo_height(env::StateStore& store, Height head);

/// Accounts and slots that the block at `height` overwrote.
std::vector<PreviousValue> overwritten_by(const env::StateView& view, Height height);

/// The same without copies. `old` is empty if the key did not exist.
void each_overwritten_value(const env::StateView& view, Height height,
                            const std::function<void(ByteView key, ByteView old)>& visit);

/// Appends deletes of the undo records of `height`.
void erase_undo(const env::StateView& view, Height height, env::Batch& batch);

/// Appends the writes that restore what the block at `height`, the newest, overwrote, and deletes
/// its undo records.
void restore_before(const env::StateView& view, Height height, env::Batch& batch);

/// The value of `key` after `height`, in a store whose newest block is `head`. Not below
/// LedgerView::oldest_state, or LedgerView::oldest_recent_state for nodes of a trie.
std::optional<Bytes> value_after(const env::StateView& view, env::Column column, ByteView key,
                                 Height height, Height head);

/// The items of the trie of accounts whose keys begin with a path of nibbles, in order, after
/// `height`. Without heights: as they are now.
std::vector<chain::TrieItem> accounts_below(const env::StateView& view, ByteView path,
                                            Height height = {}, Height head = {});
/// The same for the storage trie of an account.
std::vector<chain::TrieItem> slots_below(const env::StateView& view, const Hash32& account_key,
                                         ByteView path, Height height = {}, Height head = {});

/// Accounts and slots after `height`, in a view whose newest block is `head`; all else as it is
/// now. Reads the undo records of the blocks between once, and keeps what they overwrote.
std::shared_ptr<const env::StateView> flat_state_at(std::shared_ptr<const env::StateView> view,
                                                    Height height, Height head);

}  // namespace holdfast::ledger
