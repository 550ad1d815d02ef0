// The journal: an engine's promises, appended and synced before they are sent. It has the format,
// group commit and recovery over a byte device, and touches no file. docs/operate/repair.md
// explains the operator's side.
//
// Each segment file starts with a header that names ledger, node, birth, incarnation and the token
// before it. format.h has the format, and recovery.h reads it. The superblock (two checksummed
// copies in a small file) names the last durable token and the oldest segment. It is written after
// the sync of each group, so it is never ahead of the journal. It is synced when something depends
// on it: before a segment is deleted, and once for each segment. README.md explains why each step
// is safe.
#pragma once

#include <deque>
#include <optional>

#include "base/result.h"
#include "consensus/engine.h"
#include "env/byte_device.h"

namespace holdfast::journal {

namespace errc {
inline constexpr Errc missing{
    "journal.missing"};  ///< no birth record: the disk was lost or replaced
inline constexpr Errc wrong_node{"journal.wrong_node"};  ///< belongs to another node
inline constexpr Errc wrong_genesis{"journal.wrong_genesis"};
inline constexpr Errc exists{"journal.exists"};  ///< `create` where a journal was already started
inline constexpr Errc unsupported{
    "journal.unsupported"};  ///< written by another version of holdfast
}  // namespace errc

enum class JoinMode : uint8_t {
    newborn,  ///< a member that has never sent anything
    rejoin,   ///< a member that lost its journal: it must not vote like a new one
};

struct Identity {
    Hash32 genesis;
    NodeId node;
};

/// How far a journal was once synced, as reported from outside it.
struct SyncPoint {
    uint64_t incarnation = 0;  ///< of that journal; 0: unknown
    consensus::Token last;
    bool operator==(const SyncPoint&) const = default;
};
/// The journal is known to lack promises, but not how many.
inline constexpr consensus::Token beyond_any{UINT64_MAX};

/// The most bytes of a record, and the size at which the next segment starts.
inline constexpr size_t record_bytes_max = 16 * 1024 * 1024;
inline constexpr size_t segment_bytes = 32 * 1024 * 1024;

struct Recovered {
    consensus::JournalHealth health = consensus::JournalHealth::intact;
    JoinMode join_mode = JoinMode::newborn;
    uint64_t incarnation = 0;  ///< from the birth record
    std::vector<consensus::JournalRecord> records;
    std::string note;  ///< for the operator: the finding, in one line; empty if nothing unusual
};

struct Scan;

/// What to keep of a damaged journal. If its records are promises, a part of them is worse than
/// none. If they are only blocks, each one is useful.
enum class Salvage : uint8_t { nothing, records };

class Journal {
  public:
    explicit Journal(env::ByteDevice& device, size_t rotate_bytes = segment_bytes)
        : device_(device), rotate_bytes_(rotate_bytes) {}

    /// Writes the birth record. `incarnation` is random and not zero. A rejoin journal replaces an
    /// existing one, which is quarantined. Errors: errc::exists, for a newborn if anything was
    /// written before.
    static Status create(env::ByteDevice& device, const Identity& identity, JoinMode join_mode,
                         uint64_t incarnation);

    /// Reads everything. It drops an incomplete write after the superblock, and reports damage
    /// before it. After damage, it quarantines the old files and starts a rejoin journal with
    /// `fresh_incarnation`. Then health is `damaged`, and the records are those before the damage,
    /// or none, as `salvage` says. A journal that ends before `known` is handled in the same way:
    /// an older copy has replaced it. Errors: errc::missing, wrong_node, wrong_genesis,
    /// unsupported. The files then stay unchanged. Call it once, before the other functions.
    Result<Recovered> open(const Identity& identity, uint64_t fresh_incarnation,
                           Salvage salvage = Salvage::nothing, const SyncPoint& known = {});

    /// Blocking. Appends the group with one write and one sync, then advances the superblock.
    /// Returns the last token, now durable. Groups must come in token order. (The first group of a
    /// segment takes a second sync, of the superblock.)
    consensus::Token append_group(const std::vector<consensus::Persist>& group);

    /// Blocking. Deletes segments without records after `upto`, but never the newest one.
    void forget(consensus::Token upto);

    [[nodiscard]] uint64_t size_bytes() const;
    [[nodiscard]] uint64_t sync_count() const { return syncs_; }

  private:
    struct Segment {
        uint64_t file = 0;
        consensus::Token last;  ///< highest token inside
        uint64_t size_bytes = 0;
    };
    void begin(const Identity& identity, JoinMode join_mode, uint64_t incarnation);
    Recovered begin_after_damage(const Identity& identity, uint64_t fresh_incarnation, Scan found,
                                 Salvage salvage);
    void start_segment(Bytes& out);
    void write_superblock(uint64_t sequence);
    /// After a group: evidence for recovery, which becomes durable when the system writes it.
    void advance_superblock();
    /// Writes the present state to both slots, durably.
    void commit_superblock();
    void sync_superblock();
    void sync(uint64_t file);

    env::ByteDevice& device_;
    size_t rotate_bytes_;
    Identity identity_;
    JoinMode join_mode_ = JoinMode::newborn;
    uint64_t incarnation_ = 0;
    uint32_t seed_ = 0;  ///< of the records' checksums
    std::deque<Segment> segments_;
    consensus::Token durable_;
    uint64_t superblock_sequence_ = 0;  ///< of the newest slot
    Bytes superblock_file_;
    Bytes group_bytes_;  ///< kept for its capacity
    uint64_t syncs_ = 0;
};

}  // namespace holdfast::journal
