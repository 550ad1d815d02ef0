// The JSON of a proof, and the example in docs/develop/proofs.md.
#include "app/commands/client/proven_json.h"

#include <fstream>

#include <gtest/gtest.h>

#include "chain/testing/test_proof.h"
#include "ledger/contracts/contract.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;
using chain::testing::ProofWorld;

json::object values(const ProofWorld& world, const chain::Claim& claim) {
    const auto proven = chain::check_proof(world.proof(claim), chain::genesis_hash(world.genesis));
    EXPECT_TRUE(proven) << describe(proven.error());
    return values_of(proven.value());
}

TEST(ProvenJson, HasNumbersAndLists) {
    const ProofWorld world(chain::EngineKind::bft);
    const json::object account = values(world, world.account_claim(world.rich));
    EXPECT_EQ(account.at("kind"), "account");
    EXPECT_EQ(account.at("exists"), true);
    EXPECT_EQ(account.at("balance"), "1000000");
    EXPECT_EQ(account.at("nonce"), 3);
    EXPECT_EQ(account.at("blockNumber"), 12);
    EXPECT_EQ(account.at("timeMs"), 1'700'000'000'012);
    EXPECT_EQ(account.at("engine"), "bft");
    EXPECT_EQ(account.at("signers"), 2);
    EXPECT_EQ(account.at("signedWeight"), 5);
    EXPECT_EQ(account.at("membersEpoch"), 2);
    EXPECT_EQ(account.at("membersChanges"), 2);
    const json::object absent = values(world, world.account_claim(world.absent));
    EXPECT_EQ(absent.at("exists"), false);
    EXPECT_EQ(absent.at("balance"), "0");
    EXPECT_EQ(values(world, world.slot_claim(world.contract, world.slot)).at("kind"), "slot");
    const json::object receipt = values(world, world.receipt_claim(2));
    EXPECT_EQ(receipt.at("index"), 2);
    EXPECT_TRUE(receipt.at("succeeded").is_bool());
    EXPECT_TRUE(receipt.at("cumulativeGasUsed").is_number());
    EXPECT_TRUE(receipt.at("logs").is_array());
}

TEST(ProvenJson, HasEachRecovery) {
    chain::Proven proven;
    proven.recoveries.resize(2);
    proven.recoveries[0].height = Height(4);
    proven.recoveries[1].height = Height(9);
    proven.recoveries[1].lost = {chain::testing::proof_member(3, 1)};
    EXPECT_EQ(json::serialize(values_of(proven).at("recoveries")),
              R"([{"height":4,"lost":[]},{"height":9,"lost":[3]}])");
}

TEST(ProofPage, ProvesASlotOfTheValidatorsContract) {
    std::ifstream in(HOLDFAST_SOURCE_DIR "/docs/develop/proofs.md");
    const std::string page(std::istreambuf_iterator<char>(in), {});
    EXPECT_TRUE(page.contains("holdfast proof slot " +
                              to_hex0x(ledger::validators_address().view()) + " 0"));
}

}  // namespace
}  // namespace holdfast::app
