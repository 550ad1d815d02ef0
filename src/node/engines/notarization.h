// What the checkpoint of a block proves with `bft`. No hash covers a checkpoint, so one from
// another node counts only with the signatures of a quorum.
#pragma once

#include "chain/block.h"
#include "consensus/quorum.h"

namespace holdfast::node {

enum class Notarization : uint8_t {
    none,
    notarized,  ///< a quorum has voted for the block's payload, in the block's view
    final,
};

/// `members`: those that have decided on the block, in `instance`.
Notarization notarization_of(const chain::Header& header, ByteView checkpoint,
                             const consensus::Members& members, const Hash32& instance);

}  // namespace holdfast::node
