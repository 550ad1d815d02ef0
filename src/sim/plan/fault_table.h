// Each kind of fault in scenario files: its name, and the unit of its amount.
#pragma once

#include <array>

#include "sim/plan/plan.h"

namespace holdfast::sim {

/// The unit of a fault's amount, which decides how it is written.
enum class Unit : uint8_t {
    none,          ///< no amount; if there is one, it is written as a plain number
    per_mille,     ///< 12.5%
    microseconds,  ///< 30ms
    milliseconds,  ///< 200ms
    nodes,         ///< 1,2
    bytes_per_ms,  ///< 2000B/ms
    count,         ///< 12
    times,         ///< 50x
    offset_ms,     ///< +1500ms: the difference from `no_offset`
    lane,          ///< journal: the place in `lane_names`
};
/// In the order of env::Lane.
inline constexpr std::array<std::string_view, 4> lane_names{"journal", "execute", "verify", "bulk"};
inline constexpr uint64_t age_ms_max = uint64_t{100} * 366 * 24 * 3'600'000;
inline constexpr uint64_t no_offset = 1'000'000'000;

struct KindRow {
    FaultKind kind;
    std::string_view name;
    std::string_view sentence;  ///< {who}, {where}, {amount}, {dies} are replaced
    Unit unit = Unit::none;
    std::string_view keyword;  ///< before the amount
    uint64_t low = 0, high = UINT64_MAX;
};

inline constexpr std::array<KindRow, fault_kind_count> kind_table{{
    {FaultKind::loss, "loss", "{amount} of messages are lost {where}", Unit::per_mille, "of", 0,
     1000},
    {FaultKind::repeat, "repeat", "{amount} of messages come again {where}", Unit::per_mille, "of",
     0, 1000},
    {FaultKind::delay, "delay", "messages take {amount} on average {where}", Unit::microseconds,
     "of", 0, 3'600'000'000},
    {FaultKind::clog, "clog", "messages wait {where}"},
    {FaultKind::cut, "cut", "nothing passes {where}"},
    {FaultKind::isolate, "isolate", "{who} is cut off from everybody"},
    {FaultKind::deaf, "deaf", "{who} sends but hears nothing"},
    {FaultKind::mute, "mute", "{who} hears but sends nothing"},
    {FaultKind::split, "split", "nodes {amount} are cut off from the others", Unit::nodes, "off"},
    {FaultKind::bridge, "bridge", "only {who} still sees both nodes {amount} and the others",
     Unit::nodes, "off"},
    {FaultKind::bandwidth, "bandwidth", "each link of {who} carries {amount}", Unit::bytes_per_ms,
     "of", 1, 1'000'000'000},
    {FaultKind::disconnect, "disconnect", "every connection of {who} breaks"},
    {FaultKind::replay, "replay", "the last {amount} messages from each peer to {who} come again",
     Unit::count, "messages", 1, 1'000},
    {FaultKind::kill, "kill", "{who} is killed"},
    {FaultKind::power, "power", "{who} loses power"},
    {FaultKind::power_all, "power-all", "every node loses power"},
    {FaultKind::kill_within, "kill-within", "{who} {dies}, {amount} effects into what it does",
     Unit::count, "effects", 0, 1'000'000},
    {FaultKind::pause, "pause", "{who} stands still"},
    {FaultKind::slow, "slow", "{who} takes {amount} as long", Unit::times, "by", 1, 100'000},
    {FaultKind::disk_slow, "disk-slow", "each sync of {who} takes up to {amount}",
     Unit::milliseconds, "to", 0, 3'600'000},
    {FaultKind::disk_error, "disk-error", "the next sync of {who} fails"},
    {FaultKind::disk_full, "disk-full", "the disk of {who} is full"},
    {FaultKind::bit_rot, "bit-rot", "a bit flips in the journal of {who}"},
    {FaultKind::misdirected, "misdirected", "a write of {who} lands elsewhere in its file"},
    {FaultKind::lose_journal, "lose-journal", "{who} loses its journal"},
    {FaultKind::wipe, "wipe", "{who} loses its journal and its ledger"},
    {FaultKind::rot_piece, "rot-piece", "a bit flips in a piece of the archive at {who}"},
    {FaultKind::lose_pieces, "lose-pieces", "{who} loses its pieces of the archive"},
    // A clock that stands still would never fire a timer again.
    {FaultKind::drift, "drift", "the clock of {who} runs at {amount} of real time", Unit::per_mille,
     "to", 100, 10'000},
    {FaultKind::clock_step, "clock-step", "the wall clock of {who} jumps by {amount}",
     Unit::offset_ms, "by", 0, 2 * no_offset},
    {FaultKind::transfer_leadership, "transfer-leadership", "leadership is to pass to {who}"},
    {FaultKind::add_member, "add-member", "{who} is to become a member"},
    {FaultKind::remove_member, "remove-member", "{who} is to be a member no longer"},
    {FaultKind::hash_rate, "hash-rate", "{who} mines at {amount} of its usual rate",
     Unit::per_mille, "to", 1, 1'000'000},
    {FaultKind::adopt_rules, "adopt-rules", "the operators vote for newer rules"},
    {FaultKind::change_keys, "change-keys", "{who} is to have other keys"},
    {FaultKind::restore, "restore", "{who} comes back with a ledger from a backup, {amount} old",
     Unit::milliseconds, "of", 0, 3'600'000},
    {FaultKind::capacity, "room", "{who} has {amount} GB of room for old blocks, says its operator",
     Unit::count, "gigabytes", 0, 1'000'000'000},
    {FaultKind::change_parameters, "change-parameters",
     "the operators vote for other fees, limits and time-outs"},
    {FaultKind::device_hang, "device-hang", "the device that signs for {who} does not answer"},
    {FaultKind::stall, "stall", "the {amount} jobs of {who} wait", Unit::lane, "lane", 0,
     lane_names.size() - 1},
    {FaultKind::die_within, "die-within", "{who} {dies}, {amount} effects into what it does",
     Unit::count, "effects", 0, 1'000'000},
    {FaultKind::power_within, "power-within", "{who} {dies}, {amount} effects into what it does",
     Unit::count, "effects", 0, 1'000'000},
    {FaultKind::leap, "leap", "all clocks leap ahead by {amount}", Unit::milliseconds, "by", 0,
     age_ms_max / 100},
    {FaultKind::stop, "stop", "{who} hands over and stops"},
}};

constexpr const KindRow& row_of(FaultKind kind) {
    return kind_table[static_cast<size_t>(kind)];
}

/// Whether a fault that ends a process cuts the power too. `kill_within` does if its amount is odd.
constexpr bool loses_power(const Fault& fault) {
    if (fault.kind == FaultKind::stop) return false;
    return fault.kind == FaultKind::kill_within
               ? fault.amount % 2 == 1
               : fault.kind != FaultKind::kill && fault.kind != FaultKind::die_within;
}

/// The exact time in the greatest unit that needs no fraction: "4s", "2500ms", "17us".
std::string exact_time(uint64_t us);
/// "12.300s", the time of an event in a scenario file.
std::string moment(Duration at);
/// For people: "12.3 s", "400 ms", "17 us".
std::string rough_time(Duration time);
/// "1,2" for 0b11; "none".
std::string node_list(uint64_t set);
/// As scenario files have it: "12.5%", "30ms", "1,2", "50x", "-20ms".
std::string amount_text(Unit unit, uint64_t amount);

}  // namespace holdfast::sim
