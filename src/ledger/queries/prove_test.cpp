// Proofs from a store can be checked with the genesis hash alone: with changes of members, after
// pruning, and after a snapshot.
#include "ledger/queries/prove.h"

#include <gtest/gtest.h>

#include "chain/hidden_logs.h"
#include "ledger/snapshot/snapshot.h"
#include "ledger/state/store_layout.h"
#include "ledger/testing/epoch_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

std::vector<chain::MemberChange> history_of(const LedgerView& reader, Height upto) {
    std::vector<chain::MemberChange> all;
    while (true) {
        const auto page = member_changes(reader, upto);
        EXPECT_TRUE(page) << describe(page.error());
        if (!page || page->empty()) break;
        upto = page->back().block.header.number.previous();
        all.insert(all.end(), page->begin(), page->end());
    }
    std::ranges::reverse(all);
    return all;
}

Result<chain::Proven> check(const TestChain& chain, const Result<Evidence>& evidence) {
    if (!evidence) return std::unexpected(evidence.error());
    const chain::Proof proof{
        .genesis = chain.genesis(),
        .history = history_of(chain.reader(), evidence->block.header.number.previous()),
        .block = evidence->block,
        .claim = evidence->claim};
    return chain::check_proof(proof, chain::genesis_hash(chain.genesis()));
}

TransactionPtr member_call(uint64_t from, uint64_t nonce, const Bytes& data) {
    return make_transaction({.from = from,
                             .nonce = nonce,
                             .to = validators_address(),
                             .data = data,
                             .gas_limit = 2'000'000});
}

/// A transfer in each block. Member 4 joins in block 3, and member 1 leaves in block 5.
void grow_with_changes(TestChain& chain) {
    const auto transfer = [](uint64_t nonce) {
        return make_transaction(
            {.from = 0, .nonce = nonce, .to = plain_address(1), .value = ether});
    };
    const auto block = [&](std::vector<TransactionPtr> transactions) {
        chain.execute(std::move(transactions));
        chain.certify_head();
    };
    const Bytes add = encode_add_member(make_member(4)), remove = encode_remove_member(NodeId(1));
    block({transfer(0)});
    block({transfer(1)});
    block({member_call(1, 0, add), member_call(2, 0, add), transfer(2)});
    block({transfer(3)});
    block({member_call(1, 1, remove), member_call(2, 1, remove), member_call(3, 0, remove)});
    block({transfer(4)});
}

TEST(Prove, EveryBlockAcrossChangesOfMembers) {
    TestChain chain;
    grow_with_changes(chain);
    const size_t changes_before[] = {0, 0, 0, 1, 1, 2};
    for (uint64_t height = 1; height <= 6; ++height) {
        const auto proven =
            check(chain, prove_account(chain.reader(), plain_address(1), Height(height)));
        ASSERT_TRUE(proven) << describe(proven.error());
        EXPECT_EQ(proven->height, Height(height));
        EXPECT_EQ(proven->changes, changes_before[height - 1]);
        EXPECT_EQ(std::get<chain::ProvenAccount>(proven->value).account->balance,
                  ether * U256(std::min<uint64_t>(height, height >= 5 ? height - 1 : 4)));
    }
    const auto newest = check(chain, prove_account(chain.reader(), plain_address(77), {}));
    ASSERT_TRUE(newest) << describe(newest.error());
    EXPECT_EQ(newest->height, Height(6));
    EXPECT_FALSE(std::get<chain::ProvenAccount>(newest->value).account);
}

TEST(Prove, OldStatesAcrossChangesOfMembersAndPruning) {
    TestChain chain;
    chain.ledger().keep_past(true);
    grow_with_changes(chain);
    for (uint64_t block = 0; block < history_blocks + 2; ++block) chain.execute({});
    vouch(*chain.store, chain.ledger().head());
    chain.ledger().prune(chain.ledger().head());
    const LedgerView reader = chain.reader();
    ASSERT_GT(reader.oldest_recent_state(), Height(6));
    for (Height height(1); height <= Height(6); ++height) {
        EXPECT_TRUE(check(chain, prove_account(reader, plain_address(1), height)));
        EXPECT_TRUE(check(chain, prove_slot(reader, validators_address(), {}, height)));
    }
    EXPECT_EQ(prove_account(reader, plain_address(1), Height(7)).error().code, errc::not_certified);
}

