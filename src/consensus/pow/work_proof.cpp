// Follows a chain of checkpoints from the block in question upwards.
#include "consensus/pow/work_proof.h"

#include "chain/errors.h"
#include "consensus/pow/headers/header.h"
#include "consensus/pow/pow.h"

namespace holdfast::pow {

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

}  // namespace holdfast::pow
