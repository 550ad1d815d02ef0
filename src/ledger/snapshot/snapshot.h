// The state in pieces, for a node that is too far behind to replay blocks.
//
// A piece is a list of items in the order of the whole stream: an account, its slots, the next
// account, and so on, and at the end all code. Roots are computed as pieces arrive, so false data
// is detected before the old state is changed. The store itself decides which members must have
// attested the snapshot's block: it starts from its newest certified members, and follows each
// change.
#pragma once

#include <set>

#include "base/codec.h"
#include "chain/account.h"
#include "chain/genesis/genesis.h"
#include "chain/members/member_history.h"
#include "env/state_store.h"
#include "ledger/ledger_view.h"
#include "ledger/state/rules.h"
#include "ledger/state/sorted_trie.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {

/// Limits for the size of a piece, and for the number of pieces.
inline constexpr size_t snapshot_piece_bytes_max = 16 << 20;
inline constexpr uint64_t snapshot_pieces_max = 1 << 24;

enum class SnapshotItemKind : uint8_t { account = 1, slot = 2, code = 3 };

struct SnapshotItem {
    SnapshotItemKind kind = SnapshotItemKind::account;
    Hash32 key;      ///< hashed address, hashed slot, or hash of the code
    ByteView value;  ///< as in the flat columns
};

/// Follows the stream, rejects items out of order, and passes on nodes of tries and items.
class SnapshotStream {
  public:
    struct Sinks {
        std::function<void(const SnapshotItem&, const Hash32& account)> item;
        std::function<void(env::Column, Bytes key, const Bytes& node)> node;
    };
    explicit SnapshotStream(Sinks sinks, KeptNodes of_accounts = KeptNodes::with_many_keys,
                            KeptNodes of_slots = KeptNodes::with_many_keys);
    SnapshotStream(const SnapshotStream&) = delete;
    SnapshotStream& operator=(const SnapshotStream&) = delete;

    /// Errors: errc::bad_snapshot.
    Status add(ByteView piece);
    /// Returns the state root of all items. Errors: errc::bad_snapshot.
    Result<Hash32> finish();
    [[nodiscard]] const U256& total_balance() const { return total_balance_; }

  private:
    Status on_account(const SnapshotItem& item);
    Status on_slot(const SnapshotItem& item);
    Status on_code(const SnapshotItem& item);
    Status end_account();

    Sinks sinks_;
    SortedTrie accounts_, slots_;
    std::optional<Hash32> account_key_, slot_key_, code_key_;
    chain::Account account_;
    std::set<Hash32> missing_code_;
    U256 total_balance_;
};

/// The next piece of the reader's flat state, for `import_chunk`. Starts after `cursor` (empty: at
/// the beginning) and sets it to the end of this piece, or to empty after the last one.
Bytes export_chunk(const LedgerView& reader, Bytes& cursor, size_t bytes_max);

class SnapshotImport {
  public:
    /// Deletes what an earlier import left. `history` starts with the members that this node
    /// trusts.
    SnapshotImport(env::StateStore& store, const Rules& rules, chain::MemberHistory history);
    /// Checks and stages the next change of the members.
    Status follow(const chain::MemberChange& change);
    [[nodiscard]] const chain::MemberHistory& history() const { return history_; }
    Status add(ByteView piece);
    /// Checks the result, then replaces the old state with the new one, and keeps the history.
    Status finish(const chain::CertifiedHeader& block, const chain::MemberSet& members,
                  ByteView checkpoint);
    /// At start: finishes an interrupted installation, and deletes what other imports left.
    static void recover(env::StateStore& store);

  private:
    env::StateStore& store_;
    chain::MemberHistory history_;
    U256 issued_;
    SnapshotStream stream_;
    uint64_t pieces_ = 0, changes_ = 0;
};

// Whether a store is between the first and the last write of a snapshot's installation.

/// The state is then not that of the head.
inline bool is_installing(const env::StateView& view) {
    return view.get(env::Column::meta, view_of(keys::importing)).has_value();
}

/// The first write stores this item, and the last one deletes it.
inline bool is_installation_plan(const env::BatchItem& item) {
    return item.column == env::Column::meta && text_of(item.key) == keys::importing;
}

}  // namespace holdfast::ledger
