// What an operator reports about a member: its zone, times when it is away, and its capacity for
// the archive. From rules 4 on.
//
// Slots by id: area 12 the zone's name; 13 {away since, until}; 16 capacity + 1.
#pragma once

#include <string>

#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

///   setZone(uint64 id, bytes32 zone)    its name, padded with zeros; only zeros: no zone
///   setAway(uint64 id, uint64 until)    time of a block, in seconds; in the past: it is back
///   setRoom(uint64 id, uint64 gigabytes)
///   notes() view returns (Note[])       of the members in force, by id
///   struct Note { uint64 id; bytes32 zone; uint64 awaySince; uint64 awayUntil; uint64 room; }
///                                       room: gigabytes + 1; 0: not set
///   event MemberNoted(uint64 indexed id, address indexed account, bytes32 zone, uint64 until,
///                     uint64 room)
inline constexpr std::string_view set_zone_signature = "setZone(uint64,bytes32)";
inline constexpr std::string_view set_away_signature = "setAway(uint64,uint64)";
inline constexpr std::string_view set_capacity_signature = "setRoom(uint64,uint64)";
inline constexpr std::string_view notes_signature = "notes()";

inline constexpr size_t zone_bytes_max = 32;
/// The longest absence, in seconds. Afterwards, a member must stay for as long as it was away.
/// Otherwise it could keep a seat without ever taking a turn.
inline constexpr uint64_t away_seconds_max = 7 * 86'400;

inline constexpr uint64_t capacity_gb_max = 1'000'000'000;

struct MemberNote {
    NodeId id;
    std::string zone;
    uint64_t away_since = 0, away_until = 0;   ///< seconds; the end is not included
    std::optional<uint64_t> capacity_gb = {};  ///< for pieces of the archive
    [[nodiscard]] bool is_away(uint64_t now) const { return away_since <= now && now < away_until; }
    bool operator==(const MemberNote&) const = default;
};

Bytes encode_set_zone(NodeId id, std::string_view zone);
Bytes encode_set_away(NodeId id, uint64_t until);
Bytes encode_set_capacity(NodeId id, uint64_t gigabytes);
Bytes encode_notes_call();
/// Null: not the contract's answer.
std::optional<std::vector<MemberNote>> read_notes(ByteView response);

Hash32 zone_slot(NodeId id);
Hash32 away_slot(NodeId id);
Hash32 capacity_slot(NodeId id);
MemberNote decode_note(NodeId id, const U256& zone, const U256& away, const U256& capacity);
MemberNote note_of(Storage& storage, NodeId id);
Bytes list_notes(Storage& storage, const chain::MemberSet& members);
/// The contract's part of the calls, for a member that `caller` operates.
Reason take_zone(Storage& storage, const Address& caller, NodeId id, const Hash32& zone);
Reason take_capacity(Storage& storage, const Address& caller, NodeId id, uint64_t gigabytes);
Reason take_absence(Storage& storage, const Address& caller, NodeId id, uint64_t until);

}  // namespace holdfast::ledger
