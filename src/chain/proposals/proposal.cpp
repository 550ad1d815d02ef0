// Proposals: the operators' signed responses to a change, and how they are counted.
#include "chain/proposals/proposal.h"

#include <fmt/format.h>

#include "base/saved_text.h"
#include "base/time.h"
#include "chain/members/approval.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

// A signed text has the proposal's id, which covers every field. The other lines are for the
// person who signs.

constexpr uint64_t year_10000_s = 253'402'300'800;

/// A name with blanks or signs could read as several values.
}  // namespace

Hash32 Proposal::id() const {
    ByteWriter out;
    out.text("holdfast/proposal/v1");
    out(*this);
    return crypto::keccak256(out.take());
}

bool has_plain_names(const SetParameters& change) {
    const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
    return std::ranges::all_of(change.values, [&](const NamedValue& one) {
        return !one.name.empty() && std::ranges::all_of(one.name, is_letter);
    });
}

Status check_proposal(const Proposal& proposal) {
    if (proposal.note.size() > note_bytes_max)
        return fail(errc::proposal_malformed,
                    fmt::format("the note has {} bytes, and the limit is {}", proposal.note.size(),
                                note_bytes_max));
    if (not_utf8(proposal.note)) return fail(errc::proposal_malformed, "the note is not UTF-8");
    if (proposal.deadline_s >= year_10000_s)
        return fail(errc::proposal_malformed, "the deadline is not a time in seconds");
    const auto* parameters = std::get_if<SetParameters>(&proposal.change);
    if (parameters != nullptr && !has_plain_names(*parameters))
        return fail(errc::proposal_malformed, "a parameter's name must have only letters");
    if (!decode_change(encode_change(proposal.change)))
        return fail(errc::proposal_malformed, "a field of the change is out of range");
    return {};
}

std::string proposal_text(const Proposal& proposal) {
    std::string ledger = to_hex0x(proposal.ledger.view());
    if (proposal.instance != proposal.ledger)
        ledger += ", after recovery " + to_hex0x(proposal.instance.view());
    return fmt::format(
        "Change: {}\nLedger: {}\nProposal: {}\nProposer: {}\nDeadline: {}\nNote, without effect: "
        "\"{}\"",
        change_text(proposal.change), ledger, to_hex0x(proposal.id().view()),
        to_hex0x(proposal.proposer.view()), utc_text(proposal.deadline_s * 1000),
        escaped_text(proposal.note));
}

std::string_view to_string(Verdict verdict) {
    if (verdict == Verdict::approve) return "approve";
    return verdict == Verdict::reject ? "reject" : "withdraw";
}

uint64_t next_counter(uint64_t known, uint64_t now_s) {
    return known == UINT64_MAX ? known : std::max(known + 1, now_s);
}

std::string response_text(const Proposal& proposal, const Position& position) {
    return fmt::format(
        "I {}{} this proposal. This replaces my answers with a counter below {}.\n{}",
        to_string(position.verdict), position.verdict == Verdict::withdraw ? " from" : "",
        position.counter, proposal_text(proposal));
}

Hash32 response_digest(const Proposal& proposal, const Position& position) {
    return digest_of_text(response_text(proposal, position));
}

std::optional<Address> responder_of(const Proposal& proposal, const Response& response) {
    const auto key =
        crypto::recover(response_digest(proposal, response.position), response.signature);
    return key ? std::optional(crypto::address_of(*key)) : std::nullopt;
}

// An account that operates several members counts once, or with the sum of their weights.

ProposalTally tally_of(const ProposedChange& change, const std::map<Address, Verdict>& verdicts,
                       const MemberSet& members, EngineKind engine, bool has_stakes) {
    ProposalTally tally;
    const bool is_by_count =
        std::holds_alternative<ReplaceOperator>(change) ? !has_stakes : is_about_nodes(change);
    tally.is_by_weight = !is_by_count && quorum_rule_of(engine) == QuorumRule::two_thirds;
    std::map<Address, uint64_t> weights;
    for (const Member& member : members.members)
        if (member.weight > 0) weights[member.operator_account] += member.weight;
    for (const auto& [account, weight] : weights) {
        const uint64_t votes = tally.is_by_weight ? weight : 1;
        tally.total += votes;
        const auto given = verdicts.find(account);
        if (given == verdicts.end()) continue;
        if (given->second == Verdict::approve) tally.approvals += votes;
        if (given->second == Verdict::reject) tally.rejections += votes;
    }
    tally.needed = (tally.is_by_weight ? 2 * tally.total / 3 : tally.total / 2) + 1;
    return tally;
}

}  // namespace holdfast::chain
