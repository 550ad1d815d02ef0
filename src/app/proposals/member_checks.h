// What can go wrong with a change of members, although the ledger would accept it.
#pragma once

#include <map>

#include "app/client/member_changes.h"
#include "app/client/status_response.h"
#include "app/proposals/ledger_client.h"

namespace holdfast::app {

/// How many members the ledger can lose afterwards, old blocks at risk, and similar proposals.
std::vector<std::string> member_warnings(RpcClient& client, const MemberChanges& changes,
                                         const ledger::PendingChange& change);

/// The members that a quorum cannot count on, each with the cause, such as "is missing".
using Absences = std::map<NodeId, std::string>;
/// Those that the node with this status reports as missing or as not voting, and those that have
/// announced an absence, even if they still run. The status must have `facts`. Without `contact`,
/// only the announcements are known. Errors: rpc.*.
Result<Absences> fetch_absences(RpcClient& client, const StatusResponse& status);
std::set<NodeId> absent_ids(const Absences& absences);
std::string absences_text(const Absences& absences);

/// Counts the members of `fetch_absences` as away. Accepts any removal from a private
/// ledger. Errors: errc::too_few_left, rpc.*.
Status check_removal(RpcClient& client, const MemberChanges& changes,
                     const ledger::PendingChange& change);
/// A private ledger makes blocks without a quorum, but a removal that the old members never sign
/// voids all later proofs. `key` pays for a block that shows who signs. Accepts any removal from
/// another ledger. Errors: errc::too_few_sign, those of `execute`.
Status check_private_removal(const LedgerClient& client, const crypto::AccountKey& key,
                             uint64_t wait_ms, NodeId leaving);

}  // namespace holdfast::app
