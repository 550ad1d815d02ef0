// Derives the next steps of a bundle from its state on each of its ledgers. Nodes, commands
// and users' own programs all go by this. None has to know what others did, or did before.
#pragma once

#include <map>

#include "chain/bundle.h"
#include "chain/proofs/storage_proof.h"
#include "ledger/contracts/links/links_store.h"

namespace holdfast::ledger {

/// One ledger's side, as its newest certified block has it.
struct BundlePart {
    StatusRecord record;
    uint64_t time = 0;  ///< of that block, in seconds
    /// False: for long the coordinator has not accepted its vote. After the deadline that ends it.
    bool is_provable = true;
};

/// Decided, and settled or undone there.
bool is_over(chain::BundleStatus status);
/// The coordinator knows that all others have done their part.
bool have_all_reported(const StatusRecord& coordinator, const chain::Bundle& bundle);

enum class RelayAction : uint8_t { prepare, vote, cancel, finish, acknowledge, forget };
std::string_view to_string(RelayAction act);

struct LinkStep {
    RelayAction act = RelayAction::prepare;
    Hash32 at;          ///< the ledger to call
    Hash32 proof_from;  ///< the ledger whose proof the call takes; zero: none
    bool operator==(const LinkStep&) const = default;
};
/// Of ledgers that are not in `parts` nothing is known just now. Empty: it waits for them, for time
/// to pass, or for nothing any more.
std::vector<LinkStep> next_steps(const chain::Bundle& bundle,
                                 const std::map<Hash32, BundlePart>& parts);

/// The call's data. `proof`: of `step.proof_from`, if it takes one.
Bytes encode_step(const LinkStep& step, const chain::Bundle& bundle,
                  const chain::StorageProof& proof);

}  // namespace holdfast::ledger
