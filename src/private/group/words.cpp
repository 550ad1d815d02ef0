// A post holds many words, and what does not fit is no loss: newer words matter more.
#include "private/group/words.h"

#include "base/codec.h"
#include "crypto/hash.h"
#include "private/sealing/payload_post.h"

namespace holdfast::group {
namespace {

/// A node that has started again lacks what was said before.
constexpr Duration said_for = 600s;
constexpr size_t count_max = 4096;
constexpr size_t length_bytes = sizeof(uint32_t);
/// A quarter of a post: a burst of words must not delay payloads.
constexpr size_t content_bytes_max = sealing::content_bytes_max / 4;

}  // namespace

void Words::add(Instant now, Buffer word) {
    if (word->size() + 2 * length_bytes > content_bytes_max) return;
    for (; !said_at_.empty() && now >= said_at_.front().first + said_for; said_at_.pop_front())
        said_.erase(said_at_.front().second);
    const Hash32 hash = crypto::sha256(*word);
    if (!said_.insert(hash).second) return;
    said_at_.emplace_back(now, hash);
    if (!since_) since_ = now;
    bytes_ += length_bytes + word->size();
    waiting_.push_back(std::move(word));
    while (bytes_ + length_bytes > content_bytes_max || waiting_.size() > count_max) {
        bytes_ -= length_bytes + waiting_.front()->size();
        waiting_.pop_front();
    }
}

Bytes Words::take() {
    Writer out(bytes_ + length_bytes);
    out.count(waiting_.size());
    for (const Buffer& word : waiting_) out.bytes(*word);
    waiting_.clear();
    bytes_ = 0;
    since_.reset();
    return out.take();
}

Result<std::vector<Buffer>> Words::read(ByteView content) {
    Reader in(content);
    std::vector<Buffer> words;
    const size_t count = in.count(count_max);
    for (size_t i = 0; i < count && !in.failed(); ++i)
        words.push_back(make_buffer(in.bytes_copy(content_bytes_max)));
    TRY(in.finish());
    return words;
}

std::vector<Bytes> Words::split(ByteView content, size_t bytes_max) {
    std::vector<Bytes> parts;
    Words part;
    for (const Buffer& word : read(content).value_or(std::vector<Buffer>{})) {
        const size_t bytes = length_bytes + word->size();
        if (length_bytes + bytes > bytes_max) continue;
        if (length_bytes + part.bytes_ + bytes > bytes_max) parts.push_back(part.take());
        part.add(Instant{}, word);
    }
    if (!part.waiting_.empty()) parts.push_back(part.take());
    return parts;
}

}  // namespace holdfast::group
