// Common to the fault atlases of engines that need majorities of seats.
#pragma once

#include <set>

#include "consensus/seats.h"
#include "sim/run/fault_atlas.h"

namespace holdfast::sim {

class MajorityFaultAtlas : public FaultAtlas {
  public:
    MajorityFaultAtlas(const Plan& plan, const Machines& machines)
        : plan_(plan), machines_(machines) {}

    [[nodiscard]] std::string forbids_damage(NodeId node) override;
    [[nodiscard]] std::string forbids_change(FaultKind kind, NodeId node) override;
    void damaged(NodeId node) override;

  protected:
    using Seats = std::vector<consensus::Seat>;
    /// One set of voters is in force, and known to all of them that are up.
    [[nodiscard]] virtual bool settled() const = 0;
    /// That set, once it is settled.
    [[nodiscard]] virtual Seats voters() const = 0;
    /// Whether a node votes again after damage.
    [[nodiscard]] virtual bool votes(const Machine& machine) const = 0;

    /// Whether this seat's journal is still there and undamaged.
    [[nodiscard]] bool intact(const consensus::Seat& seat) const;
    /// Whether these nodes have a majority of intact journals.
    [[nodiscard]] bool enough(const Seats& seats, const std::set<NodeId>& nodes) const;
    /// Why these nodes cannot certify their next block; empty if they can.
    [[nodiscard]] std::string lost_certificate(const std::set<NodeId>& nodes) const;
    void forget_healed();
    [[nodiscard]] const Machines& machines() const { return machines_; }

  private:
    const Plan& plan_;
    const Machines& machines_;
    std::map<NodeId, uint64_t> damaged_;  ///< node -> its boots when that happened
};

}  // namespace holdfast::sim
