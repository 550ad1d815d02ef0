// The genesis of a private ledger, which ledgers under older rules must be able to link with.
#include <gtest/gtest.h>

#include "chain/genesis/genesis_encoding.h"

namespace holdfast::chain {
namespace {

Genesis hosted_genesis() {
    Genesis genesis;
    genesis.chain_id = 77;
    genesis.rules = final_rules;
    genesis.engine = EngineKind::hosted;
    genesis.hosted = {.ledger = Hash32{.bytes = {1}}, .inbox = Address{.bytes = {2}}};
    genesis.members.members = {{.id = NodeId(3),
                                .voting_key = {{4}},
                                .transport_key = {{5}},
                                .operator_account = {{6}},
                                .endpoint = "node3.example:8546"}};
    return genesis;
}

TEST(HostedGenesis, IsReadBackAsItWasWritten) {
    const Genesis genesis = hosted_genesis();
    const auto read = parse_genesis(genesis_to_json(genesis));
    ASSERT_TRUE(read) << describe(read.error());
    EXPECT_EQ(*read, genesis);
    EXPECT_EQ(genesis.tx_rules().bytes_max, private_transaction_bytes_max);
}

TEST(HostedGenesis, NamesItsPlaceOnTheSharedLedger) {
    for (const bool lacks_ledger : {true, false}) {
        Genesis genesis = hosted_genesis();
        if (lacks_ledger)
            genesis.hosted.ledger = {};
        else
            genesis.hosted.inbox = {};
        EXPECT_FALSE(validate_genesis(genesis));
    }
    Genesis other = hosted_genesis();
    other.hosted.inbox = Address{.bytes = {9}};
    EXPECT_NE(genesis_hash(other), genesis_hash(hosted_genesis()));
}

// Rules 5 know four engines. A majority of the members signs, as with raft.
TEST(HostedGenesis, IsForOtherLedgersOneWithRaft) {
    const auto founding = decode_founding(encode_genesis(hosted_genesis()));
    ASSERT_TRUE(founding) << describe(founding.error());
    EXPECT_EQ(founding->engine, EngineKind::raft);
    EXPECT_EQ(founding->members, hosted_genesis().members);
    EXPECT_EQ(founding->part, 0U);
}

}  // namespace
}  // namespace holdfast::chain
