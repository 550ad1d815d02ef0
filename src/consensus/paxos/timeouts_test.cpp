// Election time-outs grow while no block comes, and only then. A slow leader hands over.
#include "consensus/paxos/testing/family_test.h"
#include "consensus/testing/slow_leaders_test.h"

namespace holdfast::paxos {
namespace {

TEST(Timeouts, GrowUntilSlowDisksKeepUp) {
    consensus::expect_timeouts_to_outgrow_disks(family());
}

TEST(Timeouts, AreShortAgainAfterABlock) {
    consensus::expect_usual_failover_after_growth(family());
}

TEST(Timeouts, DoNotGrowOnANodeThatIsCutOff) {
    consensus::expect_no_growth_without_a_quorum(family());
}

TEST(SlowLeader, DoesNotThrottleTheLedger) {
    consensus::expect_the_rate_of_the_faster_disks(family());
}

TEST(SlowLeader, StaysIfAllDisksAreSlow) {
    consensus::expect_one_leader_if_all_disks_are_slow(family());
}

}  // namespace
}  // namespace holdfast::paxos
