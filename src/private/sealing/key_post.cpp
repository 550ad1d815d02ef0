// Makes key posts, each in two steps.
#include "private/sealing/key_post.h"

#include <algorithm>

#include <fmt/format.h>

#include "private/sealing/key_layout.h"

namespace holdfast::sealing {
namespace {

Result<UnsignedKeyPost> draft_post(const Hash32& genesis, KeyPostFacts facts,
                                   std::span<const GroupMember> members,
                                   const KeyPostInside& inside, const KeyMaker& maker) {
    const size_t bytes = key_post_bytes(members.size(), inside);
    if (bytes > post_bytes_max)
        return fail(errc::too_large, fmt::format("the key post would have {} bytes, and {} fit a "
                                                 "transaction",
                                                 bytes, post_bytes_max));
    std::vector<ReceiverKey> receivers;
    for (const GroupMember& member : members) receivers.push_back(receiver_key(member.sealing_key));
    receivers.insert(receivers.end(), inside.readers.begin(), inside.readers.end());
    const auto key = GroupKey::create(facts.previous, receivers, maker.random, maker.sealing_key);
    facts.check = key.check();
    UnsignedKeyPost draft{.post = write_key_post(facts, receivers, inside, key), .message = {}};
    draft.message = key_message(genesis, draft.post);
    return draft;
}

}  // namespace

Result<UnsignedKeyPost> draft_key_post(const KeyInForce& now, const Group& group,
                                       std::vector<ReceiverKey> readers, const KeyMaker& maker) {
    std::ranges::sort(readers);
    const auto repeated = std::ranges::unique(readers);
    readers.erase(repeated.begin(), repeated.end());
    const KeyPostInside inside{.former = now.key, .readers = std::move(readers), .genesis = {}};
    const KeyPostFacts facts{
        .previous = now.record.post, .check = {}, .signer = maker.signer, .height = group.head};
    return draft_post(now.record.genesis, facts, group.members, inside, maker);
}

Result<UnsignedKeyPost> draft_first_key_post(const chain::Genesis& genesis, const KeyMaker& maker) {
    const Hash32 hash = chain::genesis_hash(genesis);
    const KeyPostInside inside{
        .former = {}, .readers = {}, .genesis = to_bytes(chain::genesis_to_json(genesis))};
    return draft_post(hash, {.previous = hash, .check = {}, .signer = maker.signer, .height = {}},
                      group_members(genesis.members), inside, maker);
}

Bytes finish_key_post(UnsignedKeyPost draft, const crypto::NodeSignature& signature) {
    append(draft.post, signature.view());
    return std::move(draft.post);
}

}  // namespace holdfast::sealing
