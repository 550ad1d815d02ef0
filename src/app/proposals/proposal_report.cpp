// Lines that a file claims are indented, so none can pass for a part of the signed text.
#include "app/proposals/proposal_report.h"

#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/proposals/release_list.h"
#include "base/shown_text.h"
#include "base/time.h"
#include "crypto/typed_address.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

/// Amounts in wei are easily wrong by some zeros.
std::string fees_in_words(const chain::SetParameters& change) {
    constexpr uint64_t transfer_gas = 21'000;
    std::string text;
    for (const auto& [name, value] : change.values) {
        const auto range = chain::range_of(name, chain::EngineKind::bft);
        if (range && range->kind == chain::ValueKind::fork)
            text += fmt::format("{} {} is the fork {}. No later vote can lower it again.\n", name,
                                value.to_decimal(), chain::value_text({name, value}));
        if (range && range->kind == chain::ValueKind::amount && value <= range->most)
            text += fmt::format("{} is {} for each gas, or {} for a transfer.\n", name,
                                amount_text(value), amount_text(value * U256(transfer_gas)));
    }
    return text;
}

/// The signed text has only their ids, and a hash of the rest.
std::string remaining_in_words(const chain::Recovery& recovery) {
    std::string text;
    for (const chain::Member& member : recovery.members.members)
        text += fmt::format("Member {} at \"{}\": weight {}, operator {}, voting key {}\n",
                            member.id, chain::escaped_text(member.endpoint), member.weight,
                            crypto::with_checksum(member.operator_account),
                            to_hex0x(member.voting_key.view()));
    return text;
}

struct ShownVerdict {
    chain::Verdict verdict = chain::Verdict::approve;
    bool is_recorded = false;
};

std::map<Address, ShownVerdict> shown_verdicts(const ProposalFile& file,
                                               const VoteProgress& progress) {
    std::map<Address, ShownVerdict> all;
    for (const auto& [account, position] : progress.positions)
        all[account] = {.verdict = position.verdict, .is_recorded = true};
    for (const auto& [account, response] : file.responses)
        if (!progress.has(account, response.position))
            all[account] = {.verdict = response.position.verdict};
    return all;
}

std::string operator_name(const Address& account, const LedgerClient& client) {
    std::string name = crypto::with_checksum(account);
    for (const chain::Member& member : client.members.members) {
        if (member.operator_account != account) continue;
        name += fmt::format(", member {}", member.id);
        if (client.names.contains(member.id)) name += ' ' + quoted_text(client.names.at(member.id));
    }
    return name;
}

std::string state_and_tally(const VoteProgress& progress) {
    if (!progress.tally) return progress.state_text();
    return fmt::format("{}, with {} of {} needed approvals{}", progress.state_text(),
                       progress.tally->approvals, progress.tally->needed,
                       progress.tally->is_by_weight ? " by weight" : "");
}

}  // namespace

std::string subject_report(const Subject& subject) {
    std::string text = subject_text(subject);
    // The last line of a proposal has the note, whose words the proposer chose.
    if (const size_t note = text.rfind('\n') + 1; std::holds_alternative<chain::Proposal>(subject))
        text = text.substr(0, note) + folded_line(text.substr(note));
    text += '\n';
    const auto change = change_of(subject);
    if (const auto* parameters = change ? std::get_if<chain::SetParameters>(&*change) : nullptr)
        text += fees_in_words(*parameters);
    const auto* release = std::get_if<ReleaseSubject>(&subject);
    if (release != nullptr && !release->issued)
        text += fmt::format("That is {}.\n", amount_text(release->correction.amount));
    if (const auto* list = std::get_if<ReleaseListSubject>(&subject))
        text += release_list_report(*list);
    if (const auto* recovery = std::get_if<chain::Recovery>(&subject))
        text += remaining_in_words(*recovery);
    return text;
}

std::string review_report(const Review& review, ReviewSource source) {
    if (!review.has_trial()) return "\nThere is no trial.\n\n";
    std::string text = source == ReviewSource::node
                           ? "\nTrial:\n"
                           : fmt::format("\nTrial of {}, as the file claims it (not checked):\n",
                                         utc_text(review.time_s * 1000));
    for (const std::string& line : review.findings)
        text += fmt::format("  {}\n", chain::escaped_text(line));
    if (!review.objection.empty())
        text += fmt::format("  objection: {}\n", chain::escaped_text(review.objection));
    return text + "\n";
}

