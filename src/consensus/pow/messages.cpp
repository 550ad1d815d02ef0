// The encoding of messages. One encoding for each value; every count and length has a limit.
#include "consensus/pow/messages.h"

namespace holdfast::pow {
namespace {

constexpr uint8_t version = 1;

/// An empty request is invalid.
void hashes(auto& codec, auto& all, size_t count_max) {
    codec.list(all, count_max);
    codec.expect([&] { return !all.empty(); });
}

size_t size_hint(const Message& message) {
    if (const auto* headers = std::get_if<Headers>(&message))
        return 16 + headers->headers.size() * header_bytes;
    if (const auto* body = std::get_if<Body>(&message)) return 64 + body->payload->size();
    return 256;
}

}  // namespace

void fields(auto& codec, Like<Announce> auto& it) {
    codec(it.tip);
}
void fields(auto& codec, Like<HeadersRequest> auto& it) {
    hashes(codec, it.locator, locator_max);
}
void fields(auto& codec, Like<Headers> auto& it) {
    codec.list(it.headers, headers_per_message_max);
    codec(it.more);
    codec.expect([&] {
        for (size_t i = 1; i < it.headers.size(); ++i)
            if (it.headers[i].parent != hash_of(it.headers[i - 1])) return false;
        // Asking again from the same place would never end.
        return !it.more || !it.headers.empty();
    });
}
void fields(auto& codec, Like<Gap> auto& it) {
    consensus::counters(codec, it.first, it.tip);
    codec.expect([&] { return it.first != Height{} && it.tip.next() >= it.first; });
}
void fields(auto& codec, Like<BodiesRequest> auto& it) {
    hashes(codec, it.blocks, bodies_per_request_max);
}
void fields(auto& codec, Like<Body> auto& it) {
    codec(it.block);
    codec.bytes(it.payload, payload_bytes_limit);
}
void fields(auto& codec, Like<BodyNotFound> auto& it) {
    codec(it.block);
}

Buffer encode(const Message& message) {
    ByteWriter out(size_hint(message));
    out.u8(version);
    out.tag(message);
    out(message);
    return make_buffer(out.take());
}

Result<Message> decode(ByteView bytes) {
    ByteReader in(bytes);
    if (in.u8() != version) in.fail_with(codec_errc::bad_value);
    Message message;
    in.tag(message);
    in(message);
    TRY(in.finish());
    return message;
}

}  // namespace holdfast::pow
