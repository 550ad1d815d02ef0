// What operators see before a vote.
#include "app/backup/archive_plan.h"

#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

std::vector<ledger::MemberNote> members(std::initializer_list<uint64_t> ids) {
    std::vector<ledger::MemberNote> notes;
    for (const uint64_t id : ids) notes.push_back({.id = NodeId(id), .zone = {}});
    return notes;
}
constexpr ArchiveShape shape{
    .ranges = 700, .bytes = 700 * 4000, .code = {.needed = 4, .pieces = 7}};

TEST(ArchivePlan, ANewcomerGetsHisShareAndLittleElseMoves) {
    const auto now = members({1, 2, 3, 4, 5, 6, 7}), then = members({1, 2, 3, 4, 5, 6, 7, 8});
    const ArchivePlan plan = plan_archive(shape, now, then);
    ASSERT_EQ(plan.keepers.size(), 8U);
    EXPECT_EQ(plan.pieces, 4900U);
    EXPECT_EQ(plan.keepers[7].now, 0U);
    EXPECT_NEAR(static_cast<double>(plan.keepers[7].then), 4900.0 / 8, 4900.0 / 16);
    EXPECT_LE(plan.moved, 4900 * 1.6 / 8);
    EXPECT_EQ(shape.piece_bytes(), 1000U);
}

TEST(ArchivePlan, ReportsWhyAnAccountGetsNothing) {
    auto then = members({1, 2, 3, 4, 5, 6, 8});
    then[0].capacity_gb = 0;
    const ArchivePlan plan = plan_archive(shape, members({1, 2, 3, 4, 5, 6, 7}), then);
    EXPECT_EQ(plan.keepers[0].why_none, "its operator said that it has no room");
    EXPECT_EQ(plan.keepers[6].why_none, "it leaves");
    EXPECT_EQ(plan.keepers[1].why_none, "");
}

TEST(ArchivePlan, WarnsWhenOneMemberWouldHaveTheOnlyCopy) {
    auto then = members({1, 2, 3, 4});
    const archive::Code code{.needed = 2, .pieces = 4};
    EXPECT_EQ(low_capacity_warning(code, then), "");
    then[0].capacity_gb = then[1].capacity_gb = 0;
    EXPECT_EQ(low_capacity_warning(code, then), "");
    then[2].capacity_gb = 0;
    EXPECT_TRUE(low_capacity_warning(code, then).starts_with("1 of 4 members have room"));
    then[3].capacity_gb = 0;
    EXPECT_TRUE(low_capacity_warning(code, then).starts_with("0 of 4 members have room"));
}

}  // namespace
}  // namespace holdfast::app
