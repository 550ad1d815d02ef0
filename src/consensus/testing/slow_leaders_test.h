// What Raft and Paxos both promise about slow leaders (crash_faults/hand_over.h).
#pragma once

#include "consensus/testing/election_timeouts_test.h"

namespace holdfast::consensus {

inline size_t blocks_within(SlowDisks& run, Duration time) {
    const size_t before = run.cluster().history().size();
    run.makes_blocks(SIZE_MAX / 2, time);
    return run.cluster().history().size() - before;
}

inline uint64_t view_of_leader(SlowDisks& run) {
    return run.cluster().machine(run.leader()).engine->status().view;
}

inline void expect_the_rate_of_the_faster_disks(const Family& family) {
    for (const uint64_t nodes : {3U, 5U})
        for (const Duration sync_time : {Duration(200ms), Duration(1h)}) {
            SCOPED_TRACE(testing::Message() << nodes << " nodes, " << sync_time.count() << " us");
            SlowDisks run(family, nodes, with_timeout(300ms));
            run.sync_time = 10ms;
            ASSERT_TRUE(run.makes_blocks(5, 10s));
            const size_t healthy = blocks_within(run, 1s);
            const NodeId slow = run.leader();
            const uint64_t view = view_of_leader(run);
            run.own_sync_times[slow] = sync_time;
            EXPECT_GE(10 * blocks_within(run, 1s), 9 * healthy);
            ASSERT_NE(run.leader(), slow);
            EXPECT_GE(10 * blocks_within(run, 1s), 9 * healthy);
            EXPECT_EQ(view_of_leader(run), view + 1);
            EXPECT_EQ(run.cluster().problems(), std::vector<std::string>{});
        }
}

inline void expect_one_leader_if_all_disks_are_slow(const Family& family) {
    for (const uint64_t nodes : {3U, 5U})
        for (const Duration sync_time : {100ms, 400ms, 2000ms}) {
            SCOPED_TRACE(testing::Message() << nodes << " nodes, " << sync_time.count() << " us");
            SlowDisks run(family, nodes, with_timeout(300ms));
            ASSERT_TRUE(run.makes_blocks(5, 10s));
            const uint64_t view = view_of_leader(run);
            run.sync_time = sync_time;
            run.are_syncs_random = true;
            ASSERT_TRUE(run.makes_blocks(60, 200 * sync_time));
            // By chance, its first slow sync may be far slower than those of the others.
            EXPECT_LE(view_of_leader(run), view + 1);
        }
}

}  // namespace holdfast::consensus
