// Election time-outs grow while no block comes, and only then.
#include "consensus/raft/testing/family_test.h"
#include "consensus/testing/election_timeouts_test.h"

namespace holdfast::raft {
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

}  // namespace
}  // namespace holdfast::raft
