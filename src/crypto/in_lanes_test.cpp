// The lanes against libsecp256k1 and against single hashes: those of this processor if it has any,
// and the plain ones everywhere.
#include "crypto/in_lanes.h"

#include <cfenv>
#include <cstdlib>

#include <gtest/gtest.h>

#include "base/random.h"
#include "crypto/hash.h"
#include "crypto/testing/made_signature_test.h"

namespace holdfast::crypto {
namespace {

std::vector<const Lanes*> lanes_here() {
    std::vector<const Lanes*> lanes{&plain_lanes};
    for (const Lanes* special : {&fma_lanes, &wide_fma_lanes, &ifma_lanes})
        if (can_run(*special)) lanes.push_back(special);
    return lanes;
}

Hash32 random_hash(Random& random) {
    return {U256(random.next(), random.next(), random.next(), random.next()).to_big_endian()};
}
/// For half of all r there is no point.
SignedDigest random_signature(Random& random) {
    return {.digest = random_hash(random),
            .signature = {.r = random_hash(random),
                          .s = random_hash(random),
                          .y_parity = static_cast<uint8_t>(random.next() & 1)}};
}

std::vector<std::optional<Address>> one_by_one(std::span<const SignedDigest> items) {
    std::vector<std::optional<Address>> addresses;
    for (const auto& [digest, signature] : items) {
        const auto key = recover(digest, signature);
        addresses.push_back(key ? std::optional(address_of(*key)) : std::nullopt);
    }
    return addresses;
}

/// Lanes may have no result, but never another one than `recover`.
void expect_same_where_known(std::span<const SignedDigest> items, size_t& unknown) {
    const auto expected = one_by_one(items);
    for (const Lanes* lanes : lanes_here()) {
        const auto found = recover_in_lanes(*lanes, items);
        ASSERT_EQ(found.size(), items.size());
        for (size_t i = 0; i < items.size(); ++i) {
            EXPECT_TRUE(!found[i] || found[i] == expected[i]) << i;
            if (!found[i] && expected[i]) ++unknown;
        }
    }
    const auto addresses = recover_addresses(items);
    for (size_t i = 0; i < items.size(); ++i) {
        ASSERT_EQ(addresses[i].has_value(), expected[i].has_value()) << i;
        if (expected[i]) {
            EXPECT_EQ(*addresses[i], *expected[i]) << i;
            continue;
        }
        const Error why = recover(items[i].digest, items[i].signature).error();
        EXPECT_EQ(addresses[i].error().code, why.code) << i;
        EXPECT_EQ(addresses[i].error().detail, why.detail) << i;
    }
}

TEST(InLanes, RandomSignaturesRecoverToTheSame) {
    // HOLDFAST_SIGNATURES sets another number, which is also the seed. The plain lanes take 200
    // microseconds for each, so they only get the first 10,000.
    const char* const wanted = std::getenv("HOLDFAST_SIGNATURES");
    const size_t count = wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 20'000;
    constexpr size_t list_size = 200;
    constexpr size_t plain_lists = 50;
    Random random(wanted != nullptr ? count : 1);
    size_t compared = 0;
    for (size_t list = 0; compared < count; ++list) {
        std::vector<SignedDigest> items(list_size);
        for (SignedDigest& item : items) item = random_signature(random);
        const auto expected = one_by_one(items);
        for (const Lanes* lanes : lanes_here()) {
            if (lanes == &plain_lanes && list >= plain_lists) continue;
            ASSERT_EQ(recover_in_lanes(*lanes, items), expected) << "list " << list;
        }
        compared += static_cast<size_t>(
            std::ranges::count_if(expected, [](const auto& one) { return one.has_value(); }));
    }
}

TEST(InLanes, EqualPointsOnTheWayAreLeftToTheLibrary) {
    const U256 lambda{0x5363ad4cc05c30e0, 0xa5261c028812645a, 0x122e22ea20816678,
                      0xdf02967c1b23bd72};
    std::vector<U256> factors{U256(0), lambda, curve_order >> 1};
    for (uint64_t small = 1; small <= 5; ++small) factors.emplace_back(small);
    for (const unsigned bit : {5U, 10U, 64U, 129U, 130U, 255U}) factors.push_back(U256(1) << bit);
    for (size_t i = 1, count = factors.size(); i < count; ++i)
        factors.push_back(curve_order - factors[i]);
    std::vector<SignedDigest> items;
    for (const U256& point : {U256(1), U256(2), U256(3), U256(1) << 130, lambda,
                              curve_order - U256(1), curve_order - U256(31)})
        for (const U256& of_generator : factors)
            for (const U256& of_point : factors)
                items.push_back(made_signature(point, of_generator, of_point));
    size_t unknown = 0;
    expect_same_where_known(items, unknown);
    EXPECT_GT(unknown, 0U) << "none of these was an exception";
}

TEST(InLanes, NumbersAtTheirLimits) {
    const U256 most = U256(0) - U256(1);
    const std::vector<U256> limits{U256(0),
                                   U256(1),
                                   U256(5),
                                   curve_order >> 1,
                                   most,
                                   (curve_order >> 1) + U256(1),
                                   curve_order - U256(1),
                                   curve_order,
                                   curve_order + U256(1)};
    Random random(2);
    std::vector<SignedDigest> items;
    for (const U256& digest : limits)
        for (const U256& r : limits)
            for (const U256& s : limits) {
                SignedDigest item{.digest = {digest.to_big_endian()},
                                  .signature = {.r = {r.to_big_endian()},
                                                .s = {s.to_big_endian()},
                                                .y_parity = static_cast<uint8_t>(random.below(3))}};
                items.push_back(item);
                item.signature.r = random_hash(random);
                items.push_back(item);
            }
    size_t unknown = 0;
    expect_same_where_known(items, unknown);
}

TEST(InLanes, TheRoundingOfTheCallerNeitherCountsNorChanges) {
    Random random(5);
    std::vector<SignedDigest> items(20);
    for (SignedDigest& item : items) item = random_signature(random);
    const auto expected = one_by_one(items);
    const volatile double one = 1, tiny = 0x1p-60;
    for (const Lanes* lanes : lanes_here()) {
        ASSERT_EQ(std::fesetround(FE_UPWARD), 0);
        const auto found = recover_in_lanes(*lanes, items);
        const volatile double sum = one + tiny;
        std::fesetround(FE_TONEAREST);
        EXPECT_EQ(found, expected);
        EXPECT_TRUE(sum > 1);
    }
}

TEST(InLanes, ListsOfEveryLength) {
    Random random(3);
    std::vector<SignedDigest> items;
    for (size_t size = 0; size <= 2 * lane_count + 1; ++size) {
        size_t unknown = 0;
        expect_same_where_known(items, unknown);
        EXPECT_EQ(unknown, 0U);
        items.push_back(random_signature(random));
        if (size % 5 == 4) items.back().signature.s = {};
    }
}

TEST(InLanes, MessagesOfAllLengthsHashAsAlone) {
    Random random(4);
    Bytes data(1000);
    for (uint8_t& byte : data) byte = static_cast<uint8_t>(random.next());
    for (size_t count = 0; count < 40; ++count) {
        std::vector<ByteView> messages(count);
        std::vector<Hash32> expected;
        for (ByteView& message : messages) {
            // Around the ends of blocks, where the padding may need one of its own.
            const size_t size = random.chance(1, 4) ? random.below(data.size())
                                                    : 136 * random.below(7) + random.below(3);
            message = ByteView(data).subspan(random.below(data.size() - size)).first(size);
            expected.push_back(keccak256(message));
        }
        for (const Lanes* lanes : lanes_here()) {
            std::vector<Hash32> hashes(count);
            keccak256_in_lanes(*lanes, messages, hashes);
            EXPECT_EQ(hashes, expected) << count;
        }
        std::vector<Hash32> hashes(count);
        keccak256_each(messages, hashes);
        EXPECT_EQ(hashes, expected) << count;
    }
}

}  // namespace
}  // namespace holdfast::crypto
