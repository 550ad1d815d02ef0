// Writes the state of the engine as consensus/digest.h describes. It also leaves out which members
// were accused, and which peer is asked for a missing candidate, and how often: no vote depends on
// that.
#include "base/check.h"
#include "consensus/bft/core.h"

namespace holdfast::bft {
namespace {

constexpr std::array all_kinds{StatementKind::propose, StatementKind::notarize, StatementKind::skip,
                               StatementKind::finalize};

// A signature follows from its signer and its statement.
void put(ByteWriter& out, const std::optional<Certificate>& certificate) {
    out(certificate.has_value());
    if (!certificate) return;
    out(certificate->statement);
    out.list(certificate->signatures, SIZE_MAX, [&](const auto& one) { out(one.first); });
}

void put(ByteWriter& out, const Slot& slot, const consensus::Members& members) {
    for (const auto* one : {&slot.notarized, &slot.skipped, &slot.finalized}) put(out, *one);
    out.list(slot.proposed, SIZE_MAX);
    for (const consensus::Voter& voter : members.voters) {
        for (const StatementKind kind : all_kinds) {
            const ReceivedStatement* received = slot.find(voter.id, kind);
            out(received != nullptr);
            if (received != nullptr)
                out(received->signed_statement.statement.digest,
                    static_cast<uint8_t>(received->trust));
        }
    }
}

void put(ByteWriter& out, const CandidateEntry& known) {
    out(known.candidate.digest, static_cast<uint8_t>(known.signature),
        static_cast<uint8_t>(known.validity));
    put(out, known.certificate);
}

}  // namespace

void Core::digest(consensus::Digest& digest) const {
    CHECK(verifying_.empty() && checking_.empty() && !round_, "no question or read is pending");
    ByteWriter& out = digest.out;
    const auto is_recent = [this](Instant at) { return consensus::is_recent(at, now_); };
    out(config_.self, forgetful_, silenced_, epoch_.number, current_, final_view_, final_digest_,
        delivered_view_, delivered_digest_, delivered_, ledger_,
        ledger_place_.checkpoint.has_value(), ledger_place_.is_lost, safety_.floor(),
        safety_.closed());
    put(out, final_certificate_);
    out(skip_at().transform(is_recent), proposal_at_.has_value(), is_recent(announce_at_),
        digest.may_catch_up && catch_up_again_at_ && is_recent(*catch_up_again_at_),
        payload_request_ ? std::optional(payload_request_->opening.parent) : std::nullopt,
        cautious_turns_);
    for (View view = current_ + 1; view <= digest.view_max; ++view)
        out(idle_leaders_.contains(epoch_.leader_of(view)));
    out.list(silent_, SIZE_MAX);
    out.list(safety_.all(), SIZE_MAX, [&](const auto& entry) {
        for (const StatementKind kind : all_kinds) {
            const SignedStatement* signed_statement = entry.second.find(kind);
            out(signed_statement == nullptr ? std::nullopt
                                            : std::optional(signed_statement->statement));
        }
    });
    out.list(slots_, SIZE_MAX, [&](const auto& entry) {
        out(entry.first);
        put(out, entry.second, epoch_.members);
    });
    out.list(candidates_.open(), SIZE_MAX, [&](const auto& entry) { put(out, entry.second); });
    for (const CandidateEntry* known = candidates_.find(delivered_digest_); known != nullptr;
         known = candidates_.find(known->candidate.proposal.parent))
        put(out, *known);
    for (const auto& [wanted, fetching] : fetching_)
        if (is_missing(wanted)) out(true, wanted);
    out(false);
    for (const consensus::Voter& voter : epoch_.members.voters) {
        const auto helped = catch_up_throttles_.find(voter.id);
        out(helped != catch_up_throttles_.end() && is_recent(helped->second.repeat_at));
    }
    out.list(unsynced_, SIZE_MAX, [&](const UnsyncedVote& one) {
        out(one.token - durable_, one.signed_statement.statement);
    });
    if (!digest.may_restart) return;
    std::set<Statement> unwritten;
    for (const Certificate& one : record_.certificates) unwritten.insert(one.statement);
    out.list(unwritten, SIZE_MAX);
}

}  // namespace holdfast::bft
