// A header: the input of the work, the name of a block, and everything that a chain is judged by.
#pragma once

#include <string_view>

#include "base/bytes.h"
#include "base/codec.h"
#include "base/time.h"
#include "base/u256.h"
#include "consensus/engine.h"
#include "consensus/proof_of_work.h"
#include "consensus/wire.h"

namespace holdfast::chain {

// What all nodes of a chain must agree on before it starts. Genesis determines each of these.

struct PowParameters;
}  // namespace holdfast::chain

namespace holdfast::pow {

struct Rules {
    Hash32 genesis;                        ///< what the first header names as its parent
    WallMillis genesis_time_ms = 0;        ///< the schedule of targets is anchored here...
    U256 genesis_target;                   ///< ...and to this: the first block's
    U256 target_max;                       ///< no target is easier
    uint64_t interval_ms = 0;              ///< between blocks, by the schedule
    uint64_t half_life_ms = 0;             ///< so far behind the schedule, the target doubles
    uint64_t final_depth = 0;              ///< blocks on top of one that make it final...
    uint64_t final_time_ms = 0;            ///< ...once they took so long: headers/finality.h
    size_t payload_bytes_max = 1'000'000;  ///< a block with more is invalid
};

/// No duration of the schedule is longer: 34 years, and products still fit 128 bits.
inline constexpr uint64_t schedule_ms_max = uint64_t{1} << 40;

/// From a genesis: its hash, its time in seconds, and its parameters.
Rules rules_for(const Hash32& genesis, uint64_t timestamp, const chain::PowParameters& pow);

/// Describes a value that no chain can work with; empty if there is none.
std::string_view problem_of(const Rules& rules);

using consensus::ordinal_max;

/// A block's time must be above the median of so many before it. [Bitcoin, GetMedianTimePast]
inline constexpr size_t median_blocks = 11;

struct Header {
    Hash32 parent;
    Height height;
    Hash32 payload;  ///< consensus::payload_digest of it
    /// The miner's own name for itself. It is not checked, and nothing depends on it: the reward
    /// goes to the fee recipient inside the payload, which the digest above covers. The name is
    /// shown with the chain, and keeps miners of the same payload from the same search.
    NodeId miner;
    WallMillis time_ms = 0;  ///< the payload's own
    /// In full: 28 bytes more than a compact form, but no rounding and only one encoding. It
    /// follows from the ancestors, and is here so that the seal can be checked without them.
    U256 target;
    uint64_t nonce = 0;
    bool operator==(const Header&) const = default;
};

/// version, then the fields in order, numbers little-endian, the target big-endian.
inline constexpr size_t header_bytes = 1 + 32 + 8 + 32 + 8 + 8 + 32 + consensus::nonce_bytes;

inline constexpr uint8_t header_version = 1;
void fields(auto& codec, Like<Header> auto& it) {
    uint8_t version = header_version;
    codec(version, it.parent);
    consensus::counters(codec, it.height);
    codec(it.payload, it.miner);
    consensus::counters(codec, it.time_ms);
    codec(it.target, it.nonce);
    codec.expect(
        [&] { return version == header_version && it.height != Height{} && !it.target.is_zero(); });
}
/// The block's name, and its proof of work.
Hash32 hash_of(const Header& header);
/// The hash is at or below the header's own target.
bool is_sealed(const Header& header);

/// Stored with a block and sent with it. A node can start from a checkpoint, and each can be
/// checked with the one before (see `follows`).
struct Checkpoint {
    Header header;
    U256 work;                      ///< of the chain up to here
    std::vector<WallMillis> times;  ///< of up to ten blocks before it, oldest first
    bool operator==(const Checkpoint&) const = default;
};

/// Decoded, it is well formed and sealed, but not checked against its ancestors.
void fields(auto& codec, Like<Checkpoint> auto& it) {
    codec(it.header, it.work);
    codec.list(it.times, median_blocks - 1, [&](auto& time) { consensus::counters(codec, time); });
    codec.expect([&] {
        // Genesis is the oldest block with a time.
        return it.times.size() == std::min<uint64_t>(it.header.height.value, median_blocks - 1) &&
               is_sealed(it.header);
    });
}

/// The time that a block must exceed; `times` are those of its newest ancestors, at least one.
WallMillis median_of(std::vector<WallMillis> times);

/// All rules for a header, given its parent. Genesis is a header without a seal.
enum class HeaderError : uint8_t { none, seal, height, target, time };
HeaderError validate_header(const Rules& rules, const Header& parent,
                            const std::vector<WallMillis>& times, const Header& header);

/// To check fetched blocks one by one: does `checkpoint` follow `parent` (null: genesis)? Then its
/// header keeps all rules, and its work and times are right.
bool follows(const Rules& rules, const std::optional<Checkpoint>& parent,
             const Checkpoint& checkpoint);

/// Genesis as a header: what the first block follows.
Header genesis_header(const Rules& rules);

}  // namespace holdfast::pow
