// What linked ledgers need from this one: proofs of slots in its links contract, and the changes of
// its members or its proof of work. A relayer needs no trust, and finds here what it has to carry.
#pragma once

#include "chain/proofs/storage_proof.h"
#include "consensus/pow/headers/header_chain.h"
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

/// Answers as `member_steps` does, from a store or through a node.
using StepsQuery = std::function<Result<std::vector<MemberStepAt>>(Height after)>;
/// `reader` must outlive the result.
StepsQuery steps_in(const LedgerView& reader);

/// The steps from the members with this hash, which are in force after `height`.
Result<std::vector<MemberStepAt>> member_steps_from(const StepsQuery& query, Height height,
                                                    const Hash32& members);
std::vector<chain::MemberStep> without_heights(std::vector<MemberStepAt> steps);

/// reopened_link, for a link to the ledger that has these recoveries and steps. `rules`: those of
/// the ledger with the link.
std::optional<Link> find_reopened_link(const Link& known, const chain::Recoveries& recoveries,
                                       const StepsQuery& query, chain::RuleSet rules);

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

// What linked ledgers need from a ledger with proof of work: links_work.h.

/// Proves the bundle's slot after this block. It must be below the newest final one, which is part
/// of the proof. Errors: errc::not_certified, errc::unknown_height.
Result<chain::StorageProof> pow_link_proof(const LedgerView& reader, const Hash32& bundle,
                                           Height height);

/// The proof of work on top of a block.
struct ConfirmingWork {
    Hash32 block;  ///< the name that milestones have
    Height head;
    U256 work;  ///< up to the head
    pow::HeaderChain run;
};
/// With at most `headers_max` headers. Errors: errc::unknown_height, also if the node has deleted
/// the block's checkpoint.
Result<ConfirmingWork> confirming_work(const LedgerView& reader, Height height, size_t headers_max);

}  // namespace holdfast::ledger
