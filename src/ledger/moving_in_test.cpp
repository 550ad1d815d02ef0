// A ledger that continues another network: its block numbers, its EVM and its unit of time.
#include <gtest/gtest.h>

#include "chain/errors.h"
#include "chain/genesis/terms.h"
#include "ledger/contracts/governance/parameters.h"
#include "ledger/testing/parameter_votes.h"
#include "ledger/testing/test_chain.h"
#include "ledger/testing/test_code.h"

namespace holdfast::ledger::moving_in_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::Revision;
using evm::Opcode;

const Address contract = plain_address(0xc0de);

/// Old forks have no PUSH0, so zero is the size of the data that no call has returned.
constexpr Opcode zero = Opcode::returndatasize;

chain::Genesis with_contract(const Bytes& code, Revision evm = Revision::osaka) {
    chain::Genesis genesis = genesis_with_contracts();
    genesis.parameters.evm = evm;
    genesis.alloc[contract] = {.balance = 5, .nonce = 1, .code = code, .storage = {}};
    return genesis;
}

Hash32 old_hash(uint64_t number) {
    return crypto::keccak256(U256(number).to_big_endian());
}

chain::Genesis after_block(uint64_t last, chain::Genesis genesis) {
    genesis.previous = {.last = Height(last), .hashes = {}};
    for (uint64_t number = last - std::min<uint64_t>(last, 255); number <= last; ++number)
        genesis.previous->hashes.push_back(old_hash(number));
    return genesis;
}

U256 first_slot(const TestChain& chain) {
    return chain.reader().slot(contract, {}, chain.reader().head()).value();
}

TEST(MovingIn, TheFoundingBlockFollowsTheLastOldOne) {
    TestChain chain(after_block(1000, genesis_with_contracts()));
    const LedgerView reader = chain.reader();
    EXPECT_EQ(reader.first(), Height(1001));
    EXPECT_EQ(reader.head(), Height(1001));
    EXPECT_EQ(reader.certified(), Height(1001));
    EXPECT_EQ(reader.header(Height(1001))->parent_hash, old_hash(1000));
    EXPECT_FALSE(reader.header(Height(1000)));
    EXPECT_FALSE(reader.account(account_address(0), Height(1000)));
    chain.expect_sound();
    EXPECT_EQ(chain.execute({}).block.header.number, Height(1002));
    chain.certify_head();
    chain.expect_sound();
}

TEST(MovingIn, BlockhashReachesIntoTheOldChain) {
    const Bytes code =
        assemble({zero, Opcode::calldataload, Opcode::blockhash, zero, Opcode::sstore});
    for (const uint64_t last : {0U, 7U, 255U, 256U, 8190U, 138'000'000U})
        for (const uint64_t age : {2U, 3U, 256U, 257U}) {
            if (age > last + 2) continue;
            TestChain chain(after_block(last, with_contract(code, Revision::byzantium)));
            const uint64_t number = last + 2 - age;
            chain.execute({send(0, 0, contract, to_bytes(U256(number).to_big_endian()))});
            EXPECT_EQ(Hash32{first_slot(chain).to_big_endian()},
                      age <= 256 ? old_hash(number) : Hash32{})
                << last << " " << age;
        }
}

TEST(MovingIn, GenesisKeepsItsNewFieldsInFileAndHash) {
    chain::Genesis genesis = after_block(300, with_contract({}, Revision::istanbul));
    genesis.parameters.timestamp_unit = chain::TimeUnit::nanoseconds;
    EXPECT_EQ(chain::parse_genesis(chain::genesis_to_json(genesis)).value(), genesis);
    const std::vector<std::function<void(chain::Genesis&)>> changes{
        [](auto& it) { it.parameters.evm = Revision::berlin; },
        [](auto& it) { it.parameters.timestamp_unit = chain::TimeUnit::seconds; },
        [](auto& it) { ++it.previous->last; }, [](auto& it) { it.previous->hashes[9] = {}; }};
    for (const auto& change : changes) {
        chain::Genesis other = genesis;
        change(other);
        EXPECT_NE(chain::genesis_hash(other), chain::genesis_hash(genesis));
    }
}

TEST(MovingIn, GenesisRefusesWhatCannotWork) {
    const auto refusal = [](const std::function<void(chain::Genesis&)>& change) {
        chain::Genesis genesis = after_block(3, genesis_with_contracts());
        change(genesis);
        const Status valid = chain::validate_genesis(genesis);
        return valid ? "" : valid.error().detail;
    };
    EXPECT_EQ(refusal([](auto&) {}), "");
    EXPECT_EQ(refusal([](auto& it) { it.rules = {8}; }),
              "holdfast.previous: needs \"rules\": 9 or newer");
    EXPECT_EQ(refusal([](auto& it) { it.previous->hashes.clear(); }),
              "holdfast.previous.hashes: 0 of them, and 4 are needed");
    EXPECT_EQ(refusal([](auto& it) { it.parameters.evm = Revision::homestead; }),
              "holdfast.parameters.evm: the oldest is byzantium");
    EXPECT_NE(refusal([](auto& it) { it.parameters.part = 1; }), "");
}