TEST(Prove, OldStatesKeepTheirWork) {
    chain::Genesis genesis = make_genesis();
    genesis.engine = chain::EngineKind::pow;
    for (const bool keeps_past : {false, true}) {
        TestChain chain(genesis);
        chain.ledger().keep_past(keeps_past);
        for (int block = 0; block < 20; ++block) chain.execute({});
        put_final(*chain.store, Height(14));
        chain.ledger().prune(Height(10));
        const auto prove = [&] { return prove_account(chain.reader(), {}, Height(3)); };
        ASSERT_TRUE(prove());
        EXPECT_EQ(prove()->work->checkpoints.size(), 7U);
        ASSERT_TRUE(chain.ledger().roll_back(Height(14)));  // as a backup does
        EXPECT_EQ(prove()->work->checkpoints.size(), 12U);
        // Older releases have pruned these too.
        chain.store->erase_range(env::Column::blocks,
                                 keys::block_part(keys::BlockPart::checkpoint, Height{}),
                                 keys::block_part(keys::BlockPart::checkpoint, Height(10)));
        const auto pruned = prove();
        ASSERT_FALSE(pruned);
        EXPECT_EQ(pruned.error().code, errc::history_unknown);
    }
}

TEST(Prove, SlotsOfTheValidatorsContract) {
    TestChain chain;
    grow_with_changes(chain);
    const auto proven = check(chain, prove_slot(chain.reader(), validators_address(), {}, {}));
    ASSERT_TRUE(proven) << describe(proven.error());
    EXPECT_EQ(std::get<chain::ProvenSlot>(proven->value).value,
              chain.reader().slot(validators_address(), {}, Height(6)).value());
    const auto none = check(chain, prove_slot(chain.reader(), plain_address(1), {}, Height(2)));
    ASSERT_TRUE(none) << describe(none.error());
    EXPECT_TRUE(std::get<chain::ProvenSlot>(none->value).value.is_zero());
}

/// Block 1 has a call with a log, and a payment. Block 2 is empty.
void log_privately(TestChain& chain) {
    chain.execute({member_call(1, 0, encode_add_member(make_member(4))),
                   make_transaction({.to = plain_address(1)})});
    chain.execute({});
    chain.certify_all();
}

chain::Genesis private_genesis_under(uint64_t rules) {
    chain::Genesis genesis = make_genesis();
    genesis.rules = {rules};
    genesis.engine = chain::EngineKind::hosted;
    genesis.hosted = {.ledger = Hash32{{1}}, .inbox = plain_address(2)};
    return genesis;
}

TEST(Prove, ReceiptsThatAPrivateHeaderHides) {
    TestChain chain(private_genesis_under(8));
    log_privately(chain);
    const auto block = chain.reader().block(Height(1)).value();
    auto receipts = chain.reader().receipts(Height(1)).value();
    ASSERT_EQ(receipts.size(), 2U);
    ASSERT_FALSE(receipts[0].logs.empty());
    EXPECT_EQ(std::ranges::count(block.header.logs_bloom.bytes, 0xff), 256);
    EXPECT_NE(block.header.receipts_root, chain::receipts_root(receipts)) << "a right guess";
    EXPECT_TRUE(chain.reader().header(Height(2))->logs_bloom.is_zero()) << "searches skip it";
    for (size_t index = 0; index < receipts.size(); ++index) {
        const auto proven =
            check(chain, prove_receipt(chain.reader(), block.transactions[index]->hash));
        ASSERT_TRUE(proven) << describe(proven.error());
        EXPECT_EQ(std::get<chain::ProvenReceipt>(proven->value).receipt, receipts[index]);
    }
    chain.expect_sound();
    receipts[1].success = false;
    EXPECT_FALSE(chain::has_receipts(block.header, block.transactions, receipts));
}

TEST(Prove, ReceiptsOfRules7AndOfFullBloomsHaveNoSecret) {
    TestChain chain(private_genesis_under(7));
    log_privately(chain);
    auto block = chain.reader().block(Height(1)).value();
    const auto receipts = chain.reader().receipts(Height(1)).value();
    EXPECT_EQ(block.header.logs_bloom, receipts[0].logs_bloom);
    EXPECT_EQ(block.header.receipts_root, chain::receipts_root(receipts));
    block.header.logs_bloom.bytes.fill(0xff);
    EXPECT_TRUE(chain::has_receipts(block.header, block.transactions, receipts));
}

