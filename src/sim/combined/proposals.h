// Proposals in a combined run: operators who respond to them, and a check of the results.
#pragma once

#include "ledger/contracts/proposals/proposal_record.h"
#include "sim/combined/site.h"

namespace holdfast::sim {

// Compares the proposals in a ledger's state with what its operators have signed. Rules:
//
//   answers    an answer counts only for the proposal, ledger and instance that it was signed for,
//              only before the deadline, and never in place of a newer one that the ledger keeps
//   decisions  a proposal passes only with enough approvals, and has its effect exactly then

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

/// Sends a proposal with the approvals of all operators. It may be lost, or fail.
void propose_and_approve(LedgerSite& site, Script& script, chain::ProposedChange change);

/// Operators who answer one ledger's proposals slowly, and change their minds. A dishonest payer
/// keeps all their answers, and sends them where they must not count.
class Proposals {
  public:
    /// Both must outlive it.
    Proposals(LedgerSite& site, Script& script);
    Proposals(const Proposals&) = delete;
    Proposals& operator=(const Proposals&) = delete;

    /// The answers of that ledger are replayed on this one. It has the same operators.
    void replay_from(const Proposals& other) { others_.push_back(&other); }
    [[nodiscard]] ProposalChecker& checker() { return checker_; }
    /// Demands that one more proposal passes, and then ends all activity. It lets the script wait.
    void finish();

  private:
    enum class Goal : uint8_t { pass, reject, withdraw, expire };
    struct Draft {
        chain::Proposal proposal;
        NodeId proposer;
        Goal goal = Goal::pass;
        std::vector<chain::Response> responses = {};  ///< all that were signed, the oldest first
        bool is_over = false;
    };
    void step();
    Draft& propose(Goal goal);
    void advance(Draft& draft);
    chain::Response respond(Draft& draft, NodeId member, chain::Verdict verdict);
    void approve_by_all(Draft& draft, std::string_view situation = {});
    void replay();
    void replay_here(const Draft& draft, std::string_view situation);
    /// `situation` is counted when a block has the call.
    void submit(const chain::Proposal& proposal, const std::vector<chain::Response>& responses,
                std::string_view situation = {});
    [[nodiscard]] std::optional<ledger::ProposalRecord> record_of(const Draft& draft) const;

    LedgerSite& site_;
    Script& script_;
    ProposalChecker checker_;
    std::vector<const Proposals*> others_;
    std::deque<Draft> drafts_;
    std::map<Bytes, std::string_view> situations_;  ///< of calls in flight
    bool is_finished_ = false;
};

}  // namespace holdfast::sim
