// The first bytes of a post.
#include "private/sealing/post.h"

#include "private/sealing/primitives.h"

namespace holdfast::sealing {

std::optional<PostKind> kind_of(ByteView post) {
    if (post.size() < 2 || post.size() > post_bytes_max || post[0] != post_version ||
        post[1] > static_cast<uint8_t>(PostKind::card))
        return std::nullopt;
    return static_cast<PostKind>(post[1]);
}

Hash32 id_of(ByteView post) {
    return blake2b_256({post});
}

}  // namespace holdfast::sealing
