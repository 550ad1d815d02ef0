// Whole nodes on a ledger whose blocks may have the most bytes, or any amount of gas.
#include "chain/block.h"
#include "env/limits.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

using LargeBlocks = NodeTest;

TEST_F(LargeBlocks, ReachANodeThatIsBehind) {
    make(3, [](chain::Genesis& genesis) {
        genesis.parameters.payload_bytes_max = chain::payload_bytes_max;
        genesis.gas_limit = 100'000'000;
    });
    start_all();
    cut_.insert(3);
    // The first block leaves a reply open, and the second does not fit into the same message.
    uint64_t sent = 0;
    for (const uint64_t count : {20U, 80U}) {
        // The lowest nonce comes last, so all are ready at once.
        for (uint64_t nonce = sent + count; nonce-- > sent;)
            ASSERT_TRUE(
                machine(1).node->submit(make_transaction(1, nonce, account(9), 1, Bytes(97'000))));
        sent += count;
        run_until_idle();
    }
    ASSERT_EQ(machine(1).status().head, Height(2));
    ASSERT_EQ(machine(1).balance(account(9)), U256(sent));
    size_t largest = 0;
    tamper_ = [&](const Wire::Item& item) { largest = std::max(largest, item.bytes->size()); };
    cut_.clear();
    pass(5s);
    EXPECT_EQ(machine(3).balance(account(9)), U256(sent));
    EXPECT_LE(largest, env::sent_bytes_max);
}

TransactionPtr payment_with_gas(uint8_t from, uint64_t gas) {
    chain::Transaction transaction = make_transaction(from, 0, account(9), 1)->transaction;
    transaction.gas_limit = gas;
    EXPECT_TRUE(chain::sign_transaction(transaction, account_key(from)));
    return std::make_shared<const chain::RecoveredTransaction>(
        chain::recover_transaction(chain::encode_transaction(transaction),
                                   {.chain_id = 1337, .gas_limit_max = gas})
            .value());
}

TEST_F(LargeBlocks, GetNoMoreGasThanANodeCanExecute) {
    make(1, [](chain::Genesis& genesis) {
        genesis.rules = {7};
        genesis.gas_limit = genesis.transaction_gas_max = uint64_t{1} << 62;
    });
    start_all();
    const Status refused = machine(1).node->submit(payment_with_gas(1, chain::block_gas_max + 1));
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, mempool::errc::gas_above_block);

    machine(1).node->together([&] {
        for (const uint8_t from : {uint8_t{1}, uint8_t{2}})
            EXPECT_TRUE(machine(1).node->submit(payment_with_gas(from, chain::block_gas_max)));
    });
    run_until_idle();
    run_until_idle();
    EXPECT_EQ(machine(1).balance(account(9)), U256(2));
    EXPECT_EQ(machine(1).status().head, Height(2)) << "one block for each";
}

}  // namespace
}  // namespace holdfast::node
