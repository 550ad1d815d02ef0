// What work proves about a block to a reader that has only the genesis.
#pragma once

#include "chain/proofs/proof.h"

namespace holdfast::pow {

/// Checks that the checkpoints follow each other by the rules of this genesis, that the payload of
/// the next block names this one by its hash, and that enough blocks are on top to make it final.
/// The reader has to weigh how much work that took: an attacker with as much can make the same.
/// Errors: chain::errc::proof_invalid.
Result<chain::ProvenWork> check_work_proof(const chain::Genesis& genesis,
                                           const chain::Header& block,
                                           const chain::WorkProof& work);

}  // namespace holdfast::pow
