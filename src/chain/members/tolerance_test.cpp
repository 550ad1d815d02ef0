// How many members may fail and how many may be dishonest, by engine and weights.
#include "chain/members/tolerance.h"

#include <gtest/gtest.h>

namespace holdfast::chain {
namespace {

std::pair<size_t, size_t> withstands(EngineKind engine, const std::vector<uint64_t>& weights) {
    MemberSet set;
    for (const uint64_t weight : weights)
        set.members.push_back(
            {.id = NodeId(set.members.size() + 1), .endpoint = {}, .weight = weight});
    const Tolerance found = tolerance_of(set, engine);
    return {found.failing, found.lying};
}

using Pair = std::pair<size_t, size_t>;

TEST(Tolerance, OfEqualsIsWhatTheEnginesPromise) {
    const auto equals = [](size_t count) { return std::vector<uint64_t>(count, 1); };
    EXPECT_EQ(withstands(EngineKind::bft, equals(1)), Pair(0, 0));
    EXPECT_EQ(withstands(EngineKind::bft, equals(3)), Pair(0, 0));
    EXPECT_EQ(withstands(EngineKind::bft, equals(4)), Pair(1, 1));
    EXPECT_EQ(withstands(EngineKind::bft, equals(7)), Pair(2, 2));
    for (const auto engine : {EngineKind::raft, EngineKind::paxos}) {
        EXPECT_EQ(withstands(engine, equals(2)), Pair(0, 0));
        EXPECT_EQ(withstands(engine, equals(3)), Pair(1, 0));
        EXPECT_EQ(withstands(engine, equals(5)), Pair(2, 0));
    }
}

TEST(Tolerance, CountsTheHeaviestMembers) {
    EXPECT_EQ(withstands(EngineKind::bft, {1, 1, 1, 1, 5}), Pair(0, 0));
    EXPECT_EQ(withstands(EngineKind::bft, {3, 3, 2, 1}), Pair(0, 0));
    EXPECT_EQ(withstands(EngineKind::bft, {1, 1, 1, 1, 1, 2}), Pair(1, 1));
    EXPECT_EQ(withstands(EngineKind::raft, {1, 1, 9}), Pair(0, 0)) << "blocks lack certificates";
    EXPECT_EQ(withstands(EngineKind::raft, {4, 1, 1, 1, 1, 1}), Pair(1, 0));
}

TEST(Tolerance, OfWholeZonesIsLess) {
    MemberSet set;
    for (uint64_t id = 1; id <= 7; ++id) set.members.push_back({.id = NodeId(id), .endpoint = {}});
    const Zones zones{{NodeId(1), "north"}, {NodeId(2), "north"}, {NodeId(3), "south"}};
    EXPECT_EQ(count_zones(set, zones), 6U);
    EXPECT_EQ(tolerance_of(set, EngineKind::bft, zones).failing, 1U);
    EXPECT_EQ(tolerance_of(set, EngineKind::bft, zones).lying, 1U);
    EXPECT_EQ(tolerance_of(set, EngineKind::raft, zones).failing, 2U);
}

TEST(Tolerance, LooksAtWhoIsGone) {
    const auto survives = [](size_t all, std::set<NodeId> gone, EngineKind engine) {
        MemberSet set;
        for (uint64_t id = 1; id <= all; ++id)
            set.members.push_back({.id = NodeId(id), .endpoint = {}});
        return is_live_without(gone, set, engine);
    };
    const NodeId two(2), three(3), stranger(9);
    EXPECT_TRUE(survives(4, {two}, EngineKind::bft));
    EXPECT_FALSE(survives(3, {two}, EngineKind::bft));
    EXPECT_TRUE(survives(3, {two}, EngineKind::raft));
    EXPECT_FALSE(survives(3, {two, three}, EngineKind::raft));
    EXPECT_TRUE(survives(1, {stranger}, EngineKind::bft)) << "it counts nowhere";
}

}  // namespace
}  // namespace holdfast::chain
