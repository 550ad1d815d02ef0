// Finds what a member has lost when the shared ledger has lost its newest blocks. Each private
// block has a checkpoint with the hash of the shared block that had its post. So the checkpoints
// show which private blocks the shared ledger still has.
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

/// The record that this node, or another member, may have lost private blocks. Until a restart of
/// the private ledger settles it, this node signs no block: it may have signed another block of the
/// same height under the present name.
struct Loss {
    Height kept;   ///< the newest private block that the shared ledger still had
    Hash32 cause;  ///< the shared ledger's newest restart: see cause_of
    /// The names of the restarts that this node had before the loss. It may have signed blocks
    /// under each of them, so none of them can settle the loss, even if it is read again.
    std::vector<Hash32> earlier;
    bool was_linked = false;  ///< it was linked with the shared ledger, perhaps only in lost blocks

    /// Whether one of the restarts is new, has the same cause, and comes after all kept blocks.
    [[nodiscard]] bool is_settled_by(const chain::Recoveries& restarts) const;
    /// Adds what an earlier search has found, in blocks that this node has discarded since.
    void include(const Loss& before);
};
void fields(auto& codec, Like<Loss> auto& it) {
    codec(it.kept, it.cause);
    codec.list(it.earlier, chain::recoveries_max);
    codec(it.was_linked);
}

/// A lost block had removed this member, so it is a member again.
struct LostRemoval {
    NodeId member;
    size_t after = 0;  ///< how many of the lost transactions came before the removal
    bool operator==(const LostRemoval&) const = default;
};

struct LossReport {
    Height kept;              ///< the newest private block that the shared ledger still has
    bool is_auditor = false;  ///< an auditor signs and sends nothing
    /// Null if no member can have lost a block, or if this node is an auditor. `was_linked` is not
    /// set yet.
    std::optional<Loss> loss;
    std::vector<ledger::TransactionPtr> transactions;  ///< of the lost blocks, if there is a loss
    std::vector<LostRemoval> removals;                 ///< the oldest first
    /// The node has deleted blocks that may be lost. `kept` is then 0: it reads all posts again.
    bool may_lack_transactions = false;
    /// The store has blocks that are lost, or a restart whose approvals may be lost. It must be
    /// replaced: see copy_kept_blocks.
    bool needs_new_store = false;
};
/// For a node that has stopped. `recoveries`: all of the shared ledger. Errors: those of `shared`.
Result<LossReport> find_damage(const ledger::LedgerView& reader, NodeId self,
                               const Records& records, Host& shared,
                               std::span<const SharedRecovery> recoveries);

/// Fills `store`, which has only block 0, by executing the kept blocks of the old store again. They
/// are not read from the shared ledger, which may have pruned their posts. Returns the first block
/// that gets another hash than before, or null if all are the same.
Result<std::optional<Height>> copy_kept_blocks(const ledger::LedgerView& old, Height kept,
                                               const chain::Genesis& genesis,
                                               env::StateStore& store);
/// The posts with the group keys of all kept blocks, as far as `records` have them. The next
/// restart can go further back, and the shared ledger may have pruned them by then.
std::vector<Post> kept_key_posts(const ledger::LedgerView& old, Height kept,
                                 const Records& records);

}  // namespace holdfast::group
