// All that a ledger knows about a proposal. It is in the state, so it survives pruning.
#pragma once

#include "chain/proposals/proposal.h"

namespace holdfast::ledger {

/// Only the first two can lead to a decision. Those from `expired` on follow from other events, and
/// have no block of their own. After the deadline, they all read as `expired`.
enum class ProposalState : uint8_t {
    open,
    suspended,  ///< while its proposer is no operator
    passed,
    failed,     ///< approved, but the change was no longer possible
    rejected,   ///< by so many that it could not pass
    withdrawn,  ///< by its proposer
    expired,
    superseded,  ///< another proposal with the same change has passed
    voided,      ///< by a recovery, or a restart from a backup
};
/// The name of the enumerator.
std::string_view to_string(ProposalState state);

struct BlockTime {
    Height height;
    uint64_t time_s = 0;
    bool operator==(const BlockTime&) const = default;
};

struct RecordedResponse {
    Address account;
    chain::Position position;
    BlockTime at;
    bool operator==(const RecordedResponse&) const = default;
};

struct ProposalRecord {
    uint64_t number = 0;  ///< from 1, in the order of their opening
    Hash32 id;
    chain::Proposal proposal;
    BlockTime opened;
    ProposalState state = ProposalState::open;
    std::optional<BlockTime> closed;
    std::string reason;          ///< why it failed: a refusal of the contracts
    chain::ProposalTally tally;  ///< at `closed`; without that, by the present operators
    std::vector<RecordedResponse> responses;  ///< one for each account, also of former operators
    std::vector<Address> waiting;  ///< while open: operators that neither approve nor reject
    bool operator==(const ProposalRecord&) const = default;
};
inline constexpr size_t listed_responses_max = 2 * chain::members_max, reason_bytes_max = 256;

void fields(auto& codec, Like<BlockTime> auto& it) {
    codec(it.height, it.time_s);
}
void fields(auto& codec, Like<RecordedResponse> auto& it) {
    codec(it.account, it.position, it.at);
}
void fields(auto& codec, Like<ProposalRecord> auto& it) {
    codec(it.number, it.id, it.proposal, it.opened);
    codec.one_of(it.state, ProposalState::open, ProposalState::voided);
    codec(it.closed);
    codec.bytes(it.reason, reason_bytes_max);
    codec(it.tally);
    codec.list(it.responses, listed_responses_max);
    codec.list(it.waiting, chain::members_max);
}

}  // namespace holdfast::ledger
