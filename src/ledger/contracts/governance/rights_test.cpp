// Which accounts may send and deploy, how much, and how operators replace an administrator.
#include <gtest/gtest.h>

#include "chain/members/approval.h"
#include "chain/transactions/contract_address.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

const std::string no_sender = "transaction.role_missing: sender";
const std::string no_deployer = "transaction.role_missing: deployer";

TEST(Rights, ASenderThatLacksARoleLearnsWhich) {
    RightsChain one;
    EXPECT_EQ(one.pay(stranger), no_sender);
    ASSERT_EQ(one.call(administrator, encode_grant(account_address(stranger), sender_role)), "");
    EXPECT_EQ(one.pay(stranger), "");
    const auto deploy = [&] { return one.run(one.make(stranger, {}, creation_of(counter))); };
    EXPECT_EQ(deploy(), no_deployer);
    ASSERT_EQ(one.call(administrator, encode_grant(account_address(stranger), deployer_role)), "");
    EXPECT_EQ(deploy(), "");
    ASSERT_EQ(one.call(administrator, encode_revoke(account_address(stranger), sender_role)), "");
    EXPECT_EQ(deploy(), no_sender);
    EXPECT_EQ(one.pay(administrator), "") << "has all roles";
    one.chain.certify_all();
    one.chain.expect_sound();
}

TEST(Rights, AreOffUntilTheyAreDemanded) {
    RightsChain one(free_genesis());
    EXPECT_EQ(one.pay(stranger), "");
    EXPECT_TRUE(one.chain.account(rights_address()).is_empty());
    EXPECT_EQ(one.call(stranger, encode_demand(sender_role)), "only an administrator may do that");
    ASSERT_EQ(one.appoint(1, administrator, {1, 2}), "");
    EXPECT_EQ(one.pay(stranger), "");
    ASSERT_EQ(one.call(administrator, encode_demand(deployer_role)), "");
    EXPECT_EQ(one.pay(stranger), "");
    EXPECT_EQ(one.run(one.make(stranger, {}, creation_of(counter))), no_deployer);
    ASSERT_EQ(one.call(administrator, encode_demand(0)), "");
    EXPECT_EQ(one.run(one.make(stranger, {}, creation_of(counter))), "");
}

TEST(Rights, OlderRulesKnowNothingOfThem) {
    chain::Genesis genesis = free_genesis();
    genesis.rules = {4};
    RightsChain one(genesis);
    EXPECT_EQ(one.run(one.make(stranger, rights_address(), encode_demand(sender_role))), "");
    EXPECT_TRUE(one.chain.account(rights_address()).is_empty());
}

// The deployer of a factory is responsible for what it creates.
TEST(Rights, WhatAContractMakesNeedsNoRoleOfTheCaller) {
    RightsChain one;
    const Bytes factory = assemble({0, 0, 0, Opcode::create});
    ASSERT_EQ(one.run(one.make(administrator, {}, creation_of(factory))), "");
    const Address made = chain::contract_address(account_address(administrator), 0);
    ASSERT_EQ(one.call(administrator, encode_grant(account_address(stranger), sender_role)), "");
    EXPECT_EQ(one.run(one.make(stranger, made)), "");
    EXPECT_EQ(one.chain.account(made).nonce, 2U);
}

TEST(Rights, OperatorsAlwaysReachWhatTheLedgerRunsItself) {
    RightsChain one;
    const auto propose = [&](uint64_t from) {
        return one.run(one.make(from, validators_address(), encode_add_member(make_member(4))));
    };
    EXPECT_EQ(propose(stranger), no_sender);
    EXPECT_EQ(propose(1), "");
    EXPECT_EQ(one.pay(1), no_sender);
}

TEST(Rights, TheLastAdministratorStaysAndOperatorsAppointAnother) {
    RightsChain one;
    const Address first = account_address(administrator);
    const Bytes go = encode_revoke(first, administrator_role);
    EXPECT_EQ(one.call(administrator, go), "the last administrator stays");
    EXPECT_EQ(one.appoint(1, other, {1}), "not approved by enough operators");
    EXPECT_EQ(one.appoint(1, other, {1, 1, 4}), "not approved by enough operators");
    EXPECT_EQ(one.appoint(1, other, {1, 3}), "");
    EXPECT_EQ(one.appoint(1, stranger, {1, 3}), "another decision came before");
    EXPECT_EQ(one.call(other, go), "");
    EXPECT_EQ(one.call(administrator, encode_demand(0)), no_sender);
    EXPECT_EQ(one.appoint(2, administrator, {2, 3}), "");
    EXPECT_EQ(one.call_view(encode_rules_call()),
              (std::vector<uint64_t>{sender_role | deployer_role, 0, 0, 0, 2, 2, 2}));
}

