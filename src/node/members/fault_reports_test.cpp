// A member that falls silent, and comes back: the ledger hears of both, once, from a quorum.
#include "ledger/queries/member_faults.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class FaultReportsNodeTest : public NodeTest {
  protected:
    void begin(uint64_t rules) {
        make(3, [rules](chain::Genesis& genesis) { genesis.rules = {rules}; });
        for (auto& one : machines_) one->report_key = account_key(static_cast<uint8_t>(one->id));
        start_all();
        run_until_idle();
    }
    ledger::MemberFaults recorded_faults(uint64_t id) {
        return ledger::faults_of(ledger::LedgerView(machine(1).store.snapshot()), NodeId(id));
    }
};

TEST_F(FaultReportsNodeTest, WhoIsSilentIsReportedAndWhoIsBack) {
    begin(chain::newest_rules.number);
    pass(60s);  // the time before it falls silent does not count
    cut_.insert(3);
    pass(15s);
    EXPECT_EQ(recorded_faults(3).reports, 0U) << "a restart is not worth a transaction";
    pass(30s);
    EXPECT_EQ(recorded_faults(3).reports, 1U);
    EXPECT_NE(recorded_faults(3).silent_since, Height(0));
    pass(60s);
    EXPECT_EQ(recorded_faults(3).reports, 1U) << "once";
    cut_.clear();
    pass(60s);
    EXPECT_EQ(recorded_faults(3).reports, 2U);
    EXPECT_EQ(recorded_faults(3).silent_since, Height(0));
    EXPECT_EQ(recorded_faults(1).reports + recorded_faults(2).reports, 0U);
    EXPECT_EQ(machine(1).status().members.members.size(), 3U);
}

TEST_F(FaultReportsNodeTest, WhoeverStartsTakesTheLedgersWordForIt) {
    begin(chain::newest_rules.number);
    cut_.insert(3);
    pass(60s);
    ASSERT_NE(recorded_faults(3).silent_since, Height(0));
    machine(2).crash();
    machine(2).start();
    run_until_idle();
    EXPECT_EQ(machine(2).engine->silent, (std::vector<NodeId>{NodeId(3)}));
    cut_.clear();
    pass(2s);
    EXPECT_TRUE(machine(2).engine->silent.empty()) << "anything that it says gives it back";
}

TEST_F(FaultReportsNodeTest, UnderOlderRulesNoNodeBothersTheLedger) {
    begin(3);
    cut_.insert(3);
    pass(60s);
    EXPECT_EQ(recorded_faults(3).reports, 0U);
}

}  // namespace
}  // namespace holdfast::node
