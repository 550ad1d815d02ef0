// Whether what the ledger has sealed could still be read from these machines' disks.
#pragma once

#include <span>
#include <string>

#include "chain/proofs/sealed_range.h"
#include "sim/plan/observer.h"

namespace holdfast::sim {

enum class PiecesCounted : uint8_t {
    everything,        ///< a node with the blocks could cut all of their pieces
    their_own_pieces,  ///< it counts as one keeper, since it may be about to delete the blocks
};

/// Empty, or why this range could not be read any more.
std::string why_lost(std::span<const NodeView> machines, const chain::SealedRange& range,
                     PiecesCounted counted);
/// Empty, or which range could not be read any more if some `losses` of these machines were gone.
std::string lost_without_any(std::span<const NodeView> machines, uint64_t losses);
/// Empty, or which range could not be read any more, and why. The newest of `ledgers` names the
/// ranges: the machines' own ledgers may be behind, and without machines all is lost.
std::string lost_range(std::span<const NodeView> machines, std::span<const NodeView> ledgers,
                       PiecesCounted counted);

}  // namespace holdfast::sim
