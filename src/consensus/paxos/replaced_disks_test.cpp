// The role of a member with a new journal shows when the others can rely on it.
#include "consensus/testing/replaced_disks_test.h"

#include "consensus/paxos/testing/family_test.h"

namespace holdfast::paxos {
namespace {

TEST(ReplacedDisk, IsAFollowerOnlyWhenAnotherMemberMayFail) {
    consensus::expect_a_follower_to_be_a_full_voter(family());
}

}  // namespace
}  // namespace holdfast::paxos
