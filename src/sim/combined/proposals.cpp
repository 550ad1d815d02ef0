// Proposals in a combined run: operators who respond to them, and a check of the results.
#include "sim/combined/proposals.h"

#include <fmt/format.h>

#include "ledger/contracts/proposals/proposals.h"
#include "ledger/queries/proposals.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/senders.h"
#include "sim/combined/aspects.h"
#include "sim/combined/link_steps.h"

namespace holdfast::sim {
namespace {

// Each slow proposal appoints another administrator, so the state shows which ones had an effect.

constexpr size_t drafts_max = 40, open_drafts_max = 3, checked_in_a_step = 10;
constexpr uint64_t usual_lifetime_s = 60;

chain::Proposal proposal_by(NodeId proposer, const LedgerSite& site, Script& script,
                            chain::ProposedChange change) {
    return {.ledger = site.id(),
            .instance = site.instance(),
            .change = std::move(change),
            .note = "ticket 412",
            .proposer = account(operator_number(proposer)),
            .salt = script.random().next(),
            .deadline_s = clock_s(site) + usual_lifetime_s};
}

chain::Response response_by(NodeId member, const chain::Proposal& proposal,
                            const chain::Position& position) {
    const Hash32 digest = chain::response_digest(proposal, position);
    return {position, crypto::sign(digest, secret_key(operator_number(member))).value()};
}

}  // namespace

void propose_and_approve(LedgerSite& site, Script& script, chain::ProposedChange change) {
    const std::vector<NodeId> members = site.members();
    if (members.empty()) return;
    const chain::Proposal proposal = proposal_by(members.front(), site, script, std::move(change));
    std::vector<chain::Response> all;
    all.reserve(members.size());
    for (const NodeId id : members) all.push_back(response_by(id, proposal, {.counter = 1}));
    site.relay({.to = ledger::proposals_address(), .data = ledger::encode_submit(proposal, all)});
}

Proposals::Proposals(LedgerSite& site, Script& script)
    : site_(site), script_(script), checker_(site, script) {
    script_.every(500ms, [this] { step(); });
    site.on_block.emplace_back([this](NodeId, const ledger::Executed& executed) {
        for (const auto& one : executed.block.transactions)
            if (const auto sent = situations_.extract(one->transaction.data))
                script_.count(sent.mapped());
    });
}

void Proposals::step() {
    constexpr std::array goals{Goal::pass, Goal::reject, Goal::withdraw, Goal::expire};
    if (is_finished_ || !site_.rules().has_proposals() || site_.any_server() == nullptr) return;
    checker_.check(checked_in_a_step);
    std::vector<Draft*> open;
    for (Draft& draft : drafts_)
        if (!draft.is_over) open.push_back(&draft);
    if (!open.empty()) advance(*script_.any_of(open));
    if (drafts_.size() == drafts_max) return;
    if (open.size() < open_drafts_max) propose(script_.any_of(goals));
    if (script_.random().chance(1, 2)) replay();
}

Proposals::Draft& Proposals::propose(Goal goal) {
    const std::vector<NodeId> members = site_.members();
    const NodeId proposer = script_.any_of(members);
    chain::AppointAdministrator change;
    for (uint8_t& byte : change.account.bytes) byte = static_cast<uint8_t>(script_.random().next());
    Draft& draft =
        drafts_.emplace_back(Draft{.proposal = proposal_by(proposer, site_, script_, change),
                                   .proposer = proposer,
                                   .goal = goal});
    if (goal == Goal::expire)
        draft.proposal.deadline_s = clock_s(site_) + script_.random().between(2, 6);
    submit(draft.proposal, {respond(draft, proposer, chain::Verdict::approve)});
    return draft;
}

void Proposals::advance(Draft& draft) {
    using chain::Verdict;
    constexpr std::array verdicts{Verdict::approve, Verdict::reject, Verdict::withdraw};
    const auto record = record_of(draft);
    const bool is_late = clock_s(site_) >= draft.proposal.deadline_s;
    const bool is_void = draft.proposal.instance != site_.instance();
    draft.is_over = is_late || is_void || (record && record->closed);
    if (is_void) return approve_by_all(draft, "answer replayed for another instance");
    if (is_late) return approve_by_all(draft, "answer after the deadline");
    if (!record) return submit(draft.proposal, draft.responses);
    if (draft.is_over || draft.goal == Goal::expire) return;

    const std::vector<NodeId> members = site_.members();
    NodeId id = script_.any_of(members);
    Verdict verdict = draft.goal == Goal::pass ? Verdict::approve : Verdict::reject;
    if (script_.random().chance(1, 4)) {
        verdict = script_.any_of(verdicts);
    } else if (draft.goal == Goal::withdraw) {
        id = draft.proposer;
        verdict = Verdict::withdraw;
    }
    submit(draft.proposal, {respond(draft, id, verdict)});
    if (id != draft.proposer || verdict == Verdict::withdraw) return;
    script_.after(1s, [this, &draft] {
        submit(draft.proposal, {draft.responses.front()}, "answer replayed after a newer one");
    });
}

chain::Response Proposals::respond(Draft& draft, NodeId member, chain::Verdict verdict) {
    const chain::Position position{.counter = draft.responses.size() + 1, .verdict = verdict};
    checker_.note_signed(draft.proposal, account(operator_number(member)), position);
    return draft.responses.emplace_back(response_by(member, draft.proposal, position));
}

void Proposals::approve_by_all(Draft& draft, std::string_view situation) {
    for (const NodeId id : site_.members()) respond(draft, id, chain::Verdict::approve);
    submit(draft.proposal, draft.responses, situation);
}

void Proposals::replay() {
    if (const Proposals* other = others_.empty() ? nullptr : script_.any_of(others_);
        other != nullptr && !other->drafts_.empty() && script_.random().chance(1, 3))
        return replay_here(other->drafts_.back(), "answer replayed for another ledger");
    const Draft& draft = script_.any_of(drafts_);
    if (draft.proposal.instance != site_.instance())
        return replay_here(draft, "answer replayed for another instance");
    // For the newest proposal, or for one that differs in a single field.
    chain::Proposal another = draft.proposal;
    const uint64_t kind = script_.random().below(5);
    if (kind == 0) another = drafts_.back().proposal;
    if (kind == 1) another.change = chain::AppointAdministrator{account(first_user)};
    if (kind == 2) another.deadline_s += usual_lifetime_s;
    if (kind == 3) another.note.clear();
    if (another == draft.proposal) ++another.salt;
    submit(another, draft.responses, "answer replayed for another proposal");
}

// As it was signed, or with the names that this ledger expects.
void Proposals::replay_here(const Draft& draft, std::string_view situation) {
    chain::Proposal proposal = draft.proposal;
    if (script_.random().chance(1, 2)) {
        proposal.ledger = site_.id();
        proposal.instance = site_.instance();
    }
    submit(proposal, draft.responses, situation);
}

void Proposals::submit(const chain::Proposal& proposal,
                       const std::vector<chain::Response>& responses, std::string_view situation) {
    Bytes data = ledger::encode_submit(proposal, responses);
    if (!situation.empty()) situations_[data] = situation;
    site_.relay({.to = ledger::proposals_address(), .data = std::move(data)});
}

std::optional<ledger::ProposalRecord> Proposals::record_of(const Draft& draft) const {
    return ledger::find_proposal(site_.newest(), site_.genesis(), draft.proposal.id());
}

// A proposer can lose its seat meanwhile, so each attempt is a new proposal.
void Proposals::finish() {
    constexpr int attempts_max = 10;
    is_finished_ = true;
    for (int attempt = 0; attempt < attempts_max && !script_.is_broken(); ++attempt) {
        Draft& draft = propose(Goal::pass);
        approve_by_all(draft);
        const auto has_passed = [&] {
            const auto record = record_of(draft);
            return record && record->state == ledger::ProposalState::passed;
        };
        if (script_.wait(4s, has_passed)) return checker_.check(ledger::history_page_max);
    }
    script_.violate("liveness", "no proposal passes on " + site_.picture());
}

// It verifies no signature and uses no tally of the contract, so it shares no mistake with them.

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
