// Collects proofs from the store: for one fact, or for a run of blocks.
#pragma once

#include "chain/proofs/block_run.h"
#include "chain/proofs/proof.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

// Collects the parts of a self-contained proof from this store: see chain/proofs/proof.h.

namespace errc {
inline constexpr Errc not_certified{
    "ledger.not_certified"};  ///< the block has no certificate here, perhaps not yet
inline constexpr Errc unknown_transaction{
    "ledger.unknown_transaction"};  ///< in no block here; perhaps pruned
inline constexpr Errc history_unknown{
    "ledger.history_unknown"};  ///< a change of members, or the work on a block, is not here
}  // namespace errc

/// A certified or final block, and a claim about it.
struct Evidence {
    chain::CertifiedHeader block;
    std::optional<chain::WorkProof> work;  ///< only with proof of work, in place of signatures
    chain::Claim claim;
};

/// Only the block: this one, or the newest certified one. Errors: errc::not_certified,
/// errc::unknown_height, errc::history_unknown.
Result<Evidence> prove_block(const LedgerView& reader, std::optional<Height> height);
/// In the state after `height`, or after the newest certified block. Also proves that an account or
/// a slot does not exist. Errors: errc::not_certified, errc::history_unknown, and those of
/// LedgerView::proof.
Result<Evidence> prove_account(const LedgerView& reader, const Address& address,
                               std::optional<Height> height,
                               ProofEffort effort = ProofEffort::limited);
Result<Evidence> prove_slot(const LedgerView& reader, const Address& address, const Hash32& slot,
                            std::optional<Height> height,
                            ProofEffort effort = ProofEffort::limited);
/// Errors: errc::unknown_transaction, errc::not_certified.
Result<Evidence> prove_receipt(const LedgerView& reader, const Hash32& transaction);

/// Changes of members in blocks up to `upto`, the newest first, as many as fit one answer. Ask
/// again below the last one until there are none. Errors: errc::history_unknown,
/// errc::not_certified.
Result<std::vector<chain::MemberChange>> member_changes(const LedgerView& reader, Height upto);

/// The same, oldest first, in blocks above `after` and up to `upto`: for a reader that trusts the
/// members of `after`. Ask again above the last one. Errors: as above.
Result<std::vector<chain::MemberChange>> member_changes_after(const LedgerView& reader,
                                                              Height after, Height upto);

inline constexpr size_t member_changes_max = 64;
inline constexpr size_t member_changes_bytes_max = 1 << 20;  ///< an answer ends once it is larger

// Collects the proofs of chain/proofs/block_run.h from this store.

/// For a reader that follows `instance`, and has the changes of members up to block `after`.
/// Errors: errc::not_certified, errc::history_unknown.
Result<chain::HeadProof> prove_head(const LedgerView& reader, Height after, const Hash32& instance);

/// Has no blocks if the first one is not certified yet, and ends before a deleted one. Errors:
/// errc::not_certified; errc::history_unknown, if the first one is deleted.
Result<chain::BlockRun> prove_run(const LedgerView& reader, const chain::RunQuery& query);

}  // namespace holdfast::ledger
