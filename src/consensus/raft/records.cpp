// Journal records, their replay, and what can be salvaged from them after a lost quorum.
#include "consensus/raft/records.h"

#include <fmt/format.h>

#include "consensus/raft/raft.h"

namespace holdfast::raft {
namespace {

constexpr uint8_t has_hard_state = 1;
constexpr uint8_t has_start = 2;
constexpr uint8_t has_entries = 4;

/// The content of the records so far. Older records may be gone, so the predecessor of the first
/// entries can be unknown (`start_known_` is false) until a start inside them is read.
class Replay {
  public:
    explicit Replay(const Checkpoint& genesis) : log_(genesis) {}

    void on_start(const Checkpoint& checkpoint);
    bool on_entries(Index first, const std::vector<Entry>& entries, consensus::Token token);
    Result<RestoredState> finish(const Checkpoint& applied, const HardState& hard_state,
                                 consensus::Token last) &&;

  private:
    void reset(Checkpoint start, bool known, consensus::Token token) {
        log_.reset(std::move(start), token);
        start_known_ = known;
    }
    Log log_;
    bool start_known_ = true;
};

void Replay::on_start(const Checkpoint& checkpoint) {
    // An older start: the entries right after it are gone, and only later ones are left.
    if (checkpoint.index < log_.start().index) return;
    // A checkpoint at the place right before the first remaining entry must be its predecessor.
    const bool precedes = !start_known_ && checkpoint.index == log_.start().index;
    const bool inside = precedes || log_.term_at(checkpoint.index) == checkpoint.term;
    // Keep entries from before the checkpoint while their own start is known: the store may not
    // have them yet. The checkpoint replaces a log that contradicts or lacks it. [Raft §7]
    if (!inside) {
        reset(checkpoint, true, {});
    } else if (!start_known_) {
        log_.drop_through(checkpoint);
        start_known_ = true;
    }
}

bool Replay::on_entries(Index first, const std::vector<Entry>& entries, consensus::Token token) {
    if (first.value == 0) return false;
    const bool gap = first > log_.last_index().next();
    if (gap || first <= log_.start().index) {
        // Only the first remaining entries may start in the middle of the log: the records before
        // them were dropped.
        const bool in_midst = log_.last_index() > log_.start().index;
        if (start_known_ && (in_midst || !gap)) return false;
        Checkpoint unknown = log_.start();
        unknown.index = first.previous();
        reset(std::move(unknown), false, {});
    }
    if (log_.last_index() == Index{} && start_known_) {
        // The store has grown since the founding: derive the founding position from the first
        // entry.
        Checkpoint genesis = log_.start();
        genesis.position = entries.front().position;
        if (entries.front().kind == EntryKind::payload)
            genesis.position = genesis.position.previous();
        log_.reset(std::move(genesis), {});
    }
    if (first <= log_.last_index()) log_.truncate(first);
    for (const Entry& entry : entries) log_.append(entry, token);
    return true;
}

Result<RestoredState> Replay::finish(const Checkpoint& applied, const HardState& hard_state,
                                     consensus::Token last) && {
    if (!start_known_ && applied.index < log_.start().index)
        return fail(codec_errc::bad_value,
                    "entries between the ledger's store and the journal are gone");
    bool was_reset = false;
    if (applied.index >= log_.start().index || !start_known_) {
        // The store is trusted: what it holds is committed. It replaces a journal that ends before
        // it, or contradicts it there. [Raft §7]
        const bool predecessor = !start_known_ && applied.index == log_.start().index;
        const bool fits = predecessor || log_.term_at(applied.index) == applied.term;
        was_reset = !fits || !start_known_;
        if (!fits) {
            log_.reset(applied, {});
        } else if (!start_known_) {
            log_.drop_through(applied);
        }
    }
    log_.on_durable(last);
    return RestoredState{hard_state, std::move(log_), was_reset, last};
}

}  // namespace

void fields(auto& codec, Like<HardState> auto& it) {
    codec(it.term, it.vote, it.boot, it.identity);
}

void entries(auto& codec, Like<Record> auto& it) {
    codec(it.first);
    codec.list(it.entries, append_entries_max);
}

Buffer encode(const Record& record) {
    size_t reserve = 256;
    for (const Entry& entry : record.entries) reserve += entry_overhead_bytes + entry.data->size();
    ByteWriter out(reserve);
    out.u8(static_cast<uint8_t>((record.hard_state ? has_hard_state : 0) |
                                (record.start ? has_start : 0) |
                                (record.entries.empty() ? 0 : has_entries)));
    if (record.hard_state) out(*record.hard_state);
    if (record.start) out(*record.start);
    if (!record.entries.empty()) entries(out, record);
    return make_buffer(out.take());
}

Result<Record> decode_record(ByteView bytes) {
    ByteReader in(bytes);
    const uint8_t parts = in.u8();
    if (parts == 0 || parts > (has_hard_state | has_start | has_entries))
        in.fail_with(codec_errc::bad_value);
    Record record;
    if ((parts & has_hard_state) != 0) in(record.hard_state.emplace());
    if ((parts & has_start) != 0) in(record.start.emplace());
    if ((parts & has_entries) != 0) entries(in, record);
    TRY(in.finish());
    return record;
}

Result<RestoredState> restore_state(const Checkpoint& applied,
                                    const std::vector<consensus::JournalRecord>& records) {
    Checkpoint genesis = applied;
    genesis.index = Index{};
    genesis.term = Term{};
    Replay replay(genesis);
    HardState hard_state;
    consensus::Token last;
    for (const consensus::JournalRecord& stored : records) {
        last = std::max(last, stored.token);
        auto record = decode_record(*stored.bytes);
        if (!record) return std::unexpected(record.error());
        if (record->hard_state) hard_state = *record->hard_state;
        if (record->start) replay.on_start(*record->start);
        if (!record->entries.empty() &&
            !replay.on_entries(record->first, record->entries, stored.token))
            return fail(codec_errc::bad_value, "records do not follow each other");
    }
    return std::move(replay).finish(applied, hard_state, last);
}

// The log that would win an election has every entry that any of these journals helped to commit.
// [Raft §5.4.1]

Result<std::vector<consensus::Ordered>> salvage(const consensus::Base& base,
                                                std::span<const consensus::JournalRecords> journals,
                                                consensus::GapPolicy gap) {
    const Checkpoint applied = checkpoint_of(base);
    Log best(applied);
    for (const consensus::JournalRecords& records : journals) {
        auto restored = restore_state(applied, records);
        // After a lost disk, or long after a snapshot: the entries between are in no journal.
        const bool is_far = restored && restored->log.start().index > applied.index;
        if ((!restored || is_far) && gap == consensus::GapPolicy::accept) continue;
        if (!restored) return fail(consensus::errc::salvage_gap, describe(restored.error()));
        if (is_far)
            return fail(consensus::errc::salvage_gap, fmt::format("a journal begins after entry {}",
                                                                  restored->log.start().index));
        if (restored->log.last() > best.last()) best = std::move(restored->log);
    }
    std::vector<consensus::Ordered> ordered;
    for (Index index = applied.index.next(); index <= best.last_index(); ++index) {
        const Entry& entry = best.at(index);
        if (entry.kind != EntryKind::payload) continue;
        ordered.push_back(
            {.payload = entry.data,
             .origin = {
                 .proposer = entry.proposer, .epoch = entry.epoch, .view = entry.term.value}});
    }
    return ordered;
}

}  // namespace holdfast::raft
