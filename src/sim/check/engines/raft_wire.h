// Reads the engine's short messages in the virtual network.
#pragma once

#include <optional>

#include "consensus/raft/messages.h"
#include "node/shared/messages.h"

namespace holdfast::sim {

class RaftWire {
  public:
    /// Null if the message is not an engine's, or a long one: an append with entries, whose term
    /// was in short ones before.
    [[nodiscard]] std::optional<raft::Message> read(ByteView message) const {
        if (message.empty() || message.front() != tag_ || message.size() > short_message_bytes)
            return std::nullopt;
        auto decoded = raft::decode(message.subspan(1));
        return decoded ? std::optional(std::move(*decoded)) : std::nullopt;
    }

  private:
    static constexpr size_t short_message_bytes = 96;
    uint8_t tag_ = node::encode_message(node::EngineMessage{})->front();
};

}  // namespace holdfast::sim
