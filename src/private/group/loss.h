// What a member has lost with the shared ledger's newest blocks. The checkpoints in its store show
// which private blocks the shared ledger still has.
#pragma once

#include "chain/members/recovery.h"
#include "ledger/ledger.h"
#include "ledger/ledger_view.h"
#include "private/group/checkpoint.h"
#include "private/group/records.h"

namespace holdfast::group {

/// Errors: those of the codec, if the store has no such block.
Result<Checkpoint> stored_checkpoint(const ledger::LedgerView& reader, Height height);

/// Whether this write has a block with transactions. It must be on the disk before a client sees
/// it: if the shared ledger loses the post, no other record of the receipts exists.
bool needs_sync(const env::Batch& batch);

/// Blocks may be lost. Until the ledger has restarted, this node signs no block: it may have signed
/// another one of the same height.
struct Loss {
    Height kept;
    Hash32 cause;                 ///< see cause_of
    std::vector<Hash32> earlier;  ///< names of the restarts that the node had before
    bool was_linked = false;      ///< with the shared ledger, perhaps only in lost blocks

    [[nodiscard]] bool is_settled_by(const chain::Recoveries& restarts) const;
    /// Keeps what an earlier search found in blocks that this node has discarded since.
    void include(const Loss& before);
};
void fields(auto& codec, Like<Loss> auto& it) {
    codec(it.kept, it.cause);
    codec.list(it.earlier, chain::recoveries_max);
    codec(it.was_linked);
}

struct LostRemoval {
    NodeId member;
    size_t after = 0;  ///< so many of the lost transactions
    bool operator==(const LostRemoval&) const = default;
};

struct LossReport {
    Height kept;              ///< the newest private block that the shared ledger still has
    bool is_auditor = false;  ///< which signs and sends nothing
    /// Null: no member can have lost a block, or this one is an auditor. Without `was_linked`.
    std::optional<Loss> loss;
    std::vector<ledger::TransactionPtr> transactions;  ///< of the lost blocks, if there is a loss
    std::vector<LostRemoval> removals;                 ///< the oldest first
    /// The node has deleted blocks that may be lost. `kept` is then 0: it reads all posts again.
    bool may_lack_transactions = false;
    bool needs_new_store = false;  ///< see copy_kept_blocks
};
/// For a node that has stopped. `recoveries`: all of the shared ledger. Errors: those of `shared`.
Result<LossReport> find_damage(const ledger::LedgerView& reader, NodeId self,
                               const Records& records, Host& shared,
                               std::span<const SharedRecovery> recoveries);

/// Executes the kept blocks again, since the shared ledger may have pruned their posts. `store` has
/// only block 0. Returns a block whose hash is now another one; null: all are the same.
Result<std::optional<Height>> copy_kept_blocks(const ledger::LedgerView& old, Height kept,
                                               const chain::Genesis& genesis,
                                               env::StateStore& store);
/// The posts with the group keys of all kept blocks, as far as `records` have them. The next
/// restart can go further back, and the shared ledger may have pruned them by then.
std::vector<Post> kept_key_posts(const ledger::LedgerView& old, Height kept,
                                 const Records& records);

}  // namespace holdfast::group
