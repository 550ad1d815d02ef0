// What all posts of private ledgers share: two bytes that say what a post is, and a limit. A post
// is the input of a transaction on the shared ledger.
#pragma once

#include <optional>

#include "base/bytes.h"

namespace holdfast::sealing {

enum class PostKind : uint8_t {
    payload = 0,  ///< sealed content: payload_post.h
    key = 1,      ///< a new group key: key_post.h
    card = 2,     ///< a member's public keys: card.h
};
inline constexpr uint8_t post_version = 1;

/// Fits a legacy transaction, whatever its nonce and chain id, at prices below 2^32. Other types
/// have more fields, so they may exceed chain::transaction_bytes_max.
inline constexpr size_t post_bytes_max = 130'950;

/// Null: another version, an unknown kind, or too large. Such posts do not count.
std::optional<PostKind> kind_of(ByteView post);
/// Identifies a post: BLAKE2b of all its bytes.
Hash32 id_of(ByteView post);

}  // namespace holdfast::sealing
