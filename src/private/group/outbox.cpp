// A post holds many messages, and what does not fit is no loss: newer messages matter more.
#include "private/group/outbox.h"

#include "base/codec.h"
#include "crypto/hash.h"
#include "private/sealing/payload_post.h"

namespace holdfast::group {
namespace {

/// A node that has started again lacks what was sent before.
constexpr Duration recent_duration = 600s;
constexpr size_t count_max = 4096;
constexpr size_t length_bytes = sizeof(uint32_t);
/// A quarter of a post: a burst of messages must not delay payloads.
constexpr size_t content_bytes_max = sealing::content_bytes_max / 4;

}  // namespace

void Outbox::add(Instant now, Buffer message) {
    if (message->size() + 2 * length_bytes > content_bytes_max) return;
    for (; !recent_by_age_.empty() && now >= recent_by_age_.front().first + recent_duration;
         recent_by_age_.pop_front())
        recent_.erase(recent_by_age_.front().second);
    const Hash32 hash = crypto::sha256(*message);
    if (!recent_.insert(hash).second) return;
    recent_by_age_.emplace_back(now, hash);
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
