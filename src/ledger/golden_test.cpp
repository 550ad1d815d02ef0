// A fixed chain with stored hashes: fails after any change, intended or not, in the format of
// hashed data. After an intended change, run with HOLDFAST_REWRITE=1.
#include "ledger/testing/golden_test.h"

#include "chain/transactions/contract_address.h"
#include "ledger/contracts/abi.h"
#include "ledger/testing/epoch_chain.h"
#include "ledger/testing/test_code.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

std::string run_fixed_chain() {
    TestChain chain;
    std::string text = describe_block(chain.ledger().head_block());
    const auto run = [&](std::vector<TransactionPtr> transactions) {
        text += describe_block(chain.execute(std::move(transactions)).block);
    };
    const Bytes add = encode_add_member(make_member(4));
    const auto call = [&](uint64_t from, uint64_t nonce, const Bytes& data) {
        return make_transaction({.from = from,
                                 .nonce = nonce,
                                 .to = validators_address(),
                                 .data = data,
                                 .gas_limit = 2'000'000});
    };
    run({});
    run({make_transaction({.from = 0, .nonce = 0, .to = plain_address(1), .value = ether}),
         make_transaction({.from = 1, .nonce = 0, .to = account_address(0), .value = gwei})});
    run({call(1, 1, add)});
    run({call(2, 0, add), call(2, 1, add)});
    run({call(1, 2, encode_remove_member(NodeId(1))), call(2, 2, encode_remove_member(NodeId(1))),
         call(3, 0, encode_remove_member(NodeId(1)))});
    run({make_transaction({.from = 5, .nonce = 9, .to = plain_address(2)})});
    return text;
}

/// Two epochs, with one call of each kind that changes anything.
std::string run_fixed_epochs(chain::Policy policy) {
    chain::Genesis genesis = epoch_genesis(policy);
    if (policy != chain::Policy::poa) genesis.bft.block_reward = gwei;
    EpochChain chain(genesis);
    std::string text = fmt::format("policy {}\n", to_string(policy)) +
                       describe_block(chain.chain.ledger().head_block());
    const auto call = [&](uint64_t from, const Address& to, const Bytes& data,
                          const U256& value = {}) {
        EXPECT_TRUE(chain.call(from, to, data, value));
        text += describe_block(chain.last.block);
    };
    if (policy == chain::Policy::poa) {
        for (const uint64_t from : Ids{1, 2, 3})
            call(from, validators_address(), encode_add_member(make_member(5)));
    } else {
        call(5, staking_address(), bond_of(5), ether * U256(3));
        call(5, staking_address(), encode_unbond(NodeId(5), ether));
        if (policy == chain::Policy::dpos)
            call(6, staking_address(), encode_delegate(NodeId(2)), ether);
    }
    call(7, faults_address(), encode_accuse(chain.lie(3, 0)));
    while (chain.chain.ledger().head() < Height(8)) {
        chain.next({}, {4});
        text += describe_block(chain.last.block);
    }
    return text;
}

/// Contracts that write, call a native one, and destroy themselves with their money.
std::string run_fixed_contracts() {
    chain::Genesis genesis = genesis_with_contracts();
    genesis.rules = {3};
    TestChain chain(std::move(genesis));
    std::string text;
    const auto run = [&](const std::vector<TransactionPtr>& transactions) {
        const Executed executed = chain.execute(transactions);
        EXPECT_EQ(executed.receipts.size(), transactions.size());
        text += describe_block(executed.block);
    };
    const auto made_by = [](uint64_t from) {
        return chain::contract_address(account_address(from), 0);
    };
    run({send(0, 0, std::nullopt, creation_of(counter)),
         send(1, 0, std::nullopt, creation_of(caller_of(Opcode::call)))});
    run({send(0, 1, made_by(0)), send(2, 0, made_by(0)),
         send(
             2, 1, made_by(1),
             call_data_for(validators_address(), to_bytes(ByteView(abi::selector("members()")))))});
    run({send(3, 0, std::nullopt, assemble({Opcode::address, Opcode::selfdestruct}), ether)});
    run({});
    return text;
}

TEST(Golden, TheFixedChainHasItsHashes) {
    expect_golden("golden_chain.txt", run_fixed_chain());
}

TEST(Golden, TheFixedContractsHaveTheirHashes) {
    expect_golden("golden_contracts.txt", run_fixed_contracts());
}

TEST(Golden, TheFixedEpochsHaveTheirHashes) {
    std::string got;
    for (const auto policy : {chain::Policy::poa, chain::Policy::pos, chain::Policy::dpos})
        got += run_fixed_epochs(policy);
    expect_golden("golden_epochs.txt", got);
}

TEST(Abi, SelectorsAndReasonsAreSolidity) {
    EXPECT_EQ(to_hex(abi::selector("transfer(address,uint256)")), "a9059cbb");
    EXPECT_EQ(to_hex(abi::topic("Transfer(address,address,uint256)").view()),
              "ddf252ad1be2c89b69c2b068fc378daa952ba7f163c4a11628f55a4df523b3ef");
    EXPECT_EQ(to_hex(abi::encode_revert("no")),
              "08c379a0"
              "0000000000000000000000000000000000000000000000000000000000000020"
              "0000000000000000000000000000000000000000000000000000000000000002"
              "6e6f000000000000000000000000000000000000000000000000000000000000");
    EXPECT_EQ(abi::decode_revert(abi::encode_revert("why not")), "why not");
    EXPECT_FALSE(abi::decode_revert(Bytes{8, 0xc3}));
}

}  // namespace
}  // namespace holdfast::ledger