TEST(Prove, EveryReceipt) {
    TestChain chain;
    grow_with_changes(chain);
    for (uint64_t height = 1; height <= 6; ++height) {
        const auto block = chain.reader().block(Height(height)).value();
        const auto receipts = chain.reader().receipts(Height(height)).value();
        for (size_t index = 0; index < receipts.size(); ++index) {
            const auto proven =
                check(chain, prove_receipt(chain.reader(), block.transactions[index]->hash));
            ASSERT_TRUE(proven) << describe(proven.error());
            const auto& receipt = std::get<chain::ProvenReceipt>(proven->value);
            EXPECT_EQ(receipt.receipt, receipts[index]);
            EXPECT_EQ(receipt.transaction.sender, block.transactions[index]->sender);
        }
    }
}

TEST(Prove, EveryEpochUnderEachPolicy) {
    for (const auto policy : {chain::Policy::poa, chain::Policy::pos}) {
        EpochChain chain(epoch_genesis(policy));
        // Member 5 joins, by approval or by stake. With stakes, weights change in later epochs too.
        for (uint64_t i = 0; i < 24; ++i) {
            std::vector<TransactionPtr> calls;
            const Bytes add = encode_add_member(make_member(5));
            if (policy == chain::Policy::poa && i == 2)
                calls = {member_call(1, 0, add), member_call(2, 0, add), member_call(3, 0, add)};
            if (policy == chain::Policy::pos && i % 6 == 2)
                calls = {
                    make_transaction({.from = 5,
                                      .nonce = i / 6,
                                      .to = staking_address(),
                                      .value = ether * U256(3),
                                      .data = i == 2 ? bond_of(5) : encode_bond_more(NodeId(5)),
                                      .gas_limit = 2'000'000})};
            chain.next(std::move(calls));
            for (const auto& receipt : chain.last.receipts) EXPECT_TRUE(receipt.success);
            chain.chain.certify_head();
            const auto proven =
                check(chain.chain, prove_account(chain.chain.reader(), account_address(5), {}));
            ASSERT_TRUE(proven) << describe(proven.error());
            EXPECT_EQ(proven->height, Height(i + 1));
            EXPECT_EQ(proven->rule, chain::QuorumRule::two_thirds);
        }
        EXPECT_GE(chain.changes(), policy == chain::Policy::poa ? 1U : 3U);
    }
}

TEST(Prove, PruningLeavesTheHistory) {
    TestChain chain;
    grow_with_changes(chain);
    const Hash32 old = chain.reader().block(Height(2))->transactions[0]->hash;
    chain.ledger().prune(Height(6));
    EXPECT_TRUE(check(chain, prove_account(chain.reader(), plain_address(1), {})));
    EXPECT_EQ(prove_receipt(chain.reader(), old).error().code, errc::unknown_transaction);
}

TEST(Prove, WhatIsNotCertifiedIsNotProven) {
    TestChain chain;
    EXPECT_EQ(prove_account(chain.reader(), plain_address(1), {}).error().code,
              errc::not_certified);
    grow_with_changes(chain);
    const auto last =
        make_transaction({.from = 0, .nonce = 5, .to = plain_address(1), .value = ether});
    chain.execute({last});
    EXPECT_EQ(prove_receipt(chain.reader(), last->hash).error().code, errc::not_certified);
    EXPECT_EQ(prove_account(chain.reader(), plain_address(1), Height(7)).error().code,
              errc::not_certified);
    EXPECT_EQ(prove_account(chain.reader(), plain_address(1), Height(8)).error().code,
              errc::unknown_height);
    EXPECT_EQ(check(chain, prove_account(chain.reader(), plain_address(1), {}))->height, Height(6));
    chain.certify_head();
    EXPECT_TRUE(check(chain, prove_receipt(chain.reader(), last->hash)));
}

