// Reports to the ledger which members are silent for long, and which are back. Each member signs
// what it observes. When a quorum agrees, one of them sends the report as a transaction
// (chain/members/fault_report.h).
#pragma once

#include <map>

#include "chain/members/fault_report.h"
#include "node/members/payer.h"
#include "node/members/peer_monitor.h"

namespace holdfast::node {

class FaultReports {
  public:
    FaultReports(const Context& context, Payer& payer,
                 std::function<std::vector<MissingMember>()> missing)
        : context_(context), payer_(payer), missing_(std::move(missing)) {}

    void on_message(NodeId from, const FaultVote& vote);
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const { return look_at_; }

  private:
    struct ObservedState {
        chain::Reachability condition = chain::Reachability::back;
        Instant since;
    };
    using Signatures = std::map<NodeId, chain::MemberSignature>;
    void look_at(const chain::Member& member, bool is_missing, const ledger::LedgerView& reader);
    void bring_due(const chain::FaultReport& report);

    const Context& context_;
    Payer& payer_;
    std::function<std::vector<MissingMember>()> missing_;
    std::map<NodeId, ObservedState> seen_;
    std::map<chain::FaultReport, Signatures> votes_;
    std::map<chain::FaultReport, Instant> bring_at_;  ///< if a quorum agrees
    Instant look_at_;
};

}  // namespace holdfast::node
