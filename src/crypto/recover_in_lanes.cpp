// From signatures to the columns of the lanes, and from the resulting points to accounts.
#include <memory>

#include "base/check.h"
#include "crypto/in_lanes.h"
#include "crypto/scalars.h"

namespace holdfast::crypto {
namespace {

constexpr size_t signatures_max = groups_max * lane_count;

U256 number_of(ByteView bytes) {
    return U256::from_big_endian(bytes).value();
}

PublicKey multiple_of_generator(const U256& factor) {
    return public_key(SecretKey{factor.to_big_endian()}).value();
}

/// Takes some milliseconds, so it is created with the first list, and never destroyed.
const GeneratorTable& generator_table() {
    static const GeneratorTable* const made = [] {
        auto table = std::make_unique<GeneratorTable>();
        for (unsigned part = 0; part < 2; ++part) {
            PublicKey point = multiple_of_generator(U256(1) << (130 * part));
            const PublicKey twice = multiple_of_generator(U256(2) << (130 * part));
            for (auto& words : table->words[part]) {
                std::ranges::copy(number_of(point.view().first(32)).limbs, words);
                std::ranges::copy(number_of(point.view().last(32)).limbs, words + 4);
                point = sum_of(point, twice);
            }
        }
        return table.release();
    }();
    return *made;
}

PublicKey key_at(const KeyLanes& keys, size_t lane) {
    PublicKey key;
    const auto write = [&](const uint64_t(&words)[4][lane_count], size_t at) {
        const U256 number(words[3][lane], words[2][lane], words[1][lane], words[0][lane]);
        std::ranges::copy(number.to_big_endian(), key.bytes.begin() + static_cast<ptrdiff_t>(at));
    };
    write(keys.x, 0);
    write(keys.y, 32);
    return key;
}

/// Recovers up to `signatures_max` items, at the given places of the list. All must be in range.
void recover_some(const Lanes& lanes, std::span<const SignedDigest> items,
                  std::span<const size_t> places, std::span<std::optional<Address>> addresses) {
    std::array<SignatureLanes, groups_max> signatures{};
    std::array<KeyLanes, groups_max> found;
    std::vector<Scalars> scalars;
    for (const size_t place : places) {
        const auto& [digest, signature] = items[place];
        const size_t at = scalars.size();
        signatures[at / lane_count].y_parity[at % lane_count] = signature.y_parity;
        scalars.push_back({.digest = number_of(digest.view()),
                           .r = number_of(signature.r.view()),
                           .s = number_of(signature.s.view())});
    }
    write_factors(scalars, signatures);
    lanes.recover(signatures.data(), found.data(), places.size(), generator_table());

    std::array<PublicKey, signatures_max> keys;
    std::array<Hash32, signatures_max> hashes;
    std::vector<ByteView> messages;
    for (size_t i = 0; i < places.size(); ++i) {
        keys[i] = key_at(found[i / lane_count], i % lane_count);
        messages.push_back(keys[i].view());
    }
    keccak256_in_lanes(lanes, messages, std::span(hashes).first(places.size()));
    for (size_t i = 0; i < places.size(); ++i)
        if (found[i / lane_count].is_known[i % lane_count] != 0)
            addresses[places[i]] = Address::from(hashes[i].view().last(20));
}

}  // namespace

std::vector<std::optional<Address>> recover_in_lanes(const Lanes& lanes,
                                                     std::span<const SignedDigest> items) {
    std::vector<std::optional<Address>> addresses(items.size());
    std::vector<size_t> places;
    for (size_t i = 0; i < items.size(); ++i)
        if (is_in_range(items[i].signature)) places.push_back(i);
    for (std::span<const size_t> rest = places; !rest.empty();) {
        const size_t count = std::min(rest.size(), signatures_max);
        recover_some(lanes, items, rest.first(count), addresses);
        rest = rest.subspan(count);
    }
    return addresses;
}

}  // namespace holdfast::crypto
