// A segment of a continuous backup as it is stored: a label in clear, the content, which may be an
// `age` file, and the SHA-256 of both. So damage, and how far a tail reaches, show without an
// identity. The label proves nothing: the signature is in the content.
#pragma once

#include "age/keys.h"
#include "base/number.h"
#include "base/result.h"
#include "base/time.h"

namespace holdfast::app {

/// How far a copy of a ledger reaches. A recovery can use heights again, so it counts first.
struct LedgerReach {
    uint64_t recoveries = 0;
    Height newest, certified;
    auto operator<=>(const LedgerReach&) const = default;
};

/// Distinguishes histories with equally many recoveries. It is a hash of the instance's name,
/// because an encrypted backup does not reveal its ledger.
Hash32 tag_of_instance(const Hash32& instance);

struct SegmentLabel {
    std::string tail;
    uint64_t number = 0;
    LedgerReach reach;        ///< of the base and the tail, with this segment
    Hash32 instance;          ///< tag_of_instance, after those recoveries
    WallMillis time_ms = 0;   ///< when it was stored
    uint64_t tail_bytes = 0;  ///< of its content, and of all before it
    bool is_encrypted = false;
};
struct StoredSegment {
    SegmentLabel label;
    Bytes content;
};

Bytes encode_stored_segment(const SegmentLabel& label, ByteView content);
/// Errors: node::errc::segment_damaged and segment_too_new.
Result<StoredSegment> decode_stored_segment(ByteView bytes);
/// The content, for node::TailReplay. Errors: node::errc::segment_damaged,
/// age::errc::wrong_identity.
Result<Bytes> open_stored_segment(StoredSegment segment, const age::Identities& identities);

/// It is damaged, missing, foreign or too new. Other errors leave open whether a segment is sound.
bool is_bad_segment(const Error& error);

}  // namespace holdfast::app
