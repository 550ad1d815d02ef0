// Each input has one place in a table, and replaces what is there. So inputs that collide, by
// chance or on purpose, only cost the hashes that they would cost anyway.
#include "crypto/recent_hashes.h"

#include <cstring>
#include <optional>
#include <vector>

#include "crypto/hash.h"

namespace holdfast::crypto {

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
