// The rules of Ethereum's blocks: its hard forks, and the work that a block needs before the merge.
#include "ethereum/forks.h"

#include <algorithm>

#include "base/codec.h"

namespace holdfast::ethereum {
namespace {

// Which rules apply to a block, and the prices that follow from the block before it.

using chain::Revision;

constexpr size_t forks_max = 64;

void write(ByteWriter& out, const std::vector<Fork>& forks) {
    out.count(forks.size());
    for (const Fork& fork : forks) {
        out.u64(fork.since);
        out.u8(static_cast<uint8_t>(fork.revision));
        out.u64(fork.blobs.target);
        out.u64(fork.blobs.max);
        out.u64(fork.blobs.fee_fraction);
    }
}

std::vector<Fork> read_forks(ByteReader& in) {
    std::vector<Fork> forks(in.count(forks_max));
    for (Fork& fork : forks) {
        fork.since = in.u64();
        fork.revision = static_cast<Revision>(in.u8());
        if (fork.revision >= Revision::never) in.fail_with(codec_errc::bad_value);
        fork.blobs = {.target = in.u64(), .max = in.u64(), .fee_fraction = in.u64()};
    }
    return forks;
}

/// CRC-32 as in zip files, bit by bit: there are only a few dozen bytes. [EIP-2124]
uint32_t crc32(uint32_t sum, ByteView bytes) {
    sum = ~sum;
    for (const uint8_t byte : bytes) {
        sum ^= byte;
        for (int bit = 0; bit < 8; ++bit) sum = sum >> 1 ^ ((sum & 1) != 0 ? 0xedb88320 : 0);
    }
    return ~sum;
}

uint32_t crc32(uint32_t sum, uint64_t number) {
    std::array<uint8_t, 8> bytes{};
    for (size_t i = 0; i < bytes.size(); ++i)
        bytes[i] = static_cast<uint8_t>(number >> (56 - 8 * i));
    return crc32(sum, bytes);
}

}  // namespace

Fork Forks::at(const chain::Header& header) const {
    Fork found;
    for (const Fork& fork : by_number)
        if (fork.since <= header.number.value) found = fork;
    // Besu's consortium engines reach the later forks without a merge.
    const bool needs_merge =
        dialect.client != Client::besu || dialect.stages.front().engine == Engine::work;
    const bool is_merged = needs_merge && header.difficulty.is_zero();
    if (needs_merge &&
        (found.revision < Revision::london || (!is_merged && header.number.value != 0)))
        return found;
    if (is_merged) found.revision = Revision::paris;
    for (const Fork& fork : by_time)
        if (fork.since <= header.timestamp) found = fork;
    return found;
}

Engine Forks::engine_at(const chain::Header& header) const {
    const bool is_merged =
        dialect.merge_difficulty && header.difficulty.is_zero() && header.number.value != 0;
    return is_merged ? Engine::work : dialect.at(header.number.value).engine;
}

uint64_t Forks::seconds_of(const chain::Header& header) const {
    const uint64_t units = dialect.counts_nanoseconds() ? 1'000'000'000 : 1;
    return header.timestamp / units + (header.timestamp % units != 0 ? 1 : 0);
}

std::array<uint8_t, 4> Forks::id(const Hash32& genesis, uint64_t genesis_time,
                                 const chain::Header& at) const {
    uint32_t sum = crc32(0, genesis.view());
    for (const uint64_t number : numbers)
        if (number != 0 && number <= at.number.value) sum = crc32(sum, number);
    uint64_t last = genesis_time;  // the rules of block 0 are part of it
    for (const Fork& fork : by_time)
        if (fork.since > last && fork.since <= at.timestamp) sum = crc32(sum, last = fork.since);
    return {static_cast<uint8_t>(sum >> 24), static_cast<uint8_t>(sum >> 16),
            static_cast<uint8_t>(sum >> 8), static_cast<uint8_t>(sum)};
}

Bytes encode_forks(const Forks& forks) {
    ByteWriter out;
    out.u64(forks.chain_id);
    write(out, forks.by_number);
    write(out, forks.by_time);
    out.count(forks.numbers.size());
    for (const uint64_t number : forks.numbers) out.u64(number);
    out.boolean(forks.dao_fork.has_value());
    out.u64(forks.dao_fork.value_or(0));
    out.fixed(forks.deposit_contract);
    if (forks.dialect != Dialect{}) write_dialect(out, forks.dialect);
    return out.take();
}

std::optional<Forks> decode_forks(ByteView bytes) {
    ByteReader in(bytes);
    Forks forks;
    forks.chain_id = in.u64();
    forks.by_number = read_forks(in);
    forks.by_time = read_forks(in);
    forks.numbers.resize(in.count(forks_max));
    for (uint64_t& number : forks.numbers) number = in.u64();
    const bool has_dao_fork = in.boolean();
    const uint64_t dao_fork = in.u64();
    if (has_dao_fork) forks.dao_fork = dao_fork;
    forks.deposit_contract = in.fixed<Address>();
    if (in.left() > 0) forks.dialect = read_dialect(in);
    if (!in.finish()) return std::nullopt;
    return forks;
}

U256 blob_base_fee(uint64_t excess_blob_gas, const BlobRules& rules) {
    if (rules.fee_fraction == 0) return 1;
    // No account could pay more, and the sum would exceed 256 bits.
    constexpr uint64_t exponent_max = 100;
    const U256 fraction = rules.fee_fraction;
    const U256 excess = std::min(U256(excess_blob_gas), fraction * U256(exponent_max));
    U256 sum, term = fraction;
    for (uint64_t i = 1; !term.is_zero(); ++i) {
        sum += term;
        term = term * excess / (fraction * U256(i));
    }
    return sum / fraction;
}

uint64_t next_excess_blob_gas(const chain::Header& parent, const Fork& fork) {
    constexpr uint64_t reserve = 8'192;  // the least cost of a blob, in gas [EIP-7918]
    const uint64_t target = fork.blobs.target * gas_per_blob;
    const uint64_t sum = parent.excess_blob_gas + parent.blob_gas_used;
    if (sum < target) return 0;
    const U256 price = blob_base_fee(parent.excess_blob_gas, fork.blobs) * U256(gas_per_blob);
    if (fork.revision >= Revision::osaka && fork.blobs.max != 0 &&
        U256(reserve) * parent.base_fee_per_gas > price)
        return parent.excess_blob_gas +
               parent.blob_gas_used * (fork.blobs.max - fork.blobs.target) / fork.blobs.max;
    return sum - target;
}

U256 next_base_fee(const chain::Header& parent, const Fork& before) {
    const chain::FeeRules rules{.base_fee_min = {}};
    return before.revision < Revision::london ? rules.base_fee_initial
                                              : chain::next_base_fee(parent, rules);
}

// Keeps the time between blocks, and adds a bomb that doubles every 100,000 blocks. [YP §4.4.4]

namespace {

using chain::Revision;

/// How many steps the difficulty rises; below zero, it falls.
int64_t steps_after(const chain::Header& parent, uint64_t timestamp, Revision revision) {
    constexpr int64_t least = -99;
    const uint64_t seconds = timestamp - parent.timestamp;
    if (revision < Revision::homestead) return seconds < 13 ? 1 : -1;
    const bool counts_ommers = revision >= Revision::byzantium;  // [EIP-100]
    const uint64_t intervals = std::min<uint64_t>(seconds / (counts_ommers ? 9 : 10), 1'000);
    const bool has_ommers = parent.ommers_hash != chain::empty_list_hash();
    const int64_t most = counts_ommers && has_ommers ? 2 : 1;
    return std::max(most - static_cast<int64_t>(intervals), least);
}

U256 bomb_at(uint64_t number, const WorkRules& rules) {
    constexpr uint64_t period = 100'000;
    uint64_t delay = 0;
    for (const BombDelay& it : rules.delays)
        if (it.since <= number) delay = it.blocks;
    const uint64_t periods = number > delay ? (number - delay) / period : 0;
    return periods < 2 ? U256{}
                       : U256(1) << static_cast<unsigned>(std::min<uint64_t>(periods - 2, 255));
}

}  // namespace

U256 next_difficulty(const chain::Header& parent, uint64_t timestamp, Revision revision,
                     const WorkRules& rules) {
    if (rules.same_difficulty) return *rules.same_difficulty;
    const U256 least = 131'072, step = parent.difficulty / U256(2'048);
    const int64_t steps = steps_after(parent, timestamp, revision);
    const U256 difference = step * U256(static_cast<uint64_t>(std::abs(steps)));
    const U256 difficulty =
        steps < 0 ? parent.difficulty - difference : parent.difficulty + difference;
    return std::max(difficulty, least) + bomb_at(parent.number.value + 1, rules);
}

}  // namespace holdfast::ethereum