json::object review_json(const Review& review, ReviewSource source) {
    json::array findings;
    for (const std::string& line : review.findings)
        findings.emplace_back(chain::escaped_text(line));
    json::object out{{"source", source == ReviewSource::node ? "node" : "file"},
                     {"findings", std::move(findings)}};
    if (!review.objection.empty()) out["objection"] = chain::escaped_text(review.objection);
    return out;
}

std::string progress_report(const ProposalFile& file, const std::optional<VoteProgress>& progress,
                            const LedgerClient& client) {
    const VoteProgress known = progress.value_or(VoteProgress{});
    const auto verdicts = shown_verdicts(file, known);
    std::string text = fmt::format("proposal {}: {}\n", to_hex0x(id_of(file.subject).view()),
                                   progress           ? state_and_tally(known)
                                   : verdicts.empty() ? "the file has no answers"
                                                      : "answers in the file");
    const bool shows_unsent = progress && (known.tally || !known.is_closed());
    for (const auto& [account, shown] : verdicts)
        text += fmt::format("  {:<9} {}{}\n", chain::to_string(shown.verdict),
                            operator_name(account, client),
                            shows_unsent && !shown.is_recorded ? " (not on the ledger)" : "");
    std::set<Address> waiting(known.waiting.begin(), known.waiting.end());
    for (const chain::Member& member : client.members.members)
        if (waiting.erase(member.operator_account) > 0 &&
            !verdicts.contains(member.operator_account))
            text += fmt::format("  no answer {}\n", operator_name(member.operator_account, client));
    return text;
}

json::object proposal_json(const ProposalFile& file, const std::optional<VoteProgress>& progress) {
    json::object out{{"id", to_hex0x(id_of(file.subject).view())},
                     {"kind", kind_of(file.subject)},
                     {"text", subject_text(file.subject)}};
    if (const auto* proposal = std::get_if<chain::Proposal>(&file.subject)) {
        out["note"] = proposal->note;
        out["proposer"] = to_hex0x(proposal->proposer.view());
        out["deadline"] = proposal->deadline_s;
    }
    if (const auto* list = std::get_if<ReleaseListSubject>(&file.subject))
        out["payments"] = release_list_json(*list);
    json::array responses, waiting;
    for (const auto& [account, shown] : shown_verdicts(file, progress.value_or(VoteProgress{})))
        responses.push_back(json::object{{"operator", to_hex0x(account.view())},
                                         {"verdict", chain::to_string(shown.verdict)},
                                         {"source", shown.is_recorded ? "node" : "file"}});
    out["answers"] = std::move(responses);
    if (!progress) return out;
    out["state"] = progress->state ? ledger::to_string(*progress->state) : "draft";
    if (!progress->reason.empty()) out["reason"] = chain::escaped_text(progress->reason);
    if (!progress->tally) return out;
    const chain::ProposalTally& tally = *progress->tally;
    out["tally"] = json::object{{"approvals", tally.approvals},
                                {"rejections", tally.rejections},
                                {"needed", tally.needed},
                                {"total", tally.total},
                                {"byWeight", tally.is_by_weight}};
    for (const Address& account : progress->waiting) waiting.emplace_back(to_hex0x(account.view()));
    out["waitingFor"] = std::move(waiting);
    return out;
}

std::string summary_report(const ListedProposal& listed) {
    const auto change = change_of(listed.subject);
    std::string text =
        fmt::format("{}\n  {}\n  {}", to_hex0x(id_of(listed.subject).view()),
                    change ? chain::change_summary(*change) : std::string(kind_of(listed.subject)),
                    state_and_tally(listed.progress));
    if (const auto* proposal = std::get_if<chain::Proposal>(&listed.subject)) {
        if (!listed.progress.is_closed())
            text += ", until " + utc_text(proposal->deadline_s * 1000);
        if (!proposal->note.empty())
            text += '\n' +
                    folded_line(fmt::format("  note: \"{}\"", chain::escaped_text(proposal->note)));
    }
    return text + "\n";
}

}  // namespace holdfast::app
