// Payload posts as bytes:
//     u8 version, u8 kind, id of the key post in force (32), sealed part
// and the text of the sealed part:
//     signature (64), u64 member, u8 type, u32 length, content, zeros
#include "private/sealing/payload_post.h"

#include <algorithm>
#include <bit>

#include <fmt/format.h>

#include "base/codec.h"
#include "private/sealing/primitives.h"

namespace holdfast::sealing {
namespace {

constexpr size_t clear_bytes = 2 + Hash32::size_bytes;
constexpr size_t text_bytes_min = 1024, text_bytes_max = post_bytes_max - clear_bytes - seal_bytes;
constexpr size_t inner_bytes_min = sizeof(uint64_t) + sizeof(uint8_t) + sizeof(uint32_t);
static_assert(crypto::NodeSignature::size_bytes + inner_bytes_min + content_bytes_max ==
              text_bytes_max);

/// Rounds a size up, which hides the exact size of the content. Except for short posts, that costs
/// at most 12 %. [Nikitin 2019]
size_t padded(size_t bytes) {
    const auto exponent = static_cast<unsigned>(std::bit_width(bytes)) - 1;
    const unsigned zero_bits = exponent - static_cast<unsigned>(std::bit_width(exponent));
    const size_t mask = (size_t{1} << zero_bits) - 1;
    return std::clamp((bytes + mask) & ~mask, text_bytes_min, text_bytes_max);
}

/// The bytes to which the sealed part is bound. The post has only the first of them: the sender and
/// the nonce come from its transaction.
Bytes bound_to(const Hash32& key_post, const SenderNonce& place) {
    ByteWriter out;
    out(post_version, static_cast<uint8_t>(PostKind::payload), key_post, place.sender, place.nonce);
    return out.take();
}

Bytes payload_message(const Hash32& genesis, ByteView bound, ByteView inner) {
    Bytes body = to_bytes(bound);
    append(body, blake2b_256({inner}).view());
    return crypto::signing_bytes("private post", genesis, 0, body);
}

}  // namespace

size_t content_bytes_within(size_t post_bytes) {
    if (post_bytes < clear_bytes + text_bytes_min + seal_bytes) return 0;
    const size_t capacity = std::min(post_bytes - clear_bytes - seal_bytes, text_bytes_max);
    size_t text_bytes = capacity;
    while (padded(text_bytes) > capacity) --text_bytes;
    return text_bytes - crypto::NodeSignature::size_bytes - inner_bytes_min;
}

Result<UnsignedPost> draft_payload_post(const KeyInForce& now, const SenderNonce& place,
                                        const Content& content) {
    if (content.bytes.size() > content_bytes_max)
        return fail(errc::too_large, fmt::format("the content has {} bytes, and {} fit a post",
                                                 content.bytes.size(), content_bytes_max));
    ByteWriter inner;
    inner(content.member, static_cast<uint8_t>(content.type));
    inner.bytes(content.bytes);
    UnsignedPost draft{.message = {},
                       .bound = bound_to(now.record.post, place),
                       .inner = inner.take(),
                       .key = now.key};
    draft.message = payload_message(now.record.genesis, draft.bound, draft.inner);
    return draft;
}

Bytes finish_payload_post(const UnsignedPost& draft, const crypto::NodeSignature& signature) {
    Bytes text = to_bytes(signature.view());
    append(text, draft.inner);
    text.resize(padded(text.size()));
    Bytes post = to_bytes(ByteView(draft.bound).first(clear_bytes));
    append(post, draft.key.seal(draft.bound, text));
    return post;
}

Result<Content> open_payload_post(ByteView post, const KeyInForce& now, const SenderNonce& place) {
    if (kind_of(post) != PostKind::payload || post.size() < clear_bytes)
        return fail(errc::malformed, "not a payload post of version 1");
    const Bytes bound = bound_to(now.record.post, place);
    if (!equal(post.first(clear_bytes), ByteView(bound).first(clear_bytes)))
        return fail(errc::other_key, "the post is not sealed by the key in force");
    const auto text = now.key.open(bound, post.subspan(clear_bytes));
    if (!text) return fail(errc::does_not_open, "the post was changed, or copied");

    ByteReader in(*text);
    const auto signature = in.read<crypto::NodeSignature>();
    const ByteView signed_part = in.rest();
    ByteReader inner(signed_part);
    Content content;
    content.member = inner.ordinal<NodeId>();
    content.type = static_cast<ContentType>(inner.u8());
    content.bytes = inner.bytes_copy(content_bytes_max);
    const size_t inner_bytes = signed_part.size() - inner.left();
    if (in.failed() || inner.failed() ||
        text->size() != padded(crypto::NodeSignature::size_bytes + inner_bytes) ||
        std::ranges::any_of(inner.rest(), [](uint8_t byte) { return byte != 0; }))
        return fail(errc::malformed, "the sealed part of the post has a wrong form");

    const auto& members = now.record.members;
    const auto member = std::ranges::find(members, content.member, &GroupMember::id);
    if (member == members.end() || !member->has_vote)
        return fail(errc::not_a_member, fmt::format("{} is not a member", content.member));
    if (!crypto::verify(member->voting_key,
                        payload_message(now.record.genesis, bound, signed_part.first(inner_bytes)),
                        signature))
        return fail(errc::bad_signature, "the post is not signed by its member");
    return content;
}

}  // namespace holdfast::sealing
