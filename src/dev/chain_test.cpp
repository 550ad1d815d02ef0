// The ledger of a network of one: time, state and snapshots.
#include "chain/transactions/transaction.h"
#include "crypto/hash.h"
#include "dev/testing/test_chain.h"
#include "ledger/simulate/replay.h"

namespace holdfast::dev::testing {
namespace {

constexpr uint64_t start = 1'800'000'000;
const Address someone = led::plain_address(7);

TEST(DevChain, TimeIsTheClocksAndNeverStandsStill) {
    TestChain test;
    EXPECT_EQ(test.chain->mine()->block.header.timestamp, start);
    EXPECT_EQ(test.chain->mine()->block.header.timestamp, start + 1);
    test.clock.seconds += 100;
    // It was a second ahead of the clock, and stays so.
    EXPECT_EQ(test.chain->mine()->block.header.timestamp, start + 101);
}

TEST(DevChain, TimeCanBeMoved) {
    TestChain test;
    test.chain->mine();
    EXPECT_EQ(test.chain->increase_time(50).value(), 50);
    EXPECT_EQ(test.chain->mine()->block.header.timestamp, start + 50);
    EXPECT_TRUE(test.chain->set_next_timestamp(start + 1000));
    EXPECT_EQ(test.chain->next_block().timestamp, start + 1000);
    EXPECT_EQ(test.chain->mine()->block.header.timestamp, start + 1000);
    EXPECT_EQ(test.chain->mine()->block.header.timestamp, start + 1001);
    const Status late = test.chain->set_next_timestamp(start + 1001);
    ASSERT_FALSE(late);
    EXPECT_EQ(late.error().code, errc::time_passed);
    EXPECT_TRUE(test.chain->set_interval(10));
    EXPECT_EQ(test.chain->mine()->block.header.timestamp, start + 1011);
}

TEST(DevChain, TheNextBlockIsAsItWasLaidDown) {
    TestChain test;
    test.chain->set_coinbase(someone);
    test.chain->set_gas_limit(5'000'000);
    test.chain->set_next_base_fee(U256(77));
    test.chain->set_next_prev_randao(crypto::keccak256({}));
    const auto configured = test.chain->mine()->block.header;
    EXPECT_EQ(configured.beneficiary, someone);
    EXPECT_EQ(configured.gas_limit, 5'000'000U);
    EXPECT_EQ(configured.base_fee_per_gas, U256(77));
    EXPECT_EQ(configured.prev_randao, crypto::keccak256({}));
    const auto after = test.chain->mine()->block.header;
    EXPECT_EQ(after.gas_limit, 5'000'000U);
    EXPECT_LT(after.base_fee_per_gas, U256(77));
    EXPECT_NE(after.prev_randao, configured.prev_randao);
}

TEST(DevChain, WhatIsGivenIsThereAtOnceAndInTheNextBlockForGood) {
    TestChain test;
    test.chain->mine();
    const Hash32 slot{};
    EXPECT_TRUE(test.chain->give({.address = someone, .balance = led::ether}));
    EXPECT_TRUE(test.chain->give({.address = someone, .nonce = 5}));
    EXPECT_TRUE(
        test.chain->give({.address = someone, .code = reads_slot_0, .slots = {{slot, U256(9)}}}));
    for (const uint64_t height : {1U, 2U}) {
        const ledger::LedgerView reader = test.chain->reader();
        ASSERT_EQ(reader.head(), Height(height));
        const auto account = reader.account(someone, reader.head()).value();
        EXPECT_EQ(account.balance, led::ether);
        EXPECT_EQ(account.nonce, 5U);
        EXPECT_EQ(reader.code(someone, reader.head()).value(), reads_slot_0);
        EXPECT_EQ(reader.slot(someone, slot, reader.head()).value(), U256(9));
        const auto called =
            ledger::simulate(reader, test.genesis, reader.head(), {.from = {}, .to = someone});
        ASSERT_TRUE(called);
        EXPECT_EQ(called->output, to_bytes(ByteView(U256(9).to_big_endian())));
        // Earlier blocks still have the earlier state.
        EXPECT_EQ(reader.account(someone, Height(0)).value(), chain::new_account());
        EXPECT_EQ(reader.slot(someone, slot, Height(0)).value(), U256());
        if (height == 1) test.chain->mine();
    }
    // The newest block then is read as it was seen then: clients subtract its balances.
    const ledger::LedgerView later = test.chain->reader();
    EXPECT_EQ(later.account(someone, Height(1))->balance, led::ether);
    const auto called =
        ledger::simulate(later, test.genesis, Height(1), {.from = {}, .to = someone});
    ASSERT_TRUE(called);
    EXPECT_EQ(called->output, to_bytes(ByteView(U256(9).to_big_endian())));
}

// A ledger of an earlier release lacks accounts that later ones begin with.
TEST(DevChain, WhatItShouldHaveBegunWithIsThereAfterAReset) {
    TestChain test;
    EXPECT_TRUE(test.chain->give_from_start({.address = someone, .balance = U256(5)}));
    EXPECT_EQ(test.balance(someone), U256(5));
    test.chain->mine();
    EXPECT_TRUE(test.chain->give({.address = someone, .balance = U256(9)}));
    EXPECT_TRUE(test.chain->give_from_start({.address = someone, .balance = U256(5)}));
    EXPECT_EQ(test.balance(someone), U256(9)) << "it has an account";
    test.chain->reset();
    EXPECT_EQ(test.balance(someone), U256(5));
}

TEST(DevChain, NoMoreIsGivenThanFits) {
    TestChain test;
    const Status too_rich =
        test.chain->give({.address = someone, .balance = U256(1) << balance_bits_max});
    ASSERT_FALSE(too_rich);
    EXPECT_EQ(too_rich.error().code, errc::balance_too_large);
    EXPECT_TRUE(test.chain->give({.address = someone, .nonce = 5}));
    const Status older = test.chain->give({.address = someone, .nonce = 4});
    ASSERT_FALSE(older);
    EXPECT_EQ(older.error().code, errc::nonce_lower);
    EXPECT_TRUE(test.chain->give({.address = someone, .nonce = 4}, Nonce::any));
    EXPECT_EQ(test.chain->reader().account_at_head(someone).nonce, 4U);
}

// An account with storage alone would count as empty, and its storage would be orphaned.
TEST(DevChain, StorageAloneIsKept) {
    TestChain test;
    EXPECT_TRUE(test.chain->give({.address = someone, .slots = {{Hash32{}, U256(1)}}}));
    test.chain->mine();
    EXPECT_TRUE(test.chain->give({.address = someone, .slots = {{Hash32{}, U256(2)}}}));
    test.chain->mine();
    const ledger::LedgerView reader = test.chain->reader();
    EXPECT_EQ(reader.slot(someone, Hash32{}, reader.head()).value(), U256(2));
    const auto proof = reader.proof(someone, {Hash32{}}, reader.head());
    ASSERT_TRUE(proof);
    EXPECT_NE(proof->account.storage_root, chain::empty_trie_root());
}

TEST(DevChain, StorageOutlivesTheBalance) {
    for (const bool is_mined_between : {false, true}) {
        TestChain test;
        EXPECT_TRUE(test.chain->give(
            {.address = someone, .balance = U256(1), .slots = {{Hash32{}, U256(1)}}}));
        if (is_mined_between) test.chain->mine();
        EXPECT_TRUE(test.chain->give({.address = someone, .balance = U256{}}));
        test.chain->mine();
        EXPECT_NE(test.chain->reader().account_at_head(someone).storage_root,
                  chain::empty_trie_root())
            << is_mined_between;
    }
}

TEST(DevChain, ABlockTakesWhatUsesItsGasNotWhatMayUseIt) {
    TestChain test;
    const uint64_t most = 2 * test.genesis.gas_limit / 3;
    for (const uint64_t nonce : {0U, 1U, 2U})
        ASSERT_TRUE(
            test.send({.nonce = nonce, .to = someone, .value = U256(1), .gas_limit = most}));
    test.chain->mine();
    EXPECT_EQ(test.chain->head().transactions.size(), 3U);
    test.chain->set_gas_limit(most + 30'000);
    for (const uint64_t nonce : {3U, 4U, 5U})
        ASSERT_TRUE(
            test.send({.nonce = nonce, .to = someone, .value = U256(1), .gas_limit = most}));
    test.chain->mine();
    EXPECT_EQ(test.chain->head().transactions.size(), 2U);
    test.chain->mine();
    EXPECT_EQ(test.chain->head().transactions.size(), 1U) << "what did not fit has waited";
}

TEST(DevChain, ASnapshotBringsEverythingBack) {
    TestChain test;
    test.chain->mine();
    EXPECT_TRUE(test.chain->give({.address = someone, .balance = U256(5)}));
    EXPECT_TRUE(test.send({.from = 0, .to = someone, .value = U256(1)}));
    EXPECT_TRUE(test.chain->increase_time(1000));
    const uint64_t snapshot = test.chain->take_snapshot();
    for (int round = 0; round < 2; ++round) {
        EXPECT_TRUE(test.send({.from = 1, .to = someone, .value = U256(2)}));
        EXPECT_EQ(test.chain->mine()->block.transactions.size(), 2U);
        EXPECT_EQ(test.balance(someone), U256(8));
        EXPECT_TRUE(test.chain->increase_time(100'000));
        EXPECT_TRUE(test.chain->give({.address = someone, .balance = U256(100)}));
        test.clock.seconds += 10;
        ASSERT_TRUE(test.chain->restore_snapshot(snapshot + static_cast<uint64_t>(round)));
        EXPECT_EQ(test.rolled_back.size(), static_cast<size_t>(round + 1));
        EXPECT_EQ(test.chain->head().header.number, Height(1));
        EXPECT_EQ(test.balance(someone), U256(5));
        EXPECT_EQ(test.chain->pool().size(), 1U);
        EXPECT_EQ(test.chain->next_block().timestamp, start + 1000);
        EXPECT_FALSE(test.chain->restore_snapshot(snapshot));
        EXPECT_EQ(test.chain->take_snapshot(), snapshot + static_cast<uint64_t>(round) + 1);
    }
}

TEST(DevChain, ItGoesBackAsFarAsOneLikes) {
    TestChain test;
    const uint64_t snapshot = test.chain->take_snapshot();
    EXPECT_TRUE(test.send({.from = 0, .to = someone, .value = U256(1)}));
    for (int i = 0; i < 600; ++i) test.chain->mine();
    EXPECT_EQ(test.chain->reader().account(someone, Height(0)).value().balance, U256());
    ASSERT_TRUE(test.chain->restore_snapshot(snapshot));
    EXPECT_EQ(test.balance(someone), U256());
    EXPECT_EQ(test.rolled_back.back()->blocks.size(), 600U);
    test.chain->mine();
    test.chain->reset();
    EXPECT_EQ(test.chain->head().header.number, Height(0));
}

// Subscribers would get a notice of each: the request that made them ends only after the last.
TEST(DevChain, ThousandsOfEmptyBlocksAreOneNotice) {
    TestChain test;
    EXPECT_TRUE(test.send({.from = 0, .to = someone, .value = U256(1)}));
    EXPECT_TRUE(test.chain->mine_many({.count = 2'000, .interval_s = 12}));
    ASSERT_EQ(test.blocks.size(), 2U);
    EXPECT_EQ(test.blocks[0]->block.header.number, Height(1));
    EXPECT_EQ(test.blocks[1]->block.header.number, Height(2'000));
    EXPECT_EQ(test.blocks[1]->block.header.timestamp, start + 1'999 * 12);
    EXPECT_TRUE(test.chain->mine_many({.count = 3, .interval_s = 60, .begins_later = true}));
    EXPECT_EQ(test.chain->head().header.timestamp, start + 1'999 * 12 + 180);
}

// Most of them are computed when they are read.
TEST(DevChain, ManyEmptyBlocksAreThereAtOnce) {
    constexpr uint64_t count = 20'000;
    TestChain test;
    EXPECT_TRUE(test.send({.from = 0, .to = someone, .value = U256(1)}));
    const uint64_t before = test.chain->take_snapshot();
    EXPECT_TRUE(test.chain->mine_many({.count = count, .interval_s = 12}));
    EXPECT_EQ(test.chain->head().header.number, Height(count));
    EXPECT_EQ(test.chain->head().header.timestamp, start + (count - 1) * 12);
    const ledger::LedgerView reader = test.chain->reader();
    for (const uint64_t height :
         {uint64_t{2}, uint64_t{3}, uint64_t{4}, count / 2, count - 256, count - 255, count}) {
        SCOPED_TRACE(height);
        const auto block = reader.block(Height(height));
        ASSERT_TRUE(block);
        EXPECT_EQ(block->header.number, Height(height));
        EXPECT_EQ(block->header.timestamp, start + (height - 1) * 12);
        EXPECT_EQ(block->header.parent_hash, reader.block_hash(Height(height - 1)));
        EXPECT_EQ(block->hash, chain::header_hash(block->header));
        EXPECT_EQ(reader.height_of(block->hash), Height(height));
    }
    EXPECT_EQ(reader.header(Height(count / 2))->base_fee_per_gas,
              chain::next_base_fee(*reader.header(Height(count / 2 - 1)), test.genesis.fees));
    EXPECT_EQ(reader.account(someone, Height(count / 2))->balance, U256(1));

    // Back into the row, on from there, and back below it.
    EXPECT_TRUE(test.chain->remove_blocks(count / 2));
    EXPECT_EQ(test.rolled_back.back()->blocks.front().header.number, Height(count / 2 + 1));
    EXPECT_EQ(test.chain->mine()->block.header.number, Height(count / 2 + 1));
    EXPECT_EQ(test.chain->head().header.parent_hash, reader.block_hash(Height(count / 2)));
    ASSERT_TRUE(test.chain->restore_snapshot(before));
    EXPECT_EQ(test.rolled_back.back()->blocks.front().header.number, Height(1));
    EXPECT_EQ(test.chain->head().header.number, Height(0));
    EXPECT_EQ(test.chain->mine()->block.transactions.size(), 1U);
}

TEST(DevChain, ThePendingBlockLeavesNoTrace) {
    TestChain test;
    test.chain->mine();
    EXPECT_TRUE(test.chain->give({.address = someone, .balance = U256(5)}));
    EXPECT_TRUE(test.send({.from = 0, .to = someone, .value = U256(1)}));
    for (int round = 0; round < 2; ++round) {
        const Chain::Preview next = test.chain->preview();
        EXPECT_EQ(next.executed->block.header.number, Height(2));
        EXPECT_EQ(next.executed->block.transactions.size(), 1U);
        EXPECT_EQ(ledger::LedgerView(next.view).account_at_head(someone).balance, U256(6));
        EXPECT_EQ(test.balance(someone), U256(5));
        EXPECT_EQ(test.chain->head().header.number, Height(1));
    }
    EXPECT_EQ(test.blocks.size(), 1U);
    const Hash32 expected = test.chain->preview().executed->block.hash;
    EXPECT_EQ(test.chain->mine()->block.hash, expected);
}

TEST(DevChain, TheNewestBlocksCanBeRemoved) {
    TestChain test;
    test.chain->mine();
    const uint64_t early = test.chain->take_snapshot();
    EXPECT_TRUE(test.send({.from = 0, .to = someone, .value = U256(1)}));
    test.chain->mine();
    const uint64_t late = test.chain->take_snapshot();
    EXPECT_FALSE(test.chain->remove_blocks(3));
    EXPECT_TRUE(test.chain->remove_blocks(1));
    EXPECT_EQ(test.balance(someone), U256());
    EXPECT_FALSE(test.chain->restore_snapshot(late)) << "its block is gone";
    EXPECT_TRUE(test.chain->restore_snapshot(early));
}

TEST(DevChain, AContractSendsWhatNoAccountSigned) {
    TestChain test;
    EXPECT_TRUE(
        test.chain->give({.address = someone, .balance = led::ether, .code = reads_slot_0}));
    chain::Transaction transaction;
    transaction.chain_id = test.genesis.chain_id;
    transaction.gas_limit = 21'000;
    transaction.max_fee_per_gas = led::gwei * U256(10);
    transaction.to = led::plain_address(8);
    transaction.value = U256(3);
    const auto of = [&](const Address& sender) {
        return std::make_shared<const chain::RecoveredTransaction>(
            chain::unsigned_transaction(transaction, sender));
    };
    // For another sender, the bytes are the same except for the sender.
    EXPECT_NE(of(someone)->hash, of(led::plain_address(9))->hash);
    EXPECT_FALSE(chain::recover_transaction(of(someone)->raw, test.genesis.tx_rules()));
    EXPECT_TRUE(test.chain->add(of(someone)));
    const auto block = test.chain->mine();
    ASSERT_EQ(block->receipts.size(), 1U);
    EXPECT_TRUE(block->receipts[0].success);
    EXPECT_EQ(test.balance(*transaction.to), U256(3));
    EXPECT_EQ(test.chain->reader().block(Height(1))->transactions[0]->sender, someone);
    // It can be executed again, with the state that the block was given.
    auto replay = ledger::Replay::begin(test.chain->reader(), test.genesis, Height(1));
    ASSERT_TRUE(replay);
    EXPECT_TRUE((*replay)->next().success);
}

}  // namespace
}  // namespace holdfast::dev::testing
