// For commands that take all approvals on one command line, as keys or as printed signatures.
#pragma once

#include "app/proposals/delivery.h"

namespace holdfast::app {

struct TypedApprovals {
    std::vector<std::string> keys;  ///< one or more; the first pays
    std::vector<std::string> approvals;
    bool prints_approval = false;  ///< and sends nothing
    uint64_t wait_ms = 30'000;
};

/// What one transaction on each ledger decides.
struct VoteAtOnce {
    Address contract;
    SameCall is_same;  ///< from the command line alone, because a draft has the next number
    /// With the command's own checks. It runs once, and only if a ledger has not decided yet.
    std::function<Result<Subject>()> draft;
};

/// Calls `on_decided` for each ledger. Errors: `malformed` for an invalid approval,
/// errc::rpc_refused for too few, those of keys and of Action::send.
Status decide_at_once(Action& action, const LedgerClients& clients, const VoteAtOnce& vote,
                      const TypedApprovals& typed, const Errc& malformed,
                      const std::function<void(const LedgerClient&, const Executed&)>& on_decided);

}  // namespace holdfast::app
