// What Raft and Paxos both promise about a member whose disk was replaced.
#pragma once

#include <gtest/gtest.h>

#include "consensus/testing/slow_disks_test.h"

namespace holdfast::consensus {

/// Operators replace the next disk as soon as the role of this member is that of a voter.
inline void expect_a_follower_to_be_a_full_voter(const Family& family) {
    for (uint64_t seed = 1; seed <= 10; ++seed) {
        SlowDisks run(family, 3,
                      {.election_timeout = 200ms, .heartbeat = 20ms, .payload_bytes_max = 1000},
                      seed);
        run.sync_time = 10ms;
        ASSERT_TRUE(run.makes_blocks(20, 10s));
        const NodeId replaced(run.leader().value % 3 + 1);
        run.crash(replaced);
        run.cluster().lose_disk(replaced, false);
        run.cluster().restart(replaced);
        const Machine& machine = run.cluster().machine(replaced);
        for (int ms = 0; machine.engine->status().role != "follower"; ++ms) {
            ASSERT_LT(ms, 10'000) << machine.engine->status().role;
            run.makes_blocks(1, 1ms);
        }
        run.crash(run.leader());
        EXPECT_TRUE(run.makes_blocks(100, 20s)) << seed;
        EXPECT_EQ(run.cluster().problems(), std::vector<std::string>{});
    }
}

}  // namespace holdfast::consensus
