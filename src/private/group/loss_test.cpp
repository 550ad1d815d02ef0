// Which restart lets a node sign blocks again.
#include "private/group/loss.h"

#include <gtest/gtest.h>

#include "ledger/history/pruning.h"
#include "ledger/testing/test_chain.h"
#include "private/group/errors.h"
#include "private/group/testing/shared_ledger_test.h"

namespace holdfast::group {
namespace {

TEST(loss, needs_a_new_restart_with_its_cause_above_the_kept_blocks) {
    Hash32 cause;
    cause.bytes[0] = 1;
    const auto restart_after = [](uint64_t height, const Hash32& why) {
        chain::Recovery restart;
        restart.height = Height(height);
        restart.between = {why};
        return restart;
    };
    const auto earlier = restart_after(10, cause);
    const Loss loss{.kept = Height(10), .cause = cause, .earlier = {earlier.name()}};
    EXPECT_FALSE(loss.is_settled_by({}));
    EXPECT_FALSE(loss.is_settled_by({earlier})) << "the lost blocks had that name";
    EXPECT_FALSE(loss.is_settled_by({restart_after(9, cause)}));
    EXPECT_FALSE(loss.is_settled_by({restart_after(11, Hash32{})}));
    EXPECT_TRUE(loss.is_settled_by({earlier, restart_after(11, cause)}));

    Loss repeated{.kept = Height(10), .cause = cause, .earlier = {}};
    EXPECT_TRUE(repeated.is_settled_by({earlier})) << "the new store has no block with that name";
    repeated.include(loss);
    repeated.include(loss);
    EXPECT_EQ(repeated.earlier, loss.earlier);
}

TEST(loss, is_found_in_a_pruned_store_or_named_as_unknown) {
    SharedLedger shared;
    MemoryHost host(shared, {});
    ledger::testing::TestChain own;
    for (int blocks = 0; blocks < 20; ++blocks) {
        shared.add_block();
        const SharedBlock& block = shared.blocks().back();
        ledger::OrderedPayload payload = own.payload({});
        payload.checkpoint =
            encoded(Checkpoint{.place = {.block = block.number}, .block_hash = block.hash});
        own.ledger().execute(payload);
    }
    ledger::prune_bodies(*own.store, Height(15));
    const auto after_restart_from = [&](uint64_t backup) {
        shared.recover(backup, true);
        return find_damage(own.reader(), NodeId(1), {}, host, shared.recoveries);
    };
    EXPECT_EQ(after_restart_from(20).value().kept, Height(20));
    EXPECT_EQ(after_restart_from(15).value().kept, Height(15));
    EXPECT_FALSE(after_restart_from(15).value().may_lack_transactions);
    const LossReport beyond = after_restart_from(14).value();
    EXPECT_TRUE(beyond.may_lack_transactions && beyond.needs_new_store && beyond.loss);
    EXPECT_EQ(beyond.kept, Height{});
}

TEST(loss, names_the_transaction_after_which_a_member_has_left) {
    SharedLedger shared;
    MemoryHost host(shared, {});
    ledger::testing::TestChain own;
    for (const uint64_t from : {1U, 2U, 3U}) {
        ledger::OrderedPayload payload = own.payload(
            {ledger::testing::make_transaction({.from = from,
                                                .to = ledger::validators_address(),
                                                .data = ledger::encode_remove_member(NodeId(3)),
                                                .gas_limit = 1'000'000})});
        payload.checkpoint = encoded(Checkpoint{.place = {.block = from}});
        own.ledger().execute(payload);
    }
    const LossReport lost = find_damage(own.reader(), NodeId(1), {}, host, {}).value();
    EXPECT_EQ(lost.transactions.size(), 3U);
    EXPECT_EQ(lost.removals, (std::vector<LostRemoval>{{.member = NodeId(3), .after = 2}}));
}

TEST(loss, keeps_the_key_posts_of_all_kept_blocks) {
    SharedLedger shared;
    MemoryHost host(shared, {});
    ledger::testing::TestChain own;
    for (const uint64_t key_height : {0U, 0U, 2U, 2U, 4U}) {
        const Post post{.block = {.number = 10 + key_height}, .data = {1}};
        ASSERT_TRUE(host.records().keep_key_post(post));
        ledger::OrderedPayload payload = own.payload({});
        payload.checkpoint =
            encoded(Checkpoint{.key = post.place(), .key_height = Height(key_height)});
        own.ledger().execute(payload);
    }
    std::vector<uint64_t> blocks;
    for (const Post& post : kept_key_posts(own.reader(), Height(4), host.records()))
        blocks.push_back(post.block.number);
    EXPECT_EQ(blocks, (std::vector<uint64_t>{12, 10}));
}

}  // namespace
}  // namespace holdfast::group
