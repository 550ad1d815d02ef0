// Both contracts are short enough to be written by hand.
#include "app/private/inbox.h"

#include "crypto/hash.h"
#include "private/sealing/post_event.h"

namespace holdfast::app {
namespace {

constexpr uint8_t op_stop = 0x00, op_shr = 0x1c, op_calldataload = 0x35, op_codecopy = 0x39,
                  op_mload = 0x51, op_push0 = 0x5f, op_push1 = 0x60, op_push32 = 0x7f,
                  op_log2 = 0xa2, op_return = 0xf3;
constexpr uint8_t shift_to_two_bytes = 240;

/// Emits the log. The word with the kind at its start is on the stack.
void append_log(Bytes& code) {
    append(code, Bytes{op_push1, shift_to_two_bytes, op_shr, op_push32});
    append(code, post_topic().view());
    append(code, Bytes{op_push0, op_push0, op_log2});
}

/// Up to the card. It reads the first two bytes behind itself.
Bytes card_code() {
    constexpr uint8_t kind_bytes = 2;
    Bytes code{op_push1, kind_bytes, op_push1, 0, op_push0, op_codecopy, op_push0, op_mload};
    constexpr size_t own_size = 3;
    append_log(code);
    code.push_back(op_stop);
    code[own_size] = static_cast<uint8_t>(code.size());
    return code;
}

}  // namespace

const Hash32& post_topic() {
    static const Hash32 topic = crypto::keccak256(view_of(sealing::post_event));
    return topic;
}

Hash32 topic_of(sealing::PostKind kind) {
    Hash32 topic;
    topic.bytes[Hash32::size_bytes - 2] = sealing::post_version;
    topic.bytes[Hash32::size_bytes - 1] = static_cast<uint8_t>(kind);
    return topic;
}

Bytes inbox_code() {
    Bytes code{op_push0, op_calldataload};
    append_log(code);
    code.push_back(op_stop);
    return code;
}

Bytes inbox_creation() {
    const Bytes code = inbox_code();
    constexpr uint8_t creation_bytes = 11;
    const auto size = static_cast<uint8_t>(code.size());
    Bytes creation{op_push1, size, op_push1, creation_bytes, op_push0, op_codecopy,
                   op_push1, size, op_push0, op_return,      op_stop};
    append(creation, code);
    return creation;
}

Bytes card_creation(ByteView card) {
    Bytes creation = card_code();
    append(creation, card);
    return creation;
}

ByteView card_in(ByteView creation) {
    static const Bytes code = card_code();
    if (creation.size() <= code.size() || !equal(creation.first(code.size()), code)) return {};
    return creation.subspan(code.size());
}

}  // namespace holdfast::app
