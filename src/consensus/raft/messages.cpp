// The encoding of messages. One encoding for each value; every count and length has a limit.
#include "consensus/raft/messages.h"

#include <algorithm>
#include <functional>

namespace holdfast::raft {
namespace {

constexpr uint8_t version = 1;

size_t size_hint(const Body& body) {
    constexpr size_t fixed_bytes = 96;
    const auto* append = std::get_if<Append>(&body);
    if (append == nullptr) return fixed_bytes;
    size_t size = fixed_bytes;
    for (const Entry& entry : append->entries) size += entry_overhead_bytes + entry.data->size();
    return size;
}

}  // namespace

void fields(auto& codec, Like<VoteRequest> auto& it) {
    codec.one_of(it.ballot, Ballot::poll, Ballot::vote);
    codec(it.transfer, it.seat_incarnation, it.last);
}
void fields(auto& codec, Like<VoteReply> auto& it) {
    codec.one_of(it.ballot, Ballot::poll, Ballot::vote);
    codec(it.granted);
}
void fields(auto& codec, Like<Append> auto& it) {
    codec(it.previous);
    counters(codec, it.commit);
    codec(it.round, it.wants_reply);
    codec.list(it.entries, append_entries_max);
    // In an honest log, terms never fall, and positions count payloads. Anything else could break
    // our own log's invariants, so refuse it here.
    codec.expect([&] {
        const auto follows = [](const Entry& before, const Entry& entry) {
            return entry.term >= before.term &&
                   entry.position - before.position == (entry.kind == EntryKind::payload ? 1 : 0);
        };
        return (it.entries.empty() || it.entries.front().term >= it.previous.term) &&
               std::ranges::adjacent_find(it.entries, std::not_fn(follows)) == it.entries.end();
    });
}
void fields(auto& codec, Like<AppendReply> auto& it) {
    codec(it.accepted);
    counters(codec, it.index);
    codec(it.hint, it.round);
}
void fields(auto& codec, Like<AheadNotice> auto& it) {
    counters(codec, it.upto);
}
void fields(auto& codec, Like<Header> auto& it) {
    counters(codec, it.term);
    codec(it.identity);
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
    // No entry is newer than its leader.
    if (const auto* append = std::get_if<Append>(&message.body); append && !append->entries.empty())
        in.expect([&] { return append->entries.back().term <= message.header.term; });
    TRY(in.finish());
    return message;
}

}  // namespace holdfast::raft
