// The timer of a view grows while nothing becomes final, whatever delta is.
#include <gtest/gtest.h>

#include "consensus/bft/testing/family_test.h"
#include "consensus/testing/slow_disks_test.h"

namespace holdfast::bft {
namespace {

TEST(Timeouts, GrowUntilSlowDisksKeepUp) {
    for (const Duration sync_time : {25ms, 400ms}) {
        consensus::SlowDisks run(family(), 4,
                                 {.election_timeout = 2ms,
                                  .delta = 1ms,
                                  .empty_interval = 1s,
                                  .payload_bytes_max = 1000});
        run.sync_time = sync_time;
        ASSERT_TRUE(run.makes_blocks(1, 200 * sync_time)) << sync_time.count();
        EXPECT_EQ(run.cluster().problems(), std::vector<std::string>{});
    }
}

}  // namespace
}  // namespace holdfast::bft
