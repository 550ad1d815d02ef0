// Port: where a node runs slow work. The node is a state machine on one thread. It gives slow work
// to a lane, and gets the result in a call on its own thread.
#pragma once

#include <cstdint>
#include <functional>

#include "base/workers.h"

namespace holdfast::env {

enum class Lane : uint8_t {
    journal,  ///< appends and syncs, one at a time, in order
    execute,  ///< payload execution and store writes, one at a time, in order
    verify,   ///< signature checks, on any worker
    bulk,     ///< block and snapshot serving, flushing, one at a time, in order
    sign,     ///< signatures by a device, which can take seconds: one at a time, in order
    run,      ///< runs blocks ahead, while `execute` seals their parents: one at a time, in order
};
inline constexpr size_t lane_count = 6;

class Lanes {
  public:
    virtual ~Lanes() = default;
    /// Runs `work` on the lane, then `done` on the node's thread. `work` may use only what it owns
    /// or what is thread-safe. In the simulator, both run on one thread, after a random delay.
    virtual void run(Lane lane, std::function<void()> work, std::function<void()> done) = 0;
    /// For the work of a lane that can be split.
    virtual Workers& workers() { return no_workers(); }
};

}  // namespace holdfast::env
