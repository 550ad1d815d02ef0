// What a member does when the shared ledger restarts, recovers, or deletes old blocks.
#include <gtest/gtest.h>

#include "private/group/errors.h"
#include "private/group/testing/cluster_test.h"

namespace holdfast::group {
namespace {

using AllTransactions = std::vector<std::string>;

uint64_t newest_of(const TestGroup& group) {
    return group.shared.blocks().back().number;
}

bool has_gone_back(const TestMember& member) {
    return member.stopped && member.stopped->code == errc::rolled_back;
}

TEST(going_back, stops_a_node_before_the_shared_ledger_has_its_old_height) {
    for (const bool is_restart : {true, false}) {
        TestGroup group{1, 2};
        group.run(3);
        const uint64_t backup = newest_of(group);
        group.run(20);
        group[1].submit("a");
        group.run(3);
        group.shared.recover(backup, is_restart);
        group[2].start();
        group.run(1);
        EXPECT_TRUE(has_gone_back(group[1])) << "while it runs";
        EXPECT_TRUE(has_gone_back(group[2])) << "when it starts";
    }
}

TEST(going_back, stops_a_member_that_was_down_during_the_lost_blocks) {
    for (const bool has_blocks : {true, false}) {
        TestGroup group{1, 2};
        if (has_blocks) group[1].submit("a");
        group.run(5);
        const uint64_t backup = newest_of(group);
        group[1].submit("b");
        group.run(3, {2});
        group.shared.recover(backup, true);
        group[2].start();
        group[2].submit("c");
        group.run(5, {1});
        EXPECT_TRUE(has_gone_back(group[2]));
        EXPECT_EQ(group[2].transactions(), has_blocks ? AllTransactions{"a"} : AllTransactions{});
    }
}

TEST(going_back, a_recovery_that_lost_no_post_stops_no_member) {
    TestGroup group{1, 2};
    group[1].submit("a");
    group.run(10);
    group.shared.recover(group.shared.posts().back().block.number, false);
    group[2].start();
    group[2].submit("b");
    group.run(15);
    EXPECT_FALSE(group[1].stopped || group[2].stopped);
    EXPECT_EQ(group[1].transactions(), (AllTransactions{"a", "b"}));
}

TEST(going_back, an_earlier_restart_stops_no_new_node_and_none_of_an_older_program) {
    TestGroup group{1, 2};
    group.shared.add_block();
    group.shared.recover(newest_of(group), true);
    group[1].submit("a");
    group.run(5);
    EXPECT_FALSE(group[1].stopped || group[2].stopped);

    group[2].host.disk.clear();
    group[2].host.cut_off_after = 1;
    group[2].start();
    group.run(2);
    group[2].host.cut_off_after = SIZE_MAX;
    group[2].submit("b");
    group.run(5);
    EXPECT_FALSE(group[2].stopped);
    EXPECT_EQ(group[2].transactions(), (AllTransactions{"a", "b"}));
}

// Under older rules it does: older programs have counted such posts.
TEST(going_back, a_discarded_post_that_a_stranger_sends_again_does_not_count) {
    for (const auto& [rules, is_restart] :
         {std::pair(7U, true), std::pair(8U, true), std::pair(8U, false)}) {
        TestGroup group{1, 2};
        for (const uint64_t id : {1U, 2U}) group[id].host.rules = {rules};
        group.run(2);
        const uint64_t backup = newest_of(group);
        group[1].submit("deposit");
        group.run(2, {2});
        const Post discarded = group.shared.posts().back();
        group.shared.recover(backup, is_restart);
        group.shared.send(discarded.sender, discarded.nonce, discarded.data);
        group.shared.add_block();
        ASSERT_EQ(group.shared.posts().back().data, discarded.data);

        ASSERT_TRUE(group[2].host.records().keep_recoveries(group.shared.recoveries));
        group[2].start();
        group[2].submit("new");
        group.run(8, {1});
        EXPECT_EQ(group[2].transactions(),
                  rules == 8 ? AllTransactions{"new"} : (AllTransactions{"deposit", "new"}));
        group[1].lose_disk();
        group.run(2);
        EXPECT_EQ(group[1].transactions(), group[2].transactions());
    }
}

TEST(going_back, a_discarded_key_post_does_not_keep_out_the_member_that_it_was_for) {
    TestGroup group{1, 2};
    group.run(2);
    const uint64_t backup = newest_of(group);
    group[1].submit("add 3");
    group.run(8, {2});
    const Post discarded = group.shared.posts().back();
    ASSERT_EQ(sealing::kind_of(discarded.data), sealing::PostKind::key);
    group.shared.recover(backup, true);
    group[1].lose_disk();
    group[1].submit("a");
    group.run(8, {2});
    group.shared.send(filled_with<Address>(9), 0, discarded.data);
    group.join(3);
    group.run(8, {2});
    group[1].submit("add 3");
    group.run(60, {2});
    ASSERT_EQ(group[1].transactions(), (AllTransactions{"a", "add 3"}));
    EXPECT_EQ(group[3].transactions(), group[1].transactions());
}

// Its node of the shared ledger was cut off, and the next one that it asks has recovered.
TEST(going_back, a_recovery_between_two_requests_hides_no_post) {
    TestGroup group{1, 2};
    group.run(2);
    group.shared.recover(newest_of(group), false);
    group[1].submit("a");
    group.run(3, {2});
    const auto recoveries = std::exchange(group.shared.recoveries, {});
    group[2].host.before_posts = [&] { group.shared.recoveries = recoveries; };
    group.run(3, {1});
    EXPECT_EQ(group[2].transactions(), AllTransactions{"a"});
}

TEST(going_back, a_post_that_was_fetched_but_not_taken_is_discarded_too) {
    TestGroup group{1, 2, 3};
    group.run(2);
    group[1].submit("remove 3");
    group[1].work();
    group.run(10, {1, 2, 3});
    const uint64_t kept = group.shared.posts().back().block.number;
    group.run(3, {2, 3});
    group[2].work();  // the key post waits until the removal is executed
    group.shared.recover(kept, false);
    group[1].lose_disk();
    group[1].submit("a");
    group.run(20, {2, 3});
    group.run(2, {3});
    EXPECT_EQ(group[2].transactions(), (AllTransactions{"remove 3", "a"}));
}

TEST(going_back, a_node_starts_with_a_key_post_that_the_shared_ledger_has_pruned) {
    TestGroup group{1, 2, 3};
    for (const char* label : {"remove 3", "a"}) {
        group[1].submit(label);
        group.run(5);
    }
    group[2].host.disk.clear();  // as an older program left it
    group[2].start();
    group[1].submit("b");
    group.run(5);
    group.shared.pruned_below = group.shared.posts().back().block.number;
    for (const uint64_t id : {1U, 2U}) {
        group[id].start();
        group[id].submit(std::to_string(id));
        group.run(4, {3});
    }
    EXPECT_EQ(group[1].transactions(), (AllTransactions{"remove 3", "a", "b", "1", "2"}));
    EXPECT_EQ(group[2].blocks(), group[1].blocks());
}

TEST(going_back, blocks_are_on_the_disk_before_their_signatures_are_posted) {
    TestGroup group{1, 2};
    group.run(2);
    group[1].broadcast("signature");
    for (int second = 0; second < 5 && group[1].host.syncs == 0; ++second) {
        EXPECT_EQ(group.shared.pending_nonce_of(group[1].host.payer()), 0);
        group.run(1);
    }
    group.run(1);
    EXPECT_EQ(group[2].received.size(), 1);
}

TEST(going_back, a_damaged_record_is_fetched_again) {
    TestGroup group{1};
    group[1].submit("a");
    group.run(5);
    for (auto& [name, record] : group[1].host.disk) record[record.size() / 2] ^= 1;
    group[1].start();
    group[1].submit("b");
    group.run(5);
    EXPECT_EQ(group[1].transactions(), (AllTransactions{"a", "b"}));
}

}  // namespace
}  // namespace holdfast::group
