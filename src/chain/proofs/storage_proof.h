// One slot of another ledger's state, proven by its members or by proof of work: small enough for a
// transaction, and checked by a ledger that follows those members, or that work.
#pragma once

#include "chain/proofs/proof.h"

namespace holdfast::chain {

/// With proof of work, there are no signatures. The next block's payload starts with this hash.
struct NextBlock {
    Hash32 payload;    ///< SHA-256 of the payload after that hash
    Bytes checkpoint;  ///< the engine's
    bool operator==(const NextBlock&) const = default;
};

struct StorageProof {
    MemberSet members;  ///< that certified the block; empty with proof of work...
    CertifiedHeader block;
    TriePath account_proof, slot_proof;
    std::optional<NextBlock> next = {};  ///< ...and this instead
    bool operator==(const StorageProof&) const = default;
};
Bytes encode(const StorageProof& proof);
/// Errors: codec_errc, and those of headers.
Result<StorageProof> decode_storage_proof(ByteView bytes);

/// A change of the members of a ledger that is followed: the known set, and what replaced it.
struct MemberStep {
    MemberSet members;
    std::variant<MemberChange, Recovery> next;
    bool operator==(const MemberStep&) const = default;
};
Bytes encode(const MemberStep& step);
Result<MemberStep> decode_member_step(ByteView bytes);

}  // namespace holdfast::chain
