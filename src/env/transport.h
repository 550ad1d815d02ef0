// Port: messages between authenticated nodes. Best effort: may lose, delay, repeat or reorder.
#pragma once

#include "base/bytes.h"
#include "base/number.h"

namespace holdfast::env {

/// A lower value goes first when a link is busy.
enum class Priority : uint8_t {
    consensus,  ///< engine messages and attestations
    gossip,     ///< transactions
    bulk,       ///< blocks and snapshots
};
inline constexpr size_t priority_count = 3;

class Transport {
  public:
    virtual ~Transport() = default;
    virtual void send(NodeId to, Priority priority, Buffer message) = 0;
    /// A count that changes while a large bulk message from this peer is arriving. It stays the
    /// same if the transport receives messages only as a whole.
    [[nodiscard]] virtual uint64_t bulk_bytes_from(NodeId /*peer*/) const { return 0; }
};

}  // namespace holdfast::env
