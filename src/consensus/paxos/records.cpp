// Journal records, their replay, and what can be salvaged from them after a lost quorum.
#include "consensus/paxos/records.h"

#include <map>

#include "consensus/paxos/paxos.h"

namespace holdfast::paxos {
namespace {

constexpr uint8_t has_hard_state = 1;
constexpr uint8_t has_start = 2;
constexpr uint8_t has_accepted = 4;
constexpr uint8_t leaps = 8;
constexpr uint8_t all_parts = has_hard_state | has_start | has_accepted | leaps;

static_assert(value_bytes_max + (size_t{1} << 20) <= record_bytes_max, "one value always fits");

size_t size_of(const Acceptance& acceptance) {
    return value_overhead_bytes + acceptance.value.data->size();
}

struct Kept {
    Acceptance acceptance;
    Token token;
};

/// The content of the records: the newest value of each slot.
struct Replay {
    std::optional<Checkpoint> start;  ///< the newest
    Slot forgotten;                   ///< records up to here may be gone
    std::map<Slot, Kept> accepted;
    Slot sure;    ///< the values up to here, from the oldest on, are the chosen ones...
    Slot leapt;   ///< ...and so are those after this...
    Slot chosen;  ///< ...up to here

    void on_record(const Record& record, Token token) {
        for (const Acceptance& one : record.accepted)
            accepted.insert_or_assign(one.slot, Kept{one, token});
        if (record.start) {
            if (!start || record.start->slot >= start->slot) start = record.start;
            Slot& upto = record.leaps && record.start->slot > sure ? leapt : forgotten;
            upto = std::max(upto, record.start->slot);
        }
        chosen = std::max(chosen, record.chosen);
        if (leapt == Slot{}) sure = chosen;
    }
    /// Is everything after `slot` that may have been dropped still here?
    [[nodiscard]] bool reaches_back_to(Slot slot) const {
        while (slot < forgotten && accepted.contains(slot.next())) ++slot;
        return slot >= forgotten;
    }
};

}  // namespace

std::vector<Record> split(Record record, size_t values_bytes_max) {
    std::vector<Acceptance> accepted = std::move(record.accepted);
    record.accepted.clear();
    const Slot chosen = record.chosen;
    // The promise comes first: no acceptor may have accepted in a ballot that it did not promise.
    std::vector<Record> parts{std::move(record)};
    size_t bytes = 0;
    for (Acceptance& one : accepted) {
        const size_t more = size_of(one);
        if (bytes > 0 && bytes + more > values_bytes_max) {
            // The journal may still hold an older value of this slot, which is not the chosen one.
            parts.back().chosen = std::min(chosen, one.slot.previous());
            parts.push_back({.chosen = chosen});
            bytes = 0;
        }
        bytes += more;
        parts.back().accepted.push_back(std::move(one));
    }
    return parts;
}

void fields(auto& codec, Like<HardState> auto& it) {
    codec(it.ballot, it.boot, it.identity);
}

Buffer encode(const Record& record) {
    size_t reserve = 256;
    for (const Acceptance& one : record.accepted) reserve += size_of(one);
    ByteWriter out(reserve);
    out.u8(static_cast<uint8_t>(
        (record.hard_state ? has_hard_state : 0) | (record.start ? has_start : 0) |
        (record.accepted.empty() ? 0 : has_accepted) | (record.leaps ? leaps : 0)));
    if (record.hard_state) out(*record.hard_state);
    if (record.start) out(*record.start);
    out(record.chosen);
    if (!record.accepted.empty()) out.list(record.accepted, message_values_max);
    return make_buffer(out.take());
}

Result<Record> decode_record(ByteView bytes) {
    ByteReader in(bytes);
    const uint8_t parts = in.u8();
    const bool leaps_nowhere = (parts & leaps) != 0 && (parts & has_start) == 0;
    if (parts == 0 || parts > all_parts || leaps_nowhere) in.fail_with(codec_errc::bad_value);
    Record record;
    record.leaps = (parts & leaps) != 0;
    if ((parts & has_hard_state) != 0) in(record.hard_state.emplace());
    if ((parts & has_start) != 0) in(record.start.emplace());
    in(record.chosen);
    if ((parts & has_accepted) != 0) in.list(record.accepted, message_values_max);
    TRY(in.finish());
    return record;
}

Result<RestoredState> restore_state(const Checkpoint& applied,
                                    const std::vector<consensus::JournalRecord>& records,
                                    size_t alpha) {
    Replay replay;
    HardState hard_state;
    Token last;
    for (const consensus::JournalRecord& stored : records) {
        last = std::max(last, stored.token);
        auto record = decode_record(*stored.bytes);
        if (!record) return std::unexpected(record.error());
        if (record->hard_state) hard_state = *record->hard_state;
        replay.on_record(*record, stored.token);
    }
    // The first record contains the start of the slots, and no record is dropped before another has
    // repeated it.
    if (!replay.start) return fail(codec_errc::bad_value, "no record tells where the slots start");
    // The store is trusted: what it holds is chosen. For the slots up to there, this journal may
    // hold older values if its disk was slower than the ledger's. So it starts at the store's
    // checkpoint, unless the journal itself says that its values up to there are the chosen ones.
    const bool ahead = applied.slot > std::max(replay.chosen, replay.start->slot);
    // A store that was not flushed in time may be behind a start that was taken from it, or written
    // for it. Until it has caught up, no record of what comes after it is dropped.
    const bool behind = applied.slot < replay.start->slot && replay.reaches_back_to(applied.slot);
    Slots slots(ahead || behind ? applied : *replay.start, alpha);
    for (auto& [slot, kept] : replay.accepted)
        if (slot > slots.start().slot)
            slots.accept(slot, kept.acceptance.ballot, std::move(kept.acceptance.value),
                         kept.token);
    // Values that are not known to be chosen were still accepted.
    const Slot known = behind ? replay.sure : replay.chosen;
    while (slots.chosen() < known && slots.find(slots.chosen().next()) != nullptr) slots.choose();
    const bool inside = applied.slot >= slots.start().slot && applied.slot <= slots.chosen();
    if (inside && slots.position_at(applied.slot) != applied.position)
        return fail(codec_errc::bad_value, "the ledger's store is not of this journal");
    return RestoredState{hard_state, std::move(slots), ahead, last};
}

// Acts like a new proposer with the promises of these acceptors: takes the value with the highest
// ballot in each slot. [PMS §2.2]

namespace {

struct Salvaged {
    bool is_chosen = false;
    Ballot ballot;
    Value value;
};

bool prevails(const Salvaged& one, const Salvaged& other) {
    if (one.is_chosen != other.is_chosen) return one.is_chosen;
    return one.ballot > other.ballot;
}

}  // namespace

Result<std::vector<consensus::Ordered>> salvage(const consensus::Base& base,
                                                std::span<const consensus::JournalRecords> journals,
                                                consensus::GapPolicy gap) {
    const Checkpoint applied = checkpoint_of(base);
    std::map<Slot, Salvaged> accepted;
    for (const consensus::JournalRecords& records : journals) {
        if (records.empty()) continue;
        const auto restored = restore_state(applied, records, alpha_slots);
        const bool is_far = restored && restored->slots.start().slot > applied.slot;
        if ((!restored || is_far) && gap == consensus::GapPolicy::accept) continue;
        if (!restored) return fail(consensus::errc::salvage_gap, describe(restored.error()));
        const Slots& slots = restored->slots;
        if (is_far)
            return fail(consensus::errc::salvage_gap,
                        fmt::format("a journal begins after slot {}", slots.start().slot));
        for (Slot slot = applied.slot.next(); slot <= slots.last(); ++slot) {
            const Slots::Cell* cell = slots.find(slot);
            if (cell == nullptr) continue;
            const Salvaged one{
                .is_chosen = slot <= slots.chosen(), .ballot = cell->ballot, .value = cell->value};
            const auto [at, fresh] = accepted.try_emplace(slot, one);
            if (!fresh && prevails(one, at->second)) at->second = one;
        }
    }
    std::vector<consensus::Ordered> ordered;
    Slot next = applied.slot.next();
    for (const auto& [slot, one] : accepted) {
        // Votes on slots run in parallel: the missing voters may have chosen this one alone.
        if (slot != next && gap == consensus::GapPolicy::accept) break;
        if (slot != next)
            return fail(consensus::errc::salvage_gap,
                        fmt::format("slot {} was voted for, and {} is nowhere", slot, next));
        next = slot.next();
        if (one.value.kind == Kind::payload)
            ordered.push_back({.payload = one.value.data, .origin = one.value.origin});
    }
    return ordered;
}

}  // namespace holdfast::paxos
