// An operator changes its member's address or keys without other approvals, at once or at the end
// of the epoch.
#include "ledger/contracts/members/own_member.h"

#include "ledger/testing/epoch_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

constexpr std::string_view there = "elsewhere.example:7001";

std::string endpoint_of(const chain::MemberSet& members, uint64_t id) {
    const chain::Member* member = members.find(NodeId(id));
    return member == nullptr ? "" : member->endpoint;
}

TEST(MoveMember, AtOnceWithoutEpochs) {
    chain::Genesis genesis = make_genesis();
    genesis.rules = chain::newest_rules;
    TestChain chain(std::move(genesis));
    const auto move = [&](uint64_t caller, uint64_t nonce, std::string_view to) {
        const Bytes data = encode_move_member(NodeId(2), to);
        return chain
            .execute({make_transaction({.from = caller,
                                        .nonce = nonce,
                                        .to = validators_address(),
                                        .data = data,
                                        .gas_limit = 500'000})})
            .receipts.at(0)
            .success;
    };
    EXPECT_FALSE(move(1, 0, there)) << "another's member";
    EXPECT_FALSE(move(2, 0, "nowhere"));
    EXPECT_TRUE(move(2, 1, there));
    EXPECT_EQ(endpoint_of(chain.ledger().members(), 2), there);
    EXPECT_EQ(chain.ledger().members().epoch, 1U);
    EXPECT_EQ(chain.ledger().members().find(NodeId(2))->voting_key, make_member(2).voting_key);
    chain.expect_sound();
}

class OwnMemberTest : public ::testing::TestWithParam<chain::Policy> {};

TEST_P(OwnMemberTest, AllAtOnce) {
    chain::Genesis genesis = epoch_genesis(GetParam());
    genesis.rules = chain::newest_rules;
    genesis.bft.epoch_blocks = 8;  // room for all members' calls
    EpochChain chain(genesis);
    for (const chain::Member& member : genesis.members.members)
        EXPECT_TRUE(chain.call(member.id.value, validators_address(),
                               encode_move_member(member.id, there)));
    EXPECT_NE(endpoint_of(chain.chain.ledger().members(), 1), there);
    while (!chain.chain.genesis().is_boundary(chain.chain.ledger().head())) chain.next({});
    for (const chain::Member& member : genesis.members.members)
        EXPECT_EQ(endpoint_of(chain.chain.ledger().members(), member.id.value), there);
    chain.chain.expect_sound();
}

crypto::NodeKey new_key(uint64_t id, uint8_t use) {
    crypto::NodeSeed seed;
    seed.bytes = {static_cast<uint8_t>(id), use, 77};
    return crypto::NodeKey(seed);
}

Bytes new_keys(uint64_t id) {
    const auto voting = new_key(id, 1), transport = new_key(id, 2);
    return encode_change_keys({NodeId(id), voting.public_key(), transport.public_key()},
                              chain::prove_keys(NodeId(id), voting, transport));
}

TEST(ChangeKeys, OnlyForKeysThatAreHeld) {
    chain::Genesis genesis = make_genesis();
    genesis.rules = chain::newest_rules;
    TestChain chain(std::move(genesis));
    const auto why_not = [&](uint64_t caller, const Bytes& data) {
        const auto result =
            simulate(chain.reader(), chain.genesis(), chain.ledger().head(),
                     {.from = account_address(caller), .to = validators_address(), .data = data});
        return result->success ? "" : abi::decode_revert(result->output).value_or("?");
    };
    EXPECT_EQ(why_not(1, new_keys(2)), "the caller does not operate this member");
    EXPECT_EQ(why_not(2, new_keys(2)), "");
    const auto voting = new_key(2, 1), transport = new_key(2, 2);
    const auto proof = chain::prove_keys(NodeId(2), voting, transport);
    EXPECT_EQ(why_not(2, encode_change_keys(
                             {NodeId(2), voting.public_key(), new_key(2, 3).public_key()}, proof)),
              "not signed by both new keys");
    const chain::Member other = make_member(1);
    EXPECT_EQ(why_not(2, encode_change_keys({NodeId(2), voting.public_key(), other.transport_key},
                                            proof)),
              "key already in use");
}

TEST_P(OwnMemberTest, KeysThatWaitForTheEndOfTheEpochAreTaken) {
    chain::Genesis genesis = epoch_genesis(GetParam());
    genesis.rules = chain::newest_rules;
    EpochChain chain(genesis);
    ASSERT_TRUE(chain.call(1, validators_address(), new_keys(1)));
    const auto voting = new_key(1, 1), transport = new_key(1, 2);
    const Bytes same = encode_change_keys({NodeId(2), voting.public_key(), transport.public_key()},
                                          chain::prove_keys(NodeId(2), voting, transport));
    EXPECT_EQ(chain.reason(2, validators_address(), same), "key already in use");
}

TEST_P(OwnMemberTest, AllGetOtherKeysAtOnceAndOldLiesCount) {
    chain::Genesis genesis = epoch_genesis(GetParam());
    genesis.rules = chain::newest_rules;
    genesis.bft.epoch_blocks = 8;
    EpochChain chain(genesis);
    for (const chain::Member& member : genesis.members.members)
        EXPECT_TRUE(chain.call(member.id.value, validators_address(), new_keys(member.id.value)));
    EXPECT_EQ(chain.chain.ledger().members().find(NodeId(3))->voting_key,
              member_key(3).public_key());
    EXPECT_TRUE(chain.call(1, validators_address(), encode_move_member(NodeId(1), there)));
    chain.end_epoch();
    const chain::MemberSet members = chain.chain.ledger().members();
    for (const chain::Member& member : members.members) {
        EXPECT_EQ(member.voting_key, new_key(member.id.value, 1).public_key());
        EXPECT_EQ(member.transport_key, new_key(member.id.value, 2).public_key());
    }
    EXPECT_EQ(endpoint_of(members, 1), there);

    // It signed the lie with its key of that time. The old key no longer counts, since others may
    // have it.
    chain.next();
    EXPECT_EQ(chain.reason(7, faults_address(), encode_accuse(chain.lie(3, 1))),
              "not signed by the accused");
    EXPECT_TRUE(chain.accuse(7, chain.lie(3, 0)));
    chain.end_epoch();
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 4}));
    chain.chain.expect_sound();
}

INSTANTIATE_TEST_SUITE_P(Policies, OwnMemberTest,
                         ::testing::Values(chain::Policy::poa, chain::Policy::pos,
                                           chain::Policy::dpos));

}  // namespace
}  // namespace holdfast::ledger
