// What linked ledgers need from a ledger with proof of work: links_work.h.
#pragma once

#include "chain/proofs/storage_proof.h"
#include "consensus/pow/headers/header_chain.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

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
