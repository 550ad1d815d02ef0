// The port for mining. The time until a seal is found is exponential. It depends on the machine's
// share of all power, and on the engine's target.
#pragma once

#include "env/miner.h"
#include "sim/world/machine.h"

namespace holdfast::sim {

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

}  // namespace holdfast::sim
