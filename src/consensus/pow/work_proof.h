// How sure a block is: what work proves about it, and the probability that it is reversed.
#pragma once

#include <cstdint>

#include "chain/proofs/proof.h"

namespace holdfast::pow {

/// What work proves about a block to a reader that has only the genesis.
/// Checks that the checkpoints follow each other by the rules of this genesis, that the payload of
/// the next block names this one by its hash, and that enough blocks are on top to make it final.
/// The reader has to weigh how much work that took: an attacker with as much can make the same.
/// Errors: chain::errc::proof_invalid.
Result<chain::ProvenWork> check_work_proof(const chain::Genesis& genesis,
                                           const chain::Header& block,
                                           const chain::WorkProof& work);

/// The probability that a block is reversed. Only for display, so floating point is allowed here.
/// The probability that an attacker with the share `attacker` of all power, below one half, ever
/// catches up from `depth` blocks behind. [Nakamoto §11] From one half on, it is 1.
double reversal_probability(double attacker, uint64_t depth);

}  // namespace holdfast::pow
