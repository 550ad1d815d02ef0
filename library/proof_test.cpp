// The library's types contain what a proof shows, or what is wrong with it.
#include "holdfast/proof.h"

#include <gtest/gtest.h>

#include "chain/testing/test_proof.h"
#include "consensus/pow/testing/work_on_top_test.h"

namespace holdfast::proof {
namespace {

const chain::testing::ProofWorld& world() {
    static const chain::testing::ProofWorld made(chain::EngineKind::bft);
    return made;
}
std::string trusted() {
    return to_hex0x(chain::genesis_hash(world().genesis).view());
}
Checked checked(chain::Claim claim) {
    return check(chain::proof_to_json(world().proof(std::move(claim))), trusted());
}

TEST(Library, TellsAnAccount) {
    const Checked rich = checked(world().account_claim(world().rich));
    ASSERT_TRUE(rich) << rich.problem;
    ASSERT_TRUE(rich.account);
    EXPECT_FALSE(rich.slot || rich.receipt || rich.work);
    EXPECT_EQ(rich.account->address, "0x1100000000000000000000000000000000000000");
    EXPECT_EQ(rich.account->balance, "1000000");
    EXPECT_EQ(rich.account->nonce, 3U);
    EXPECT_EQ(rich.block, 12U);
    EXPECT_EQ(rich.time_ms, 1'700'000'000'012U);
    const Checked absent = checked(world().account_claim(world().absent));
    ASSERT_TRUE(absent.account);
    EXPECT_FALSE(absent.account->exists);
    EXPECT_EQ(absent.account->balance, "0");
}

TEST(Library, TellsASlotAndAReceipt) {
    const Checked slot = checked(world().slot_claim(world().contract, world().slot));
    ASSERT_TRUE(slot.slot) << slot.problem;
    EXPECT_TRUE(slot.slot->value.ends_with("0005f5e100"));
    const Checked receipt = checked(world().receipt_claim(2));
    ASSERT_TRUE(receipt.receipt) << receipt.problem;
    EXPECT_TRUE(receipt.receipt->succeeded);
    EXPECT_EQ(receipt.receipt->value, "3");
    ASSERT_EQ(receipt.receipt->logs.size(), 1U);
    EXPECT_EQ(receipt.receipt->logs.front().data, "0x0102");
}

TEST(Library, TellsTheWorkOnTop) {
    chain::Proof proof = world().proof(world().account_claim(world().rich));
    proof.history.clear();
    proof.block.signatures.clear();
    proof.genesis.engine = chain::EngineKind::pow;
    proof.genesis.pow.hashes = proof.genesis.pow.hashes_min = 8;
    proof.genesis.pow.interval_ms = pow::on_top_interval_ms;
    proof.work = pow::work_on_top(proof.genesis, proof.block.header, 50);
    const Checked buried =
        check(chain::proof_to_json(proof), to_hex0x(chain::genesis_hash(proof.genesis).view()));
    ASSERT_TRUE(buried.work) << buried.problem;
    EXPECT_EQ(buried.work->blocks_on_top, 50U);
    EXPECT_EQ(buried.work->hashes, "400");
}

TEST(Library, NamesWhatIsWrong) {
    std::string file = chain::proof_to_json(world().proof(world().account_claim(world().rich)));
    EXPECT_FALSE(check(file, "0x12"));
    EXPECT_FALSE(check(file, "0x" + std::string(64, '1')));
    const std::string changed = file + " ";
    EXPECT_FALSE(check(changed, trusted()));
    EXPECT_FALSE(check(changed, trusted()).problem.empty());
    EXPECT_FALSE(check("", trusted()).account);
}

}  // namespace
}  // namespace holdfast::proof
