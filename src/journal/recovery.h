// Reads a journal: which records are valid, what must be cut off, and whether anything durable is
// missing. It changes nothing on the device.
#pragma once

#include "journal/format.h"

namespace holdfast::journal {

struct ScannedSegment {
    uint64_t file = 0;
    consensus::Token last;   ///< its highest token, or the one before the segment if it is empty
    size_t good_bytes = 0;   ///< header and complete records
    size_t found_bytes = 0;  ///< the whole file, with zeros or an incomplete write at its end
};

enum class Finding : uint8_t {
    missing,        ///< no files, or nothing in them
    wrong_node,     ///< a complete journal of another node
    wrong_genesis,  ///< a complete journal of another ledger
    unsupported,    ///< of another format version
    intact,         ///< every record that was ever durable is here
    damaged,        ///< one is missing, or it is unknown
};

struct Scan {
    Finding finding = Finding::missing;
    std::string note;            ///< the finding, in one line; empty if nothing unusual
    bool is_stale_copy = false;  ///< complete, but `damaged`: it lacks later records
    SegmentHeader newest_header;
    std::optional<Superblock> superblock;
    std::vector<ScannedSegment> segments;  ///< the ones to keep, in order
    std::vector<uint64_t> leftovers;       ///< files to remove: forgotten, or without a header
    consensus::Token last;                 ///< the last good record's
    std::vector<consensus::JournalRecord> records;  ///< if damaged: those before the damage
};

/// `known`: how far this journal had once been synced.
Scan scan(const env::ByteDevice& device, const Identity& identity, const SyncPoint& known = {});

}  // namespace holdfast::journal
