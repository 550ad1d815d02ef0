// Keccak-256, our own because OpenSSL 3.0 has only the SHA3 padding, and SHA-256, which is
// OpenSSL's.
#include "crypto/hash.h"

#include <cstring>
#include <optional>
#include <vector>

#include <openssl/sha.h>

#include "crypto/keccak.h"
#include "crypto/keccak_rounds.h"

namespace holdfast::crypto {
namespace {

/// All in one function, so that the last round only computes what is in the digest.
[[gnu::always_inline]] inline Hash32 sponge(ByteView data) {
    uint64_t lanes[keccak_lanes], other[keccak_lanes];
    // One by one: to read a single lane right after a wider store is slow.
    for (uint64_t& lane : lanes) {
        lane = 0;
        asm volatile("" : "+m"(lane));
    }
    while (!keccak_absorb(lanes, 1, data)) all_rounds(lanes);
    for (int round = 0; round < 22; round += 2) {
        keccak_round(lanes, other, round_constants[round]);
        keccak_round(other, lanes, round_constants[round + 1]);
    }
    keccak_round(lanes, other, round_constants[22]);
    uint64_t last[keccak_lanes];
    keccak_round(other, last, round_constants[23]);
    Hash32 digest;
    // One by one, as they were written: a load across several stores would wait for all of them.
    for (size_t i = 0; i < 4; ++i) std::memcpy(digest.bytes.data() + 8 * i, &last[i], 8);
    return digest;
}

#ifdef __x86_64__
/// The same with andn and rorx, which suit chi and the rotations: a sixth faster.
[[gnu::target("bmi,bmi2")]] Hash32 sponge_bmi(ByteView data) {
    return sponge(data);
}
const bool has_bmi = [] {
    __builtin_cpu_init();
    return __builtin_cpu_supports("bmi") != 0 && __builtin_cpu_supports("bmi2") != 0;
}();
#endif

}  // namespace

Hash32 keccak256(ByteView data) {
#ifdef __x86_64__
    if (has_bmi) return sponge_bmi(data);
#endif
    return sponge(data);
}

// OpenSSL's older functions. The newer ones, and with them SHA256(), look up an implementation and
// allocate memory at each call, which takes longer than hashing 64 bytes.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
Hash32 sha256(ByteView data) {
    SHA256_CTX context;
    SHA256_Init(&context);
    SHA256_Update(&context, data.data(), data.size());
    Hash32 digest;
    SHA256_Final(digest.bytes.data(), &context);
    return digest;
}

PrefixedSha256::PrefixedSha256(ByteView beginning) {
    static_assert(sizeof(SHA256_CTX) == sizeof(state_));
    SHA256_CTX context;
    SHA256_Init(&context);
    SHA256_Update(&context, beginning.data(), beginning.size());
    std::memcpy(state_.data(), &context, sizeof context);
}

Hash32 PrefixedSha256::operator()(ByteView rest) const {
    SHA256_CTX context;
    std::memcpy(&context, state_.data(), sizeof context);
    SHA256_Update(&context, rest.data(), rest.size());
    Hash32 digest;
    SHA256_Final(digest.bytes.data(), &context);
    return digest;
}
#pragma GCC diagnostic pop

// Each input has one place in a table, and replaces what is there. So inputs that collide, by
// chance or on purpose, only cost the hashes that they would cost anyway.

Hash32 keccak256_of_recent(ByteView data) {
    constexpr size_t word_bytes = 32;
    constexpr size_t place_bits = 12;
    if (data.empty() || data.size() > 2 * word_bytes) return keccak256(data);
    struct Entry {
        std::array<uint64_t, 2 * word_bytes / sizeof(uint64_t)> input{};
        size_t size = 0;
        Hash32 hash;
        std::optional<Hash32> hash_of_hash;
    };
    thread_local std::vector<Entry> table(size_t{1} << place_bits);
    thread_local Entry* last = table.data();

    // The result of a contract is usually a slot, which the state hashes next. Another entry would
    // cost more: it is rarely in the processor's cache.
    if (Hash32::from(data) == last->hash) {
        if (!last->hash_of_hash) last->hash_of_hash = keccak256(data);
        return *last->hash_of_hash;
    }

    decltype(Entry::input) input{};
    std::memcpy(input.data(), data.data(), data.size());
    uint64_t mixed = 0;
    for (const uint64_t part : input) mixed = (mixed ^ part ^ part >> 32) * 0x9e3779b97f4a7c15;
    Entry& entry = table[mixed >> (64 - place_bits)];
    if (entry.size != data.size() || entry.input != input)
        entry = {.input = input, .size = data.size(), .hash = keccak256(data), .hash_of_hash = {}};
    last = &entry;
    return entry.hash;
}

}  // namespace holdfast::crypto
