// Whole histories with changes of members, false key posts and copies: founders, new members,
// members that lost their former keys, and an auditor count the same posts.
#include <gtest/gtest.h>

#include "base/random.h"
#include "private/sealing/former_keys.h"
#include "private/sealing/key_post.h"
#include "private/sealing/key_verdict.h"
#include "private/sealing/payload_post.h"
#include "private/sealing/testing/test_group.h"

namespace holdfast::sealing {
namespace {

struct Posted {
    Bytes post;
    SenderNonce place;
    uint64_t time_s = 0;
};

/// What a payload does here: a change of the members.
struct Change {
    enum class Kind : uint8_t { none, approve, arrive, remove, rekey } kind = Kind::none;
    uint8_t member = 0, sealing_key = 0;
};

void execute(ByteView payload, Group& group) {
    ++group.head;
    const Change change{static_cast<Change::Kind>(payload[0]), payload[1], payload[2]};
    const auto found = std::ranges::find(group.members, NodeId(change.member), &GroupMember::id);
    const bool is_there = found != group.members.end();
    if (change.kind == Change::Kind::none || is_there == (change.kind == Change::Kind::approve))
        return;
    group.changed = group.head;
    if (change.kind == Change::Kind::remove) {
        group.members.erase(found);
        return;
    }
    if (!is_there) {
        GroupMember added = testing::test_member(change.member);
        added.has_vote = false;
        group.members.push_back(added);
    }
    GroupMember& member = is_there ? *found : group.members.back();
    if (change.kind == Change::Kind::arrive)
        member.has_vote = true;
    else
        member.sealing_key = testing::sealing_key(change.sealing_key).listed();
    std::ranges::sort(group.members, {}, &GroupMember::id);
}

/// A node that reads all posts in their order.
struct Follower {
    OwnKeys own;
    std::optional<KeyInForce> now;
    Group group;
    std::vector<Bytes> counted;
    std::string stopped;

    void read(const Posted& posted) {
        if (!stopped.empty() || !read_one(posted)) return;
        counted.push_back(posted.post);
    }
    bool read_one(const Posted& posted) {
        if (kind_of(posted.post) == PostKind::payload) {
            const auto content = now ? open_payload_post(posted.post, *now, posted.place)
                                     : Result<Content>(fail(errc::no_key));
            if (content) execute(content->bytes, group);
            return content.has_value();
        }
        if (!now) {
            auto first = judge_first_key_post(posted.post, posted.time_s, own);
            if (const auto* counts = std::get_if<FirstKey>(&first)) {
                now = counts->key;
                group.members = now->record.members;
            }
            return now.has_value();
        }
        const auto verdict = judge_key_post(posted.post, posted.time_s, *now, group, own);
        if (const auto* stop = std::get_if<MustStop>(&verdict)) stopped = describe(stop->why);
        const auto* counts = std::get_if<KeyInForce>(&verdict);
        if (counts != nullptr) now = *counts;
        return counts != nullptr;
    }
};

/// Writes a history. Member 1 stays, with one sealing key; it shows what counts.
class History {
  public:
    explicit History(uint64_t seed) : random_(seed) {
        chain::Genesis genesis;
        genesis.chain_id = 77;
        for (uint8_t i = 1; i <= 3; ++i)
            genesis.members.members.push_back({.id = NodeId(i),
                                               .voting_key = testing::voting_key(i).public_key(),
                                               .transport_key = testing::sealing_key(i).listed(),
                                               .operator_account = testing::filled<Address>(i),
                                               .endpoint = fmt::format("node{}.example:1", i)});
        founder_.own = testing::own_keys(1);
        add(signed_by(1, draft_first_key_post(genesis, maker(1))));
        while (posts_.size() < 60) step();
        // The last key post is for the last members.
        time_s_ += 1000;
        add(signed_by(1, draft_key_post(*founder_.now, founder_.group,
                                        {testing::auditor_key().receiver()}, maker(1))));
    }
    [[nodiscard]] const std::vector<Posted>& posts() const { return posts_; }
    [[nodiscard]] const Follower& founder() const { return founder_; }
    /// All that this member ever had, the one in the member list last.
    [[nodiscard]] std::vector<SealingKey> sealing_keys(uint8_t member) const {
        std::vector<SealingKey> all{testing::sealing_key(member)};
        const auto [first, last] = new_keys_.equal_range(member);
        for (auto each = first; each != last; ++each)
            all.push_back(testing::sealing_key(each->second));
        const GroupMember* now = find(member);
        if (now == nullptr) return all;
        std::ranges::stable_partition(
            all, [&](const SealingKey& key) { return key.listed() != now->sealing_key; });
        return all;
    }
    [[nodiscard]] const GroupMember* find(uint8_t member) const {
        const auto& all = founder_.group.members;
        const auto found = std::ranges::find(all, NodeId(member), &GroupMember::id);
        return found == all.end() ? nullptr : &*found;
    }

