// How sure a block is: what work proves about it, and the probability that it is reversed.
#include "consensus/pow/work_proof.h"

#include <algorithm>
#include <cmath>

#include "chain/errors.h"
#include "consensus/pow/headers/header.h"
#include "consensus/pow/pow.h"

namespace holdfast::pow {

// Follows a chain of checkpoints from the block in question upwards.

Result<chain::ProvenWork> check_work_proof(const chain::Genesis& genesis,
                                           const chain::Header& block,
                                           const chain::WorkProof& work) {
    const Rules rules = config_for(genesis).rules;
    const auto bad = [](std::string what) {
        return fail(chain::errc::proof_invalid, "the work: " + std::move(what));
    };
    if (work.checkpoints.size() <= rules.final_depth)
        return bad(fmt::format("{} blocks on top, {} are asked for",
                               work.checkpoints.empty() ? 0 : work.checkpoints.size() - 1,
                               rules.final_depth));
    // The payload of the next block begins with the result of executing this one.
    const Hash32 names_it =
        consensus::payload_digest(chain::header_hash(block).view(), work.payload);
    std::optional<Checkpoint> before;
    U256 hashes;
    for (const Bytes& bytes : work.checkpoints) {
        auto checkpoint = decoded<Checkpoint>(bytes);
        if (!checkpoint) return bad("a mark is malformed");
        if (before && !follows(rules, before, *checkpoint))
            return bad(fmt::format("no proof of work for block {}", checkpoint->header.height));
        if (!before && checkpoint->header.height != block.number)
            return bad("it is of another block");
        if (before && before->header.height == block.number &&
            checkpoint->header.payload != names_it)
            return bad("it was done on top of another block");
        if (before) hashes += checkpoint->work - before->work;
        before = std::move(*checkpoint);
    }
    return chain::ProvenWork{.blocks = work.checkpoints.size() - 1, .hashes = hashes};
}

// The gambler's ruin of an attacker that mines in secret. [Nakamoto §11]

double reversal_probability(double attacker, uint64_t depth) {
    const double honest = 1 - attacker;
    if (attacker >= honest) return 1;
    if (attacker <= 0) return depth == 0 ? 1 : 0;
    const double ratio = attacker / honest;
    const double expected = static_cast<double>(depth) * ratio;  // blocks that the attacker found
    // How many it has found by then is Poisson distributed. From there, it has to catch up.
    double found = std::exp(-expected);
    double to_make_up = std::pow(ratio, static_cast<double>(depth));
    double never = 0;
    for (uint64_t k = 0; k <= depth; ++k) {
        if (k > 0) {
            found *= expected / static_cast<double>(k);
            to_make_up /= ratio;
        }
        never += found * (1 - to_make_up);
    }
    return std::clamp(1 - never, 0.0, 1.0);
}

}  // namespace holdfast::pow
