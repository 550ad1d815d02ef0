// A private ledger that has lost blocks restarts under a new name
// (chain/members/recovery.h). Its members post their operators' approvals. The restart
// takes effect at the post that completes them, so all nodes apply it after the same block. A new
// block voids the approvals before it.
#pragma once

#include <functional>
#include <map>

#include "chain/members/recovery.h"
#include "ledger/ledger_view.h"

namespace holdfast::group {

/// The content of a post with an approval. It has only the signature and what a node cannot derive:
/// each node builds the rest of the restart from its own ledger.
Bytes encode_restart_approval(const chain::Recovery& restart,
                              const crypto::RecoverableSignature& signature);
/// The name of the shared ledger's newest restart at the time when this restart was planned. Zero:
/// the shared ledger had none.
Hash32 cause_of(const chain::Recovery& restart);

/// Nothing here is stored. A node that starts again reads all posts after its newest block again,
/// and only those can have approvals that still count.
class Approvals {
  public:
    explicit Approvals(std::function<ledger::LedgerView()> reader) : reader_(std::move(reader)) {}

    /// Takes a post with an approval. All blocks before that post must be executed. If it completes
    /// a restart, returns all restarts of the ledger, with the new one last. Anything but an
    /// approval of a restart after the newest block is ignored.
    std::optional<chain::Recoveries> take(NodeId from, ByteView content);
    /// Whether an operator has approved a restart after this block, and others have yet to.
    [[nodiscard]] bool are_open(Height height) const { return !open_.empty() && height == height_; }
    /// Whether the ledger has no block after its newest restart. Then no checkpoint shows whether
    /// the shared ledger still has the approvals.
    [[nodiscard]] bool has_just_restarted() const;
    /// Whether a change of members has no certificate here. If the members can no longer sign it,
    /// only a restart makes later blocks provable.
    [[nodiscard]] bool has_unsigned_change() const;
    /// What this member's operator should approve, with the approvals so far. Null: the ledger has
    /// no block yet, or has restarted too often.
    [[nodiscard]] std::optional<chain::Recovery> plan(const Hash32& cause) const;

  private:
    std::function<ledger::LedgerView()> reader_;
    /// The block after which the open restarts would begin. `take` clears both maps when the head
    /// has moved, since a new block voids all approvals.
    Height height_;
    /// The restarts that have some approvals, by name. There can be several, because members can
    /// differ in their newest certified block and in the cause.
    std::map<Hash32, chain::Recovery> open_;
    /// How many approvals each member has added since that block. The limit keeps one member from
    /// filling the memory of the others with invented restarts.
    std::map<NodeId, size_t> posted_;
};

}  // namespace holdfast::group
