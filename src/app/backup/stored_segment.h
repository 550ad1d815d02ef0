// A segment of a continuous backup as it is stored: a label in clear, the content, which may be an
// `age` file, and the SHA-256 of both. So the node, which cannot decrypt, finds where it left off,
// and anyone can find damage. The label proves nothing: the signature is in the content.
#pragma once

#include "age/keys.h"
#include "base/number.h"
#include "base/result.h"
#include "base/time.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc segment_missing{"backup.segment_missing"};  ///< later ones are there
inline constexpr Errc segment_damaged{"backup.segment_damaged"};
/// It belongs to another ledger, node or history, or has another number.
inline constexpr Errc segment_foreign{"backup.segment_foreign"};
}  // namespace errc

/// One of these three. Other errors leave open whether the segment is sound.
inline bool is_bad_segment(const Error& error) {
    return error.code == errc::segment_missing || error.code == errc::segment_damaged ||
           error.code == errc::segment_foreign;
}

inline constexpr size_t segment_note_bytes_max = 4096;

struct SegmentLabel {
    Hash32 owner;  ///< see backup_owner
    uint64_t number = 0;
    Height upto;
    WallMillis time_ms = 0;
    uint64_t tail_bytes = 0;  ///< of this segment and all before it
    Hash32 content_hash;      ///< SHA-256 of the content, before it is encrypted
    bool is_encrypted = false;
    /// What the writer needs to continue after this segment. Anyone can read and change it.
    Bytes note;
};
struct StoredSegment {
    SegmentLabel label;
    Bytes content;  ///< as it is stored
};

Bytes encode_stored_segment(const StoredSegment& segment);
/// Errors: errc::segment_damaged.
Result<StoredSegment> decode_stored_segment(ByteView bytes);
/// The content as the node made it. Errors: errc::segment_damaged, age::errc::wrong_identity.
Result<Bytes> open_stored_segment(StoredSegment segment, const age::Identities& identities);

}  // namespace holdfast::app
