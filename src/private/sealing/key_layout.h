// A key post as bytes:
//     u8 version, u8 kind, KeyPostFacts, u16 number of boxes, boxes, sealed part, signature (64)
// and the text of its sealed part:
//     secret of the former key (32), u16 number of readers, their keys, in the first post the
//     genesis
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "base/result.h"
#include "private/sealing/group.h"

namespace holdfast::sealing {

struct KeyPostFacts {
    Hash32 previous;  ///< id of the key post before; in the first one, the hash of the genesis
    Hash32 check;     ///< GroupKey::check of the new key
    NodeId signer;
    Height height;  ///< the newest block of the private ledger that the signer had executed
};
void fields(auto& codec, Like<KeyPostFacts> auto& it) {
    codec(it.previous, it.check, it.signer, it.height);
}

/// The parts of a key post, of which only the lengths are checked. The views point into the post.
struct KeyPost {
    KeyPostFacts facts;
    ByteView boxes;  ///< in a row: for the members by id, then for the readers by key
    ByteView head;   ///< all bytes before the sealed part, which is bound to them
    ByteView sealed;
    ByteView without_signature;
    crypto::NodeSignature signature;

    [[nodiscard]] size_t box_count() const { return boxes.size() / Box::size_bytes; }
    [[nodiscard]] Box box(size_t index) const;
};
/// Errors: errc::malformed.
Result<KeyPost> read_key_post(ByteView post);

struct KeyPostInside {
    std::optional<GroupKey> former;  ///< null in the first post
    std::vector<ReceiverKey> readers;
    Bytes genesis;  ///< JSON; empty in all posts but the first
};
/// Null: it is sealed by another key, or malformed.
std::optional<KeyPostInside> open_inside(const KeyPost& post, const GroupKey& key);

/// The size of a whole key post, with its signature.
size_t key_post_bytes(size_t members, const KeyPostInside& inside);
/// All but the signature. `receivers`: the members, then the readers that `inside` names.
Bytes write_key_post(const KeyPostFacts& facts, std::span<const ReceiverKey> receivers,
                     const KeyPostInside& inside, const GroupKey& key);

/// The boxes that a post with this key must have for these receivers, byte for byte.
Bytes boxes_in_a_row(const GroupKey& key, const Hash32& previous,
                     std::span<const ReceiverKey> receivers);
/// What the signer of a key post signs. `genesis`: of the private ledger.
Bytes key_message(const Hash32& genesis, ByteView without_signature);

}  // namespace holdfast::sealing
