// Signed observations are repeated until the ledger has the report, since no node stores them.
#include "node/members/fault_reports.h"

#include "base/sometimes.h"
#include "ledger/queries/member_faults.h"

namespace holdfast::node {
namespace {

constexpr Duration look_interval = 2s;
/// The time between the turns of two members to send the transaction.
constexpr Duration turn = 2s;
/// Limits the reports that peers can add. This node's own reports are always kept, and so are
/// further votes for them.
constexpr size_t reports_max = 256;

}  // namespace

void FaultReports::on_message(NodeId from, const FaultVote& vote) {
    if (!context_.rules.accepts_member_reports() || vote.member_signature.signer != from ||
        !chain::verify(vote.report, vote.member_signature, context_.members, context_.instance)) {
        ++context_.counters.messages_refused;
        return;
    }
    if (votes_.size() >= reports_max && !votes_.contains(vote.report)) return;
    votes_[vote.report].insert_or_assign(from, vote.member_signature);
}

void FaultReports::on_tick() {
    if (context_.now() < look_at_) return;
    look_at_ = context_.now() + look_interval;
    if (!context_.rules.accepts_member_reports() || !context_.is_member() || context_.awaited)
        return;
    const auto missing = missing_();
    const ledger::LedgerView reader = context_.reader();
    for (const chain::Member& member : context_.members.members) {
        const auto place = std::ranges::find(missing, member.id, &MissingMember::id);
        // A member that announced its absence needs no report.
        const bool is_excused = place != missing.end() && place->away_until != 0;
        if (member.id != context_.config.self && !is_excused)
            look_at(member, place != missing.end(), reader);
    }
}

void FaultReports::look_at(const chain::Member& member, bool is_missing,
                           const ledger::LedgerView& reader) {
    const auto condition = is_missing ? chain::Reachability::silent : chain::Reachability::back;
    ObservedState& seen =
        seen_.try_emplace(member.id, ObservedState{condition, context_.now()}).first->second;
    if (seen.condition != condition) seen = {condition, context_.now()};
    const ledger::MemberFaults known = ledger::faults_of(reader, member.id);
    std::erase_if(votes_, [&](const auto& entry) {
        return entry.first.about == member.id && entry.first.number < known.reports;
    });
    std::erase_if(bring_at_, [&](const auto& entry) { return !votes_.contains(entry.first); });
    // No report is needed if the ledger already has what this node observes.
    const bool is_known = (known.silent_since != Height{}) == is_missing;
    if (is_known || context_.now() < seen.since + health::Limits::reported_after) return;

    const chain::FaultReport report{
        .about = member.id, .condition = condition, .number = known.reports};
    context_.signing->sign(
        context_.config.voting_key, chain::bytes_to_sign(report, context_.instance),
        [this, report](const crypto::NodeSignature& signature) {
            const chain::MemberSignature member_signature{.signer = context_.config.self,
                                                          .signature = signature};
            votes_[report].insert_or_assign(context_.config.self, member_signature);
            context_.broadcast(env::Priority::bulk, FaultVote{report, member_signature});
            bring_due(report);
        });
}

// All members soon have the same signatures, and one transaction is enough. So they take turns, and
// the member that the report is about has none.
void FaultReports::bring_due(const chain::FaultReport& report) {
    std::vector<chain::MemberSignature> signatures;
    for (const auto& [signer, member_signature] : votes_[report])
        if (context_.members.find(signer) != nullptr) signatures.push_back(member_signature);
    if (!chain::check_report(report, signatures, context_.members, context_.instance,
                             context_.genesis.quorum_rule()))
        return;
    const Instant first = context_.now() + context_.place(report.about) * turn;
    Instant& due = bring_at_.try_emplace(report, first).first->second;
    if (context_.now() < due) return;
    due = context_.now() + 30s;
    HF_SOMETIMES("node.fault_reported");
    constexpr uint64_t gas_base = 150'000, gas_per_signature = 10'000;
    payer_.try_pay({.to = ledger::validators_address(),
                    .data = ledger::encode_report(report, signatures),
                    .gas = gas_base + gas_per_signature * signatures.size()},
                   fmt::format("a report about member {}", report.about));
}

}  // namespace holdfast::node
