// Selfish mining: withholds the blocks of a node that is otherwise honest, as long as that pays
// [Eyal & Sirer 2014, Algorithm 1]. Far ahead, it publishes nothing, and everything once the others
// are one block behind: it earns the same.
#pragma once

#include <map>
#include <utility>

#include "base/bytes.h"
#include "base/number.h"

namespace holdfast::sim {

class SelfishMiner {
  public:
    explicit SelfishMiner(NodeId self) : self_(self) {}

    /// Whether to send this now. Messages that reveal a hidden block are held back.
    [[nodiscard]] bool may_send(NodeId to, const Buffer& message);
    /// Reads what others have found. True if it is time to publish what is held back.
    [[nodiscard]] bool on_incoming(ByteView message);
    /// The newest one for each peer.
    std::map<NodeId, Buffer> take_held() { return std::exchange(held_, {}); }

  private:
    void stands_on(Height height, bool is_own);

    NodeId self_;
    Height tip_;   ///< of its own chain
    Height open_;  ///< of the highest block that others know
    bool hides_ = false;
    bool races_ = false;  ///< its block and another of the same height are both known
    std::map<NodeId, Buffer> held_;
};

}  // namespace holdfast::sim
