// It verifies no signature and uses no tally of the contract, so it shares no mistake with them.
#include "sim/combined/proposal_checker.h"

#include <fmt/format.h>

#include "ledger/queries/proposals.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/senders.h"
#include "sim/combined/situations.h"

namespace holdfast::sim {

void ProposalChecker::note_signed(const chain::Proposal& proposal, const Address& signer,
                                  const chain::Position& position) {
    known_[encoded(proposal)].signed_positions.emplace(signer, position);
}

void ProposalChecker::note_event(const std::vector<ledger::ProposalRecord>& open) {
    for (const ledger::ProposalRecord& one : open)
        known_[encoded(one.proposal)].has_met_event = true;
}

void ProposalChecker::check(size_t newest) {
    const ledger::LedgerView reader = site_.newest();
    const chain::Recoveries recoveries = ledger::recoveries(reader.view());
    const Hash32 instance = chain::instance_at(recoveries, reader.head(), site_.id());
    const uint64_t now_s = reader.header(reader.head()).value().timestamp;
    for (const ledger::ProposalRecord& record :
         ledger::proposal_history(reader, site_.genesis(), UINT64_MAX, newest)) {
        if (record.state == ledger::ProposalState::open &&
            (record.proposal.instance != instance || record.proposal.deadline_s <= now_s))
            violate("decisions", record, "is open after its instance or deadline");
        check_responses(record, recoveries, reader);
        check_decision(record, reader);
        count(record);
    }
}

void ProposalChecker::check_responses(const ledger::ProposalRecord& record,
                                      const chain::Recoveries& recoveries,
                                      const ledger::LedgerView& reader) {
    const chain::Proposal& proposal = record.proposal;
    Known& known = known_[encoded(proposal)];
    for (const ledger::RecordedResponse& one : record.responses) {
        if (proposal.ledger != site_.id() ||
            proposal.instance != chain::instance_at(recoveries, one.at.height, site_.id()))
            violate("answers", record, "has an answer for another ledger or instance");
        if (one.at.time_s >= proposal.deadline_s) violate("answers", record, "has a late answer");
        if (!std::holds_alternative<chain::AppointAdministrator>(proposal.change)) continue;
        if (!known.signed_positions.contains({one.account, one.position}))
            violate("answers", record, "has an answer that was not signed for it");
        check_order(record, one, known, reader);
    }
}

void ProposalChecker::check_order(const ledger::ProposalRecord& record,
                                  const ledger::RecordedResponse& response, Known& known,
                                  const ledger::LedgerView& reader) {
    const Seen now{response, reader.block_hash(response.at.height)};
    Seen& newest = known.newest.try_emplace(response.account, now).first->second;
    // Private members that never had a lost post continue in the same instance, until the restart.
    const auto block = reader.block_hash(newest.response.at.height);
    if (site_.plan().is_private_ledger() && block && block != newest.block) {
        script_.count("answer lost with its block");
        newest = now;
    }
    if (response.at.height <= newest.response.at.height) return;
    const chain::Position& before = newest.response.position;
    if (response.position <= before)
        violate("answers", record, "has an old answer in place of a newer one");
    if (response.position.verdict != before.verdict) script_.count("answer changed");
    newest = now;
}

// The members can change in the block of the decision.
void ProposalChecker::check_decision(const ledger::ProposalRecord& record,
                                     const ledger::LedgerView& reader) {
    const auto* appointment = std::get_if<chain::AppointAdministrator>(&record.proposal.change);
    if (appointment == nullptr) return;
    const bool has_passed = record.state == ledger::ProposalState::passed;
    if (has_passed && !is_approved_at(record, record.closed.value().height.previous()) &&
        !is_approved_at(record, record.closed.value().height))
        violate("decisions", record, "has too few approvals");
    const auto rights =
        ledger::read_rights(ledger::rights_view(reader).rights, appointment->account);
    if (rights.is_administrator() != has_passed)
        violate("decisions", record, has_passed ? "has no effect" : "has an effect");
}

bool ProposalChecker::is_approved_at(const ledger::ProposalRecord& record, Height height) const {
    const auto members = site_.newest().members(height);
    if (!members) return true;  // the node has taken a snapshot since
    uint64_t weight = 0;
    for (const chain::Member& one : members->members)
        for (const ledger::RecordedResponse& response : record.responses)
            if (response.account == one.operator_account &&
                response.position.verdict == chain::Verdict::approve)
                weight += one.weight;
    const uint64_t total = members->total_weight();
    return site_.plan().engine == "bft" ? 3 * weight > 2 * total : 2 * weight > total;
}

void ProposalChecker::count(const ledger::ProposalRecord& record) {
    Known& known = known_[encoded(record.proposal)];
    const std::string end = fmt::format("proposal {}", ledger::to_string(record.state));
    if (!is_situation(end) || std::exchange(known.is_counted, true)) return;
    script_.count(end);
    if (const std::string later = end + " after an event";
        known.has_met_event && is_situation(later))
        script_.count(later);
}

void ProposalChecker::violate(std::string_view rule, const ledger::ProposalRecord& record,
                              std::string_view what) {
    script_.violate(rule, fmt::format("{}: proposal {} ({}) {}", site_.name(), record.number,
                                      ledger::to_string(record.state), what));
}

}  // namespace holdfast::sim
