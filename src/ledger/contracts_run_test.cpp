// Contracts in a ledger: what they store, what they can call, and from which rules on they run.
#include <gtest/gtest.h>

#include "chain/errors.h"
#include "chain/transactions/contract_address.h"
#include "ledger/contracts/block_hashes.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/simulate/simulate.h"
#include "ledger/testing/test_code.h"
#include "ledger/testing/test_store.h"

namespace holdfast::ledger {
namespace {

using namespace testing;
using enum Opcode;

class ContractsRunTest : public ::testing::Test {
  protected:
    /// Deploys from account 0, in its own block.
    Address deploy(const Bytes& code) {
        const uint64_t nonce = chain.account(account_address(0)).nonce;
        const Executed made = chain.execute({send(0, nonce, std::nullopt, creation_of(code))});
        EXPECT_TRUE(made.receipts.at(0).success);
        const Address contract = chain::contract_address(account_address(0), nonce);
        EXPECT_EQ(chain.reader().code(contract, chain.reader().head()).value(), code);
        return contract;
    }
    U256 slot(const Address& contract, uint64_t key) {
        const LedgerView reader = chain.reader();
        return reader.slot(contract, {U256(key).to_big_endian()}, reader.head()).value();
    }
    TestChain chain{genesis_with_contracts()};
};

TEST_F(ContractsRunTest, LeaveStorageLogsAndReceipts) {
    const Address contract = deploy(counter);
    const Executed executed = chain.execute({send(1, 0, contract), send(2, 0, contract)});
    ASSERT_EQ(executed.receipts.size(), 2U);
    EXPECT_EQ(executed.receipts[1].logs.at(0),
              (chain::Log{.address = contract,
                          .topics = {},
                          .data = to_bytes(Hash32{U256(2).to_big_endian()}.view())}));
    EXPECT_EQ(slot(contract, 0), U256(2));
    const auto reported =
        simulate(chain.reader(), chain.genesis(), chain.ledger().head(), {.to = contract});
    EXPECT_EQ(U256::from_big_endian(reported->output), U256(3));
    // The state before the block is unchanged.
    EXPECT_EQ(chain.reader().slot(contract, {}, chain.ledger().head().previous()).value(), U256{});
    chain.certify_all();
    chain.expect_sound();
}

TEST_F(ContractsRunTest, GoWithTheBlocksThatAreRolledBack) {
    const Height before = chain.ledger().head();
    const Hash32 root = chain.ledger().head_block().header.state_root;
    const Address contract = deploy(counter);
    chain.execute({send(1, 0, contract)});
    ASSERT_TRUE(chain.ledger().roll_back(before));
    EXPECT_EQ(chain.ledger().head_block().header.state_root, root);
    EXPECT_TRUE(chain.account(contract).is_empty());
    chain.expect_sound();
    EXPECT_EQ(deploy(counter), contract);
    chain.execute({send(1, 0, contract)});
    EXPECT_EQ(slot(contract, 0), U256(1));
}

TEST_F(ContractsRunTest, ComeWithASnapshotAndSeeTheSamePast) {
    // Stores the hash of the block before the last in slot 1, next to the counter.
    Bytes code = assemble({2, number, sub, blockhash, 1, sstore});
    append(code, counter);
    const Address contract = deploy(code);
    for (int i = 0; i < 5; ++i) chain.execute({});
    TestChain other(genesis_with_contracts());
    ASSERT_TRUE(take_snapshot(other.ledger(), chain));
    const OrderedPayload next = chain.payload({send(1, 0, contract)});
    EXPECT_EQ(chain.ledger().execute(next).block.hash, other.ledger().execute(next).block.hash);
    EXPECT_EQ(Hash32{slot(contract, 1).to_big_endian()},
              chain.reader().block_hash(chain.ledger().head() - 2));
    EXPECT_EQ(chain.reader().code(contract, chain.ledger().head()).value(),
              other.reader().code(contract, other.ledger().head()).value());
}

TEST_F(ContractsRunTest, ServePastBlocksToAnyClient) {
    for (int i = 0; i < 3; ++i) chain.execute({});
    const auto hash_of = [&](uint64_t number) {
        return simulate(chain.reader(), chain.genesis(), chain.ledger().head(),
                        {.to = block_hashes_address(),
                         .data = to_bytes(Hash32{U256(number).to_big_endian()}.view())});
    };
    EXPECT_EQ(Hash32::from(hash_of(1)->output), chain.reader().block_hash(Height(1)));
    EXPECT_FALSE(hash_of(4)->success);
}

// The state keeps each hash in a slot that every 8,191st block shares.
TEST_F(ContractsRunTest, SeeNoOtherBlocksHashInACallWithAnotherNumber) {
    const Address probe_contract =
        deploy(assemble({0, calldataload, blockhash, 0, mstore, 32, 0, return_output}));
    for (int i = 0; i < 5; ++i) chain.execute({});
    const Height head = chain.ledger().head();
    const auto hash_at = [&](const TestChain& node, uint64_t block, uint64_t requested) {
        Call call{.to = probe_contract,
                  .data = to_bytes(Hash32{U256(requested).to_big_endian()}.view())};
        call.block.number = block;
        return Hash32::from(simulate(node.reader(), node.genesis(), head, call)->output);
    };
    const auto hash_in = [&](uint64_t block, uint64_t requested) {
        return hash_at(chain, block, requested);
    };
    EXPECT_EQ(hash_in(head.value + 1, head.value), chain.reader().block_hash(head));
    EXPECT_EQ(hash_in(head.value, 2), chain.reader().block_hash(Height(2)));
    EXPECT_EQ(hash_in(3, 2), chain.reader().block_hash(Height(2)));
    EXPECT_EQ(hash_in(8'191 + 4, 8'191 + 3), Hash32{}) << "not the hash of block 3";
    TestChain late(genesis_with_contracts());
    ASSERT_TRUE(take_snapshot(late.ledger(), chain));
    ASSERT_FALSE(late.reader().block_hash(Height(2)));
    EXPECT_EQ(hash_at(late, head.value + 1, 2), chain.reader().block_hash(Height(2)));
}

TEST_F(ContractsRunTest, BurnWhatTheyTakeWithThem) {
    // Created and destroyed in one transaction, with the money that it was sent.
    const Bytes suicidal = assemble({address, selfdestruct});
    const Executed executed = chain.execute(
        {send(1, 0, std::nullopt, suicidal, ether), send(2, 0, std::nullopt, counter, ether)});
    ASSERT_TRUE(executed.receipts[0].success);
    const Address gone = chain::contract_address(account_address(1), 0);
    EXPECT_TRUE(chain.account(gone).is_empty());
    const U256 fees = executed.block.header.base_fee_per_gas * executed.block.header.gas_used;
    EXPECT_EQ(chain.reader().burnt(), ether + fees);
    chain.certify_all();
    chain.expect_sound();
}

TEST(Fee, GoesWithABeneficiaryThatDestroysItself) {
    const Address gone = chain::contract_address(account_address(1), 0);
    for (const uint64_t rules : {5U, 6U}) {
        chain::Genesis genesis = make_genesis();
        genesis.rules = {rules};
        TestChain chain(genesis);
        OrderedPayload payload =
            chain.payload({send(1, 0, std::nullopt, assemble({address, selfdestruct}), ether)});
        payload.fee_recipient = gone;
        const Executed executed = chain.ledger().execute(payload);
        ASSERT_TRUE(executed.receipts.at(0).success);
        const U256 gas = executed.block.header.gas_used, tip = gwei * gas;
        const bool is_burnt = rules == 6;
        EXPECT_EQ(chain.account(gone).balance, is_burnt ? U256{} : tip);
        EXPECT_EQ(chain.reader().burnt(),
                  ether + executed.block.header.base_fee_per_gas * gas + (is_burnt ? tip : U256{}));
        chain.certify_all();
        chain.expect_sound();
    }
}

TEST_F(ContractsRunTest, CallNativeOnesAndNeverStepIntoTheirStorage) {
    const Bytes reading = to_bytes(ByteView(abi::selector("members()")));
    const Bytes writing = encode_add_member(make_member(4));
    const auto call_view = [&](Opcode kind, const Bytes& data) {
        const Address contract = deploy(caller_of(kind));
        // To the native contract, the caller is this contract, which operates no member.
        return *simulate(chain.reader(), chain.genesis(), chain.ledger().head(),
                         {.to = contract, .data = call_data_for(validators_address(), data)});
    };
    const auto direct = simulate(chain.reader(), chain.genesis(), chain.ledger().head(),
                                 {.to = validators_address(), .data = reading});
    ASSERT_TRUE(direct->success);
    for (const Opcode kind : {Opcode::call, staticcall}) {
        const CallResult through = call_view(kind, reading);
        EXPECT_TRUE(through.success);
        EXPECT_EQ(through.output, direct->output);
    }
    for (const Opcode kind : {callcode, delegatecall})
        EXPECT_EQ(call_view(kind, reading).output,
                  abi::encode_revert("works on its own storage only"));
    EXPECT_EQ(call_view(Opcode::call, writing).output,
              abi::encode_revert("the caller operates no member"));
}

TEST_F(ContractsRunTest, ChangeNothingThroughAStaticCallOfANativeOne) {
    // The contract is an operator, so its approval would count.
    chain::Genesis genesis = genesis_with_contracts();
    for (const Opcode kind : {staticcall, Opcode::call}) {
        const Address contract = plain_address(0xc0);
        genesis.alloc[contract] = {
            .balance = {}, .nonce = 1, .code = caller_of(kind), .storage = {}};
        genesis.members.members[0].operator_account = contract;
        TestChain with(genesis);
        const Executed executed = with.execute(
            {send(1, 0, contract,
                  call_data_for(validators_address(), encode_add_member(make_member(4))))});
        const bool may = kind == Opcode::call;
        EXPECT_EQ(executed.receipts.at(0).success, may);
        EXPECT_EQ(executed.receipts.at(0).logs.empty(), !may);
        with.certify_all();
        with.expect_sound();
    }
}

TEST(ContractsSize, IsWhatTheGenesisAllows) {
    const Bytes code(chain::code_bytes_usual + 1);
    for (const uint64_t more : {0U, 1U, 2U}) {
        chain::Genesis genesis = genesis_with_contracts();
        genesis.parameters.code_bytes_max += more;
        TestChain chain(genesis);
        const Executed executed = chain.execute({make_transaction(
            {.to = std::nullopt, .data = creation_of(code), .gas_limit = 6'000'000})});
        EXPECT_EQ(executed.receipts.at(0).success, more > 0);
        chain.certify_all();
        chain.expect_sound();
    }
}

TEST(ContractsBegin, WithTheRulesThatKnowThem) {
    const Address old_contract = plain_address(0xc0);
    chain::Genesis genesis = make_genesis();
    genesis.rules = {2};
    genesis.alloc[old_contract] = {.balance = {}, .nonce = 1, .code = counter, .storage = {}};
    TestChain chain(genesis);
    const auto refusals = [](const Executed& executed) {
        std::vector<Errc> refused;
        for (const SkippedTransaction& one : executed.left_out) refused.push_back(one.reason.code);
        return refused;
    };
    auto newer = std::make_shared<chain::RecoveredTransaction>(*send(3, 0, account_address(1)));
    newer->transaction.type = chain::TxType::set_code;
    EXPECT_EQ(refusals(chain.execute({send(1, 0, old_contract),
                                      send(2, 0, std::nullopt, creation_of(counter)), newer})),
              (std::vector{errc::code_not_supported, errc::code_not_supported,
                           chain::errc::tx_type_unknown}));

    RulesVote vote{.rules = {3}, .until = Height(100), .approvals = {}};
    for (const uint64_t operator_of : {1U, 2U})
        vote.approvals.push_back(
            crypto::sign(approval_digest(chain.reader().genesis(), vote.rules, vote.until),
                         secret_key(operator_of))
                .value());
    EXPECT_EQ(chain.execute({send(0, 0, rules_address(), encode_rules_vote(vote))}).next_rules,
              chain::RuleSet{3});
    EXPECT_TRUE(chain.execute({send(1, 0, old_contract)}).receipts.at(0).success);
    EXPECT_EQ(chain.reader().slot(old_contract, {}, chain.ledger().head()).value(), U256(1));
    chain.certify_all();
    chain.expect_sound();
}

TEST(RevertData, LeavesWithItsBlock) {
    testing::TestChain chain(testing::genesis_with_contracts());
    const Bytes reverts = from_hex("60025ffd").value();
    const auto kept = [&](uint64_t height) { return chain.reader().revert_data(Height(height)); };
    for (uint64_t nonce = 0; nonce < 3; ++nonce) {
        const auto sent = testing::send(0, nonce, std::nullopt, reverts);
        const RevertData expected{{sent->hash, Bytes(2)}};
        EXPECT_EQ(chain.execute({sent}).revert_data, expected);
        EXPECT_EQ(kept(nonce + 1), expected);
    }
    ASSERT_TRUE(chain.ledger().roll_back(Height(2)));
    chain.ledger().prune(Height(2));
    EXPECT_EQ((std::vector{kept(1).size(), kept(2).size(), kept(3).size()}),
              (std::vector<size_t>{0, 1, 0}));
}

}  // namespace
}  // namespace holdfast::ledger
