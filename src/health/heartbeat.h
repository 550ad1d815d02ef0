// The message in which nodes report which peers they do not hear.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "base/time.h"

namespace holdfast::health {

inline constexpr size_t unreachable_max = 1024;

/// A sign of life, with the peers that the sender itself does not hear.
struct Heartbeat {
    uint64_t incarnation = 0;  ///< of the sender's present run
    uint64_t yours = 0;        ///< the receiver's highest that the sender knows
    bool wants_reply = false;  ///< for the receiver's own heartbeat
    WallMillis clock_ms = 0;   ///< the sender's clock; the host fills it in
    std::vector<NodeId> unreachable;
    bool operator==(const Heartbeat&) const = default;
};
void fields(auto& codec, Like<Heartbeat> auto& it) {
    codec(it.incarnation, it.yours, it.wants_reply, it.clock_ms);
    codec.list(it.unreachable, unreachable_max);
}

}  // namespace holdfast::health
