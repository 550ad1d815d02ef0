// How long a stopping node waits, and for what.
#include "app/node/planned_stop.h"

#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

class StopOfANode : public ::testing::Test {
  protected:
    /// `change` is called after `when`.
    Duration time_to_end(Duration when = {}, const std::function<void()>& change = [] {}) {
        const Instant began = Instant{} + 1h;
        PlannedStop stop(began, 300ms,
                         {.is_handing_over = [this] { return is_handing_over; },
                          .has_requests = [this] { return has_requests; },
                          .is_cut_off = [this] { return is_cut_off; },
                          .offer_transactions =
                              [this] {
                                  offered.push_back(pool);
                                  return pool;
                              },
                          .is_pending = [this](const Hash32&) { return !pool.empty(); }});
        for (;;) {
            const Instant now = stop.deadline();
            if (now - began == when) change();
            if (stop.may_end(now) || now > began + 1min) return now - began;
        }
    }

    bool is_handing_over = false, has_requests = false, is_cut_off = false;
    std::vector<Hash32> pool;
    std::vector<std::vector<Hash32>> offered;
};

TEST_F(StopOfANode, AnIdleOneEndsAtOnce) {
    EXPECT_EQ(time_to_end(), 0ms);
    is_cut_off = true;
    EXPECT_EQ(time_to_end(), 0ms);
}

TEST_F(StopOfANode, WaitsForItsSuccessorForOneTimeout) {
    is_handing_over = true;
    EXPECT_EQ(time_to_end(), 300ms);
    EXPECT_EQ(time_to_end(20ms, [this] { is_handing_over = false; }), 20ms);
}

TEST_F(StopOfANode, WaitsForRequestsForSomeSeconds) {
    has_requests = true;
    EXPECT_EQ(time_to_end(), PlannedStop::wait_max);
    EXPECT_EQ(time_to_end(1s, [this] { has_requests = false; }), 1s);
}

TEST_F(StopOfANode, WaitsLessWithoutAQuorum) {
    has_requests = is_cut_off = true;
    EXPECT_EQ(time_to_end(), PlannedStop::cut_off_wait_max);
    is_cut_off = false;
    EXPECT_EQ(time_to_end(2s, [this] { is_cut_off = true; }), 2s);
}

TEST_F(StopOfANode, WaitsUntilItsTransactionsAreExecuted) {
    pool.resize(2);
    EXPECT_EQ(time_to_end(), PlannedStop::wait_max);
    EXPECT_EQ(time_to_end(40ms, [this] { pool.clear(); }), 40ms);
}

TEST_F(StopOfANode, AlsoPassesOnATransactionOfARequestThatNeverEnds) {
    has_requests = true;
    EXPECT_EQ(time_to_end(1s, [this] { pool.resize(1); }), PlannedStop::wait_max);
    EXPECT_EQ(offered, (std::vector<std::vector<Hash32>>{{}, pool}));
}

}  // namespace
}  // namespace holdfast::app
