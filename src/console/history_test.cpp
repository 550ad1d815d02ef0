// Samples are joined into longer times, and drawn.
#include <gtest/gtest.h>

#include "console/plots.h"

namespace holdfast::console {
namespace {

constexpr WallMillis midnight_ms = 1'798'761'600'000;

Sample sample_at(uint64_t index, uint64_t transactions) {
    return {.time_ms = midnight_ms + index * sample_ms,
            .ran_ms = sample_ms,
            .head = Height(index),
            .transactions = transactions,
            .receipts = transactions,
            .median_us = 2'000,
            .slowest_us = 9'000,
            .disk_free_mb = 500};
}

std::string drawn(const std::deque<Sample>& all, WallMillis until_ms, const std::string& query) {
    const Links links(query);
    return plots_of(in_steps(all, plot_range(links.range()).steps(until_ms)), until_ms,
                    Texts::in("en"), links);
}

TEST(History, KeepsTheWorstOfALongerTime) {
    std::deque<Sample> all{sample_at(7, 10), sample_at(0, 30), sample_at(1, 10), sample_at(99, 1)};
    all[2].median_us = 6'000;
    all[2].slowest_us = 50'000;
    all[2].disk_free_mb = 20;
    all[2].members_away = 1;
    all[2].lacked_quorum = true;
    const auto steps = in_steps(all, {.from_ms = midnight_ms, .step_ms = 60'000, .count = 3});
    ASSERT_EQ(steps.size(), 3U);
    EXPECT_EQ(steps[0].transactions_per_second(), 2);  // over the time in which the node ran
    EXPECT_EQ(steps[0].median_us, 3'000U);
    EXPECT_EQ(steps[0].slowest_us, 50'000U);
    EXPECT_EQ(steps[0].disk_free_mb, 20U);
    EXPECT_TRUE(steps[0].lacked_quorum);
    EXPECT_EQ(steps[1].head, Height(7));
    EXPECT_EQ(steps[1].members_away, 0);
    EXPECT_EQ(steps[2], Sample{.time_ms = midnight_ms + 120'000});
    EXPECT_EQ(decoded<Sample>(encoded(all[2])).value(), all[2]);
}

TEST(Plots, StateWhatTheyShowAndLeaveGapsOpen) {
    std::deque<Sample> all{sample_at(0, 100), sample_at(1, 300), sample_at(5, 200)};
    all[2].members_away = 1;
    all[2].away = NodeId(4);
    const std::string html = drawn(all, midnight_ms + 6 * sample_ms, "");
    EXPECT_TRUE(html.contains("20 on average, 30 at most."));
    EXPECT_TRUE(html.contains("Typically 2 ms. The slowest (dotted) took 9 ms."));
    EXPECT_TRUE(html.contains("member 4 away"));
    EXPECT_TRUE(html.contains(R"(class="first" d="M0 67 5 67 15 0 20 0M50 33 55 33 60 33")"));
    EXPECT_TRUE(html.contains("<tr><td>00:00:50<td>20<td>1"));
    EXPECT_TRUE(drawn({}, 0, "range=nonsense").contains("No samples yet"));
}

TEST(Plots, AreSmallForAWholeWeekAndAreSentOnce) {
    std::deque<Sample> all;
    for (uint64_t index = 0; index < samples_max; ++index) all.push_back(sample_at(index, index));
    const WallMillis until_ms = midnight_ms + samples_max * sample_ms;
    for (const PlotRange& range : plot_ranges) {
        const auto steps = in_steps(all, range.steps(until_ms));
        EXPECT_EQ(steps.back().head, all.back().head);
        EXPECT_EQ(steps.front().ran_ms, range.step_ms);
        EXPECT_LT(drawn(all, until_ms, "range=" + std::string(range.name)).size(), 14'000U);
    }
    const std::string query = "drawn=" + std::to_string(until_ms / sample_ms);
    EXPECT_FALSE(drawn(all, until_ms, query).contains("<svg"));
    EXPECT_TRUE(drawn(all, until_ms + sample_ms, query).contains("<svg"));
}

}  // namespace
}  // namespace holdfast::console
