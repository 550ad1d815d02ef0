// What the remaining journals show about proposals that may have become final, also if a dishonest
// member has written one of them with its real keys.
#include <algorithm>
#include <cctype>
#include <numeric>

#include <gtest/gtest.h>

#include "consensus/bft/bft.h"
#include "consensus/bft/pending_state.h"
#include "consensus/bft/records.h"
#include "crypto/hash.h"

namespace holdfast::bft {
namespace {

class BftSalvage : public ::testing::Test {
  protected:
    using enum StatementKind;

    BftSalvage() {
        for (uint64_t id = 1; id <= 4; ++id)
            base_.members.voters.push_back(
                {.id = NodeId(id), .weight = 1, .voting_key = key_of(NodeId(id)).public_key()});
    }

    static crypto::NodeKey key_of(NodeId member) {
        crypto::NodeSeed seed;
        seed.bytes.fill(static_cast<uint8_t>(member.value));
        return crypto::NodeKey(seed);
    }
    [[nodiscard]] NodeId leader(View view) const { return Epoch(0, base_.members).leader_of(view); }
    [[nodiscard]] crypto::NodeSignature sign(NodeId member, const Statement& statement) const {
        return key_of(member).sign(chain::statement_bytes(instance_, statement));
    }
    static Statement about(StatementKind kind, const Candidate& one) {
        const EpochView place = one.proposal.place;
        return {.kind = kind, .epoch = place.epoch, .view = place.view, .digest = one.digest};
    }

    /// Gives a changed proposal its digest, and the signature of its leader.
    [[nodiscard]] Candidate signed_again(Candidate one) const {
        one.digest = one.proposal.digest();
        one.signature = sign(leader(one.proposal.place.view), about(propose, one));
        return one;
    }
    /// The payload is one letter. Without a parent, it is the first block.
    [[nodiscard]] Candidate proposed(char letter, View view,
                                     const Candidate* parent = nullptr) const {
        const Buffer payload = make_buffer({static_cast<uint8_t>(letter)});
        Proposal proposal{.place = {.epoch = 0, .view = view},
                          .parent_view = 0,
                          .parent = root_digest({}, 0),
                          .height = Height(1),
                          .payload_hash = crypto::sha256(*payload)};
        if (parent != nullptr) {
            proposal.parent_view = parent->proposal.place.view;
            proposal.parent = parent->digest;
            proposal.height = parent->proposal.height.next();
        }
        return signed_again(
            {.proposal = proposal, .digest = {}, .signature = {}, .payload = payload});
    }
    [[nodiscard]] Candidate filler(View view, const Candidate& parent) const {
        Candidate one = proposed('-', view, &parent);
        one.proposal.height = parent.proposal.height;
        one.proposal.payload_hash = {};
        one.payload = make_buffer({});
        return signed_again(one);
    }

    // Each of these is one record of a journal.
    static Record held(const Candidate& one) {
        Record record;
        record.keep(one);
        return record;
    }
    [[nodiscard]] Record voted(NodeId member, const Candidate& one) const {
        Record record = held(one);
        record.statements.push_back({about(notarize, one), sign(member, about(notarize, one))});
        return record;
    }
    [[nodiscard]] Record certified(const Statement& statement, uint64_t signers = 3) const {
        Certificate certificate{.statement = statement, .signatures = {}};
        for (uint64_t id = 1; id <= signers; ++id)
            certificate.signatures.emplace_back(NodeId(id), sign(NodeId(id), statement));
        Record record;
        record.keep(certificate);
        return record;
    }
    [[nodiscard]] Record notarized(const Candidate& one) const {
        return certified(about(notarize, one));
    }
    [[nodiscard]] Record finalized(const Candidate& one) const {
        return certified(about(finalize, one));
    }
    [[nodiscard]] Record skipped(View view) const {
        return certified(skip_in({.epoch = 0, .view = view}));
    }
    static Record with_bad_signature(Record record) {
        record.certificates.front().signatures.back().second.bytes.front() ^= 1U;
        return record;
    }

    /// The letters of the payloads, those that are final in upper case, or the name of the error.
    /// Every order of the journals must give the same.
    [[nodiscard]] std::string salvaged(
        const std::vector<std::vector<Record>>& journals,
        consensus::GapPolicy gap = consensus::GapPolicy::refuse) const {
        std::vector<size_t> order(journals.size());
        std::iota(order.begin(), order.end(), size_t{0});
        const std::string first = salvaged_in(order, journals, gap);
        while (std::ranges::next_permutation(order).found)
            EXPECT_EQ(salvaged_in(order, journals, gap), first) << "in another order";
        return first;
    }

    Hash32 instance_;  ///< what is signed for; salvage expects zero
    consensus::Base base_;

