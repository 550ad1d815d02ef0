// Counting: what is checked, what is lost, and what is a pause.
#include "app/lab/audit.h"

#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

using enum Audit::Finding;

/// One transfer in each block from 1 on, 10 ms apart.
void acknowledge_some(Audit& audit, uint64_t count) {
    for (uint64_t height = 1; height <= count; ++height)
        audit.acknowledge({}, height, height * 10, 1);
}

TEST(Audit, RequestsFromAMemberOnlyBlocksThatItHas) {
    Audit audit({1, 2, 3});
    acknowledge_some(audit, 300);
    EXPECT_EQ(audit.queries(1, 0).transfers.size(), 0U);
    EXPECT_EQ(audit.queries(1, 2).transfers.size(), 2U);
    EXPECT_EQ(audit.queries(1, 300).transfers.size(), Audit::queries_max);
    audit.record_findings(1, 0, {found, found});
    EXPECT_EQ(audit.queries(1, 3).transfers.at(0).height, 3U);
    EXPECT_EQ(audit.queries(2, 3).first, 0U);
}

TEST(Audit, ATransferIsCheckedByMoreThanHalfOfTheMembers) {
    Audit audit({1, 2, 3});
    acknowledge_some(audit, 2);
    audit.record_findings(1, 0, {found, found});
    audit.recheck(1);
    audit.record_findings(1, 0, {found, found});
    EXPECT_EQ(audit.totals().checked, 0U) << "one member counts once";
    audit.record_findings(2, 0, {found, block_deleted});
    EXPECT_EQ(audit.totals().checked, 1U);
    EXPECT_EQ(audit.totals().everywhere, 0U);
    audit.record_findings(3, 0, {found, found});
    EXPECT_EQ(audit.totals().checked, 2U);
    EXPECT_EQ(audit.totals().everywhere, 2U);
    EXPECT_EQ(audit.totals().lost, 0U);
}

TEST(Audit, ATransferThatAMemberMissesAfterItsRestartIsLostOnce) {
    Audit audit({1, 2, 3});
    acknowledge_some(audit, 3);
    for (const uint64_t member : {1U, 2U}) audit.record_findings(member, 0, {found, found});
    audit.recheck(2);
    audit.record_findings(2, 2, {found});  // asked before the restart
    EXPECT_EQ(audit.queries(2, 3).first, 0U);
    for (const uint64_t member : {2U, 3U}) audit.record_findings(member, 0, {found, missing});
    EXPECT_EQ(audit.totals().lost, 1U);
    EXPECT_EQ(audit.totals().checked, 1U);
}

TEST(Audit, RemembersNoMoreThanItsLimit) {
    Audit audit({1}, 2);
    acknowledge_some(audit, 5);
    const auto requested = audit.queries(1, 9);
    EXPECT_EQ(requested.first, 3U);
    EXPECT_EQ(requested.transfers.size(), 2U);
    audit.acknowledge({}, 6, 60, 1);
    audit.record_findings(1, requested.first, {found, missing});
    EXPECT_EQ(audit.totals().acknowledged, 6U);
    EXPECT_EQ(audit.totals().lost, 1U);
}

TEST(Audit, ARestOfTheLoadIsNoPause) {
    Audit audit({1});
    audit.acknowledge({}, 1, 5'000, 1);
    audit.acknowledge({}, 2, 5'340, 1);
    audit.acknowledge({}, 3, 90'000, 2);
    audit.acknowledge({}, 4, 90'020, 2);
    EXPECT_EQ(audit.totals().pause_max_ms, 340U);
}

}  // namespace
}  // namespace holdfast::app
