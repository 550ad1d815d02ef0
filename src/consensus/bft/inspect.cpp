// Looks into the engine for tests and the simulator: its messages as text, and its state.
#include "consensus/bft/inspect.h"

#include "base/check.h"
#include "base/overload.h"
#include "consensus/bft/core.h"

namespace holdfast::bft {
namespace {

// Messages and records as text, one line each: for scripts, logs and the simulator. Never parsed.

constexpr size_t digest_bytes_shown = 2;

std::string short_of(const Hash32& digest) {
    return to_hex(digest.view().first(digest_bytes_shown));
}

std::string describe(const EpochView& place) {
    return fmt::format("{}.{}", place.epoch, place.view);
}

std::string describe(const Candidate& candidate) {
    return fmt::format("{} \"{}\"", describe(candidate.proposal), text_of(*candidate.payload));
}

std::string describe(const std::vector<Certificate>& certificates) {
    std::string text;
    for (const Certificate& one : certificates) text += " [" + describe(one) + "]";
    return text;
}

}  // namespace

std::string describe(const Statement& statement) {
    static constexpr std::array<std::string_view, 4> names{"propose", "notarize", "skip",
                                                           "finalize"};
    const std::string text = fmt::format("{} {}.{}", names.at(static_cast<size_t>(statement.kind)),
                                         statement.epoch, statement.view);
    return statement.kind == StatementKind::skip ? text : text + " " + short_of(statement.digest);
}

std::string describe(const Proposal& proposal) {
    return fmt::format("{} {} on {} {}", describe(proposal.place), short_of(proposal.digest()),
                       proposal.parent_view,
                       proposal.is_filler() ? "filler" : fmt::format("height {}", proposal.height));
}

std::string describe(const Certificate& certificate) {
    std::string by;
    for (const auto& [signer, signature] : certificate.signatures) by += fmt::format(" {}", signer);
    return describe(certificate.statement) + " by" + by;
}

std::string describe_message(ByteView bytes) {
    const auto body = decode(bytes);
    if (!body) return "refused: " + holdfast::describe(body.error());
    return std::visit(
        Overload{
            [](const Propose& m) {
                return "Propose " + describe(m.candidate) + describe(m.justification);
            },
            [](const Vote& m) { return "Vote " + describe(m.signed_statement.statement); },
            [](const Certified& m) { return "Certified " + describe(m.certificate); },
            [](const LeaderIdle& m) { return "Waiting " + describe(m.place); },
            [](const ProgressReport& m) {
                return fmt::format("Standing at {}.{} final {} height {}", m.floor.epoch, m.current,
                                   describe(m.floor), m.final);
            },
            [](const Fetch& m) { return "Fetch " + short_of(m.digest); },
            [](const Fetched& m) {
                return "Fetched " + describe(m.candidate) +
                       (m.certificate ? " [" + describe(*m.certificate) + "]" : "");
            },
            [](const SyncHint& m) { return fmt::format("InLedger up to {}", m.upto); },
            [](const Inquiry&) { return std::string("Inquiry"); },
            [](const InquiryReply& m) {
                return fmt::format("Answer seen {} spoken {}", describe(m.seen),
                                   describe(m.highest_signed));
            },
            [](const RejoinRequest&) { return std::string("Recollect"); },
            [](const RejoinReply& m) {
                std::string text = fmt::format("Recollected above {} spoken {}", describe(m.floor),
                                               m.highest_signed);
                for (const auto& [view, digest] : m.notarized)
                    text += fmt::format(", notarized {} {}", view, short_of(digest));
                return text;
            },
            [](const CheckpointHint& m) {
                return fmt::format("Placed {} [{}]", describe(m.checkpoint.proposal),
                                   describe(m.checkpoint.certificate));
            },
            [](const SkipRequest& m) {
                static constexpr std::array<std::string_view, 5> reasons{
                    "withdrawn", "stopping", "catching up", "disk", "execution"};
                return fmt::format("SkipRequest {}", reasons.at(static_cast<size_t>(m.reason)));
            },
            [](const CertificateNotice& m) { return "Notice " + describe(m.statement); },
            [](const CertificateRequest& m) { return "Request " + describe(m.statement); },
        },
        *body);
}

std::string describe_record(ByteView bytes) {
    const auto record = decode_record(bytes);
    if (!record) return "refused: " + holdfast::describe(record.error());
    std::string text;
    const auto add = [&text](const std::string& part) {
        text += (text.empty() ? "" : ", ") + part;
    };
    if (record->incarnation) add(record->forgetful ? "birth, forgetful" : "birth");
    if (record->floor) add("floor " + describe(*record->floor));
    if (record->closed) add("closed " + describe(*record->closed));
    for (const SignedStatement& signed_statement : record->statements)
        add(describe(signed_statement.statement));
    for (const Candidate& candidate : record->candidates)
        add("candidate " + short_of(candidate.digest));
    for (const Certificate& certificate : record->certificates)
        add("[" + describe(certificate.statement) + "]");
    return text;
}

std::string describe_evidence(ByteView bytes) {
    const auto evidence = chain::decode_evidence(bytes);
    if (!evidence) return "refused: " + holdfast::describe(evidence.error());
    return fmt::format("{} of {} and {}", evidence->offender, describe(evidence->first.statement),
                       describe(evidence->second.statement));
}

// Invariants of one node, checked from inside. Other checkers compare nodes.

std::vector<std::string> broken_invariants(const consensus::Engine& engine) {
    const auto* core = dynamic_cast<const Core*>(&engine);
    if (core == nullptr) return {"not an engine made by bft::restore"};
    return core->broken_invariants();
}

std::vector<std::string> Core::broken_invariants() const {
    std::vector<std::string> broken;
    const auto expect = [&](bool holds, std::string_view rule) {
        if (!holds) broken.emplace_back(rule);
    };
    expect(delivered_view_ <= final_view_, "only what is final is delivered");
    expect(final_view_ < current_, "what is final is left");
    expect(is_closed() || epoch_after(delivered_) == epoch_.number, "the height tells the epoch");
    expect(slots_.empty() || slots_.begin()->first > delivered_view_,
           "what is delivered keeps no books");
    expect(safety_.floor() >= place(final_view_) || is_closed(),
           "nothing is said below what is final");
    for (View view = final_view_ + 1; view < current_; ++view) {
        const Slot* here = slot(view);
        expect(here != nullptr && here->is_cleared(), "every view that was left has a certificate");
    }
    for (const auto& [view, slot] : slots_) {
        for (const auto* one : {&slot.notarized, &slot.skipped, &slot.finalized})
            if (*one) expect(epoch_.has_quorum(**one), "a certificate has a quorum");
        expect(!(slot.skipped && slot.finalized), "no view is skipped and final");
        if (slot.notarized && slot.finalized)
            expect(slot.notarized->statement.digest == slot.finalized->statement.digest,
                   "what is final was notarized");
    }
    for (const auto& [at, recorded] : safety_.all()) {
        expect(recorded.find(StatementKind::skip) == nullptr ||
                   recorded.find(StatementKind::finalize) == nullptr,
               "nothing is skipped and finalized");
        expect(at > safety_.floor(), "below the floor nothing is said");
    }
    expect(grown_timeout(1) <= config_.delta * 8, "timers are capped");
    return broken;
}

// Writes the state of the engine as consensus/digest.h describes. It also leaves out which members
// were accused, and which peer is asked for a missing candidate, and how often: no vote depends on
// that.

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
    CHECK(!config_.skips_slow_leaders, "R11 compares durations, which a digest leaves out");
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
    out.list(notice_readers_, SIZE_MAX);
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
