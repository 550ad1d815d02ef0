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
    /// What this node observes of a member, and since when without a change.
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
    /// A report is signed only after the condition has lasted for health::Limits::reported_after,
    /// so that a restart causes no transaction.
    std::map<NodeId, ObservedState> seen_;
    /// The signatures of each report, this node's own included. A report names how many reports the
    /// ledger had about that member before. So it is dropped here once the ledger has one more, and
    /// its signatures can never count again.
    std::map<chain::FaultReport, Signatures> votes_;
    /// When this node sends each report that a quorum has signed. The first time is its turn among
    /// the members, and each attempt sets the next one. An entry goes with its votes.
    std::map<chain::FaultReport, Instant> bring_at_;
    Instant look_at_;
};

}  // namespace holdfast::node
