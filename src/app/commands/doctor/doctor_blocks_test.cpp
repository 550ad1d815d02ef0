// Full blocks get the proposal that helps, and none where it would not help.
#include "app/commands/doctor/doctor_blocks.h"

#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

class FullBlocks : public testing::Test {
  protected:
    /// Eight blocks with `count` such transactions each.
    bool fill(uint64_t count, uint64_t declared, uint64_t used, uint64_t bytes = 182) {
        const uint64_t all = 8 * count;
        facts.use = {8, all, all * declared, all * used, all * bytes};
        return are_blocks_full(facts.use, facts.terms.now);
    }
    testing::AssertionResult advises(std::string_view text, uint64_t busy_percent = 10) {
        const Diagnosis found = diagnose_full_blocks(facts, busy_percent);
        EXPECT_EQ(found.command, "");
        return testing::AssertionResult(found.repair.contains(text)) << found.repair;
    }
    BlockFacts facts{.terms = {.now = chain::terms_of({})}, .rules = {8}, .endpoint = "node:1"};
};

TEST_F(FullBlocks, DeclaredGasFillsThem) {
    EXPECT_FALSE(fill(0, 0, 0));
    EXPECT_FALSE(fill(200, 100'000, 35'000));
    EXPECT_TRUE(fill(300, 100'000, 35'000));
    EXPECT_TRUE(advises("6 s: `holdfast proposals new parameters gasLimit=60000000 --rpc node:1"));
    EXPECT_FALSE(advises("declare less"));
    EXPECT_TRUE(fill(1, 16'000'000, 35'000));
    EXPECT_TRUE(advises("declare less"));
}

TEST_F(FullBlocks, HalfOfTheGasIsTheLimitWhereTheFeeMoves) {
    EXPECT_TRUE(fill(714, 21'000, 21'000));
    facts.terms.now.fees.base_fee_fixed = true;
    EXPECT_FALSE(fill(714, 21'000, 21'000));
}

TEST_F(FullBlocks, TheProposalRaisesEachLimitThatIsNear) {
    EXPECT_TRUE(fill(1428, 21'000, 21'000, 400));
    EXPECT_TRUE(advises("parameters gasLimit=60000000 payloadBytesMax=2000000 --rpc"));
    facts.terms.now.gas_limit = 800'000'000;
    EXPECT_TRUE(fill(5400, 21'000, 21'000));
    EXPECT_TRUE(advises("parameters payloadBytesMax=2000000 --rpc"));
    EXPECT_TRUE(fill(800, 1'000'000, 300'000));
    EXPECT_TRUE(advises("parameters gasLimit=1000000000 --rpc"));
    facts.terms.now.gas_limit = 1'000'000'000;
    EXPECT_TRUE(fill(1000, 1'000'000, 300'000));
    EXPECT_TRUE(advises("several ledgers"));
}

TEST_F(FullBlocks, TheAdviceFitsTheNodeAndTheLedger) {
    fill(300, 100'000, 35'000);
    EXPECT_TRUE(advises("faster processors", 51));
    facts.rules = {7};
    EXPECT_TRUE(advises("`holdfast parameters change gasLimit=60000000"));
    facts.terms.later.push_back({.from = Height(900), .changes = {{"gasLimit", 90'000'000}}});
    EXPECT_TRUE(advises("from block 900"));
    facts.rules = {6};
    EXPECT_TRUE(advises("newer rules"));
    facts.engine = chain::EngineKind::pow;
    EXPECT_TRUE(advises("new ledger"));
}

}  // namespace
}  // namespace holdfast::app
