// What members of a private ledger post: a payload, or what their nodes send to each other. Sealed
// by the group key, signed inside by a member, and valid in one transaction only.
#pragma once

#include "base/result.h"
#include "private/sealing/errors.h"
#include "private/sealing/group.h"

namespace holdfast::sealing {

/// Nodes ignore content of a type that they do not know.
enum class ContentType : uint8_t {
    payload = 0,   ///< the next block of the private ledger
    messages = 1,  ///< of members to each other, such as attestations
    approval = 2,  ///< of an operator, that the private ledger restarts: private/group/approvals.h
};
struct Content {
    NodeId member;
    ContentType type = ContentType::payload;
    Bytes bytes;
    bool operator==(const Content&) const = default;
};
/// The most that one post can have. Longer payloads must be refused before they come here.
inline constexpr size_t content_bytes_max = 130'799;
/// The most content whose post has at most so many bytes. 0: each post is longer.
size_t content_bytes_within(size_t post_bytes);

/// The sender and nonce of the transaction that carries a post. The post is sealed for them, and no
/// two transactions have the same, so a copy of the post does not open.
struct SenderNonce {
    Address sender;
    uint64_t nonce = 0;
};

/// A post that lacks its signature. A device may have the voting key: sign on a thread that may
/// wait. If the transaction gets another nonce, or the group another key, start again.
struct UnsignedPost {
    Bytes message;  ///< to sign with the voting key of this private ledger
    Bytes bound;    ///< what the sealed part is bound to: its first bytes are the post's
    Bytes inner;    ///< member, type and content
    GroupKey key;
};
/// Errors: errc::too_large.
Result<UnsignedPost> draft_payload_post(const KeyInForce& now, const SenderNonce& place,
                                        const Content& content);
Bytes finish_payload_post(const UnsignedPost& draft, const crypto::NodeSignature& signature);

/// `place`: from the transaction, which must have been sent to the inbox itself. An error means
/// that the post does not count, on any node: errc::malformed, errc::other_key,
/// errc::does_not_open, errc::not_a_member, errc::bad_signature.
Result<Content> open_payload_post(ByteView post, const KeyInForce& now, const SenderNonce& place);

}  // namespace holdfast::sealing
