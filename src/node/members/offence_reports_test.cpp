// When a node brings evidence of an offence, how often, and how much of it it keeps.
#include "node/members/reporter.h"
#include "node/testing/part_context_test.h"

namespace holdfast::node::offence_reports_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

struct OffenceReports : ::testing::Test, PartContext {
    static chain::Genesis long_epochs() {
        chain::Genesis genesis = ledger::testing::epoch_genesis(chain::Policy::pos);
        genesis.bft.epoch_blocks = 5'000;
        return genesis;
    }
    OffenceReports() : PartContext(3, long_epochs()) {}
    void accuse(uint64_t view) { reporter.on_accuse(chain::encode(net.lie(4, 0, view))); }
    size_t paid_after(Duration time) {
        clock.advance(time);
        reporter.on_tick();
        return paid.size();
    }
    Reporter reporter{context, payer};
};

TEST_F(OffenceReports, AreBroughtInTurnAndRepeatedUntilTheLedgerHasThem) {
    accuse(1);
    EXPECT_EQ(logged(LogLevel::warn, "member 4 contradicts itself in view 1 of epoch 0"), 1);
    EXPECT_EQ(reporter.deadline(), clock.now() + 2s);
    EXPECT_EQ(paid_after(2s - moment), 0U);
    EXPECT_EQ(paid_after(moment), 1U);
    EXPECT_EQ(paid_after(10s - moment), 1U);
    ASSERT_EQ(paid_after(moment), 2U);
    EXPECT_TRUE(net.call(0, paid[0]->transaction.to.value(), paid[0]->transaction.data));
    EXPECT_EQ(paid_after(10s), 2U);
    EXPECT_FALSE(reporter.deadline());
}

TEST_F(OffenceReports, NeedEvidenceAndAnAccount) {
    reporter.on_accuse(Bytes{1});
    EXPECT_TRUE(lines.empty());
    context.config.report_key.reset();
    accuse(1);
    EXPECT_EQ(logged(LogLevel::warn, "report_key"), 1);
    EXPECT_FALSE(reporter.deadline());
}

TEST_F(OffenceReports, AtMost64Wait) {
    for (uint64_t view = 1; view <= 65; ++view) accuse(view);
    EXPECT_EQ(paid_after(2s), 64U);
}

}  // namespace
}  // namespace holdfast::node::offence_reports_test
