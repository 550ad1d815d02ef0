// What Raft and Paxos both promise about their election time-outs (crash_faults/this_node.h).
#pragma once

#include <gtest/gtest.h>

#include "consensus/testing/slow_disks_test.h"

namespace holdfast::consensus {

inline TimingChanged with_timeout(Duration timeout) {
    return {.election_timeout = timeout, .heartbeat = timeout / 3, .payload_bytes_max = 1000};
}

inline void expect_timeouts_to_outgrow_disks(const Family& family) {
    for (const uint64_t nodes : {3U, 5U})
        for (const Duration sync_time : {25ms, 400ms}) {
            SlowDisks run(family, nodes, with_timeout(3ms));
            run.sync_time = sync_time;
            ASSERT_TRUE(run.makes_blocks(1, 200 * sync_time)) << nodes << " " << sync_time.count();
            EXPECT_EQ(run.cluster().problems(), std::vector<std::string>{});
        }
}

/// Followers wait for up to two time-outs, and a split vote costs as much again.
inline void expect_usual_failover_after_growth(const Family& family) {
    SlowDisks run(family, 3, with_timeout(30ms));
    run.sync_time = 400ms;
    ASSERT_TRUE(run.makes_blocks(1, 60s));
    run.sync_time = {};
    ASSERT_TRUE(run.makes_blocks(100, 60s));
    run.crash(run.leader());
    run.makes_blocks(SIZE_MAX / 2, 130ms);
    EXPECT_NE(run.leader(), NodeId{});
}

inline void expect_no_growth_without_a_quorum(const Family& family) {
    SlowDisks run(family, 3, with_timeout(300ms));
    run.crash(NodeId(2));
    run.crash(NodeId(3));
    ASSERT_FALSE(run.makes_blocks(1, 20s));
    for (int look = 0; look < 10; ++look) {
        run.makes_blocks(1, 300ms);
        EXPECT_LE(run.cluster().machine(NodeId(1)).alarm, run.cluster().now() + 600ms);
    }
}

}  // namespace holdfast::consensus
