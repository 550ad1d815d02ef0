// What the network is told about peers, when their keys change and when blocks are skipped.
#include "ledger/contracts/members/own_member.h"
#include "ledger/contracts/members/validators.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class PeersTest : public NodeTest {
  protected:
    PeersTest() {
        make(3, [](chain::Genesis& genesis) { genesis.rules = chain::newest_rules; });
        for (auto& one : machines_) one->start(16);
    }
    void call_validators(uint8_t from, const Bytes& call) {
        EXPECT_TRUE(machine(1).node->submit(
            make_transaction(from, 0, ledger::validators_address(), 0, call)));
        run_until_idle();
    }
};

TEST_F(PeersTest, AFormerKeyIsAcceptedOnlyForAMoment) {
    const crypto::NodeKey voting(node_seed(3, 11)), transport(node_seed(3, 12));
    call_validators(
        3, ledger::encode_change_keys({NodeId(3), voting.public_key(), transport.public_key()},
                                      chain::prove_keys(NodeId(3), voting, transport)));
    const auto expected = [this] { return machine(1).membership->find(NodeId(3))->transport_key; };
    pass(1s);
    EXPECT_EQ(expected(), member(3).transport_key);
    pass(3s);
    EXPECT_EQ(expected(), transport.public_key());
}

TEST_F(PeersTest, ARemovedMemberStaysAPeerLongEnoughToLearnOfIt) {
    cut_.insert(3);
    call_validators(1, ledger::encode_remove_member(NodeId(3)));
    call_validators(2, ledger::encode_remove_member(NodeId(3)));
    pass(500ms);
    ASSERT_LT(machine(3).status().head, machine(1).status().head);
    cut_.clear();
    pass(2s);
    EXPECT_EQ(machine(3).node->members().find(NodeId(3)), nullptr);
    EXPECT_EQ(machine(1).membership->find(NodeId(3)), nullptr);
    EXPECT_EQ(machine(1).followers, std::vector{member(3)});
    pass(1s);
    EXPECT_TRUE(machine(1).followers.empty());
}

TEST_F(PeersTest, ASnapshotBringsThoseThatWereApprovedMeanwhile) {
    cut_.insert(3);
    call_validators(1, ledger::encode_add_member(member(4)));
    call_validators(2, ledger::encode_add_member(member(4)));
    execute_each(1, 130);
    cut_.clear();
    pass(10s);
    ASSERT_EQ(machine(3).status().counters.snapshots_synced, 1U);
    EXPECT_EQ(machine(3).followers, std::vector{member(4)});
}

}  // namespace
}  // namespace holdfast::node