TEST(Rights, TheContractReportsWhoHasWhich) {
    RightsChain one;
    ASSERT_EQ(one.call(administrator, encode_grant(account_address(other), reader_role)), "");
    ASSERT_EQ(one.call(administrator, encode_allow(account_address(stranger), 7)), "");
    ASSERT_EQ(one.call(administrator, encode_revoke(account_address(other), reader_role)), "");
    const std::vector<uint64_t> all = one.call_view(encode_holders(0, 99));
    ASSERT_EQ(all.size(), 2 + 3 * 3U);
    EXPECT_EQ(all[3], administrator_role);
    EXPECT_EQ(all[6], 0U);
    EXPECT_EQ(all[10], 7U);
    EXPECT_EQ(one.call_view(encode_holders(2, 1)).size(), 5U);
    EXPECT_EQ(one.call_view(encode_holders(UINT64_MAX, UINT64_MAX)).size(), 2U);
    EXPECT_EQ(one.call_view(encode_rights_of(account_address(stranger))),
              (std::vector<uint64_t>{0, 7, UINT64_MAX}));
}

class QuotaTest : public ::testing::Test {
  protected:
    static constexpr uint64_t payment = 21'000, hour = 3600;
    void SetUp() override {
        ASSERT_EQ(
            one.call(administrator,
                     encode_limit({.gas = 2 * payment + 1, .period_s = hour, .hashes_per_gas = 1})),
            "");
    }
    static bool is_used_up(const std::string& why) {
        return why.starts_with("transaction.quota_used_up: ");
    }
    RightsChain one{genesis_with_rights(0)};
};

TEST_F(QuotaTest, HoldsBackOneAccountAndNoOther) {
    EXPECT_EQ(one.pay(stranger), "");
    EXPECT_EQ(one.pay(stranger), "");
    EXPECT_TRUE(is_used_up(one.pay(stranger)));
    EXPECT_EQ(one.pay(other), "");
    EXPECT_EQ(one.call_view(encode_rights_of(account_address(stranger)))[2], 1U);
    one.later_s = hour;
    EXPECT_EQ(one.pay(stranger), "");
    EXPECT_EQ(one.call_view(encode_rights_of(account_address(stranger)))[2], payment + 1);
    ASSERT_EQ(one.call(administrator, encode_allow(account_address(stranger), 4 * payment)), "")
        << "an administrator can always change it";
    for (int i = 0; i < 3; ++i) EXPECT_EQ(one.pay(stranger), "");
    EXPECT_TRUE(is_used_up(one.pay(stranger)));
    one.chain.certify_all();
    one.chain.expect_sound();
}

TEST_F(QuotaTest, CountsWhatWasUsedAndNotWhatWasOffered) {
    ASSERT_EQ(one.call(administrator, encode_allow(account_address(stranger), 100'000)), "");
    EXPECT_TRUE(is_used_up(one.run(one.make(stranger, plain_address(1), {}, 100'001))));
    EXPECT_EQ(one.run(one.make(stranger, plain_address(1), {}, 100'000)), "");
    EXPECT_EQ(one.call_view(encode_rights_of(account_address(stranger)))[2], 100'000 - payment);
}

TEST_F(QuotaTest, AStampGetsOneTransactionThrough) {
    const auto next = [&] { return one.make(stranger, plain_address(1), {}, payment + stamp_gas); };
    const TransactionPtr stamped = with_stamp(next(), stranger, 1);
    EXPECT_EQ(one.run(stamped), "");
    EXPECT_EQ(one.pay(stranger), "") << "and took nothing of the quota";
    EXPECT_EQ(one.pay(stranger), "");
    EXPECT_TRUE(is_used_up(one.pay(stranger)));
    EXPECT_EQ(one.run(with_stamp(next(), stranger, 1)), "");
    // Not valid for another nonce, for another account, or with too little work.
    const U256 salt =
        U256::from_big_endian(stamped->transaction.access_list.front().storage_keys.front().view())
            .value();
    EXPECT_TRUE(is_used_up(one.run(with_salt(next(), stranger, salt))));
    ASSERT_EQ(one.call(administrator, encode_limit({.gas = 1, .period_s = 1})), "");
    EXPECT_TRUE(is_used_up(one.run(with_stamp(next(), stranger, 1)))) << "none counts any more";
}

TEST_F(QuotaTest, AStampGrowsWithTheGas) {
    const Hash32 hash{(U256(1) << 240).to_big_endian()};
    EXPECT_TRUE(has_enough_work(hash, 0xffff, 1));
    EXPECT_FALSE(has_enough_work(hash, 0x10000, 1));
    EXPECT_FALSE(has_enough_work(hash, 0x8000, 2));
    EXPECT_FALSE(has_enough_work({}, 21'000, 0));
    EXPECT_TRUE(has_enough_work({}, UINT64_MAX, UINT64_MAX));
}

TEST(Rights, GenesisGivesThatAddressToTheContractAlone) {
    chain::Genesis genesis = genesis_with_rights();
    genesis.alloc[rights_address()].balance = 1;
    env::MemoryStore store;
    EXPECT_FALSE(Ledger::create(store, genesis));
    genesis.alloc[rights_address()] = {.balance = {}, .nonce = 1, .code = {0}, .storage = {}};
    EXPECT_FALSE(Ledger::create(store, genesis));
}

}  // namespace
}  // namespace holdfast::ledger
