// What the remaining journals show about proposals that may have become final.
#include <gtest/gtest.h>

#include "consensus/bft/bft.h"
#include "consensus/bft/records.h"
#include "crypto/hash.h"

namespace holdfast::bft {
namespace {

/// In the view after its parent's, or in the first. The payload is one letter.
Candidate lettered(char letter, const Candidate* parent = nullptr) {
    const Buffer payload = make_buffer({static_cast<uint8_t>(letter)});
    const View parent_view = parent == nullptr ? 0 : parent->proposal.place.view;
    const Proposal proposal{.place = {.epoch = 0, .view = parent_view + 1},
                            .parent_view = parent_view,
                            .parent = parent == nullptr ? root_digest({}, 0) : parent->digest,
                            .height = Height(parent_view + 1),
                            .payload_hash = crypto::sha256(*payload)};
    return {.proposal = proposal, .digest = proposal.digest(), .signature = {}, .payload = payload};
}

consensus::JournalRecords journal_with_votes(
    const std::vector<std::pair<StatementKind, Candidate>>& statements) {
    consensus::JournalRecords journal;
    for (const auto& [kind, candidate] : statements) {
        Record record;
        record.keep(candidate);
        const View view = candidate.proposal.place.view;
        record.statements.push_back({{.kind = kind, .view = view, .digest = candidate.digest}, {}});
        journal.push_back({consensus::Token(journal.size() + 1), encode(record)});
    }
    return journal;
}

std::string salvaged(const std::vector<consensus::JournalRecords>& journals, Height applied = {}) {
    consensus::Base base;
    base.applied = applied;
    for (const uint64_t id : {1U, 2U, 3U, 4U}) base.members.voters.push_back({.id = NodeId(id)});
    const auto ordered = salvage({}, base, journals, consensus::GapPolicy::refuse);
    if (!ordered) return std::string(ordered.error().code.name);
    std::string text;
    for (const consensus::Ordered& one : *ordered) text += static_cast<char>(one.payload->front());
    return text;
}

TEST(BftSalvage, ContinuesFromTheNewestProposalWithAVote) {
    using enum StatementKind;
    const Candidate a = lettered('a'), b = lettered('b', &a);
    EXPECT_EQ(salvaged({journal_with_votes({{notarize, a}}),
                        journal_with_votes({{notarize, a}, {propose, b}, {notarize, b}})}),
              "ab");
}

// A full record keeps no votes below a final view, even if that block is still missing.
TEST(BftSalvage, NeedsNoVoteForAProposalWithoutRival) {
    const Candidate a = lettered('a');
    Record full_record;
    full_record.keep(a);
    full_record.keep(lettered('b', &a));
    EXPECT_EQ(salvaged({{{consensus::Token(1), encode(full_record)}}}), "ab");
}

// The first leader has sent one proposal to the next leader, and another to the other members.
TEST(BftSalvage, AnEarlyProposalDoesNotReplaceWhatMayBeFinal) {
    using enum StatementKind;
    const Candidate a = lettered('a'), x = lettered('x'), early = lettered('y', &x);
    EXPECT_EQ(salvaged({journal_with_votes({{notarize, x}, {propose, early}}),
                        journal_with_votes({{notarize, a}, {finalize, a}})}),
              "a");
}

// After a crash, a store often ends with the last block of an epoch.
TEST(BftSalvage, NoticesAMissingEpochAfterAStoreThatEndsAtABoundary) {
    const uint64_t epoch_blocks = Config{}.epoch_blocks;
    Candidate later = lettered('a');
    later.proposal.place.epoch = 2;
    later.proposal.height = Height(2 * epoch_blocks + 1);
    later.digest = later.proposal.digest();
    EXPECT_EQ(
        salvaged({journal_with_votes({{StatementKind::notarize, later}})}, Height(epoch_blocks)),
        "salvage.gap");
}

}  // namespace
}  // namespace holdfast::bft
