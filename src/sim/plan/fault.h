// One fault of a plan: what happens to which node, and when.
#pragma once

#include <string>

#include "base/number.h"
#include "base/time.h"

namespace holdfast::sim {

/// Code relies on this order: links, nodes' links, processes, disks, clocks, operators.
enum class FaultKind : uint8_t {
    // The network. Each holds for its duration, on one link, on all of a node's, or everywhere.
    loss,        ///< `amount` per mille of messages; streams: the connection breaks
    repeat,      ///< `amount` per mille are delivered again, late
    delay,       ///< mean one-way delay becomes `amount` microseconds
    clog,        ///< messages wait until it ends
    cut,         ///< node -> peer, one way
    isolate,     ///< all links of `node`, both ways
    deaf,        ///< `node` sends but does not receive
    mute,        ///< `node` receives but does not send
    split,       ///< separates the nodes of the bit set `amount` from the others
    bridge,      ///< the same, but `node` reaches both sides
    bandwidth,   ///< `amount` bytes a millisecond on each link of `node`
    disconnect,  ///< every connection of `node` breaks now
    replay,      ///< the last `amount` messages to `node` on each link are repeated several times
    // Processes.
    kill,         ///< written data stays; the node restarts after the duration
    power,        ///< data that was not synced may be lost or torn
    power_all,    ///< of all nodes at once
    kill_within,  ///< ends after `amount` more effects; if down, after its next start
    pause,        ///< nothing is handled; messages wait
    slow,         ///< its work takes `amount` times as long
    // Disks. The fault atlas rejects damage beyond what the cluster must survive.
    disk_slow,     ///< each sync takes up to `amount` ms
    disk_error,    ///< the next sync fails: the process ends
    disk_full,     ///< appends fail
    bit_rot,       ///< a bit of the journal flips
    misdirected,   ///< a write lands elsewhere in the same file
    lose_journal,  ///< the journal's folder is gone when the node restarts
    wipe,          ///< journal, ledger and pieces are gone
    rot_piece,     ///< a bit of a piece of the archive flips
    lose_pieces,   ///< all of them are gone
    // Clocks.
    drift,       ///< runs `amount` per mille of real time
    clock_step,  ///< wall time jumps by `amount` - 1'000'000'000 ms, permanently if `duration` is 0
    // What operators do.
    transfer_leadership,  ///< to `node`
    add_member,           ///< `node`, a spare
    remove_member,
    hash_rate,          ///< it mines `amount` per mille as fast as usually
    adopt_rules,        ///< all vote for newer rules; with proof of work, blocks do
    change_keys,        ///< `node` gets new keys
    restore,            ///< its store comes from a backup `amount` ms old; its journal stays
    capacity,           ///< its operator reports `amount` GB of capacity for old blocks
    change_parameters,  ///< all vote for other fees, limits and time-outs
    device_hang,        ///< of the device with its voting key
    // Mostly for ambushes.
    stall,         ///< jobs of the env::Lane `amount` wait until it ends
    die_within,    ///< as `kill_within`, and the power always stays
    power_within,  ///< the same, and the power always fails
    leap,          ///< both clocks of all machines advance by `amount` ms, as after a suspension
    stop,          ///< as `kill`, but the node first hands over, as it does on SIGTERM
};
inline constexpr size_t fault_kind_count = 45;
/// In place of a fault's node or peer: the leader at that time.
inline constexpr NodeId current_leader{UINT64_MAX};
/// In an ambush: the node that the fault before has hit, and any other one.
inline constexpr NodeId same_node{UINT64_MAX - 1}, other_node{UINT64_MAX - 2};
constexpr bool is_role(NodeId node) {
    return node >= other_node;
}

struct Fault {
    Duration at{};
    FaultKind kind{};
    Duration duration{};  ///< if it ends a process: the time until the node restarts
    NodeId node;          ///< 0: all
    NodeId peer;          ///< of `cut` and single links; 0: all
    uint64_t amount = 0;
    std::string point = {};  ///< from `at` on, it waits until a node passes this HF_SOMETIMES
    /// Faults with one number are a chain: each waits until the one before has struck. 0: none.
    uint64_t ambush = 0;
    Duration wait{};  ///< between its coverage point, or its turn in the ambush, and the fault
    bool operator==(const Fault&) const = default;
};

/// The process ends after `amount` more effects.
constexpr bool ends_within(FaultKind kind) {
    return kind == FaultKind::kill_within || kind == FaultKind::die_within ||
           kind == FaultKind::power_within;
}

}  // namespace holdfast::sim
