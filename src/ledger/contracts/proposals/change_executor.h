// Checks and makes a change, with the code of the contract that it belongs to. It does not know who
// has approved the change.
#pragma once

#include "chain/proposals/change.h"
#include "ledger/contracts/governance/parameters.h"
#include "ledger/contracts/members/member_changer.h"
#include "ledger/contracts/members/observers.h"

namespace holdfast::ledger {

class ChangeExecutor {
  public:
    /// `members`: those in force. All arguments must outlive it.
    ChangeExecutor(Host& host, Meter& meter, const Rules& rules, const chain::MemberSet& members);

    /// Why the change is not possible in this block; null if it is.
    Reason refuse(const chain::ProposedChange& change);
    /// The change must be possible.
    void execute(const chain::ProposedChange& change);

  private:
    Reason check(const chain::AddMember& change);
    Reason check(const chain::RemoveMember& change);
    Reason check(const chain::AddObserver& change);
    Reason check(const chain::PromoteObserver& change);
    Reason check(const chain::SetParameters& change);
    Reason check(const chain::AdoptRules& change);
    Reason check(const chain::AppointAdministrator& change);
    Reason check(const chain::ReplaceOperator& change);
    void make(const chain::AddMember& change);
    void make(const chain::RemoveMember& change);
    void make(const chain::AddObserver& change);
    void make(const chain::PromoteObserver& change);
    void make(const chain::SetParameters& change);
    void make(const chain::AdoptRules& change);
    void make(const chain::AppointAdministrator& change);
    void make(const chain::ReplaceOperator& change);
    Decision decision_of(const chain::SetParameters& change);

    Host& host_;
    Meter& meter_;
    const Rules& rules_;
    const chain::MemberSet& members_;
    MemberChanger changer_;
    ObserverList observers_;
    Storage parameters_, proposals_;
};

/// Whether a refusal can end without another decision: by waiting, or by a payment.
bool is_temporary(std::string_view reason);

}  // namespace holdfast::ledger
