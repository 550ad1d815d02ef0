// The parameters of a genesis: those of every ledger, and those of one kind of engine.
#pragma once

#include "chain/transactions/transaction.h"

namespace holdfast::chain {

/// Every parameter that must be the same on all nodes. Milliseconds end in _ms.
struct Parameters {
    /// Raft: the shortest silence before a campaign. The longest is twice that.
    uint64_t election_timeout_ms = 300;
    uint64_t heartbeat_ms = 50;
    uint64_t empty_interval_ms = 1000;  ///< between the blocks of an idle ledger
    uint64_t payload_bytes_max = 1'000'000;
    /// A payload's time may be this far ahead of a node's clock.
    uint64_t clock_ahead_max_ms = 15'000;
    uint64_t certificate_lag_max = 1024;  ///< blocks executed beyond the last certified one
    /// An approval to add or remove a member expires after this.
    uint64_t approval_blocks_max = 100'000;
    /// Old blocks are cut into pieces in ranges of this size.
    uint64_t archive_range_bytes = 4 << 20;
    /// A member that is silent for this long keeps no pieces until it is back.
    uint64_t archive_timeout_s = 6 * 3600;
    uint64_t code_bytes_max = code_bytes_usual;  ///< of a contract
    /// Its number among the parts that accounts are spread over. 0: the first, or the only one.
    uint64_t part = 0;
    bool operator==(const Parameters&) const = default;

    /// For accounts that have sent nothing here. The parts share a chain id, so a transaction
    /// signed for one must not be valid on another.
    [[nodiscard]] uint64_t first_nonce() const { return part << part_shift; }
    /// An account can send 2^40 transactions on each part. All nonces are exact in any JSON.
    static constexpr unsigned part_shift = 40;
    static constexpr uint64_t part_max = (uint64_t{1} << 12) - 1;
};

/// Which members take part in Byzantine agreement, and who decides about changes.
enum class Policy : uint8_t {
    poa,   ///< authority: the members' operators approve each change
    pos,   ///< stake: the candidates with the most, weighted by stake
    dpos,  ///< delegated stake: the candidates that holders chose, with equal weights
};

/// Parameters that only count if the engine is bft.
struct BftParameters {
    Policy policy = Policy::poa;
    /// The members change only in blocks whose height is a multiple of this.
    uint64_t epoch_blocks = 256;
    /// How long a message between two members may take on a healthy network. Safety does not depend
    /// on it: it decides how soon a silent leader is skipped.
    uint64_t delta_ms = 150;
    /// Offences older than this many epochs are no longer punished.
    uint64_t evidence_epochs_max = 8;

    // From here on for stake only, delegated or not.
    uint64_t committee_max = 21;
    U256 stake_min{1'000'000'000'000'000'000};  ///< to be a candidate
    /// The stake of one unit of weight. A member of genesis starts with its weight times this at
    /// stake, issued in addition to the balances of alloc.
    U256 stake_per_weight{1'000'000'000'000'000'000};
    uint64_t unbonding_epochs = 16;  ///< until withdrawn stake is paid out
    U256 block_reward;               ///< issued to the stake behind the proposer
    uint64_t slash_per_mille = 50;   ///< of the stake behind an offending candidate
    uint64_t accuser_per_mille = 0;  ///< of the slashed stake, to the accuser; the rest is burnt
    uint64_t missed_per_mille =
        500;                    ///< of its turns in an epoch: a member that misses more is absent
    uint64_t jail_epochs = 4;   ///< before an absent or offending candidate may return
    uint64_t offences_max = 2;  ///< with more offences, a candidate never returns
    bool operator==(const BftParameters&) const = default;
};

/// Parameters that only count if the engine is pow.
struct PowParameters {
    uint64_t hashes = 1 << 24;        ///< for the first block, on average
    uint64_t hashes_min = 1 << 20;    ///< no block takes fewer
    uint64_t interval_ms = 15'000;    ///< between blocks, by the schedule
    uint64_t half_life_ms = 900'000;  ///< this far behind the schedule, a block takes half the work
    uint64_t final_depth = 40;        ///< blocks on top of one that make it final
    U256 block_reward;                ///< issued to the payload's fee recipient
    bool operator==(const PowParameters&) const = default;
};

/// Parameters that only count on a private ledger.
struct HostedParameters {
    Hash32 ledger;  ///< that orders the payloads: the hash of its block 0
    Address inbox;  ///< the contract there that all of them are sent to
    bool operator==(const HostedParameters&) const = default;
};

}  // namespace holdfast::chain