TEST(Prove, ASnapshotLeavesNoGap) {
    TestChain source, target, next;
    grow_with_changes(source);
    source.execute({});
    source.certify_head();
    // The second node takes it from the first one, which has executed nothing itself.
    for (auto [to, from] : {std::pair(&target, &source), std::pair(&next, &target)}) {
        const auto taken = take_snapshot(to->ledger(), *from);
        ASSERT_TRUE(taken) << describe(taken.error());
        EXPECT_EQ(history_of(to->reader(), Height(6)), history_of(source.reader(), Height(6)));
        const auto proven = check(*to, prove_account(to->reader(), plain_address(1), {}));
        ASSERT_TRUE(proven) << describe(proven.error());
        EXPECT_EQ(proven->changes, 2U);
        to->expect_sound();
        to->reopen();
        to->expect_sound();
    }
    EXPECT_EQ(next.reader().members(Height(4)), source.reader().members(Height(4)));
    EXPECT_FALSE(next.reader().header(Height(4)));
}

TEST(Prove, TheHistoryContinuesFromAnySetThatIsTrusted) {
    TestChain chain;
    grow_with_changes(chain);
    const LedgerView reader = chain.reader();
    const auto heights = [&](uint64_t after, uint64_t upto) {
        std::vector<uint64_t> result;
        const auto changes = member_changes_after(reader, Height(after), Height(upto));
        EXPECT_TRUE(changes);
        for (const auto& change : *changes) result.push_back(change.block.header.number.value);
        return result;
    };
    using Heights = std::vector<uint64_t>;
    EXPECT_EQ(heights(0, 6), (Heights{3, 5}));
    EXPECT_EQ(heights(2, 6), (Heights{3, 5}));
    EXPECT_EQ(heights(3, 6), (Heights{5}));
    EXPECT_EQ(heights(3, 5), (Heights{5}));
    EXPECT_EQ(heights(0, 4), (Heights{3}));
    EXPECT_EQ(heights(3, 4), Heights{});
    EXPECT_EQ(heights(5, 6), Heights{});
    EXPECT_EQ(heights(6, 3), Heights{});
    // Returns the changes before one without a certificate, and nothing after it.
    chain.store->write({{env::Column::certificates, keys::of_height(Height(5)), std::nullopt}});
    const auto some = member_changes_after(chain.reader(), Height(0), Height(6));
    ASSERT_TRUE(some);
    EXPECT_EQ(some->size(), 1U);
    EXPECT_EQ(member_changes_after(chain.reader(), Height(3), Height(6)).error().code,
              errc::not_certified);
}

TEST(Prove, TheHistoryComesInPages) {
    // With epochs of one block, and a candidate that bonds more in each, every block is a change.
    chain::Genesis genesis = epoch_genesis(chain::Policy::pos);
    genesis.bft.epoch_blocks = 1;
    EpochChain chain(genesis);
    constexpr uint64_t blocks = member_changes_max + 20;
    for (uint64_t i = 0; i < blocks; ++i) {
        ASSERT_TRUE(chain.stake(5, i == 0 ? bond_of(5) : encode_bond_more(NodeId(5)), ether));
        chain.chain.certify_head();
    }
    const auto page = member_changes(chain.chain.reader(), Height(blocks));
    ASSERT_TRUE(page);
    EXPECT_LE(page->size(), member_changes_max);
    EXPECT_EQ(page->front().block.header.number, Height(blocks));
    EXPECT_EQ(history_of(chain.chain.reader(), Height(blocks)).size(), chain.changes());
    EXPECT_GT(chain.changes(), member_changes_max);
    const auto first = member_changes_after(chain.chain.reader(), Height(0), Height(blocks));
    ASSERT_TRUE(first);
    EXPECT_LE(first->size(), member_changes_max);
    EXPECT_EQ(first->front().members.epoch, 1U);
    TestChain target(genesis);
    const auto taken = take_snapshot(target.ledger(), chain.chain);
    ASSERT_TRUE(taken) << describe(taken.error());
    EXPECT_EQ(history_of(target.reader(), Height(blocks)),
              history_of(chain.chain.reader(), Height(blocks)));
    const auto proven =
        check(chain.chain, prove_account(chain.chain.reader(), account_address(5), {}));
    ASSERT_TRUE(proven) << describe(proven.error());
    EXPECT_EQ(proven->changes + 1, chain.changes());
}

}  // namespace
}  // namespace holdfast::ledger
