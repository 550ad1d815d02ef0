// Both ends are in one process, so there is no version.
#include "private/engine/messages.h"

#include "base/codec.h"

namespace holdfast::private_engine {
namespace {

constexpr size_t checkpoint_bytes_max = 256;
constexpr size_t note_bytes_max = 4096;

template <class Message>
Buffer encode_any(const Message& message, size_t size_hint) {
    ByteWriter out(size_hint);
    out.tag(message);
    out(message);
    return make_buffer(out.take());
}

template <class Message>
Result<Message> decode_any(ByteView bytes) {
    ByteReader in(bytes);
    Message message;
    in.tag(message);
    in(message);
    TRY(in.finish());
    return message;
}

}  // namespace

void fields(auto& codec, Like<Follow> auto& it) {
    codec(it.height);
    codec.bytes(it.checkpoint, checkpoint_bytes_max);
}
void fields(auto& codec, Like<Post> auto& it) {
    codec(it.number);
    codec.bytes(it.payload, payload_bytes_max);
}
void fields(auto& codec, Like<ReadBarrier> auto& it) {
    codec(it.read);
}
void fields(auto& codec, Like<Ordered> auto& it) {
    codec.bytes(it.after, checkpoint_bytes_max);
    codec.bytes(it.checkpoint, checkpoint_bytes_max);
    codec(it.proposer);
    codec.bytes(it.payload, payload_bytes_max);
}
void fields(auto& codec, Like<Reached> auto& it) {
    codec(it.read);
    codec.bytes(it.checkpoint, checkpoint_bytes_max);
}
void fields(auto& codec, Like<Condition> auto& it) {
    codec.one_of(it.state, Condition::State::current, Condition::State::silent);
    codec.bytes(it.checkpoint, checkpoint_bytes_max);
    codec.bytes(it.note, note_bytes_max);
    codec(it.wants_no_empty);
}
void fields(auto& codec, Like<TooLarge> auto& it) {
    codec(it.number, it.bytes_max);
}

Buffer encode(const ToShared& message) {
    const auto* post = std::get_if<Post>(&message);
    constexpr size_t others = 320;
    return encode_any(message, others + (post == nullptr ? 0 : post->payload->size()));
}

Buffer encode(const FromShared& message) {
    const auto* ordered = std::get_if<Ordered>(&message);
    constexpr size_t others = 640;
    return encode_any(message, others + (ordered == nullptr ? 0 : ordered->payload->size()));
}

Result<ToShared> decode_to_shared(ByteView bytes) {
    return decode_any<ToShared>(bytes);
}

Result<FromShared> decode_from_shared(ByteView bytes) {
    return decode_any<FromShared>(bytes);
}

}  // namespace holdfast::private_engine
