// Nodes of a private ledger: they have no connections, and do not wait for each other.
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

void be_private(chain::Genesis& genesis) {
    genesis.engine = chain::EngineKind::hosted;
    genesis.hosted.ledger.bytes.fill(1);
    genesis.hosted.inbox.bytes.fill(1);
    genesis.parameters.certificate_lag_max = 4;
}

TEST_F(NodeTest, MembersOfAPrivateLedgerProposeWhileTheOthersAreAway) {
    make(3, be_private);
    machine(1).start();
    pass(20s);
    EXPECT_EQ(machine(1).status().certified, Height(0));
    EXPECT_GT(machine(1).status().head, Height(8));
    EXPECT_EQ(machine(1).status().problem, "");
}

TEST_F(NodeTest, ANodeThatIsNoMemberOfItsPrivateLedgerSleeps) {
    make(2, be_private);
    machines_.push_back(std::make_unique<Machine>(genesis_, 3, wire_, clock_));
    start_all();
    pass(20s);
    const auto deadline = machine(3).node->deadline();
    EXPECT_TRUE(!deadline || *deadline > clock_.now());
}

}  // namespace
}  // namespace holdfast::node
