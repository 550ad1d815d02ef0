// The messages between nodes that are about old blocks. See node/shared/messages.h.
#pragma once

#include "chain/members/approval.h"
#include "chain/proofs/sealed_range.h"

namespace holdfast::node {

/// A member's signature for old blocks that it has cut into pieces: see node/archive/sealer.h.
struct SealVote {
    chain::SealedRange range;
    chain::MemberSignature member_signature;
};
/// The ranges of which the sender has all its pieces: see node/archive/piece_keeper.h.
struct PieceInventory {
    uint64_t placement = 0;  ///< the one that names its pieces
    Bytes ranges;            ///< a bit for each, the lowest first
    [[nodiscard]] bool has(uint64_t range) const {
        return range / 8 < ranges.size() && (ranges[range / 8] >> (range % 8) & 1) != 0;
    }
};
struct PieceId {
    static constexpr uint8_t manifest = 255;  ///< instead of a piece: the list of their hashes
    uint64_t range = 0;
    uint8_t piece = 0;
    auto operator<=>(const PieceId&) const = default;
};
struct PieceRequest {
    PieceId id;
    uint64_t offset = 0;
};
struct PieceReply {
    PieceId id;
    uint64_t offset = 0, total = 0;
    Bytes bytes;  ///< from there on; empty: the sender has none
};

/// Whether a keeper has a piece, and its answer: see node/archive/piece_challenges.h.
struct PieceChallenge {
    PieceId id;
    Hash32 nonce;
};
struct ChallengeReply {
    PieceId id;
    Hash32 hash;
};

/// For the blocks below a snapshot: see node/archive/earlier_blocks.h.
struct EarlierRequest {
    Height upto;
    uint64_t offset = 0;
};
/// As many blocks as fit into chunk_bytes, but at least one, the last of them `upto`.
struct EarlierReply {
    Height upto;
    uint64_t offset = 0, total = 0;
    Bytes bytes;  ///< from there on, of what archive::decode_range takes; empty: there are none
};

}  // namespace holdfast::node
