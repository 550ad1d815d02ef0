// A node's messages to the other members, apart from its payloads. They wait to form a batch,
// since each post costs the shared ledger a transaction.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "base/time.h"

namespace holdfast::group {

class Outbox {
  public:
    /// Queues a message. One that the node repeats is posted ever more rarely. The shared ledger
    /// loses no post, but repetitions cannot be dropped altogether: a node that restarts forgets
    /// what it has read, and its unsent replies. If too much waits, the oldest messages are
    /// dropped.
    void add(Instant now, Buffer message);
    [[nodiscard]] bool are_due(Instant now) const { return since_ && now >= *since_ + wait; }
    /// All that wait, as the content of a post.
    Bytes take();

    /// Errors: codec_errc.
    static Result<std::vector<Buffer>> read(ByteView content);
    /// The same messages, in contents of at most `bytes_max`. A message that fits none is left out.
    static std::vector<Bytes> split(ByteView content, size_t bytes_max);

  private:
    static constexpr Duration wait = 2s;

    struct Pause {
        Duration length{};
        Instant end;
    };
    /// False: the last pause of this message has not ended.
    bool begin_pause(Instant now, const Hash32& message);

    std::deque<Buffer> waiting_;
    size_t bytes_ = 0;              ///< of the waiting messages, with their lengths
    std::optional<Instant> since_;  ///< when the first of them was queued
    /// By the hash of each recent message: until when a repetition is dropped. The pause grows with
    /// each repetition, and is forgotten once the node stops repeating that message.
    std::map<Hash32, Pause> pauses_;
    Instant forget_at_;  ///< when to look for such pauses again
};

}  // namespace holdfast::group
