// What the consortium engines put into a header's extra data: validators, votes and signatures.
// This file recovers who has signed. Whether they were allowed to is for imported/validators.h.
#pragma once

#include "ethereum/block.h"
#include "ethereum/forks.h"

namespace holdfast::ethereum {

struct ValidatorVote {
    Address candidate;
    bool is_for_adding = false;
    bool operator==(const ValidatorVote&) const = default;
};

struct Seals {
    Address proposer;
    std::vector<Address> committers;  ///< none with Clique
    std::vector<Address> listed;      ///< the validators, as the header claims
    std::optional<ValidatorVote> vote;
};

/// The name of a block. Most engines leave the commits out, because each node may have other ones.
/// Errors: errc::wrong_header, if the extra data does not have the engine's form.
Result<Hash32> block_hash(const chain::Header& header, size_t fields, const Forks& forks);

/// Null: the engine has no seals that prove anything. Block 0 has only `listed`. Errors:
/// errc::wrong_header, errc::wrong_seal.
Result<std::optional<Seals>> read_seals(const chain::Header& header, size_t fields,
                                        const Forks& forks);

/// With Clique and Istanbul, the header's beneficiary is a vote, and only a seal names the
/// proposer.
Address proposer_of(const chain::Header& header, const Forks& forks);

}  // namespace holdfast::ethereum
