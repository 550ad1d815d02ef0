// The warning before a change of the members.
#include "app/client/member_changes.h"

#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

using chain::EngineKind;

chain::MemberSet members_of(std::initializer_list<uint64_t> weights) {
    chain::MemberSet set;
    for (const uint64_t weight : weights)
        set.members.push_back({.id = NodeId(set.members.size() + 1), .weight = weight});
    return set;
}

TEST(MemberLosses, AreReportedBeforeAChange) {
    EXPECT_EQ(losses_text(members_of({1, 1, 1, 1}), members_of({1, 1, 1}), EngineKind::bft),
              "the ledger can lose any 1 of 4 members now, and none of 3 members after this "
              "change: if one more is away, the ledger may stop");
    EXPECT_EQ(
        losses_text(members_of({1, 1, 1}), members_of({1, 1, 1, 1}), EngineKind::bft),
        "the ledger can lose none of 3 members now, and any 1 of 4 members after this change");
    EXPECT_EQ(losses_text(members_of({1, 1}), members_of({1, 1}), EngineKind::raft), "");
}

TEST(MemberLosses, OfWholeZonesAreHeavier) {
    const chain::Zones zones{{NodeId(1), "north"}, {NodeId(2), "north"}, {NodeId(3), "south"}};
    const auto five = members_of({1, 1, 1, 1, 1});
    EXPECT_EQ(
        losses_text(five, members_of({1, 1, 1}), EngineKind::raft, zones),
        "the ledger can lose any 2 of 5 members or any 1 of 4 zones now, and any 1 of 3 members or "
        "none of 2 zones after this change: if one more is away, the ledger may stop");
}

}  // namespace
}  // namespace holdfast::app
