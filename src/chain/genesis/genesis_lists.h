// Every parameter of a genesis, once: its name, its field and its range, in the order in which it
// is written and hashed. Reading, checking, writing and hashing all use these lists, so a new
// parameter is a field in genesis.h and a row here.
#pragma once

#include "chain/genesis/genesis.h"
#include "chain/genesis/genesis_diagnostics.h"

namespace holdfast::chain {

inline constexpr unsigned base_fee_bits_max = 128;  ///< so no product with gas overflows
/// A range ends with the block that takes it past this.
inline constexpr uint64_t archive_range_bytes_max = 64 << 20;

template <class Fees, class Visitor>
void visit_fees(Fees&& fees, Visitor&& each) {
    each.amount("baseFeeMin", fees.base_fee_min, 0, base_fee_bits_max);
    each.boolean("baseFeeFixed", fees.base_fee_fixed);
    each.number("elasticity", fees.elasticity, 1, 1024);
    each.number("changeDenominator", fees.change_denominator, 1, UINT32_MAX);
}

template <class Of, class Visitor>
void visit_parameters(Of&& parameters, Visitor&& each) {
    constexpr uint64_t payload_bytes_min =
        payload_overhead_bytes + payload_transaction_overhead_bytes + transaction_bytes_max;
    each.number("electionTimeoutMs", parameters.election_timeout_ms, 3, 600'000);
    each.number("heartbeatMs", parameters.heartbeat_ms, 1, 600'000);
    each.number("emptyIntervalMs", parameters.empty_interval_ms, 1, 3'600'000);
    each.number("payloadBytesMax", parameters.payload_bytes_max, payload_bytes_min,
                payload_bytes_max);
    each.number("clockAheadMaxMs", parameters.clock_ahead_max_ms, 1, 86'400'000);
    each.number("certificateLagMax", parameters.certificate_lag_max, 1, 1'000'000);
    each.number("approvalBlocksMax", parameters.approval_blocks_max, 1, 1'000'000'000);
}

/// Parameters that the first release did not know. With its usual value, one is neither in the file
/// nor in the hash of a genesis, so older ledgers keep their hash. New parameters belong here.
template <class Of, class Visitor>
void visit_later_parameters(Of&& parameters, Visitor&& each) {
    each.number("archiveRangeBytes", parameters.archive_range_bytes, 1, archive_range_bytes_max);
    each.number("archivePatienceS", parameters.archive_timeout_s, 1, 365 * 86'400);
    each.number("part", parameters.part, 0, Parameters::part_max);
    each.number("codeBytesMax", parameters.code_bytes_max, code_bytes_usual, code_bytes_most);
    each.choice("evm", parameters.evm, revision_names, oldest_ledger_revision);
    each.choice("timestampUnit", parameters.timestamp_unit, time_unit_names, TimeUnit::seconds);
}

template <class Of, class Visitor>
void visit_bft(Of&& bft, Visitor&& each) {
    constexpr uint64_t accused_epochs_max = 64;  // an accusation reads at most this many pools
    each.number("epochBlocks", bft.epoch_blocks, 1, 1'000'000'000);
    each.number("deltaMs", bft.delta_ms, 1, 60'000);
    each.number("evidenceEpochsMax", bft.evidence_epochs_max, 0, accused_epochs_max);
}

/// They count only if members have a stake.
template <class Of, class Visitor>
void visit_stakes(Of&& bft, Visitor&& each) {
    constexpr uint64_t epochs_max = 1'000'000;
    constexpr uint64_t accuser_per_mille_max = 500;  // to accuse oneself must not be free
    each.number("committeeMax", bft.committee_max, 1, committee_members_max);
    each.amount("stakeMin", bft.stake_min, 1, stake_bits_max);
    each.amount("stakePerWeight", bft.stake_per_weight, 1, stake_bits_max);
    each.number("unbondingEpochs", bft.unbonding_epochs, 1, epochs_max);
    each.amount("blockReward", bft.block_reward, 0, stake_bits_max);
    each.number("slashPerMille", bft.slash_per_mille, 0, 1000);
    each.number("accuserPerMille", bft.accuser_per_mille, 0, accuser_per_mille_max);
    each.number("missedPerMille", bft.missed_per_mille, 1, 1000);
    each.number("jailEpochs", bft.jail_epochs, 1, epochs_max);
    each.number("guiltsMax", bft.offences_max, 1, epochs_max);
}

template <class Of, class Visitor>
void visit_pow(Of&& pow, Visitor&& each) {
    // Every JSON reader reads a number up to this one exactly.
    constexpr uint64_t hashes_max = uint64_t{1} << 53;
    // Blocks that may be rolled back are kept in memory.
    constexpr uint64_t final_depth_max = 1000;
    each.number("hashes", pow.hashes, 2, hashes_max);
    each.number("hashesMin", pow.hashes_min, 2, pow.hashes);
    each.number("intervalMs", pow.interval_ms, 10, 86'400'000);
    each.number("halfLifeMs", pow.half_life_ms, pow.interval_ms, 31'536'000'000);
    each.number("finalDepth", pow.final_depth, 1, final_depth_max);
    each.amount("blockReward", pow.block_reward, 0, stake_bits_max);
}

/// Refuses each value that is out of range.
struct RangeCheck {
    GenesisDiagnostics& diagnostics;
    std::string_view object;  ///< with a dot at its end
    bool numbers_fit = true;  ///< whatever the amounts

    void number(std::string_view name, uint64_t value, uint64_t least, uint64_t most) {
        if (!diagnostics.in_range(object, {{name, value, least, most}})) numbers_fit = false;
    }
    void amount(std::string_view name, const U256& value, uint64_t least, unsigned bits_max) {
        const std::string place = fmt::format("{}{}", object, name);
        if (value < U256(least)) diagnostics.invalid(place, "is zero");
        if (value.bit_length() > bits_max)
            diagnostics.invalid(place, fmt::format("is over 2^{}-1", bits_max));
    }
    static void boolean(std::string_view, bool) {}
    template <class Choice>
    void choice(std::string_view name, Choice value, std::span<const std::string_view> names,
                Choice least) {
        if (value >= least) return;
        diagnostics.invalid(fmt::format("{}{}", object, name),
                            fmt::format("the oldest is {}", names[static_cast<size_t>(least)]));
    }
};

/// Appends each value to what is hashed.
struct GenesisEncoder {
    ByteWriter& out;
    void number(std::string_view, uint64_t value, uint64_t, uint64_t) const { out.u64(value); }
    void amount(std::string_view, const U256& value, uint64_t, unsigned) const {
        out.raw(value.to_big_endian());
    }
    void boolean(std::string_view, bool value) const { out.boolean(value); }
};

/// Skips what GenesisEncoder wrote.
struct GenesisSkipper {
    ByteReader& in;
    void number(std::string_view, uint64_t, uint64_t, uint64_t) const { in.raw(sizeof(uint64_t)); }
    void amount(std::string_view, const U256&, uint64_t, unsigned) const {
        in.raw(Hash32::size_bytes);
    }
    void boolean(std::string_view, bool) const { in.raw(1); }
};

}  // namespace holdfast::chain
