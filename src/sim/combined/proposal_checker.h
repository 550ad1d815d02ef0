// Compares the proposals in a ledger's state with what its operators have signed. Rules:
//
//   answers    an answer counts only for the proposal, ledger and instance that it was signed for,
//              only before the deadline, and never in place of a newer one that the ledger keeps
//   decisions  a proposal passes only with enough approvals, and has its effect exactly then
#pragma once

#include "ledger/contracts/proposals/proposal_record.h"
#include "sim/combined/site.h"

namespace holdfast::sim {

class ProposalChecker {
  public:
    /// Both must outlive it.
    ProposalChecker(const LedgerSite& site, Script& script) : site_(site), script_(script) {}

    /// It must get all responses to appointments. Other kinds of proposals have other authors.
    void note_signed(const chain::Proposal& proposal, const Address& signer,
                     const chain::Position& position);
    /// These were open when an event struck the ledger.
    void note_event(const std::vector<ledger::ProposalRecord>& open);
    /// Checks so many proposals, the newest ones.
    void check(size_t newest);

  private:
    struct Seen {
        ledger::RecordedResponse response;
        std::optional<Hash32> block;  ///< null if the node has taken a snapshot since
    };
    struct Known {
        std::set<std::pair<Address, chain::Position>> signed_positions;
        std::map<Address, Seen> newest;
        bool has_met_event = false, is_counted = false;
    };
    void check_responses(const ledger::ProposalRecord& record, const chain::Recoveries& recoveries,
                         const ledger::LedgerView& reader);
    void check_order(const ledger::ProposalRecord& record, const ledger::RecordedResponse& response,
                     Known& known, const ledger::LedgerView& reader);
    void check_decision(const ledger::ProposalRecord& record, const ledger::LedgerView& reader);
    [[nodiscard]] bool is_approved_at(const ledger::ProposalRecord& record, Height height) const;
    void count(const ledger::ProposalRecord& record);
    void violate(std::string_view rule, const ledger::ProposalRecord& record,
                 std::string_view what);

    const LedgerSite& site_;
    Script& script_;
    std::map<Bytes, Known> known_;  ///< by encoding: a faulty id may leave out a field
};

}  // namespace holdfast::sim
