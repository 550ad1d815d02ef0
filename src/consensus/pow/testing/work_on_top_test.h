// For tests: the proof that work was done on top of a block.
#pragma once

#include "consensus/pow/pow.h"
#include "consensus/pow/testing/chain_test.h"
#include "consensus/pow/work_proof.h"

namespace holdfast::pow {

inline constexpr uint64_t on_top_interval_ms = 900;

inline chain::WorkProof work_on_top(const chain::Genesis& genesis, const chain::Header& block,
                                    uint64_t blocks) {
    chain::WorkProof work;
    const Bytes rest = to_bytes(std::string_view("what was ordered"));
    const Hash32 hash = chain::header_hash(block);
    work.payload = crypto::sha256(rest);
    Bytes names_it = to_bytes(hash.view());
    names_it.insert(names_it.end(), rest.begin(), rest.end());

    const Rules rules = config_for(genesis).rules;
    Checkpoint checkpoint{.header = genesis_header(rules), .work = {}, .times = {}};
    Hash32 parent = rules.genesis;
    for (uint64_t height = 1; height <= block.number.value + blocks; ++height) {
        Checkpoint next{.header = sealed_header(
                            rules, parent, checkpoint.header, on_top_interval_ms,
                            height == block.number.value + 1 ? names_it : rest, [](Header&) {}),
                        .work = checkpoint.work,
                        .times = checkpoint.times};
        next.work += work_of(next.header.target);
        next.times.push_back(checkpoint.header.time_ms);
        if (next.times.size() >= median_blocks) next.times.erase(next.times.begin());
        checkpoint = std::move(next);
        parent = hash_of(checkpoint.header);
        if (height >= block.number.value) work.checkpoints.push_back(encoded(checkpoint));
    }
    return work;
}

}  // namespace holdfast::pow
