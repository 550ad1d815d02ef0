// What a simulated ledger needs from outside of its world. Private ledgers do (src/sim/private):
// the ledger that orders their payloads has a world of its own.
#pragma once

#include <memory>

#include "sim/run/fault_atlas.h"

namespace holdfast::sim {

class ExternalWorld {
  public:
    virtual ~ExternalWorld() = default;
    /// Adds to the genesis, before anything starts.
    virtual void complete(chain::Genesis& /*genesis*/) {}
    /// Null: that of the engine.
    virtual std::unique_ptr<FaultAtlas> make_atlas(const FaultAtlas::Machines& /*machines*/) {
        return nullptr;
    }
    /// If true, `take` gets what nodes send, and not the network.
    [[nodiscard]] virtual bool takes_messages() const { return false; }
    virtual void take(Machine& /*from*/, NodeId /*to*/, const Buffer& /*message*/) {}
    /// Faults last until this is true, and at least as long as planned.
    [[nodiscard]] virtual bool may_heal() const { return true; }
    /// How much longer than other ledgers this one may take for its progress.
    [[nodiscard]] virtual Duration progress_timeout() const { return {}; }
};

}  // namespace holdfast::sim
