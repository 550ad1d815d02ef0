// One post holds many messages. If too many wait, the oldest are dropped, since newer messages
// matter more.
#include "private/group/outbox.h"

#include <algorithm>

#include "base/codec.h"
#include "crypto/hash.h"
#include "private/sealing/payload_post.h"

namespace holdfast::group {
namespace {

/// The pause between two posts of one message. The first pause is shorter than the interval at
/// which a node repeats its attestations.
constexpr Duration repeat_pause_min = 4s, repeat_pause_max = 600s;
constexpr int repeat_pause_growth = 4;
/// A message is forgotten if it does not come again within this time after its pause.
constexpr Duration forget_after = 60s;
constexpr size_t count_max = 4096;
constexpr size_t length_bytes = sizeof(uint32_t);
/// A quarter of a post: a burst of messages must not delay payloads.
constexpr size_t content_bytes_max = sealing::content_bytes_max / 4;

}  // namespace

bool Outbox::begin_pause(Instant now, const Hash32& message) {
    if (now >= forget_at_) {
        std::erase_if(pauses_,
                      [now](const auto& one) { return now >= one.second.end + forget_after; });
        forget_at_ = now + forget_after;
    }
    Pause& pause = pauses_[message];
    if (now < pause.end) return false;
    pause.length =
        std::clamp(pause.length * repeat_pause_growth, repeat_pause_min, repeat_pause_max);
    pause.end = now + pause.length;
    return true;
}

void Outbox::add(Instant now, Buffer message) {
    if (message->size() + 2 * length_bytes > content_bytes_max) return;
    if (!begin_pause(now, crypto::sha256(*message))) return;
    if (!since_) since_ = now;
    bytes_ += length_bytes + message->size();
    waiting_.push_back(std::move(message));
    while (bytes_ + length_bytes > content_bytes_max || waiting_.size() > count_max) {
        bytes_ -= length_bytes + waiting_.front()->size();
        waiting_.pop_front();
    }
}

Bytes Outbox::take() {
    ByteWriter out(bytes_ + length_bytes);
    out.count(waiting_.size());
    for (const Buffer& message : waiting_) out.bytes(*message);
    waiting_.clear();
    bytes_ = 0;
    since_.reset();
    return out.take();
}

Result<std::vector<Buffer>> Outbox::read(ByteView content) {
    ByteReader in(content);
    std::vector<Buffer> messages;
    const size_t count = in.count(count_max);
    for (size_t i = 0; i < count && !in.failed(); ++i)
        messages.push_back(make_buffer(in.bytes_copy(content_bytes_max)));
    TRY(in.finish());
    return messages;
}

std::vector<Bytes> Outbox::split(ByteView content, size_t bytes_max) {
    std::vector<Bytes> parts;
    Outbox part;
    for (const Buffer& message : read(content).value_or(std::vector<Buffer>{})) {
        const size_t bytes = length_bytes + message->size();
        if (length_bytes + bytes > bytes_max) continue;
        if (length_bytes + part.bytes_ + bytes > bytes_max) parts.push_back(part.take());
        part.add(Instant{}, message);
    }
    if (!part.waiting_.empty()) parts.push_back(part.take());
    return parts;
}

}  // namespace holdfast::group
