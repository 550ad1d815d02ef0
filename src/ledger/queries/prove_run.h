// Collects the proofs of chain/proofs/block_run.h from this store.
#pragma once

#include "chain/proofs/block_run.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

/// For a reader that follows `instance`, and has the changes of members up to block `after`.
/// Errors: errc::not_certified, errc::history_unknown.
Result<chain::HeadProof> prove_head(const LedgerView& reader, Height after, const Hash32& instance);

/// Has no blocks if the first one is not certified yet, and ends before a deleted one. Errors:
/// errc::not_certified; errc::history_unknown, if the first one is deleted.
Result<chain::BlockRun> prove_run(const LedgerView& reader, const chain::RunQuery& query);

}  // namespace holdfast::ledger
