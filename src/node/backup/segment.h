// A continuous backup is a *base*, which is an ordinary backup, and its *tail*: numbered segments
// with all that the ledger added afterwards. This file has their format. Where they are stored, and
// whether they are encrypted, is left to the caller.
#pragma once

#include "chain/members/recovery.h"
#include "node/shared/backup_reach.h"
#include "node/shared/messages.h"

namespace holdfast::node {

namespace errc {
/// Its bytes, a block, a certificate or a recovery in it are invalid.
inline constexpr Errc segment_damaged{"backup.segment_damaged"};
/// A later one is there.
inline constexpr Errc segment_missing{"backup.segment_missing"};
/// It is intact, but belongs to another ledger, another tail, or another place in this one.
inline constexpr Errc segment_foreign{"backup.segment_foreign"};
/// It has a format that this program does not know.
inline constexpr Errc segment_too_new{"backup.segment_too_new"};
}  // namespace errc

/// Of an encoded segment, before any encryption.
inline constexpr size_t segment_bytes_max = 20 << 20;
/// Blocks in a segment; and also certificates of earlier blocks.
inline constexpr size_t segment_items_max = 8192;
inline constexpr size_t tail_name_bytes_max = 128;

/// Each base has one tail, and each tail one base.
struct TailId {
    Hash32 genesis;    ///< the hash of the genesis object
    std::string name;  ///< chosen by the caller, and never used for a second base
    BlockId base;      ///< the newest block of the restored base
    bool operator==(const TailId&) const = default;
};

/// Its contents are applied in the order of these fields.
struct Segment {
    TailId tail;
    uint64_t number = 0;  ///< the first one has 1
    Hash32 predecessor;   ///< `segment_hash` of the segment before it; zero in the first one
    Hash32 instance;      ///< of its blocks: a recovery can use heights again
    /// Of blocks in earlier segments, by ascending height.
    std::vector<chain::Certificate> certificates;
    /// Without a gap. They can repeat or replace earlier blocks that have no certificate.
    std::vector<SyncBlock> blocks;
    /// It starts at the last of those blocks, or at a block of an earlier segment.
    std::optional<chain::Recovery> recovery;
};

struct SignedSegment {
    Segment segment;
    /// The signature is valid for this key. Whose key it is, only the ledger shows: see TailReplay.
    crypto::NodePublicKey signer;
};

/// A node signs with its transport key. Any key will do if all blocks have certificates.
Bytes encode_segment(const Segment& segment, const crypto::NodeKey& key);
/// Errors: errc::segment_damaged, errc::segment_too_new.
Result<SignedSegment> decode_segment(ByteView encoded);
Hash32 segment_hash(ByteView encoded);

void fields(auto& codec, Like<TailId> auto& it) {
    codec(it.genesis);
    codec.bytes(it.name, tail_name_bytes_max);
    codec(it.base);
}

}  // namespace holdfast::node
