// Recognises an earlier transaction of a decision. Its bytes can differ from those of a new
// attempt: other operators may have approved, and counters and deadlines have moved on.
#pragma once

#include "app/client/action.h"
#include "ledger/contracts/proposals/proposals.h"

namespace holdfast::app {

/// For Step::is_same.
using SameCall = decltype(Step::is_same);

/// For a function whose last argument is the approvals. `unapproved` is its call without any. The
/// arguments at the positions `ignored`, from 0 on, may differ too.
SameCall same_but_approvals(Bytes unapproved, std::vector<size_t> ignored = {});

/// For `submit` of the proposals contract.
SameCall same_submission(std::function<bool(const ledger::Submission&)> is_meant);

}  // namespace holdfast::app