  private:
    [[nodiscard]] std::string salvaged_in(const std::vector<size_t>& order,
                                          const std::vector<std::vector<Record>>& journals,
                                          consensus::GapPolicy gap) const {
        std::vector<consensus::JournalRecords> stored;
        for (const size_t index : order) {
            consensus::JournalRecords& records = stored.emplace_back();
            for (const Record& record : journals[index])
                records.push_back({consensus::Token(records.size() + 1), encode(record)});
        }
        const auto ordered = salvage({}, base_, stored, gap);
        if (!ordered) return std::string(ordered.error().code.name);
        std::string text;
        for (const consensus::Ordered& one : *ordered) {
            const int letter = one.payload->front();
            text += static_cast<char>(one.is_final ? std::toupper(letter) : letter);
        }
        return text;
    }
};

TEST_F(BftSalvage, ContinuesFromTheNewestProposalWithAVote) {
    const Candidate a = proposed('a', 1), b = proposed('b', 2, &a);
    EXPECT_EQ(
        salvaged({{voted(leader(1), a)}, {voted(leader(2), a), notarized(a), voted(leader(2), b)}}),
        "ab");
}

// A full record keeps no votes below a final view, even if that block is still missing.
TEST_F(BftSalvage, NeedsNoVoteForAProposalWithoutRival) {
    const Candidate a = proposed('a', 1);
    EXPECT_EQ(salvaged({{held(a), held(proposed('b', 2, &a))}}), "ab");
}

// The first leader has sent one proposal to the next leader, and another to the other members.
TEST_F(BftSalvage, AnEarlyProposalDoesNotReplaceWhatMayBeFinal) {
    const Candidate a = proposed('a', 1), x = proposed('x', 1), early = proposed('y', 2, &x);
    EXPECT_EQ(salvaged({{voted(leader(2), x), held(early)}, {voted(leader(3), a), notarized(a)}}),
              "a");
}

// After a crash, a store often ends with the last block of an epoch.
TEST_F(BftSalvage, NoticesAMissingEpochAfterAStoreThatEndsAtABoundary) {
    const uint64_t epoch_blocks = Config{}.epoch_blocks;
    Candidate later = proposed('a', 1);
    later.proposal.place.epoch = 2;
    later.proposal.height = Height(2 * epoch_blocks + 1);
    base_.applied = Height(epoch_blocks);
    EXPECT_EQ(salvaged({{voted(NodeId(1), signed_again(later))}}), "salvage.gap");
}

TEST_F(BftSalvage, ReportsWhatAFinalizationProvesWithAllItsAncestors) {
    const Candidate a = proposed('a', 1), b = proposed('b', 2, &a), c = proposed('c', 3, &b);
    EXPECT_EQ(salvaged({{held(a), held(b), held(c), notarized(c)}, {finalized(b)}}), "ABc");
    const Candidate last = filler(3, b);
    EXPECT_EQ(salvaged({{held(a), held(b), held(last), finalized(last)}}), "AB");
    EXPECT_EQ(salvaged({{held(a), notarized(a)}, {with_bad_signature(finalized(a))}}), "a");
}

TEST_F(BftSalvage, FollowsAVoteThatPassesOverASkippedView) {
    const Candidate a = proposed('a', 1), b = proposed('b', 2);
    EXPECT_EQ(salvaged({{voted(leader(1), a), notarized(a)}, {skipped(1), voted(leader(3), b)}}),
              "b");
}

TEST_F(BftSalvage, ALaterProposalReplacesNothingUnlessAQuorumSkippedTheViewsBetween) {
    const Candidate a = proposed('a', 1), b = proposed('b', 2, &a), x = proposed('x', 3);
    const std::vector honest{held(a), notarized(a), voted(leader(1), b)};
    const Record forged = voted(leader(3), x);
    EXPECT_EQ(salvaged({honest, {forged}}), "ab");
    EXPECT_EQ(salvaged({honest, {forged, skipped(1)}}), "ab");
    EXPECT_EQ(salvaged({honest, {forged, skipped(1), with_bad_signature(skipped(2))}}), "ab");
    EXPECT_EQ(salvaged({honest, {voted(leader(3), proposed('x', 3, &a))}}), "ab");
}

TEST_F(BftSalvage, CountsOnlyCertificatesThatAQuorumSignedForThisInstance) {
    const Candidate a = proposed('a', 1), x = proposed('x', 3);
    const std::vector honest{held(a), finalized(a)};
    EXPECT_EQ(salvaged({honest, {held(x), with_bad_signature(finalized(x))}}), "A");
    EXPECT_EQ(salvaged({honest, {held(x), certified(about(finalize, x), 2)}}), "A");
    Record by_strangers = certified(about(finalize, x), 6);
    auto& signatures = by_strangers.certificates.front().signatures;
    signatures.erase(signatures.begin(), signatures.begin() + 3);
    EXPECT_EQ(salvaged({honest, {held(x), by_strangers}}), "A");
    instance_.bytes.fill(1);
    EXPECT_EQ(salvaged({honest, {held(x), finalized(x)}}), "A");
}

TEST_F(BftSalvage, ASpoiledCopyHidesNeitherACertificateNorAProposal) {
    const Candidate a = proposed('a', 1), b = proposed('b', 2, &a);
    Candidate spoiled = b;
    spoiled.signature = {};
    EXPECT_EQ(salvaged({{held(a), finalized(a), held(b)},
                        {with_bad_signature(finalized(a)), held(spoiled)}}),
              "Ab");
}

// A member keeps a proposal that it fetches by its digest, without a look at the signature.
TEST_F(BftSalvage, NeedsTheSignatureOfTheLeaderOnlyWithoutACertificate) {
    Candidate a = proposed('a', 1);
    a.signature = sign(leader(2), about(propose, a));
    EXPECT_EQ(salvaged({{voted(leader(2), a)}}), "");
    EXPECT_EQ(salvaged({{held(a), notarized(a)}}), "a");
}

TEST_F(BftSalvage, AVoteOfAnotherMemberOutweighsAllVotesOfALeaderWithTwoProposals) {
    const Candidate a = proposed('a', 1);
    for (const char letter : {'t', 'u', 'v', 'w', 'x', 'y', 'z'}) {
        const Candidate rival = proposed(letter, 1);
        const Record own = voted(leader(1), rival);
        EXPECT_EQ(salvaged({{voted(leader(2), a)}, {own, own, voted(NodeId(9), rival)}}), "a");
    }
}

TEST_F(BftSalvage, CountsEachSignerOnce) {
    const Candidate a = proposed('a', 1);
    for (const char letter : {'w', 'x', 'y', 'z'}) {
        const Record copied = voted(leader(4), proposed(letter, 1));
        EXPECT_EQ(
            salvaged({{voted(leader(2), a)}, {voted(leader(3), a)}, {copied}, {copied, copied}}),
            "a");
    }
}

TEST_F(BftSalvage, AProposalOnAnUncertifiedRivalReplacesNoVote) {
    const Candidate a = proposed('a', 1), x = proposed('x', 1), y = proposed('y', 2, &x);
    EXPECT_EQ(salvaged({{voted(leader(3), a)}, {voted(leader(1), x), voted(leader(2), y)}}), "a");
}

TEST_F(BftSalvage, AParentThatNoJournalHasDoesNotPassForAFiller) {
    const Candidate a = proposed('a', 1), b = proposed('b', 2, &a);
    Candidate x = proposed('x', 3, &b);
    x.proposal.height = Height(1);
    const Record forged = voted(leader(3), signed_again(x));
    EXPECT_EQ(salvaged({{held(a), finalized(a)}, {forged, notarized(b)}}), "A");
    EXPECT_EQ(salvaged({{voted(leader(2), a)}, {forged, notarized(b)}}), "a");
}

TEST_F(BftSalvage, ContinuesAfterAFillerThatNoJournalHas) {
    const Candidate a = proposed('a', 1), gone = filler(2, a);
    base_.applied = Height(1);
    base_.checkpoint = encoded(Checkpoint{a.proposal, finalized(a).certificates.front()});
    EXPECT_EQ(salvaged({{finalized(gone), voted(NodeId(1), proposed('b', 3, &gone))}}), "b");
}

TEST_F(BftSalvage, RefusesAProposalWhoseHeightDoesNotFollowItsParent) {
    const Candidate a = proposed('a', 1);
    Candidate x = proposed('x', 2, &a);
    x.proposal.height = Height(Config{}.epoch_blocks);
    EXPECT_EQ(salvaged({{held(a), notarized(a)}, {voted(leader(2), signed_again(x))}}), "a");
}

TEST_F(BftSalvage, OnlyARealCertificateShowsThatAncestorsAreMissing) {
    const Candidate a = proposed('a', 1), b = proposed('b', 2, &a), c = proposed('c', 3, &b);
    const std::vector honest{held(a), finalized(a)};
    EXPECT_EQ(salvaged({honest, {held(c), with_bad_signature(notarized(c))}}), "A");
    EXPECT_EQ(salvaged({honest, {held(c), notarized(c)}}), "salvage.gap");
    EXPECT_EQ(salvaged({honest, {held(c), notarized(c)}}, consensus::GapPolicy::accept), "A");
}

TEST_F(BftSalvage, AForgedLaterEpochAtWorstShowsAGap) {
    const Candidate a = proposed('a', 1);
    Candidate x = proposed('x', 9);
    x.proposal.place.epoch = 1;
    x = signed_again(x);
    const std::vector<std::vector<Record>> journals{{held(a), finalized(a)}, {voted(NodeId(1), x)}};
    EXPECT_EQ(salvaged(journals), "salvage.gap");
    EXPECT_EQ(salvaged(journals, consensus::GapPolicy::accept), "A");
}

}  // namespace
}  // namespace holdfast::bft
