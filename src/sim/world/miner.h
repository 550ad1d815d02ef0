// Mining in the simulator: the time until a seal is found, and a miner that withholds blocks.
#pragma once

#include <map>
#include <utility>

#include "base/bytes.h"
#include "base/number.h"
#include "env/miner.h"
#include "sim/world/machine.h"

namespace holdfast::sim {

/// The port for mining. The time until a seal is found is exponential. It depends on the machine's
/// share of all power, and on the engine's target.
class Miner final : public env::Miner {
  public:
    Miner(Machine& machine, const RunContext& context) : machine_(machine), context_(context) {}

    void seek(Bytes header, const std::array<uint8_t, 32>& target,
              std::function<void(uint64_t nonce)> found) override;
    void stop() override { ++search_; }
    [[nodiscard]] uint64_t hashes() const override { return hashes_; }

  private:
    [[nodiscard]] uint64_t mean_us(const std::array<uint8_t, 32>& target) const;

    Machine& machine_;
    const RunContext& context_;
    uint64_t search_ = 0;  ///< the current one, if any
    uint64_t hashes_ = 0;
};

/// Selfish mining: withholds the blocks of a node that is otherwise honest, as long as that pays
/// [Eyal & Sirer 2014, Algorithm 1]. Far ahead, it publishes nothing, and everything once the
/// others are one block behind: it earns the same.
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
