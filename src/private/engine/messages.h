// What the engine and the shared ledger send to each other. The group client stands for the shared
// ledger. The messages never leave the node.
#pragma once

#include <variant>

#include "consensus/engine.h"

namespace holdfast::private_engine {

/// Stands for the shared ledger in Send and Received. No member can have this id.
inline constexpr NodeId shared_ledger{UINT64_MAX};

/// Most bytes of a payload: what fits one transaction on the shared ledger.
inline constexpr size_t payload_bytes_max = 130'799;

/// Asks the group client to report the payloads that follow this block.
struct Follow {
    Height height;
    Bytes checkpoint;  ///< of that block; empty: from the beginning
};
/// Asks for this payload to be ordered. It is repeated until that happens, with the same number.
struct Post {
    uint64_t number = 0;
    Buffer payload;
};
/// Asks for a reply once everything that the shared ledger has ordered by now was reported.
struct ReadBarrier {
    consensus::ReadId read;
};
using ToShared = std::variant<Follow, Post, ReadBarrier>;

/// From the shared ledger: the next payload in order.
struct Ordered {
    /// The checkpoint of the payload before. If it is not the engine's own, a message was lost, and
    /// the engine sends Follow again.
    Bytes after;
    Bytes checkpoint;
    NodeId proposer;
    Buffer payload;  ///< as it was posted, but for its time, which is that of the shared ledger
};
/// The reply to a ReadBarrier.
struct Reached {
    consensus::ReadId read;
    Bytes checkpoint;  ///< of the last payload that was reported
};
/// The state of the shared ledger. It is sent at each change, and repeated regularly.
struct Condition {
    enum class State : uint8_t {
        current,  ///< it answers, and everything that it has ordered was reported
        behind,   ///< it answers, and there is more to report
        silent,   ///< it does not answer, or not for this node
    };
    State state = State::silent;
    Bytes checkpoint;  ///< of the last payload that was reported
    std::string note;  ///< what is wrong, and what to do; empty: nothing
    /// Operators approve a restart after the newest block, and an empty one would void that.
    bool wants_no_empty = false;
    /// The name of the error that makes it silent. It is only for the log, and is not encoded.
    Errc error = {};
};
/// The answer to a Post that the shared ledger would not take however long this node waited.
struct TooLarge {
    uint64_t number = 0;
    uint64_t bytes_max = 0;  ///< of a payload that it takes
};
using FromShared = std::variant<Ordered, Reached, Condition, TooLarge>;

Buffer encode(const ToShared& message);
Buffer encode(const FromShared& message);
/// Errors: codec_errc.
Result<ToShared> decode_to_shared(ByteView bytes);
Result<FromShared> decode_from_shared(ByteView bytes);

}  // namespace holdfast::private_engine
