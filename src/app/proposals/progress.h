// How far a decision has come, by what its ledgers show. Responses that are only in files do not
// count here.
#pragma once

#include "app/proposals/ledger_client.h"
#include "ledger/contracts/proposals/proposal_record.h"

namespace holdfast::app {

/// holdfast_proposals: the open ones without a parameter, and otherwise a page of the history.
struct ProposalsPage {
    /// Also the response to holdfast_proposal. Its other fields only repeat the record.
    struct Entry {
        Bytes record;  ///< an encoded ledger::ProposalRecord
        void read(Fields& json) { json("record", record); }
    };
    /// A vote on a member from before rules 8. The history has none.
    struct OlderVote {
        Hash32 hash;
        void read(Fields& json) { json("hash", hash); }
    };
    Hash32 instance;
    std::optional<uint64_t> time_s;  ///< of the newest block, if the node has its header
    std::vector<Entry> proposals;
    std::vector<OlderVote> older_votes;
    std::optional<uint64_t> next;  ///< the parameter for the next page; null: this is the last
    void read(Fields& json);
};

struct VoteProgress {
    std::optional<ledger::ProposalState> state;  ///< null: a draft, which no ledger knows yet
    std::string reason;
    std::map<Address, chain::Position> positions;
    std::optional<chain::ProposalTally> tally;
    std::vector<Address> waiting;

    [[nodiscard]] bool is_closed() const {
        return state && state != ledger::ProposalState::open &&
               state != ledger::ProposalState::suspended;
    }
    /// Whether the ledger has this position of the account, or a later one.
    [[nodiscard]] bool has(const Address& account, const chain::Position& position) const {
        const auto known = positions.find(account);
        return known != positions.end() && known->second >= position;
    }
    /// With the reason, if there is one. It is safe to print.
    [[nodiscard]] std::string state_text() const;
};
/// A spread has passed once all of its ledgers have decided it.
Result<VoteProgress> fetch_progress(const LedgerClients& clients, const Subject& subject);
/// The operators, and former ones with a response: it would count again with their next seat.
std::set<Address> possible_signers(const LedgerClients& clients, const VoteProgress& progress);

struct ListedProposal {
    Subject subject;
    VoteProgress progress;
};
/// With votes on members from before rules 8.
Result<std::vector<ListedProposal>> fetch_open_proposals(const LedgerClient& client);
/// The open ones, and then the newest 10,000 others.
Result<std::vector<ListedProposal>> fetch_all_proposals(const LedgerClient& client);

/// Whether an argument is an id or its first digits, and not the name of a file.
bool is_proposal_id(std::string_view typed);
/// A proposer can search for two changes whose ids begin alike, and show only the harmless one. So
/// few digits are enough to look at a proposal, but not to approve it.
inline constexpr size_t id_digits_to_show = 8, id_digits_to_approve = 40;
/// Errors: errc::proposal_unknown, rpc.*.
Result<Subject> fetch_subject(const LedgerClient& client, std::string_view typed_id,
                              size_t digits_min);

}  // namespace holdfast::app