  private:
    void add(Bytes post) {
        posts_.push_back({std::move(post), {testing::filled<Address>(1), posts_.size()}, time_s_});
        founder_.read(posts_.back());
        ASSERT_EQ(founder_.stopped, "");
    }
    KeyMaker maker(uint8_t member) {
        Hash32 random;
        random.bytes[0] = static_cast<uint8_t>(random_.next());  // repeats, as on copied machines
        return {
            .signer = NodeId(member), .sealing_key = sealing_keys(member).back(), .random = random};
    }
    static Bytes signed_by(uint8_t member, Result<UnsignedKeyPost> draft) {
        const auto signature = testing::voting_key(member).sign(draft.value().message);
        return finish_key_post(std::move(*draft), signature);
    }
    void step() {
        time_s_ += random_.below(400);
        const auto& members = founder_.group.members;
        const auto member = static_cast<uint8_t>(members[random_.below(members.size())].id.value);
        switch (random_.below(8)) {
            case 0:
            case 1:
                add(signed_by(member,
                              draft_key_post(*founder_.now, founder_.group, {}, maker(member))));
                break;
            case 2:
                add(false_key_post(member));
                break;
            case 3: {  // a copy of any post
                const Bytes copy = posts_[random_.below(posts_.size())].post;
                add(copy);
                break;
            }
            default:
                add(payload(member));
                break;
        }
    }
    /// On top of the key in force, and right but for one thing.
    Bytes false_key_post(uint8_t signer) {
        const KeyInForce& now = *founder_.now;
        testing::KeyPostParts parts(founder_.group);
        parts.previous = now.record.post;
        parts.genesis = now.record.genesis;
        parts.key = testing::group_key(static_cast<uint8_t>(random_.next()));
        parts.sealed_by = parts.key;
        parts.signer = signer;
        parts.voting_key = testing::voting_key(signer);
        parts.height = founder_.group.head.value;
        parts.former = now.key.secret();
        const auto receivers = testing::receivers_in(founder_.group, parts.readers);
        for (size_t i = 0; i < receivers.size(); ++i)
            parts.boxes[i] = parts.key.box(parts.previous, receivers[i]);
        if (random_.chance(1, 2))
            parts.former = {};
        else
            parts.boxes[random_.below(founder_.group.members.size())] =
                testing::group_key(1).box(parts.previous, receivers[0]);
        return parts.post();
    }
    Bytes payload(uint8_t member) {
        Change change;
        if (random_.chance(1, 2)) {
            change.kind = static_cast<Change::Kind>(1 + random_.below(4));
            change.member = static_cast<uint8_t>(2 + random_.below(4));
            change.sealing_key = change.member;
            if (change.kind == Change::Kind::rekey) {
                change.sealing_key = next_key_++;
                new_keys_.emplace(change.member, change.sealing_key);
            }
        }
        const SenderNonce place{testing::filled<Address>(1), posts_.size()};
        const Bytes bytes{static_cast<uint8_t>(change.kind), change.member, change.sealing_key};
        const auto draft = draft_payload_post(
            *founder_.now, place,
            {.member = NodeId(member), .type = ContentType::payload, .bytes = bytes});
        return finish_payload_post(draft.value(), testing::voting_key(member).sign(draft->message));
    }
    Random random_;
    uint64_t time_s_ = 1'700'000'000;
    std::vector<Posted> posts_;
    Follower founder_;
    std::multimap<uint8_t, uint8_t> new_keys_;
    uint8_t next_key_ = 100;
};

/// Reads a history with nothing but these keys.
Follower read_again(const std::vector<Posted>& posts, OwnKeys own, const Hash32& genesis) {
    std::vector<Bytes> key_posts;
    for (const Posted& one : posts)
        if (kind_of(one.post) == PostKind::key) key_posts.push_back(one.post);
    for (const KeyChain& key_chain : KeySearch(own.sealing).find(key_posts))
        if (key_chain.genesis == genesis) own.known = key_chain.keys;
    Follower follower{.own = std::move(own), .now = {}, .group = {}, .counted = {}, .stopped = {}};
    for (const Posted& one : posts) follower.read(one);
    return follower;
}

class PrivateHistory : public ::testing::TestWithParam<uint64_t> {};

TEST_P(PrivateHistory, IsTheSameForAllThatCanReadIt) {
    const History history(GetParam());
    const Follower& founder = history.founder();
    ASSERT_TRUE(founder.now);
    const Hash32 genesis = founder.now->record.genesis;
    EXPECT_GT(founder.counted.size(), 15U);
    for (const GroupMember& member : founder.group.members) {
        const auto id = static_cast<uint8_t>(member.id.value);
        OwnKeys own = testing::own_keys(id);
        own.sealing = {history.sealing_keys(id).back()};
        const Follower reader = read_again(history.posts(), own, genesis);
        EXPECT_EQ(reader.stopped, "") << id;
        EXPECT_EQ(reader.counted, founder.counted) << id;
    }
    EXPECT_EQ(read_again(history.posts(), testing::auditor(), genesis).counted, founder.counted);

    // After a removal and a new key, nothing opens for the removed member.
    const Bytes& newest = history.posts().back().post;
    ASSERT_EQ(founder.counted.back(), newest);
    for (uint8_t id = 1; id <= 6; ++id) {
        EXPECT_EQ(open_key(newest, history.sealing_keys(id)).has_value(),
                  history.find(id) != nullptr)
            << id;
    }
}

INSTANTIATE_TEST_SUITE_P(Seeds, PrivateHistory, ::testing::Range<uint64_t>(0, 5));

}  // namespace
}  // namespace holdfast::sealing
