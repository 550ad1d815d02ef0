// Follows ledgers with proof of work. They have no signatures. So any account can submit headers,
// and this ledger accepts the heaviest chain.
//
// A block counts under two conditions: it has as many blocks on top as its genesis demands, and its
// chain has been known here for as long as those take. So an attacker who mines in secret, or far
// behind the schedule where it is easy, must wait that long. Meanwhile any relayer can submit the
// true chain, which replaces the false one. With a relayer that is always running, the second
// condition delays nothing, because it submits blocks early. Only this ledger's operators can take
// back a block that has counted: see links_corrections.h.
//
// The ledger stores some milestones of a chain. The part that is not final is never too long for
// one step to replace. So while it is full, the true chain cannot show that it is longer, and a few
// heavier blocks at the end could stay. From rules 8 on, a milestone's time therefore starts only
// when half a step has room above it. In storage, by ledger:
//   13 work    field 0 {timestamp, hashes, hashesMin, intervalMs} and 1 {halfLifeMs, finalDepth,
//              count of milestones, place of the newest that is final}: from its genesis; 2 the
//              work up to the last one; from 3 on for each {seconds of standstill at its last
//              write, height, since} and SHA-256 of its checkpoint
#pragma once

#include "chain/genesis/genesis_encoding.h"
#include "chain/proofs/storage_proof.h"
#include "consensus/pow/headers/header_chain.h"
#include "ledger/contracts/links/links_store.h"

namespace holdfast::ledger {

/// With a greater depth, the state of a block could be deleted before it is final and proven.
inline constexpr uint64_t linked_depth_max = 128;
inline constexpr size_t milestones_max = 10;

/// A milestone: a block of the other ledger that this one remembers.
struct TrackedBlock {
    Height height;
    uint64_t since = 0;  ///< when its waiting time starts, in seconds, plus each standstill since
    Hash32 checkpoint;   ///< its SHA-256; for genesis the ledger's name
    bool operator==(const TrackedBlock&) const = default;
};

/// The heaviest known chain of another ledger.
struct TrackedChain {
    uint64_t timestamp = 0;  ///< of its genesis
    chain::PowParameters pow;
    std::vector<TrackedBlock> milestones;  ///< the lowest first, at least one
    size_t final = 0;                      ///< place of the newest that counts
    U256 work;                             ///< up to the last one
    bool operator==(const TrackedChain&) const = default;

    [[nodiscard]] pow::Rules rules(const Hash32& ledger) const;
    /// How long a chain must have been known.
    [[nodiscard]] uint64_t trial_s() const;
    /// Marks what has become final by now.
    void advance_finality(uint64_t now);
};
Hash32 name_of_checkpoint(const pow::Checkpoint& checkpoint);

/// Null: the ledger is not known, or its members sign.
std::optional<TrackedChain> read_tracked_chain(const ReadSlot& read, const Hash32& ledger);

/// `run` is an encoded pow::HeaderChain.
Bytes encode_follow_work(const Hash32& ledger, ByteView run);

Reason admit_work(LinksStore& store, const Hash32& ledger, const chain::TrustAnchor& founding);
/// Forgets all milestones. From now on, only chains through this block count.
void restart_work(LinksStore& store, const Hash32& ledger, Height height, const Hash32& checkpoint);
Reason follow_work(LinksStore& store, chain::RuleSet rule_set, const Hash32& ledger, ByteView run);
/// Whether the proven block counts.
Reason check_work(LinksStore& store, const Hash32& ledger, const chain::StorageProof& proof);

/// From rules 8 on, this ledger counts the time in which it made no blocks. Relayers cannot replace
/// a false chain during an outage, or in blocks that a restart has discarded. So that time is no
/// part of a chain's wait. The slot has {0, 0, seconds of standstill, time of the newest block}.
Hash32 standstill_slot();
uint64_t standstill_s(const ReadSlot& read);
/// Call it before the first transaction of each block. It costs no gas.
void count_standstill(Host& host, const Rules& rules);

}  // namespace holdfast::ledger
