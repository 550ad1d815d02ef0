// For each sender and name at most one transaction succeeds, whatever else a ledger does.
#include "ledger/named_transactions.h"

#include "chain/errors.h"
#include "chain/rlp.h"
#include "chain/transactions/contract_address.h"
#include "ethereum/forks.h"
#include "ledger/block_runner.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/simulate/replay.h"
#include "ledger/simulate/simulate.h"
#include "ledger/testing/golden_test.h"
#include "ledger/testing/test_code.h"
#include "ledger/testing/test_store.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class NamedTransactions : public ::testing::Test {
  protected:
    explicit NamedTransactions(uint64_t rules = 9) : chain(genesis_under(rules)) {}
    static chain::Genesis genesis_under(uint64_t rules) {
        chain::Genesis genesis = make_genesis();
        genesis.rules = {rules};
        return genesis;
    }

    TransactionPtr next(uint64_t from, const std::optional<Address>& to, Bytes data,
                        U256 value = {}) {
        return send(from, nonces[from]++, to, std::move(data), value);
    }
    TransactionPtr pay(uint64_t from = 0, uint64_t amount = 5) {
        return next(from, payee, tagged(), U256(amount));
    }
    Bytes tagged(ByteView call = {}) const { return chain::with_name(call, name); }
    Address deploy(const Bytes& code) {
        chain.execute({next(7, std::nullopt, creation_of(code))});
        return chain::contract_address(account_address(7), nonces[7] - 1);
    }
    TransactionPtr vote_for(uint64_t rules, bool is_named = false) {
        RulesVote vote{.rules = {rules}, .until = Height(100), .approvals = {}};
        const Hash32 digest = approval_digest(chain.reader().genesis(), vote.rules, vote.until);
        for (const uint64_t account : {1U, 2U})
            vote.approvals.push_back(crypto::sign(digest, secret_key(account)).value());
        const Bytes call = encode_rules_vote(vote);
        return next(6, rules_address(), is_named ? tagged(call) : call);
    }
    /// A sign for each transaction of the block: + succeeded, - failed.
    std::string run(std::vector<TransactionPtr> transactions) {
        last = chain.execute(std::move(transactions));
        std::string signs;
        for (const chain::Receipt& receipt : last.receipts) signs += receipt.success ? '+' : '-';
        return signs;
    }
    CallResult try_call(const Call& call) {
        return simulate(chain.reader(), chain.genesis(), chain.ledger().head(), call).value();
    }
    [[nodiscard]] U256 paid() const { return chain.account(payee).balance; }
    [[nodiscard]] std::optional<NameUse> use() const {
        return find_name(chain.reader(), payer, name);
    }

    TestChain chain;
    Executed last;
    std::map<uint64_t, uint64_t> nonces;
    const Address payer = account_address(0), payee = plain_address(1);
    const Hash32 name = chain::name_of_reference("invoice-17");
    const Bytes some_call = abi::call_to("f(uint256)").word(7).take();
};

