// What a placement must be: even, spread out, the same everywhere, and stable when members change.
#include "placement/ring.h"

#include <algorithm>
#include <map>

#include <gtest/gtest.h>

#include "base/random.h"

namespace holdfast::placement {
namespace {

constexpr uint64_t things = 1024;

std::vector<Keeper> keepers(uint64_t count) {
    std::vector<Keeper> all;
    for (uint64_t id = 1; id <= count; ++id) all.push_back({.id = NodeId(id)});
    return all;
}

std::map<NodeId, uint64_t> loads(const Ring& ring) {
    std::map<NodeId, uint64_t> count;
    for (uint64_t thing = 0; thing < things; ++thing)
        for (const NodeId id : ring.of(thing)) ++count[id];
    return count;
}

/// Of all pieces, how many have another keeper after the change.
double moved(const std::vector<Keeper>& before, const std::vector<Keeper>& after, size_t pieces) {
    const Ring one(before, pieces), other(after, pieces);
    uint64_t count = 0;
    for (uint64_t thing = 0; thing < things; ++thing) {
        const auto now = stay_where_possible(one.of(thing), other.of(thing));
        for (size_t i = 0; i < pieces; ++i) count += now[i] != one.of(thing)[i] ? 1U : 0U;
    }
    return static_cast<double>(count) / static_cast<double>(things * pieces);
}

TEST(Ring, NoMemberHasTwoPiecesOfAThingWhileThereAreEnough) {
    for (uint64_t count = 1; count <= 12; ++count)
        for (size_t pieces = 1; pieces <= count; ++pieces) {
            const Ring ring(keepers(count), pieces);
            for (uint64_t thing = 0; thing < things; ++thing) {
                auto chosen = ring.of(thing);
                ASSERT_EQ(chosen.size(), pieces);
                std::ranges::sort(chosen);
                EXPECT_EQ(std::ranges::adjacent_find(chosen), chosen.end());
            }
        }
}

TEST(Ring, WithFewerKeepersThanPiecesAllHaveNearlyTheSame) {
    const Ring ring(keepers(4), 7);
    for (uint64_t thing = 0; thing < things; ++thing)
        for (uint64_t id = 1; id <= 4; ++id) {
            const auto times = std::ranges::count(ring.of(thing), NodeId(id));
            EXPECT_TRUE(times == 1 || times == 2) << times;
        }
}

TEST(Ring, LoadsAreBounded) {
    for (const uint64_t count : {9U, 16U, 40U}) {
        const double share = things * 8.0 / static_cast<double>(count);
        for (const auto& [id, load] : loads(Ring(keepers(count), 8)))
            EXPECT_LE(static_cast<double>(load), share * 1.26 + 4) << id.value << " of " << count;
    }
}

TEST(Ring, MoreCapacityGetsMoreAndNoneGetsNothing) {
    auto all = keepers(12);
    all[0].weight = 0;
    all[1].weight = 2 * Keeper::weight_usual;
    const auto count = loads(Ring(all, 4));
    EXPECT_FALSE(count.contains(NodeId(1)));
    const double share = things * 4.0 / 12;
    EXPECT_GT(static_cast<double>(count.at(NodeId(2))), 1.5 * share);
    EXPECT_TRUE(Ring({}, 3).of(7).empty());
}

TEST(Ring, NoZoneHasMoreThanItsPart) {
    auto all = keepers(9);
    for (size_t i = 0; i < all.size(); ++i) all[i].zone = 1 + i / 3;
    const Ring ring(all, 6);
    for (uint64_t thing = 0; thing < things; ++thing) {
        std::map<uint64_t, int> in_zone;
        for (const NodeId id : ring.of(thing)) ++in_zone[(id.value - 1) / 3];
        for (const auto& [zone, times] : in_zone) EXPECT_EQ(times, 2) << zone;
    }
}

TEST(Ring, LittleButTheShareOfWhoComesOrGoesMoves) {
    for (const uint64_t count : {4U, 5U, 7U, 10U, 13U, 30U}) {
        const size_t pieces = std::min<size_t>(count, 10);
        const double joins = moved(keepers(count), keepers(count + 1), pieces);
        EXPECT_LE(joins, 1.6 / static_cast<double>(count + 1)) << "joins " << count;
        EXPECT_GE(joins, 0.5 / static_cast<double>(count + 1)) << "joins " << count;
        auto fewer = keepers(count);
        fewer.erase(fewer.begin() + 1);
        const double leaves = moved(keepers(count), fewer, pieces);
        EXPECT_LE(leaves, 1.6 / static_cast<double>(count)) << "leaves " << count;
    }
}

// Nodes with different releases must always agree where the pieces are.
TEST(Ring, IsPartOfTheFormat) {
    uint64_t all = 0;
    auto some = keepers(11);
    some[3].weight = 500;
    some[4].zone = some[5].zone = some[6].zone = 1;
    const Ring ring(some, 7);
    for (uint64_t thing = 0; thing < things; ++thing)
        for (const NodeId id : ring.of(thing)) all = Random(all ^ id.value).next();
    EXPECT_EQ(all, 14112459214967153278U);
}

}  // namespace
}  // namespace holdfast::placement
