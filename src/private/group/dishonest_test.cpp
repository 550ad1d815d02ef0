// What a member that is or becomes dishonest, and what strangers may post, without harm to others.
#include <gtest/gtest.h>

#include "private/group/testing/cluster_test.h"
#include "private/sealing/key_layout.h"
#include "private/sealing/payload_post.h"

namespace holdfast::group {
namespace {

using namespace sealing;
using Written = std::vector<std::string>;

const Address stranger = filled_with<Address>(700);

KeyInForce key_in(const Post& first) {
    auto verdict =
        judge_first_key_post(first.data, first.block.time_s,
                             {.member = {}, .sealing = {sealing_key_of(3)}, .known = {}});
    return std::get<FirstKey>(verdict).key;
}

Bytes key_post_by_3(const KeyInForce& now, const Group& group, const GroupKey& key,
                    std::vector<ReceiverKey> readers = {}) {
    std::vector<ReceiverKey> to;
    for (const GroupMember& one : group.members) to.push_back(receiver_key(one.sealing_key));
    to.insert(to.end(), readers.begin(), readers.end());
    Bytes post = write_key_post({now.record.post, key.check(), NodeId(3), group.head}, to,
                                {now.key, std::move(readers), {}}, key);
    append(post, voting_key_of(3).sign(key_message(now.record.genesis, post)).view());
    return post;
}

void replace_key(TestGroup& group, const GroupKey& key, std::vector<ReceiverKey> readers = {}) {
    group.run(3);
    group.shared.time_s += 1000;
    const auto now = key_in(group.shared.posts().front());
    group.shared.send(stranger, 0,
                      key_post_by_3(now, {now.record.members, {}, {}}, key, std::move(readers)));
    group.run(3);
}

/// Whether the owner of this sealing key can read a post with the label.
bool can_read(const TestGroup& group, const SealingKey& own, std::string_view label) {
    for (const Post& from : group.shared.posts()) {
        const auto key = open_key(from.data, std::vector{own});
        if (!key) continue;
        for (const Post& post : group.shared.posts()) {
            constexpr size_t clear_bytes = 34;
            if (kind_of(post.data) != PostKind::payload) continue;
            ByteWriter bound;
            bound.raw(ByteView(post.data).first(clear_bytes));
            bound(post.sender, post.nonce);
            const auto text = key->open(bound.take(), ByteView(post.data).subspan(clear_bytes));
            if (text && text_of(*text).contains(label)) return true;
        }
    }
    return false;
}

TEST(dishonest, a_reader_that_a_member_added_leaves_with_it) {
    TestGroup group{1, 2, 3};
    replace_key(group, GroupKey(filled_with<Hash32>(5)), {sealing_key_of(33).receiver()});
    group[1].submit("remove 3");
    group.run(8);
    group[1].submit("secret");
    group.run(8);
    EXPECT_EQ(group[2].transactions(), (Written{"remove 3", "secret"}));
    EXPECT_FALSE(can_read(group, sealing_key_of(33), "secret"));
}

TEST(dishonest, who_has_left_does_not_get_a_lost_post) {
    TestGroup group{1, 2, 3};
    group.run(3);
    group[1].host.lost = 1;
    group[1].submit("secret");
    group.run(1);
    group[2].submit("remove 3");
    group.run(20);
    EXPECT_EQ(group[2].transactions(), (Written{"remove 3", "secret"}));
    EXPECT_FALSE(can_read(group, sealing_key_of(3), "secret"));
}

TEST(dishonest, who_has_left_does_not_get_what_waits_for_the_new_key) {
    TestGroup group{1, 2, 3};
    group.run(3);
    group[2].submit("remove 3");
    while (group[2].members().members.size() == 3) group.run(1, {1});  // 1 makes the key
    group[2].submit("secret");
    group.run(1, {1});
    group.run(8);
    EXPECT_EQ(group[1].transactions(), (Written{"remove 3", "secret"}));
    EXPECT_FALSE(can_read(group, sealing_key_of(3), "secret"));
}

// Its key post came too late to count, and contains the key that is still in force.
TEST(dishonest, who_was_a_member_for_a_moment_reads_nothing_new) {
    TestGroup group{1, 2};
    group.run(3);
    group[1].host.cut_off_after = group.shared.blocks().size() - 1;
    group[2].submit("add 4");
    const auto key_posts = [&group] {
        return std::ranges::count_if(group.shared.posts(), [](const Post& post) {
            return kind_of(post.data) == PostKind::key;
        });
    };
    group.run(3);  // 2 leaves the first turn to 1
    group[1].submit("remove 4");
    group.run(2);
    ASSERT_EQ(group[2].transactions(), (Written{"add 4", "remove 4"}));
    ASSERT_EQ(key_posts(), 2);
    group[1].host.cut_off_after = SIZE_MAX;
    group[2].submit("secret");
    group.run(8);
    EXPECT_EQ(group[1].transactions(), (Written{"add 4", "remove 4", "secret"}));
    EXPECT_EQ(key_posts(), 3);
    EXPECT_FALSE(can_read(group, sealing_key_of(4), "secret"));
}

TEST(dishonest, who_has_left_gets_nothing_from_a_member_that_is_cut_off) {
    TestGroup group{1, 2, 3};
    group.run(3);
    group[2].host.cut_off_after = group.shared.blocks().size() - 1;
    group[1].submit("remove 3");
    group.run(90);
    group[2].submit("secret");
    group.run(8);
    group[2].host.cut_off_after = SIZE_MAX;
    group.run(8);
    EXPECT_EQ(group[1].transactions(), (Written{"remove 3", "secret"}));
    EXPECT_FALSE(can_read(group, sealing_key_of(3), "secret"));
}

/// Whether the newest payload is sealed with a key that one of these posts has brought.
bool is_sealed_for_any(const TestGroup& group, std::span<const Post> posts) {
    const Bytes newest = group.shared.posts().back().data;
    return std::ranges::any_of(posts, [&](const Post& one) {
        return equal(ByteView(newest).subspan(2, Hash32::size_bytes), id_of(one.data).view());
    });
}

// Its key opens all earlier ones, and it can send the discarded key posts again.
TEST(dishonest, who_was_a_member_only_in_lost_blocks_reads_nothing_new) {
    for (const size_t kept_posts : {0U, 1U, 2U, 3U}) {
        TestGroup group{1, 2, 3};
        for (const char* label : {"remove 3", "add 4"}) {
            group[1].submit(label);
            group.run(8);
        }
        const std::vector<Post> old = group.shared.posts();
        group.shared.recover(old.at(kept_posts).block.number - 1, true);
        uint64_t nonce = 0;
        for (const Post& post : std::span(old).subspan(kept_posts))
            group.shared.send(stranger, nonce++, post.data);
        for (const uint64_t id : {1U, 2U}) group[id].lose_disk();
        group[1].submit("secret");
        group.run(8, {3});
        EXPECT_EQ(group[2].transactions(),
                  kept_posts < 2 ? Written{"secret"} : (Written{"remove 3", "secret"}));
        EXPECT_FALSE(is_sealed_for_any(group, old)) << kept_posts;
    }
}

TEST(dishonest, a_key_that_names_no_recovery_ends_with_the_vote_for_rules_8) {
    TestGroup group{1, 2, 3};
    for (auto& [id, member] : group.members) member->old_rules_until = Height(2);
    group.shared.add_block();
    group.shared.recover(group.shared.blocks().back().number, true);
    group[1].submit("remove 3");
    group.run(8);
    const std::vector<Post> old = group.shared.posts();
    for (const char* label : {"vote", "secret"}) {
        group[1].submit(label);
        group.run(8);
    }
    EXPECT_EQ(group[2].transactions(), (Written{"remove 3", "vote", "secret"}));
    EXPECT_FALSE(is_sealed_for_any(group, old));
}

TEST(dishonest, a_replaced_sealing_key_reads_nothing_new) {
    for (const uint64_t rules : {7U, 8U}) {
        TestGroup group{1, 2, 3};
        for (auto& [id, member] : group.members) member->host.rules = {rules};
        for (const char* label : {"rekey 3", "secret"}) {
            group[1].submit(label);
            group.run(8, {3});
        }
        EXPECT_EQ(group[2].transactions(), (Written{"rekey 3", "secret"}));
        EXPECT_EQ(can_read(group, sealing_key_of(3), "secret"), rules == 7);
    }
}

/// A payload that member 3 sealed with this key.
Bytes payload_by_3(const KeyInForce& key, uint64_t nonce, const Written& transactions) {
    ByteWriter payload;
    payload.raw(Bytes(32));
    payload.list(transactions, SIZE_MAX, [&](const std::string& label) { payload.text(label); });
    const auto draft = draft_payload_post(
        key, {stranger, nonce},
        {.member = NodeId(3), .type = ContentType::payload, .bytes = payload.take()});
    return finish_payload_post(*draft, voting_key_of(3).sign(draft->message));
}

TEST(dishonest, who_has_left_posts_nothing_with_the_former_key) {
    TestGroup group{1, 2, 3};
    group.run(3);
    const auto former = key_in(group.shared.posts().front());
    group.shared.send(stranger, 0, payload_by_3(former, 0, {"a"}));
    group[1].submit("remove 3");
    group.run(8);
    group.shared.send(stranger, 1, payload_by_3(former, 1, {"b"}));
    group.run(3);
    EXPECT_EQ(group[1].transactions(), (Written{"a", "remove 3"}));
}

/// Member 3 has left, and writes a second beginning, up to the arrival of member 4.
void write_a_false_history(TestGroup& group) {
    auto first = draft_first_key_post(group.genesis, {NodeId(3), sealing_key_of(3), {}});
    const auto signature = voting_key_of(3).sign(first->message);
    const Bytes beginning = finish_key_post(std::move(*first), signature);
    const auto now = key_in({.block = {}, .data = beginning});
    Group four{now.record.members, Height(1), Height(1)};
    four.members.push_back({NodeId(4), voting_key_of(4).public_key(), sealing_key_of(4).listed()});
    group.shared.send(stranger, 0, beginning);
    group.shared.send(stranger, 1, payload_by_3(now, 1, {"add 4"}));
    group.shared.send(stranger, 2, key_post_by_3(now, four, GroupKey(filled_with<Hash32>(5))));
}

TEST(dishonest, a_false_history_misleads_no_later_member) {
    TestGroup group{1, 2, 3};
    group[1].submit("add 4");
    group.run(8);
    group.join(4);
    group[1].submit("remove 3");
    group.run(8);
    write_a_false_history(group);
    group.run(3);
    group[4].lose_disk();
    group.run(10);
    group[4].submit("secret");
    group.run(10);
    EXPECT_EQ(group[4].blocks(), group[1].blocks());
    EXPECT_FALSE(can_read(group, sealing_key_of(3), "secret"));
}

TEST(dishonest, a_new_member_waits_until_others_confirm_its_history) {
    TestGroup group{1, 2};
    group[1].submit("add 4");
    group.run(8);
    group.join(4);
    group[4].lacks_confirmation = true;
    group[4].submit("secret");
    group.run(10);
    group[4].start();
    group.run(10);
    EXPECT_EQ(group[4].status().leader, std::nullopt);
    EXPECT_EQ(group[1].transactions(), Written{"add 4"});
    group[4].lacks_confirmation = false;
    group.run(10);
    EXPECT_EQ(group[1].transactions(), (Written{"add 4", "secret"}));
}

TEST(dishonest, a_key_of_zeros_does_not_stop_the_group) {
    TestGroup group{1, 2, 3};
    replace_key(group, GroupKey(Hash32{}));
    group[1].submit("remove 3");
    group.run(8);
    group[1].submit("b");
    group.run(20);
    EXPECT_EQ(group[2].transactions(), (Written{"remove 3", "b"}));
}

TEST(dishonest, many_readers_do_not_stop_the_group) {
    TestGroup group{1, 2, 3};
    constexpr size_t as_many_as_fit = 1165;
    std::vector<ReceiverKey> readers(as_many_as_fit);
    for (size_t i = 0; i < readers.size(); ++i)
        readers[i].bytes = {static_cast<uint8_t>(i / 256), static_cast<uint8_t>(i), 9};
    replace_key(group, GroupKey(filled_with<Hash32>(5)), readers);
    group[1].submit("add 4");
    group.run(8);
    group[1].submit("b");
    group.run(20);
    EXPECT_EQ(group[2].transactions(), (Written{"add 4", "b"}));
}

void forge_first_key(TestGroup& group, uint8_t receiver, uint64_t nonce = 0) {
    // All of this is public: the first key post names the genesis, and the receiver has a card.
    const auto genesis = *Hash32::from(ByteView(group.shared.posts().front().data).subspan(2, 32));
    const GroupKey key(filled_with<Hash32>(receiver));
    Bytes post = write_key_post({genesis, key.check(), NodeId(1), {}},
                                std::vector{sealing_key_of(receiver).receiver()}, {}, key);
    post.resize(post.size() + crypto::NodeSignature::size_bytes);  // no signature
    group.shared.send(stranger, nonce, post);
    group.run(2);
}

TEST(dishonest, a_stranger_does_not_keep_out_a_node_that_starts_before_it_is_added) {
    for (const bool waits_at_a_post : {false, true}) {
        TestGroup group{1, 2};
        group.run(2);
        forge_first_key(group, 4);
        if (waits_at_a_post) forge_first_key(group, 5, 1);
        group.join(4);
        group.run(8);
        group[1].submit("add 4");
        group.run(60);
        EXPECT_EQ(group[4].transactions(), Written{"add 4"}) << waits_at_a_post;
    }
}

TEST(dishonest, a_stranger_does_not_keep_out_a_new_member) {
    TestGroup group{1, 2};
    group[1].submit("add 4");
    group.run(8);
    forge_first_key(group, 4);
    group.join(4);
    group.run(60);
    EXPECT_EQ(group[4].transactions(), Written{"add 4"});
}

TEST(dishonest, a_node_without_its_voting_key_posts_nothing) {
    SharedLedger shared;
    chain::Genesis genesis = private_genesis({1, 2}, shared);
    genesis.members.members[1].voting_key = voting_key_of(9).public_key();
    auto draft = draft_first_key_post(genesis, {NodeId(1), sealing_key_of(1), {}});
    const auto signature = voting_key_of(1).sign(draft->message);
    shared.send(stranger, 0, finish_key_post(std::move(*draft), signature));
    TestMember second(shared, genesis, 2);
    second.submit("a");
    for (int i = 0; i < 100; ++i) {
        shared.add_block();
        second.work();
    }
    EXPECT_EQ(shared.nonce_of(second.host.payer()), 0);
    EXPECT_TRUE(second.status().note.contains("voting key"));
}

}  // namespace
}  // namespace holdfast::group
