// What the state records about the faults of members, read outside execution.
#pragma once

#include "chain/members/statement.h"
#include "ledger/contracts/faults/fault_reports.h"
#include "ledger/contracts/members/member_notes.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

// What is recorded about a member, read outside execution: faults that a quorum reports
// (ledger/contracts/faults/fault_reports.h), and notes of its operator
// (ledger/contracts/members/member_notes.h).

/// At the reader's head.
MemberFaults faults_of(const LedgerView& reader, NodeId member);
MemberNote note_of(const LedgerView& reader, NodeId member);

/// Which lies the ledger has already punished. Reads the state, and does not change it.
/// An accusation of the same lie has been executed, so another one would only cost gas.
bool was_proven(const LedgerView& reader, const chain::Evidence& evidence);

}  // namespace holdfast::ledger
