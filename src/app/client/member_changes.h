// Changes of the members that are proposed, or decided but not in force yet, as a node returns
// them.
#pragma once

#include "app/client/contract_client.h"
#include "chain/members/tolerance.h"
#include "ledger/contracts/members/member_notes.h"
#include "ledger/contracts/view_results.h"

namespace holdfast::app {

struct MemberChanges {
    chain::MemberSet members;
    std::vector<ledger::OpenProposal> open;
    ledger::Decided decided;              ///< empty if decisions take effect at once
    std::vector<chain::Member> expected;  ///< decided; they count once their nodes have caught up
    chain::Zones zones;                   ///< of the members whose operators have set one

    /// How many operators must approve. An account with several members counts once.
    [[nodiscard]] size_t needed() const;
    /// Also true for one that is decided or expected.
    [[nodiscard]] bool has_member(NodeId id) const;
};
CallResult<chain::MemberSet> fetch_members(RpcClient& client);
/// None before rules 8.
Result<std::vector<chain::Member>> fetch_observers(RpcClient& client);
Result<MemberChanges> fetch_changes(RpcClient& client);
/// The members whose removal is decided and waits for the end of the epoch, each with its last
/// block.
Result<std::map<NodeId, Height>> fetch_pending_removals(RpcClient& client);
/// "member 4 leaves after block 256, the last of this epoch".
std::string removal_text(NodeId member, Height last_block);
/// Empty if the ledger has none.
Result<std::vector<ledger::MemberNote>> fetch_notes(RpcClient& client);
Result<chain::Zones> fetch_zones(RpcClient& client);

/// One change a line; empty if there are none.
std::string changes_text(const MemberChanges& changes);
boost::json::object changes_json(const MemberChanges& changes);

/// Finds an open proposal by the first digits of its hash, or by the member's id if that matches
/// only one. Errors: errc::no_such_proposal.
Result<ledger::OpenProposal> find_proposal(const MemberChanges& changes, std::string_view name);

/// Warnings for the operator before `proposed` is sent.
std::vector<std::string> warnings_about(const MemberChanges& changes,
                                        const ledger::PendingChange& proposed);
/// True if the change is in force or decided, so that no transaction is needed.
bool is_done(const MemberChanges& changes, const ledger::PendingChange& proposed);

namespace errc {
inline constexpr Errc no_such_proposal{"member.no_such_proposal"};
inline constexpr Errc too_few_left{"member.too_few_left"};
inline constexpr Errc too_few_sign{"member.too_few_sign"};
}  // namespace errc

/// Checks that the ledger keeps working after the change while the members in `away` are absent.
/// Errors: errc::too_few_left.
Status check_remaining_quorum(const MemberChanges& changes, const ledger::PendingChange& proposed,
                              const std::set<NodeId>& away, chain::EngineKind engine);

/// How many members the ledger can lose `now` and `then`; empty if the members are the same.
/// Mentions zones if any member has one.
std::string losses_text(const chain::MemberSet& now, const chain::MemberSet& then,
                        chain::EngineKind engine, const chain::Zones& zones = {});
/// How many members the ledger can lose now, and after the change; empty if that changes none.
std::string losses_text(const MemberChanges& changes, const ledger::PendingChange& proposed,
                        chain::EngineKind engine);

}  // namespace holdfast::app
