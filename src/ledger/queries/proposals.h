// Proposals outside execution: their state, and a trial of what they would change.
#pragma once

#include "chain/proposals/change.h"
#include "ledger/contracts/proposals/proposal_record.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

// Proposals and decisions at the reader's head, and by the time of that block. Under all rules.

/// The oldest first.
std::vector<ProposalRecord> open_proposals(const LedgerView& reader, const chain::Genesis& genesis);
std::optional<ProposalRecord> find_proposal(const LedgerView& reader, const chain::Genesis& genesis,
                                            const Hash32& id);

inline constexpr size_t history_page_max = 100;
/// Up to `count` proposals in any state, with numbers below `before`, the newest first. There are
/// more unless the last has the number 1.
std::vector<ProposalRecord> proposal_history(const LedgerView& reader,
                                             const chain::Genesis& genesis,
                                             uint64_t before = UINT64_MAX,
                                             size_t count = history_page_max);

/// An open vote on a member that began before rules 8. Under rules 8, the next approval of its
/// change turns it into a proposal.
struct OlderVote {
    Hash32 hash;  ///< of the call
    chain::ProposedChange change;
    std::vector<Address> approvals, waiting;
    uint64_t needed = 0;
    Height expires;  ///< the last block in which the newest approval counts
};
std::vector<OlderVote> older_votes(const LedgerView& reader, const chain::Genesis& genesis);

/// A change that no proposal has made.
struct OtherDecision {
    Height from;            ///< the first block with it
    std::string_view kind;  ///< as chain::kind_name, or "recovery"
    std::string text;
};
/// The newest first, `history_page_max` at most: parameters, recoveries, and members without
/// stakes. The state does not show when rules were adopted, or administrators appointed.
std::vector<OtherDecision> other_decisions(const LedgerView& reader, const chain::Genesis& genesis);

/// Whether a block's logs show a change of proposals or older votes. These also change with the
/// members, at a recovery, and when they expire.
bool may_change_proposals(const std::vector<chain::Receipt>& receipts);

/// Executes a change on a scratch copy of the state, as if the next block decided it.
struct Trial {
    /// Why the change is not possible, in the words of the contracts. Empty if it is.
    std::string refusal;
    /// Both include the changes of members that are decided, but not in force yet.
    chain::LedgerEffects before, after;
    std::vector<std::string> warnings;
    /// The parameters that the change sets.
    struct Parameter {
        std::string name;
        U256 before, after;
    };
    std::vector<Parameter> parameters;
};
/// Under all rules. For parameters, it also tries the decision that would take them back.
Trial try_change(const LedgerView& reader, const chain::Genesis& genesis,
                 const chain::ProposedChange& change);

}  // namespace holdfast::ledger
