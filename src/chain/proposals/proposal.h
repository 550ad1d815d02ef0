// Proposals: the operators' signed responses to a change, and how they are counted.
#pragma once

#include <map>

#include "chain/proposals/change.h"
#include "crypto/secp256k1.h"

namespace holdfast::chain {

namespace errc {
inline constexpr Errc proposal_malformed{"proposal.malformed"};
}  // namespace errc

inline constexpr uint64_t day_s = 86'400;
inline constexpr uint64_t proposal_days_usual = 14, proposal_days_max = 90;
inline constexpr size_t note_bytes_max = 512;
/// No encoded proposal is longer.
inline constexpr size_t proposal_bytes_max = 4096;

/// A proposal, and an operator's signed response to it: the manual calls that an answer. Both can
/// be made without a network. The proposer's own response is its consent to the proposal.
struct Proposal {
    Hash32 ledger;    ///< the hash of genesis
    Hash32 instance;  ///< the same, or the name of the newest recovery
    ProposedChange change;
    std::string note;  ///< users' text in UTF-8: print it with `escaped_text`
    Address proposer;
    uint64_t salt = 0;
    uint64_t deadline_s = 0;  ///< responses count in blocks with an earlier time
    bool operator==(const Proposal&) const = default;

    /// The hash of all fields.
    [[nodiscard]] Hash32 id() const;
};
/// Only letters, so that a name cannot change the text that operators sign.
bool has_plain_names(const SetParameters& change);
/// Call it first for a proposal that was not decoded. Errors: errc::proposal_malformed.
Status check_proposal(const Proposal& proposal);
/// Lines of plain words. The note comes last, in quotes.
std::string proposal_text(const Proposal& proposal);

/// `withdraw` takes back an earlier response. From the proposer, it closes the proposal.
enum class Verdict : uint8_t { approve = 1, reject = 2, withdraw = 3 };
std::string_view to_string(Verdict verdict);

/// Of an operator's positions, the greatest counts, in whatever order they arrive. So with equal
/// counters, an approval loses.
struct Position {
    uint64_t counter = 0;
    Verdict verdict = Verdict::approve;
    auto operator<=>(const Position&) const = default;
};
/// The counter for a new position. By the clock, it also exceeds those that the signer has
/// forgotten. `known`: the highest that it knows, or 0.
uint64_t next_counter(uint64_t known, uint64_t now_s);

struct Response {
    Position position;
    crypto::RecoverableSignature signature;  ///< of `response_digest`
    bool operator==(const Response&) const = default;
};
/// What an operator signs, as a wallet signs messages: the position, and `proposal_text`.
std::string response_text(const Proposal& proposal, const Position& position);
Hash32 response_digest(const Proposal& proposal, const Position& position);
/// Null if the signature is malformed. A response to another proposal gives a random account.
std::optional<Address> responder_of(const Proposal& proposal, const Response& response);

void fields(auto& codec, Like<Proposal> auto& it) {
    codec(it.ledger, it.instance);
    codec.tag(it.change);
    codec(it.change);
    codec.bytes(it.note, note_bytes_max);
    codec(it.proposer, it.salt, it.deadline_s);
    codec.expect([&] { return check_proposal(it).has_value(); });
}
void fields(auto& codec, Like<Position> auto& it) {
    codec(it.counter);
    codec.one_of(it.verdict, Verdict::approve, Verdict::withdraw);
}
void fields(auto& codec, Like<Response> auto& it) {
    codec(it.position, it.signature.r, it.signature.s, it.signature.y_parity);
}

// Counts the verdicts on a change. Members and observers need more than half of the operators. All
// else needs the quorum of chain/members/approval.h. A new operator needs what a new member does:
// more than half of the operators or, with stakes, that quorum.

struct ProposalTally {
    uint64_t approvals = 0, rejections = 0, needed = 0, total = 0;
    bool is_by_weight = false;  ///< otherwise each operator counts once
    bool operator==(const ProposalTally&) const = default;

    [[nodiscard]] bool passes() const { return approvals >= needed; }
    [[nodiscard]] bool can_pass() const { return total - rejections >= needed; }
};
/// Only the operators of `members` count.
ProposalTally tally_of(const ProposedChange& change, const std::map<Address, Verdict>& verdicts,
                       const MemberSet& members, EngineKind engine, bool has_stakes = false);

void fields(auto& codec, Like<ProposalTally> auto& it) {
    codec(it.approvals, it.rejections, it.needed, it.total, it.is_by_weight);
}

}  // namespace holdfast::chain
