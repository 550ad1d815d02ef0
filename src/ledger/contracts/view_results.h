// Decodes answers and logs of the native contracts, for commands that print them. Null if the
// format is not the contracts'.
#pragma once

#include <span>

#include "chain/receipt.h"
#include "ledger/contracts/members/validators_store.h"

namespace holdfast::ledger {

std::optional<chain::MemberSet> read_members(ByteView response);

/// A change of members that needs more approvals.
struct OpenProposal {
    Hash32 hash;
    Action action = Action::add;
    chain::Member member;  ///< only the id, for a removal
    std::vector<Address> approvals;
    Height expires;  ///< the last block in which the newest approval counts
};
std::optional<std::vector<OpenProposal>> read_proposals(ByteView response);

struct Decided {
    Height boundary;  ///< the block after which they are in force
    std::vector<PendingChange> changes;
};
std::optional<Decided> read_pending(ByteView response);

struct Candidate {
    chain::Member member;
    U256 stake;
    bool is_listed = false, is_jailed = false;
    uint64_t jailed_until = 0;  ///< the epoch from which on it can ask to return
    bool never_returns = false;
};
struct Candidates {
    uint64_t epoch = 0;
    std::vector<Candidate> all;  ///< the most stake first
};
std::optional<Candidates> read_candidates(ByteView response);
std::optional<Candidate> read_candidate(ByteView response);

/// The stake of an account in a candidate.
std::optional<U256> read_holding(ByteView response);

struct OpenWithdrawal {
    U256 worth;
    uint64_t payable_from = 0;  ///< the first epoch in which it can be paid out
};
std::optional<std::vector<OpenWithdrawal>> read_withdrawals(ByteView response);

/// The result of an approval, from its transaction's logs.
struct Approved {
    Hash32 proposal;
    uint64_t approvals = 0, needed = 0;
    bool is_in_force = false;        ///< this block changed the members
    std::optional<Height> boundary;  ///< decided, in force after this block
    bool is_expected = false;        ///< decided, in force once its node has arrived
};
std::optional<Approved> read_approval(std::span<const chain::Log> logs);

}  // namespace holdfast::ledger
