// A restart from a backup changes no seats. Only addresses can change, and changes that were
// approved before still take effect.
#include <gtest/gtest.h>

#include "ledger/contracts/members/validators.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/testing/candidate_arrivals.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

constexpr std::string_view new_endpoint = "10.1.1.2:8546";

/// Restarts after the newest block, with a new address for member 2. With `lost`, it is a recovery
/// without that member.
void restart(EpochChain& chain, NodeId lost = {}) {
    chain.chain.certify_all();
    const LedgerView reader = chain.chain.reader();
    chain::MemberSet members = chain.chain.ledger().members();
    ++members.epoch;
    for (chain::Member& one : members.members)
        if (one.id == NodeId(2)) one.endpoint = new_endpoint;
    chain::Recovery next{.instance = chain.chain.ledger().instance(),
                         .certified = reader.head(),
                         .height = reader.head(),
                         .block = *reader.block_hash(reader.head()),
                         .between = {Hash32{{1}}},
                         .members = std::move(members),
                         .lost = {},
                         .approvals = {}};
    if (const chain::Member* gone = next.members.find(lost)) {
        next.between.clear();
        next.lost = {*gone};
        std::erase(next.members.members, next.lost.front());
    }
    for (const uint64_t id : {1U, 2U, 3U})
        next.approvals.push_back(
            crypto::sign(chain::digest_of_text(next.text()), secret_key(id)).value());
    chain::Recoveries all = recoveries(reader.view());
    all.push_back(next);
    const Status adopted = chain.chain.ledger().adopt(all);
    ASSERT_TRUE(adopted) << describe(adopted.error());
}

std::string endpoint_of_2(EpochChain& chain) {
    return chain.chain.ledger().members().find(NodeId(2))->endpoint;
}

TEST(RestartSeats, AddressesOutliveTheEpoch) {
    for (const chain::Policy policy :
         {chain::Policy::poa, chain::Policy::pos, chain::Policy::dpos}) {
        EpochChain chain(epoch_genesis(policy));
        chain.next();
        restart(chain);
        EXPECT_EQ(endpoint_of_2(chain), new_endpoint);
        chain.end_epochs(2);
        EXPECT_EQ(endpoint_of_2(chain), new_endpoint);
        EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 4}));
    }
}

TEST(RestartSeats, AMemberThatWasJustGivenUpDoesNotReturn) {
    chain::Genesis genesis = epoch_genesis(chain::Policy::pos);
    genesis.rules = chain::newest_rules;
    EpochChain chain(genesis);
    chain.next();
    restart(chain, NodeId(4));
    restart(chain);
    chain.end_epochs(2);
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3}));
}

/// Member 4 is given up while candidate 5 waits for a seat.
void recover_with_standby(EpochChain& chain) {
    ASSERT_TRUE(chain.stake(5, bond_of(5), chain.stake_of(4)));
    ASSERT_TRUE(arrive(chain, 5));
    chain.end_epochs(2);
    ASSERT_EQ(chain.ids(), (Ids{1, 2, 3, 4}));
    restart(chain, NodeId(4));
    chain.end_epochs(2);
}

TEST(RestartSeats, AStandbyMustArriveAgainAfterARecovery) {
    for (const chain::Policy policy : {chain::Policy::pos, chain::Policy::dpos}) {
        chain::Genesis genesis = epoch_genesis(policy);
        genesis.rules = chain::newest_rules;
        EpochChain chain(genesis);
        recover_with_standby(chain);
        EXPECT_EQ(chain.ids(), (Ids{1, 2, 3}));
        EXPECT_TRUE(arrive(chain, 5));
        chain.end_epoch();
        EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 5}));
    }
}

TEST(RestartSeats, UnderRulesSevenAStandbyGetsTheFreeSeatAtOnce) {
    chain::Genesis genesis = epoch_genesis(chain::Policy::pos);
    genesis.rules = {7};
    EpochChain chain(genesis);
    recover_with_standby(chain);
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 5}));
}

void decide_to_remove(EpochChain& chain, NodeId member) {
    std::vector<TransactionPtr> approvals;
    for (const uint64_t id : {1U, 2U, 3U})
        approvals.push_back(make_transaction({.from = id,
                                              .to = validators_address(),
                                              .data = encode_remove_member(member),
                                              .gas_limit = 2'000'000}));
    chain.next(std::move(approvals));
    ASSERT_EQ(chain.ids(), (Ids{1, 2, 3, 4})) << "it waits for the end of the epoch";
}

TEST(RestartSeats, ADecidedRemovalStillComes) {
    EpochChain chain(epoch_genesis(chain::Policy::poa));
    decide_to_remove(chain, NodeId(4));
    restart(chain);
    chain.end_epoch();
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3}));
}

TEST(RestartSeats, ARecoveryCancelsADecidedRemoval) {
    EpochChain chain(epoch_genesis(chain::Policy::poa));
    decide_to_remove(chain, NodeId(3));
    restart(chain, NodeId(4));
    chain.end_epoch();
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3}));
}

}  // namespace
}  // namespace holdfast::ledger