TEST_F(NamedTransactions, ASuccessWritesTheSlot) {
    chain.execute({});
    const TransactionPtr payment = pay();
    EXPECT_EQ(run({payment}), "+");
    EXPECT_EQ(paid(), U256(5));
    EXPECT_EQ(last.block.header.gas_used, chain::intrinsic_gas(payment->transaction) + 22'100);

    Bytes key = to_bytes(payer.view()), value{0, 0, 0, 0, 0, 0, 0, 2};
    append(key, name.view());
    append(value, chain::content_hash(payee, U256(5), {}).view());
    EXPECT_EQ(chain.reader().slot(native_address(8), crypto::keccak256(key), Height(2)).value(),
              U256::from_big_endian(value));
    chain.certify_all();
    chain.expect_sound();
}

TEST_F(NamedTransactions, ARepeatUsesItsNonceAndPaysOnlyIntrinsicGas) {
    const Address counts = deploy(counter);
    EXPECT_EQ(run({next(0, counts, tagged(some_call))}), "+");
    const auto first = use();
    const TransactionPtr repeat = next(0, counts, tagged(some_call));
    EXPECT_EQ(run({repeat}), "-");
    EXPECT_EQ(last.block.header.gas_used, chain::intrinsic_gas(repeat->transaction) + name_gas);
    EXPECT_TRUE(last.receipts[0].logs.empty());
    EXPECT_EQ(chain.account(payer).nonce, 2U);
    EXPECT_EQ(chain.reader().slot(counts, {}, chain.ledger().head()).value(), U256(1));
    EXPECT_EQ(use(), first);
}

TEST_F(NamedTransactions, OneOfABlockSucceedsForEachSender) {
    EXPECT_EQ(run({next(0, names_address(), tagged(), U256(1)), pay(1), pay(0), pay(0, 9), pay(1)}),
              "-++--");
    EXPECT_EQ(paid(), U256(10));
    EXPECT_EQ(index_of_name(last.block, last.receipts, payer, name), 2U);
}

TEST_F(NamedTransactions, ARevertAndALackOfGasLeaveTheNameFree) {
    const Address refuses = deploy(assemble({0, 0, Opcode::revert}));
    const Address loops = deploy(assemble({Opcode::jumpdest, 0, Opcode::jump}));
    EXPECT_EQ(run({next(0, refuses, tagged()), next(0, loops, tagged())}), "--");
    EXPECT_FALSE(use());
    EXPECT_EQ(run({pay()}), "+");
}

TEST_F(NamedTransactions, ACancellationTakesTheName) {
    EXPECT_EQ(run({next(0, payer, tagged()), pay()}), "+-");
    EXPECT_EQ(paid(), U256{});
    EXPECT_EQ(use()->content, chain::content_hash(payer, {}, {}));
}

TEST_F(NamedTransactions, AfterABackupEitherTheOldBytesOrANewAttemptSucceed) {
    const std::shared_ptr<env::MemoryStore> backup = copy_of(*chain.store);
    const TransactionPtr other = next(0, plain_address(2), {}), old_bytes = pay();
    EXPECT_EQ(run({other, old_bytes}), "++");
    chain.restart_from_copy(backup);
    EXPECT_FALSE(use());
    nonces.clear();
    EXPECT_EQ(run({pay(), old_bytes}), "+-");
    EXPECT_EQ(paid(), U256(5));
}

TEST_F(NamedTransactions, TheReceiverGetsTheCallWithoutTheTag) {
    const Address measures =
        deploy(assemble({Opcode::calldatasize, 0, Opcode::mstore, 32, 0, Opcode::return_output}));
    const auto size_seen = [&](Bytes data) {
        return U256::from_big_endian(
                   try_call({.from = payer, .to = measures, .data = std::move(data)}).output)
            ->low64();
    };
    EXPECT_EQ(size_seen(tagged()), 0U);
    EXPECT_EQ(size_seen(tagged(some_call)), some_call.size());
    Bytes odd = tagged();
    odd.insert(odd.begin(), 1);
    EXPECT_EQ(size_seen(odd), odd.size()) << "this length cannot have a name";
}

TEST_F(NamedTransactions, ACallThatAContractPassesOnHasNoName) {
    const Address wallet = deploy(caller_of(Opcode::call));
    const Bytes wrapped = call_data_for(payee, tagged());
    EXPECT_EQ(run({next(0, wallet, wrapped), next(0, wallet, wrapped)}), "++");
    EXPECT_FALSE(named_call(last.block.transactions[0]->transaction, last.rules));
    EXPECT_FALSE(find_name(chain.reader(), wallet, name));
}

TEST_F(NamedTransactions, ASimulationReportsWhetherTheContentIsTheSame) {
    EXPECT_EQ(run({next(0, payee, tagged(), ether * U256(900))}), "+");
    const auto refusal = [&](const U256& value) {
        return decode_name_used(
            try_call({.from = payer, .to = payee, .value = value, .data = tagged()}).output);
    };
    EXPECT_EQ(refusal(ether * U256(900)), (NameUsed{Height(1), true})) << "though money is missing";
    EXPECT_EQ(refusal(ether), (NameUsed{Height(1), false}));
}

TEST_F(NamedTransactions, TheContractShowsASlot) {
    const Call view{.to = names_address(),
                    .data = abi::call_to(name_use_signature).address(payer).hash(name).take()};
    EXPECT_EQ(try_call(view).output, Bytes(64));
    run({pay()});
    Bytes expected = abi::Encoder().word(1).raw(use()->content.view()).take();
    expected.resize(64);
    EXPECT_EQ(try_call(view).output, expected);
}

TEST_F(NamedTransactions, GasMustCoverTheName) {
    const uint64_t least = least_gas(pay()->transaction, {9});
    const auto with_gas = [&](uint64_t gas) {
        return make_transaction({.to = payee, .data = tagged(), .gas_limit = gas});
    };
    EXPECT_EQ(check_tag(with_gas(least - 1)->transaction, {9}).error().code,
              chain::errc::tx_gas_below_intrinsic);
    EXPECT_TRUE(check_tag(with_gas(least)->transaction, {9}));
    EXPECT_EQ(run({with_gas(least - 1), with_gas(least)}), "+");
    EXPECT_EQ(last.left_out.at(0).reason.code, chain::errc::tx_gas_below_intrinsic);
}

// As with any revert. [EIP-7702]
TEST_F(NamedTransactions, ARepeatKeepsItsAuthorizations) {
    chain::Authorization wish{
        .chain_id = {}, .code_address = plain_address(9), .nonce = 0, .signature = {}};
    chain::rlp::Encoder fields;
    fields.begin_list();
    fields.number(wish.chain_id);
    fields.string(wish.code_address.view());
    fields.number(wish.nonce);
    fields.end_list();
    Bytes signed_bytes{0x05};
    append(signed_bytes, fields.take());
    wish.signature = crypto::sign(crypto::keccak256(signed_bytes), secret_key(3)).value();
    const TransactionPtr first = pay();
    const auto repeat = std::make_shared<chain::RecoveredTransaction>(*pay());
    repeat->transaction.type = chain::TxType::set_code;
    repeat->transaction.authorizations = {wish};
    EXPECT_EQ(run({first, repeat}), "+-");
    EXPECT_EQ(chain.reader().code(account_address(3), Height(1)).value(),
              chain::delegation_to(wish.code_address));
    EXPECT_EQ(paid(), U256(5));
}

TEST_F(NamedTransactions, ANamedVoteForRulesCounts) {
    EXPECT_EQ(run({vote_for(10, true)}), "+");
    EXPECT_EQ(last.next_rules.number, 10U);
}

TEST_F(NamedTransactions, ABlockThatRunsAheadKnowsTheNamesOfItsParent) {
    TestChain ahead(chain.genesis());
    std::vector<OrderedPayload> payloads;
    std::vector<std::shared_ptr<BlockRun>> runs;
    const auto base = ahead.ledger().base();
    for (uint64_t i = 0; i < 3; ++i) {
        payloads.push_back(chain.payload({pay(0), pay(1 + i)}));
        chain.ledger().execute(payloads.back());
        runs.push_back(ahead.ledger().run(payloads.back(), *base));
        ASSERT_NE(runs.back(), nullptr);
    }
    for (size_t i = 0; i < runs.size(); ++i)
        ASSERT_TRUE(ahead.ledger().seal(payloads[i], *runs[i], no_workers()));
    EXPECT_EQ(ahead.account(payee).balance, U256(20));
    EXPECT_EQ(difference(contents(*chain.store), contents(*ahead.store)), "");
}

TEST_F(NamedTransactions, ASnapshotBringsTheNames) {
    run({pay()});
    chain.certify_all();
    TestChain late(chain.genesis());
    ASSERT_TRUE(take_snapshot(late.ledger(), chain));
    EXPECT_FALSE(late.execute({pay()}).receipts.at(0).success);
}

TEST_F(NamedTransactions, AReplayHasTheResultsOfItsBlock) {
    run({pay(), pay()});
    const auto replay = Replay::begin(chain.reader(), chain.genesis(), Height(1)).value();
    EXPECT_TRUE(replay->next().success);
    EXPECT_FALSE(replay->next().success);
}

TEST_F(NamedTransactions, AnImportedChainHasNone) {
    EXPECT_FALSE(named_call(pay()->transaction, rules_of(ethereum::Forks{}, {}).set));
}

class NamesByVote : public NamedTransactions {
  protected:
    NamesByVote() : NamedTransactions(8) {}
};

TEST_F(NamesByVote, ATagIsDataUpToTheBlockOfTheVote) {
    EXPECT_EQ(check_tag(send(0, 0, payee, tagged())->transaction, {8}).error().code,
              errc::name_unsupported);
    EXPECT_EQ(run({pay(), vote_for(9), pay()}), "+++");
    EXPECT_EQ(last.rules.number, 8U);
    EXPECT_EQ(rules_for_tags(chain.reader(), last.block).number, 8U);
    EXPECT_FALSE(use());
    EXPECT_EQ(run({pay(), pay()}), "+-");
    EXPECT_EQ(rules_for_tags(chain.reader(), last.block).number, 9U);
    EXPECT_EQ(paid(), U256(15));
}

TEST_F(NamesByVote, TheContractAppearsAndKeepsWhatItsAddressHad) {
    EXPECT_EQ(run({next(0, names_address(), {}, ether), vote_for(9)}), "++");
    EXPECT_EQ(chain.reader().code(names_address(), Height(1)).value(), Bytes{});
    EXPECT_EQ(run({pay(), next(0, names_address(), {}, ether)}), "+-");
    EXPECT_EQ(chain.reader().code(names_address(), Height(2)).value(), Bytes{0xfe});
    EXPECT_EQ(chain.account(names_address()).balance, ether);
    chain.certify_all();
    chain.expect_sound();
}

TEST_F(NamesByVote, HaveTheirGoldenHashes) {
    std::string text;
    const auto then = [&](std::vector<TransactionPtr> transactions) {
        text += run(std::move(transactions)) + "\n";
        text += describe_block(last.block);
    };
    const Address counts = deploy(counter);
    then({pay(), vote_for(9)});
    then({pay(), pay(), pay(1, 6)});
    then({next(2, names_address(), tagged(some_call)), next(2, counts, tagged(some_call))});
    then({pay(0, 7),
          next(3, names_address(),
               tagged(abi::call_to(name_use_signature).address(payer).hash(name).take()))});
    expect_golden("golden_names.txt", text);
}

}  // namespace
}  // namespace holdfast::ledger
