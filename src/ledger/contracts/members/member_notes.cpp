// One slot each for a member's zone, its absence and its capacity.
#include "ledger/contracts/members/member_notes.h"

#include <algorithm>

#include "ledger/contracts/members/member_slots.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view noted_event = "MemberNoted(uint64,address,bytes32,uint64,uint64)";
constexpr uint8_t zone_area = 12, away_area = 13, capacity_area = 16;
constexpr size_t note_words = 5;

Hash32 word_of_zone(std::string_view zone) {
    Hash32 word;
    std::ranges::copy(zone.substr(0, zone_bytes_max), word.bytes.begin());
    return word;
}

/// Null: the name has invisible characters, or data after its end.
std::optional<std::string> zone_of_word(const Hash32& word) {
    const std::string_view all = text_of(word.view());
    const std::string_view zone = all.substr(0, std::min(all.find('\0'), all.size()));
    const auto shows = [](char letter) { return letter > ' ' && letter < 0x7f; };
    if (word_of_zone(zone) != word || !std::ranges::all_of(zone, shows)) return std::nullopt;
    return std::string(zone);
}

uint64_t encode_capacity(const MemberNote& note) {
    return note.capacity_gb ? *note.capacity_gb + 1 : 0;
}

std::optional<uint64_t> decode_capacity(uint64_t word) {
    return word == 0 ? std::nullopt : std::optional(word - 1);
}

void emit_note(Storage& storage, const Address& caller, const MemberNote& note) {
    storage.emit(noted_event, abi::word_of(note.id.value), abi::word_of(caller),
                 abi::Encoder()
                     .hash(word_of_zone(note.zone))
                     .word(note.away_until)
                     .word(encode_capacity(note))
                     .take());
}

}  // namespace

Bytes encode_set_zone(NodeId id, std::string_view zone) {
    return abi::call_to(set_zone_signature).word(id.value).hash(word_of_zone(zone)).take();
}

Bytes encode_set_away(NodeId id, uint64_t until) {
    return abi::call_to(set_away_signature).word(id.value).word(until).take();
}

Bytes encode_set_capacity(NodeId id, uint64_t gigabytes) {
    return abi::call_to(set_capacity_signature).word(id.value).word(gigabytes).take();
}

Bytes encode_notes_call() {
    return abi::call_to(notes_signature).take();
}

std::optional<std::vector<MemberNote>> read_notes(ByteView response) {
    abi::Decoder in(response);
    in.expect(abi::word_bytes);
    const uint64_t count = in.number64();
    if (response.size() !=
        (2 + note_words * std::min(count, uint64_t{chain::members_max})) * abi::word_bytes)
        return std::nullopt;
    std::vector<MemberNote> notes;
    for (uint64_t i = 0; i < count; ++i) {
        MemberNote& note = notes.emplace_back();
        note.id = NodeId(in.number64());
        note.zone = zone_of_word(in.hash()).value_or("");
        note.away_since = in.number64();
        note.away_until = in.number64();
        note.capacity_gb = decode_capacity(in.number64());
    }
    return in.done() ? std::optional(std::move(notes)) : std::nullopt;
}

Hash32 zone_slot(NodeId id) {
    return slot_key(zone_area, id.value, 0);
}
Hash32 away_slot(NodeId id) {
    return slot_key(away_area, id.value, 0);
}
Hash32 capacity_slot(NodeId id) {
    return slot_key(capacity_area, id.value, 0);
}

MemberNote decode_note(NodeId id, const U256& zone, const U256& away, const U256& capacity) {
    return {.id = id,
            .zone = zone_of_word(key_of_slot<Hash32>(zone)).value_or(""),
            .away_since = away.limbs[1],
            .away_until = away.limbs[0],
            .capacity_gb = decode_capacity(capacity.low64())};
}

MemberNote note_of(Storage& storage, NodeId id) {
    const U256 zone = storage.read(zone_slot(id));
    const U256 away = storage.read(away_slot(id));
    return decode_note(id, zone, away, storage.read(capacity_slot(id)));
}

Bytes list_notes(Storage& storage, const chain::MemberSet& members) {
    abi::Encoder out;
    out.word(abi::word_bytes).word(members.members.size());
    for (const chain::Member& member : members.members) {
        const MemberNote note = note_of(storage, member.id);
        out.word(note.id.value)
            .hash(word_of_zone(note.zone))
            .word(note.away_since)
            .word(note.away_until)
            .word(encode_capacity(note));
    }
    return out.take();
}

Reason take_zone(Storage& storage, const Address& caller, NodeId id, const Hash32& zone) {
    const auto name = zone_of_word(zone);
    if (!name) return "the zone's name has to be visible ASCII without blanks";
    storage.write(zone_slot(id), number_of_bytes(zone.view()));
    emit_note(storage, caller, note_of(storage, id));
    return std::nullopt;
}

Reason take_capacity(Storage& storage, const Address& caller, NodeId id, uint64_t gigabytes) {
    if (gigabytes > capacity_gb_max) return "more room than there is anywhere";
    storage.write(capacity_slot(id), U256(gigabytes + 1));
    emit_note(storage, caller, note_of(storage, id));
    return std::nullopt;
}

Reason take_absence(Storage& storage, const Address& caller, NodeId id, uint64_t until) {
    const uint64_t now = storage.host().block().timestamp;
    MemberNote note = note_of(storage, id);
    if (until <= now) {
        note.away_until = std::min(note.away_until, now);
    } else {
        const uint64_t was_away = note.away_until - note.away_since;
        if (!note.is_away(now)) {
            if (now < note.away_until + was_away) return "it was away not long ago";
            note.away_since = now;
        }
        if (until - note.away_since > away_seconds_max) return "too long an absence";
        note.away_until = until;
    }
    storage.write(away_slot(id), U256(0, 0, note.away_since, note.away_until));
    emit_note(storage, caller, note);
    return std::nullopt;
}

}  // namespace holdfast::ledger
