// Checks the checkpoint of a block. The ledger stores it, and no hash covers it: a peer may have
// sent a good block with a forged checkpoint.
#pragma once

#include "consensus/bft/bft.h"
#include "consensus/bft/values.h"

namespace holdfast::bft {

/// What the ledger knows of a block without its checkpoint.
struct CheckpointBlock {
    Height position;
    consensus::Members members;  ///< of its epoch
    /// From its header; null if only its height is known. A quorum may have notarized several
    /// proposals for one height, and only this distinguishes their checkpoints.
    std::optional<consensus::Origin> origin;
};

/// The signatures that must all be good if `checkpoint` is that of `block`. Null if it cannot be,
/// whatever its signatures.
std::optional<std::vector<consensus::VerifyItem>> signatures_of(const Checkpoint& checkpoint,
                                                                const CheckpointBlock& block,
                                                                const Config& config);

/// The checkpoint of the newest block, if a quorum has signed it. Checks the signatures itself,
/// since this happens only once for each start.
std::optional<Checkpoint> signed_checkpoint(const consensus::Base& base, const Config& config);

/// Do the views of an epoch start after the newest block? They do at the end of the epoch before,
/// and where the ledger was recovered after a lost quorum.
bool begins_epoch(const consensus::Base& base, const Config& config);

}  // namespace holdfast::bft
