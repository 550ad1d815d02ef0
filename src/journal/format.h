// The journal's format on disk: segment headers, records and superblocks, encoded and decoded.
// Pure: recovery.h decides what they mean together.
//
// Header: magic, CRC-32C of the rest, version, genesis, node, incarnation, birth, number of the
// segment, the token before it. Record: length u32, CRC-32C u32 over all the rest, token u64, u64
// of the newest token that was durable then, bytes, zeros up to a multiple of eight.
#pragma once

#include <optional>

#include "journal/journal.h"

namespace holdfast::journal {

/// CRC-32C (Castagnoli) of `bytes`, continuing from `crc`. [RFC 3720 §12.1]
uint32_t crc32c(ByteView bytes, uint32_t crc = 0);

inline constexpr uint32_t format_version = 1;

struct SegmentHeader {
    uint32_t version = format_version;
    Identity identity;
    uint64_t incarnation = 0;
    JoinMode join_mode = JoinMode::newborn;
    uint64_t number = 0;     ///< of this file: exposes a swapped or renamed one
    consensus::Token after;  ///< the last token before this segment, already durable then
};
inline constexpr size_t header_size_bytes = 96;

void append_header(Bytes& out, const SegmentHeader& header);
/// Null unless `file` starts with a complete header. Its place and checksum are the same in every
/// version.
std::optional<SegmentHeader> read_header(ByteView file);

/// Records start at multiples of this, which limits the search for a valid one after a bad one.
inline constexpr size_t record_align_bytes = 8;
inline constexpr size_t record_overhead_bytes = 24;

struct RecordView {
    consensus::Token token;
    /// Everything up to here was synced before this record was written. So a later record proves
    /// that an earlier one was durable, even if the superblock itself was lost.
    consensus::Token synced;
    ByteView bytes;
    size_t size_bytes = 0;  ///< on disk, padding included
};

/// The initial value of the checksums of one journal's records. It exposes a record that was copied
/// from another journal, or that a client has put into its payload.
uint32_t record_seed(uint64_t incarnation);
size_t record_size_bytes(size_t payload_bytes);
void append_record(Bytes& out, uint32_t seed, consensus::Token token, consensus::Token synced,
                   ByteView bytes);
/// Null unless `in` starts with a complete and correct record.
std::optional<RecordView> read_record(ByteView in, uint32_t seed);

/// The content of the file `mark`. It has two slots, each in its own page. They are never both
/// unsynced, so an incomplete write leaves the other.
struct Superblock {
    uint64_t incarnation = 0;
    uint64_t sequence = 0;        ///< the higher of two valid slots counts
    consensus::Token durable;     ///< everything up to here was synced
    uint64_t oldest_segment = 0;  ///< number of the first file; earlier ones were deleted
};
inline constexpr size_t superblock_slot_bytes = 4096;

/// Writes `superblock` into its slot, which follows from its sequence. `file` has the earlier
/// content.
void put_superblock(Bytes& file, const Superblock& superblock);
/// The newest valid slot; null if neither is valid.
std::optional<Superblock> newest_superblock(ByteView file);

}  // namespace holdfast::journal
