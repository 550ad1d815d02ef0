// The encoding of messages. One encoding for each value; every count and length has a limit.
#include "consensus/paxos/messages.h"

#include <algorithm>

namespace holdfast::paxos {
namespace {

constexpr uint8_t version = 1;

size_t size_hint(const Body& body) {
    size_t size = 128;
    if (const auto* accept = std::get_if<Accept>(&body))
        for (const Value& value : accept->values) size += value_overhead_bytes + value.data->size();
    if (const auto* promise = std::get_if<Promise>(&body))
        for (const Acceptance& acceptance : promise->accepted)
            size += value_overhead_bytes + acceptance.value.data->size();
    if (const auto* decided = std::get_if<Decided>(&body))
        for (const Acceptance& acceptance : decided->decided)
            size += value_overhead_bytes + acceptance.value.data->size();
    return size;
}

}  // namespace

void fields(auto& codec, Like<Poll> auto& it) {
    counters(codec, it.chosen);
}
void fields(auto& codec, Like<PollReply> auto& it) {
    codec(it.granted);
    counters(codec, it.start, it.start_position);
}
void fields(auto& codec, Like<Prepare> auto& it) {
    counters(codec, it.first);
    codec(it.insists);
    codec.expect([&] { return it.first != Slot{}; });
}
void fields(auto& codec, Like<Promise> auto& it) {
    codec(it.granted);
    counters(codec, it.first, it.start, it.start_position, it.chosen);
    codec(it.more);
    codec.list(it.accepted, message_values_max);
    codec.expect([&] {
        // Asking again from the same place would never end.
        if (it.accepted.empty()) return !it.more;
        return it.accepted.front().slot >= it.first && is_ascending(it.accepted, &Acceptance::slot);
    });
}
void fields(auto& codec, Like<Accept> auto& it) {
    counters(codec, it.first, it.chosen);
    codec(it.round, it.wants_reply);
    codec.list(it.values, message_values_max);
    codec.expect([&] { return it.first != Slot{}; });
}
void fields(auto& codec, Like<Accepted> auto& it) {
    codec(it.granted);
    counters(codec, it.first);
    codec(it.count);
    counters(codec, it.durable, it.reached, it.sent);
    codec(it.round);
    codec.expect([&] { return it.count <= message_values_max; });
}
void fields(auto& codec, Like<Decided> auto& it) {
    codec.list(it.decided, message_values_max);
    codec.expect([&] {
        return std::ranges::adjacent_find(it.decided, [](const Acceptance& a, const Acceptance& b) {
                   return b.slot != a.slot.next();
               }) == it.decided.end();
    });
}
void fields(auto& codec, Like<Header> auto& it) {
    codec(it.ballot, it.identity);
}

Buffer encode(const Header& header, const Body& body) {
    ByteWriter out(size_hint(body));
    out.u8(version);
    out.tag(body);
    out(header, body);
    return make_buffer(out.take());
}

Result<Message> decode(ByteView bytes) {
    ByteReader in(bytes);
    if (in.u8() != version) in.fail_with(codec_errc::bad_value);
    Message message;
    in.tag(message.body);
    in(message.header, message.body);
    TRY(in.finish());
    return message;
}

}  // namespace holdfast::paxos