TEST(MovingIn, ContractsCountNanosecondsAndHeadersSeconds) {
    chain::Genesis genesis = with_contract(assemble({Opcode::timestamp, zero, Opcode::sstore}));
    genesis.parameters.timestamp_unit = chain::TimeUnit::nanoseconds;
    TestChain chain(genesis);
    const uint64_t seconds = chain.execute({send(0, 0, contract)}).block.header.timestamp;
    EXPECT_EQ(seconds, genesis.timestamp);
    EXPECT_EQ(first_slot(chain), U256(seconds) * U256(1'000'000'000));
}

TEST(MovingIn, AnOldEvmHasItsOwnGasCosts) {
    const auto gas_under = [](Revision evm) {
        TestChain chain(with_contract(assemble({zero, Opcode::sload}), evm));
        return chain.execute({send(0, 0, contract, {1})}).receipts.at(0).cumulative_gas_used;
    };
    EXPECT_EQ(gas_under(Revision::byzantium), 21'000 + 68 + 2 + 200);
    EXPECT_EQ(gas_under(Revision::istanbul), 21'000 + 16 + 2 + 800);
    EXPECT_EQ(gas_under(Revision::osaka), 21'000 + 16 + 2 + 2'100);
}

// Whether a node has the slot in its cache, in its store or from a snapshot must not matter.
TEST(MovingIn, NodesAgreeAfterAContractWithStorageDestroysItself) {
    chain::Genesis genesis =
        with_contract(assemble({1, 2, Opcode::sstore, Opcode::caller, Opcode::selfdestruct}),
                      Revision::byzantium);
    genesis.alloc[contract].nonce = 0;  // as contracts had it before Spurious Dragon
    genesis.alloc[contract].storage[Hash32{}] = Hash32{U256(7).to_big_endian()};
    TestChain running(genesis), restarted(genesis), joined(genesis);
    const OrderedPayload destroy = running.payload({send(0, 0, contract)});
    ASSERT_TRUE(running.ledger().execute(destroy).receipts.at(0).success);
    restarted.ledger().execute(destroy);
    restarted.reopen();
    running.certify_head();
    ASSERT_TRUE(take_snapshot(joined.ledger(), running));

    const chain::Account left = running.account(contract);
    EXPECT_EQ(left.code_hash, chain::new_account().code_hash);
    EXPECT_EQ(left.balance, U256{});
    EXPECT_EQ(left.nonce, 1);
    const OrderedPayload pay = running.payload({send(0, 1, contract, {}, 3)});
    const Hash32 hash = running.ledger().execute(pay).block.hash;
    for (TestChain* other : {&restarted, &joined}) {
        EXPECT_EQ(other->ledger().execute(pay).block.hash, hash);
        other->expect_sound();
    }
}

struct EvmVote : ::testing::Test {
    TestChain chain{with_contract(assemble({1, 0, Opcode::sstore}), Revision::istanbul)};
    uint64_t nonce = 0, decisions = 0;

    bool vote(Revision evm, Height from) {
        const Decision decision{.from = from, .changes = {{"evm", static_cast<uint64_t>(evm)}}};
        const Bytes call = approved_decision(chain.reader().genesis(), decisions + 1, decision,
                                             {secret_key(1), secret_key(2)});
        const bool is_taken =
            chain.execute({send(0, nonce++, parameters_address(), call)}).receipts.at(0).success;
        decisions += is_taken ? 1 : 0;
        return is_taken;
    }
};

TEST_F(EvmVote, RaisesItWithTransactionsInFlight) {
    // The contract needs PUSH0. The payment's gas covers its data only before Prague.
    const auto payment = [](uint64_t its_nonce) {
        return make_transaction({.from = 1,
                                 .nonce = its_nonce,
                                 .to = plain_address(1),
                                 .data = Bytes(10, 1),
                                 .gas_limit = 21'160});
    };
    ASSERT_TRUE(vote(Revision::osaka, Height(3)));
    const Executed before = chain.execute({send(2, 0, contract), payment(0)});
    EXPECT_FALSE(before.receipts.at(0).success);
    EXPECT_TRUE(before.receipts.at(1).success);

    const Executed after = chain.execute({send(2, 1, contract), payment(1)});
    ASSERT_EQ(after.receipts.size(), 1);
    EXPECT_TRUE(after.receipts[0].success);
    EXPECT_EQ(after.left_out.size(), 1);
    EXPECT_EQ(chain.account(account_address(1)).nonce, 1);
    // A node that catches up decodes old blocks with today's genesis.
    const chain::Genesis& now = chain.ledger().genesis();
    EXPECT_FALSE(chain::recover_transaction(payment(0)->raw, now.tx_rules()));
    EXPECT_TRUE(chain::recover_transaction(payment(0)->raw, chain::loosest_rules(now)));
}

TEST_F(EvmVote, NeverLowersIt) {
    EXPECT_FALSE(vote(Revision::byzantium, Height(9)));
    EXPECT_FALSE(vote(Revision::istanbul, Height(9)));
    EXPECT_TRUE(vote(Revision::london, Height(9)));
    // From block 9 on, the earlier vote would lower it again.
    EXPECT_FALSE(vote(Revision::osaka, Height(8)));
    EXPECT_FALSE(vote(Revision::berlin, Height(10)));
    EXPECT_TRUE(vote(Revision::cancun, Height(10)));
}

}  // namespace
}  // namespace holdfast::ledger::moving_in_test
