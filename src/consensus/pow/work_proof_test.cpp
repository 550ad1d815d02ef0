// What work proves about a block to a reader that has only the genesis, and what it does not.
#include "consensus/pow/work_proof.h"

#include "consensus/pow/testing/work_on_top_test.h"

namespace holdfast::pow {
namespace {

constexpr uint64_t depth = 3;

/// Blocks 1 to 8 of a ledger; the one in question is 2.
class WorkProofTest : public ::testing::Test {
  protected:
    WorkProofTest() {
        genesis_.engine = chain::EngineKind::pow;
        genesis_.pow = {.hashes = 8,
                        .hashes_min = 2,
                        .interval_ms = 1000,
                        .half_life_ms = 60'000,
                        .final_depth = depth,
                        .block_reward = {}};
        block_.number = Height(2);
        work_ = work_on_top(genesis_, block_, 6);
    }
    void expect_refused(std::string_view expected_text) {
        const auto proven = check_work_proof(genesis_, block_, work_);
        ASSERT_FALSE(proven) << expected_text;
        EXPECT_NE(proven.error().detail.find(expected_text), std::string::npos)
            << describe(proven.error());
    }
    chain::Genesis genesis_;
    chain::Header block_;
    chain::WorkProof work_;
};

TEST_F(WorkProofTest, WorkOnTopCountsForABlock) {
    const auto proven = check_work_proof(genesis_, block_, work_);
    ASSERT_TRUE(proven) << describe(proven.error());
    EXPECT_EQ(proven->blocks, 6U);
    EXPECT_GE(proven->hashes, U256(6 * 2));
}

TEST_F(WorkProofTest, AndForNoOther) {
    block_.state_root.bytes[0] ^= 1;
    expect_refused("on top of another block");
}

TEST_F(WorkProofTest, NorWithAnotherPayload) {
    work_.payload = {};
    expect_refused("on top of another block");
}

TEST_F(WorkProofTest, ItMustBeDeepEnough) {
    work_.checkpoints.resize(depth);
    expect_refused("3 are asked for");
}

TEST_F(WorkProofTest, AndHangTogether) {
    work_.checkpoints.erase(work_.checkpoints.begin() + 2);
    expect_refused("no proof of work for");
}

TEST_F(WorkProofTest, ItIsOfTheBlockThatIsMeant) {
    work_.checkpoints.erase(work_.checkpoints.begin());
    expect_refused("of another block");
}

}  // namespace
}  // namespace holdfast::pow
