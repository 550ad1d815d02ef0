// What is recorded about a member, read outside execution: faults that a quorum reports
// (ledger/contracts/faults/fault_reports.h), and notes of its operator
// (ledger/contracts/members/member_notes.h).
#pragma once

#include "ledger/contracts/faults/fault_reports.h"
#include "ledger/contracts/members/member_notes.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

/// At the reader's head.
MemberFaults faults_of(const LedgerView& reader, NodeId member);
MemberNote note_of(const LedgerView& reader, NodeId member);

}  // namespace holdfast::ledger
