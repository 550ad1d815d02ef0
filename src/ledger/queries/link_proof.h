// What linked ledgers need from this one: proofs of slots in its links contract, and the changes of
// its members. A relayer needs no trust, and finds here what it has to carry.
#pragma once

#include "chain/proofs/storage_proof.h"
#include "ledger/contracts/links/links_store.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

/// Proves the bundle's slot after the newest certified block, or with proof of work, after the
/// newest block below a final one. Errors: those of prove_slot.
Result<chain::StorageProof> link_proof(const LedgerView& reader, const Hash32& bundle);

/// A step, and the height from which on it was the newest one.
struct MemberStepAt {
    Height height;
    chain::MemberStep step;
};
/// The steps from the members after block `after`, the oldest first, as many as fit one answer. Ask
/// again above the last one until there are none. Errors: those of member_changes_after.
Result<std::vector<MemberStepAt>> member_steps(const LedgerView& reader, Height after);

/// Where to start asking if a ledger follows up to `height`. That is one block earlier, because a
/// block can change the members and also be the last one before a recovery.
inline Height steps_query_start(Height height) {
    return height == Height{} ? height : height.previous();
}
/// The rest of `steps` for a link that knows the members with this hash.
std::vector<chain::MemberStep> steps_from(std::vector<chain::MemberStep> steps,
                                          const Hash32& members);
/// The steps from the members with this hash, which are in force after `height`.
Result<std::vector<MemberStepAt>> member_steps_from(const LedgerView& reader, Height height,
                                                    const Hash32& members);

/// reopened_link for the link of another ledger to the one of `reader`.
std::optional<Link> reopened_link(const Link& known, const LedgerView& reader);

/// Bundles that became known here in this block.
std::vector<chain::Bundle> begun_bundles(const LedgerView& reader, Height height);
/// Bundles that were committed, aborted or paid here in this block, and are not cleared yet.
std::vector<chain::Bundle> decided_bundles(const LedgerView& reader, Height height);

/// A bundle that this ledger has not cleared.
struct OpenBundle {
    Hash32 name;
    StatusRecord record;
    std::optional<chain::Bundle> bundle;  ///< null: this node never had its block
};
enum class BundleDetail : uint8_t { names, moves };
/// At most `count_max`, starting at `from`. Moves are read from their blocks, which costs more.
std::vector<OpenBundle> open_bundles(const LedgerView& reader, uint64_t from, size_t count_max,
                                     BundleDetail detail = BundleDetail::moves);

}  // namespace holdfast::ledger
