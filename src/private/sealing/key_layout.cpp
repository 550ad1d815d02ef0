// Reads and writes key posts. The secrets in them leave no copy in memory.
#include "private/sealing/key_layout.h"

#include "private/sealing/errors.h"
#include "private/sealing/primitives.h"

namespace holdfast::sealing {
namespace {

constexpr size_t start_bytes = 2 + 2 * Hash32::size_bytes + 2 * sizeof(uint64_t) + sizeof(uint16_t);
constexpr size_t signature_bytes = crypto::NodeSignature::size_bytes;

size_t inside_bytes(const KeyPostInside& inside) {
    return Hash32::size_bytes + sizeof(uint16_t) + inside.readers.size() * ReceiverKey::size_bytes +
           inside.genesis.size();
}

}  // namespace

Box KeyPost::box(size_t index) const {
    return Box::from(boxes.subspan(index * Box::size_bytes, Box::size_bytes)).value_or(Box{});
}

Result<KeyPost> read_key_post(ByteView post) {
    if (kind_of(post) != PostKind::key) return fail(errc::malformed, "not a key post of version 1");
    KeyPost result;
    ByteReader in(post.subspan(2));
    in(result.facts);
    result.boxes = in.raw(in.u16() * Box::size_bytes);
    if (in.failed() || in.left() < seal_bytes + signature_bytes)
        return fail(errc::malformed, "the key post is too short");
    result.head = post.first(post.size() - in.left());
    result.sealed = in.raw(in.left() - signature_bytes);
    result.without_signature = post.first(post.size() - signature_bytes);
    in(result.signature);
    return result;
}

std::optional<KeyPostInside> open_inside(const KeyPost& post, const GroupKey& key) {
    auto text = key.open(post.head, post.sealed);
    if (!text) return std::nullopt;
    const WipeGuard wiped(*text);
    ByteReader in(*text);
    KeyPostInside inside;
    Hash32 former = in.fixed<Hash32>();
    if (!former.is_zero()) inside.former.emplace(former);
    wipe(former.bytes);
    for (size_t left = in.u16(); left > 0 && !in.failed(); --left)
        inside.readers.push_back(in.fixed<ReceiverKey>());
    inside.genesis = to_bytes(in.rest());
    if (in.failed() || !is_ascending(inside.readers, &ReceiverKey::bytes)) return std::nullopt;
    return inside;
}

size_t key_post_bytes(size_t members, const KeyPostInside& inside) {
    return start_bytes + (members + inside.readers.size()) * Box::size_bytes + seal_bytes +
           inside_bytes(inside) + signature_bytes;
}

Bytes write_key_post(const KeyPostFacts& facts, std::span<const ReceiverKey> receivers,
                     const KeyPostInside& inside, const GroupKey& key) {
    ByteWriter head;
    head(post_version, static_cast<uint8_t>(PostKind::key), facts,
         static_cast<uint16_t>(receivers.size()));
    head.raw(boxes_in_a_row(key, facts.previous, receivers));
    Bytes post = head.take();

    // The buffer has its final size from the start. If it grew, it would leave a copy of the
    // secret.
    ByteWriter out(inside_bytes(inside));
    out.fixed(inside.former ? inside.former->secret() : Hash32{});
    out.u16(static_cast<uint16_t>(inside.readers.size()));
    for (const ReceiverKey& reader : inside.readers) out.fixed(reader);
    out.raw(inside.genesis);
    Bytes text = out.take();
    const WipeGuard wiped(text);
    append(post, key.seal(post, text));
    return post;
}

Bytes boxes_in_a_row(const GroupKey& key, const Hash32& previous,
                     std::span<const ReceiverKey> receivers) {
    Bytes boxes;
    for (const ReceiverKey& receiver : receivers) append(boxes, key.box(previous, receiver).view());
    return boxes;
}

Bytes key_message(const Hash32& genesis, ByteView without_signature) {
    return crypto::signing_bytes("private key", genesis, 0, without_signature);
}

}  // namespace holdfast::sealing
