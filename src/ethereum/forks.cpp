// Which rules apply to a block, and the prices that follow from the block before it.
#include "ethereum/forks.h"

#include <algorithm>

#include "base/codec.h"

namespace holdfast::ethereum {
namespace {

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
    const bool is_merged = header.difficulty.is_zero();
    if (found.revision < Revision::london || (!is_merged && header.number.value != 0)) return found;
    if (is_merged) found.revision = Revision::paris;
    for (const Fork& fork : by_time)
        if (fork.since <= header.timestamp) found = fork;
    return found;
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

}  // namespace holdfast::ethereum
