// Key posts as members make them: from the genesis on, for new members, auditors and nodes that
// lost everything but their key file.
#include "private/sealing/key_post.h"

#include <gtest/gtest.h>

#include "private/sealing/former_keys.h"
#include "private/sealing/key_layout.h"
#include "private/sealing/key_verdict.h"
#include "private/sealing/testing/test_group.h"

namespace holdfast::sealing {
namespace {

using testing::outcome;

chain::Genesis test_genesis() {
    chain::Genesis genesis;
    genesis.chain_id = 77;
    genesis.mix_hash = testing::filled<Hash32>(3);
    for (const GroupMember& member : testing::three_members().members)
        genesis.members.members.push_back(
            {.id = member.id,
             .voting_key = member.voting_key,
             .transport_key = member.sealing_key,
             .operator_account = testing::filled<Address>(static_cast<uint8_t>(member.id.value)),
             .endpoint = fmt::format("node{}.example:30303", member.id)});
    return genesis;
}

KeyMaker maker(uint8_t member, uint8_t random = 1) {
    return {.signer = NodeId(member),
            .sealing_key = testing::sealing_key(member),
            .random = testing::filled<Hash32>(random)};
}

Bytes signed_by(uint8_t member, Result<UnsignedKeyPost> draft) {
    const auto signature = testing::voting_key(member).sign(draft.value().message);
    return finish_key_post(std::move(*draft), signature);
}

Bytes first_post() {
    return signed_by(1, draft_first_key_post(test_genesis(), maker(1)));
}

FirstKey first_key(const OwnKeys& own) {
    return std::get<FirstKey>(judge_first_key_post(first_post(), 1000, own));
}

TEST(FirstKeyPost, ContainsTheGenesisForItsMembers) {
    const auto genesis = test_genesis();
    const Bytes post = first_post();
    for (const uint8_t member : {uint8_t{1}, uint8_t{2}, uint8_t{3}}) {
        const auto first = first_key({.member = {}, .sealing = {testing::sealing_key(member)}});
        EXPECT_EQ(first.genesis, genesis);
        EXPECT_TRUE(first.key.key == first_key(testing::own_keys(1)).key.key);
        EXPECT_EQ(first.key.record, (KeyRecord{.genesis = chain::genesis_hash(genesis),
                                               .post = id_of(post),
                                               .shared_time_s = 1000,
                                               .height = {},
                                               .members = testing::three_members().members,
                                               .readers = {}}));
    }
    EXPECT_EQ(outcome(judge_first_key_post(post, 1000, testing::own_keys(4))), "undecided");
}

/// The parts of a first key post, with boxes for all members.
testing::KeyPostParts first_parts(const chain::Genesis& genesis = test_genesis()) {
    testing::KeyPostParts parts;
    parts.previous = parts.genesis = chain::genesis_hash(genesis);
    parts.height = 0;
    parts.former = {};
    parts.readers.clear();
    parts.spare = to_bytes(chain::genesis_to_json(genesis));
    parts.boxes.clear();
    for (const ReceiverKey& receiver : testing::receivers_in(testing::three_members(), {}))
        parts.boxes.push_back(parts.key.box(parts.previous, receiver));
    return parts;
}

std::string common_first_verdict(const testing::KeyPostParts& parts) {
    const Bytes post = parts.post();
    const std::string first = outcome(judge_first_key_post(post, 0, testing::own_keys(1)));
    for (const uint8_t member : {uint8_t{2}, uint8_t{3}})
        EXPECT_EQ(outcome(judge_first_key_post(post, 0, testing::own_keys(member))), first);
    return first;
}

TEST(FirstKeyPost, IsRefusedForAnythingWrong) {
    EXPECT_EQ(common_first_verdict(first_parts()), "counts");
    auto parts = first_parts();
    parts.spare = to_bytes(view_of("{}"));
    EXPECT_TRUE(common_first_verdict(parts).starts_with("genesis."));
    chain::Genesis other = test_genesis();
    other.chain_id = 78;
    parts = first_parts();
    parts.spare = to_bytes(chain::genesis_to_json(other));
    EXPECT_EQ(common_first_verdict(parts), "private.malformed");
    parts = first_parts();
    parts.former = testing::group_key(1).secret();
    EXPECT_EQ(common_first_verdict(parts), "private.malformed");
    parts = first_parts();
    parts.readers = {testing::auditor_key().receiver()};
    EXPECT_EQ(common_first_verdict(parts), "private.malformed");
    parts = first_parts();
    parts.sealed_by = testing::group_key(1);
    EXPECT_EQ(common_first_verdict(parts), "private.malformed");
    parts = first_parts();
    parts.height = 1;
    EXPECT_EQ(common_first_verdict(parts), "private.late");
    parts = first_parts();
    parts.signer = 4;
    EXPECT_EQ(common_first_verdict(parts), "private.not_a_member");
    parts = first_parts();
    parts.voting_key = testing::voting_key(2);
    EXPECT_EQ(common_first_verdict(parts), "private.bad_signature");
    parts = first_parts();
    parts.boxes.push_back(parts.boxes[0]);
    EXPECT_EQ(common_first_verdict(parts), "private.wrong_boxes by 1");
    // A member without a box knows nothing of this ledger; the others refuse it.
    parts = first_parts();
    parts.boxes[2] = {};
    EXPECT_EQ(outcome(judge_first_key_post(parts.post(), 0, testing::own_keys(1))),
              "private.wrong_boxes by 1");
    EXPECT_EQ(outcome(judge_first_key_post(parts.post(), 0, testing::own_keys(3))), "undecided");
}

TEST(KeyPost, ThatDoesNotFitATransactionIsNotMade) {
    chain::Genesis genesis = test_genesis();
    genesis.alloc[testing::filled<Address>(9)].code = Bytes(70'000);
    const auto refused = draft_first_key_post(genesis, maker(1));
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, errc::too_large);
    EXPECT_NE(refused.error().detail.find("130950"), std::string::npos) << refused.error().detail;

    // Three members leave room for 1165 readers.
    std::vector<ReceiverKey> readers(1166);
    for (size_t i = 0; i < readers.size(); ++i)
        readers[i].bytes = {static_cast<uint8_t>(i), static_cast<uint8_t>(i >> 8)};
    EXPECT_EQ(draft_key_post(testing::former_key(), testing::three_members(), readers, maker(1))
                  .error()
                  .code,
              errc::too_large);
    readers.pop_back();
    EXPECT_LE(key_post_bytes(3, {.former = {}, .readers = readers, .genesis = {}}), post_bytes_max);
    const KeyPostInside inside{
        .former = {}, .readers = {testing::auditor_key().receiver()}, .genesis = {}};
    EXPECT_EQ(key_post_bytes(3, inside), testing::KeyPostParts().post().size());
}

TEST(KeyPost, HasItsReadersInOneOrder) {
    const std::vector<ReceiverKey> readers{{{9}}, {{1}}, {{9}}, {{5}}};
    const auto now = testing::former_key();
    const Bytes post =
        signed_by(2, draft_key_post(now, testing::three_members(), readers, maker(2)));
    const auto next = std::get<KeyInForce>(judge_key_post(
        post, testing::soon_enough_s, now, testing::three_members(), testing::own_keys(1)));
    EXPECT_EQ(next.record.readers, (std::vector<ReceiverKey>{{{1}}, {{5}}, {{9}}}));
}

TEST(FormerKeys, LeadFromTheNewestBoxToTheGenesis) {
    const auto first = first_key(testing::own_keys(1)).key;
    // A new member 4 replaces member 3.
    Group group{.members = first.record.members, .changed = Height(2), .head = Height(4)};
    group.members.back() = testing::test_member(4);
    const Bytes post = signed_by(2, draft_key_post(first, group, {}, maker(2)));
    const auto next =
        std::get<KeyInForce>(judge_key_post(post, 1001, first, group, testing::own_keys(1)));

    const Bytes of_others = testing::KeyPostParts().post();
    std::vector<Bytes> posts{of_others, first_post(), of_others, post};
    const std::vector own{testing::sealing_key(4)};
    const auto found = KeySearch(own).find(posts);
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found[0].genesis, first.record.genesis);
    EXPECT_EQ(found[0].newest, 3U);
    ASSERT_EQ(found[0].keys.size(), 2U);
    EXPECT_TRUE(found[0].keys[0].key == next.key && found[0].keys[1].key == first.key);
    EXPECT_EQ(found[0].keys[0].previous, first.record.post);
    EXPECT_TRUE(open_key(post, own).value() == next.key);
    EXPECT_EQ(open_key(first_post(), own).error().code, errc::no_key);
    KeySearch search(own);
    EXPECT_TRUE(search.find(std::span(posts).first(3)).empty());
    EXPECT_EQ(search.find(posts).size(), 1U);
    posts.erase(posts.begin() + 1);
    EXPECT_TRUE(search.find(posts).empty());
}

// Anyone can seal a box for this node, and name any post.
TEST(FormerKeys, RefuseAPastThatWasMadeUp) {
    testing::KeyPostParts made_up;
    made_up.previous = id_of(first_post());
    const std::vector posts{first_post(), made_up.post()};
    const std::vector own{testing::sealing_key(2)};
    EXPECT_EQ(KeySearch(own).find(posts).front().newest, 0U);
}

}  // namespace
}  // namespace holdfast::sealing
