// [YP §4.4.3]
#include "api/service/bloom_query.h"

#include <algorithm>

#include "crypto/hash.h"

namespace holdfast::api {

BloomQuery::BloomQuery(const LogFilter& filter) {
    add(filter.addresses);
    for (const std::vector<Hash32>& choices : filter.topics) add(choices);
}

bool BloomQuery::may_match(const chain::Bloom& bloom) const {
    const auto is_set = [&](uint16_t bit) {
        return (bloom.bytes[255 - bit / 8] >> (bit % 8) & 1) != 0;
    };
    const auto has = [&](const Bits& bits) { return std::ranges::all_of(bits, is_set); };
    return !bloom.is_zero() && std::ranges::all_of(wanted_, [&](const auto& choices) {
        return std::ranges::any_of(choices, has);
    });
}

/// No choices: everything matches.
template <class Item>
void BloomQuery::add(const std::vector<Item>& choices) {
    if (choices.empty()) return;
    auto& bits = wanted_.emplace_back();
    for (const Item& choice : choices) bits.push_back(bits_of(choice.view()));
}

// (26): three bits of 2048, from the first three pairs of bytes of the hash.
BloomQuery::Bits BloomQuery::bits_of(ByteView item) {
    const Hash32 hash = crypto::keccak256(item);
    Bits bits;
    for (size_t i = 0; i < bits.size(); ++i)
        bits.at(i) = static_cast<uint16_t>((hash.bytes[2 * i] << 8 | hash.bytes[2 * i + 1]) & 2047);
    return bits;
}

}  // namespace holdfast::api
