// A quorum's report about a member: what counts, and what does not.
#include "ledger/queries/member_faults.h"
#include "ledger/simulate/simulate.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::ledger::testing {
namespace {

using chain::Reachability;

class FaultReportsTest : public ::testing::Test {
  protected:
    explicit FaultReportsTest(uint64_t rules = chain::newest_rules.number)
        : chain_(genesis_with(rules)) {}

    static chain::Genesis genesis_with(uint64_t rules) {
        chain::Genesis genesis = make_genesis(8, 5);
        genesis.rules = {rules};
        return genesis;
    }
    std::vector<chain::MemberSignature> signatures(const chain::FaultReport& report,
                                                   const std::vector<uint64_t>& signers) {
        std::vector<chain::MemberSignature> all;
        all.reserve(signers.size());
        for (const uint64_t id : signers)
            all.push_back(
                chain::sign(report, member_key(id), NodeId(id), chain_.reader().genesis()));
        return all;
    }
    /// Whether the ledger accepts the report.
    bool report(const chain::FaultReport& report,
                const std::vector<chain::MemberSignature>& signed_by) {
        const uint64_t nonce = chain_.account(account_address(0)).nonce;
        const auto executed =
            chain_.execute({make_transaction({.nonce = nonce,
                                              .to = validators_address(),
                                              .data = encode_report(report, signed_by),
                                              .gas_limit = 400'000})});
        return executed.receipts.at(0).success;
    }
    std::vector<Fault> faults() {
        const auto response = simulate(chain_.reader(), chain_.genesis(), chain_.ledger().head(),
                                       {.to = validators_address(), .data = encode_faults_call()});
        return response && response->success ? read_faults(response->output).value()
                                             : std::vector<Fault>{};
    }
    [[nodiscard]] Height silent_since(uint64_t id) const {
        return faults_of(chain_.reader(), NodeId(id)).silent_since;
    }
    TestChain chain_;
};

TEST_F(FaultReportsTest, AMajorityOpensAndClosesOne) {
    const chain::FaultReport gone{.about = NodeId(3)};
    EXPECT_TRUE(report(gone, signatures(gone, {1, 2, 4})));
    EXPECT_EQ(silent_since(3), Height(1));
    EXPECT_FALSE(report(gone, signatures(gone, {1, 2, 4}))) << "twice";
    const chain::FaultReport back{.about = NodeId(3), .condition = Reachability::back, .number = 1};
    EXPECT_TRUE(report(back, signatures(back, {2, 4, 5})));
    EXPECT_EQ(silent_since(3), Height(0));
    const auto all = faults();
    ASSERT_EQ(all.size(), 2U);
    EXPECT_EQ(all[0].condition, Reachability::back);
    EXPECT_EQ(all[1].about, NodeId(3));
    EXPECT_EQ(all[1].height, Height(1));
    EXPECT_EQ(chain_.ledger().members().members.size(), 5U) << "no member loses a seat by it";
    chain_.expect_sound();
}

TEST_F(FaultReportsTest, OthersCountForNothing) {
    const chain::FaultReport gone{.about = NodeId(3)};
    EXPECT_FALSE(report(gone, signatures(gone, {1, 2}))) << "too few";
    EXPECT_FALSE(report(gone, signatures(gone, {1, 2, 3}))) << "of himself";
    EXPECT_FALSE(report(gone, signatures(gone, {1, 2, 2, 4}))) << "twice the same";
    EXPECT_FALSE(report(gone, signatures(gone, {1, 2, 7}))) << "no member";
    const chain::FaultReport other{.about = NodeId(4)};
    EXPECT_FALSE(report(gone, signatures(other, {1, 2, 5}))) << "of another one";
    const chain::FaultReport back{.about = NodeId(3), .condition = Reachability::back};
    EXPECT_FALSE(report(back, signatures(back, {1, 2, 4}))) << "it is here";
    const chain::FaultReport early{.about = NodeId(3), .number = 1};
    EXPECT_FALSE(report(early, signatures(early, {1, 2, 4}))) << "out of turn";
    EXPECT_TRUE(faults().empty());
}

class OldFaultReportsTest : public FaultReportsTest {
  protected:
    OldFaultReportsTest() : FaultReportsTest(3) {}
};
TEST_F(OldFaultReportsTest, BeforeRulesFourThereIsNoSuchFunction) {
    const chain::FaultReport gone{.about = NodeId(3)};
    EXPECT_FALSE(report(gone, signatures(gone, {1, 2, 4})));
}

}  // namespace
}  // namespace holdfast::ledger::testing
