// Which blocks the surviving copies lead to, and what a dishonest member can do about that.
#include "node/recover/merge.h"

#include "node/recover/testing/survivors_test.h"

namespace holdfast::node::testing {
namespace {

class MergedHistory : public SurvivorsTest {
  protected:
    [[nodiscard]] SurvivingCopy copy_of(
        uint64_t owner, const Store& store,
        std::vector<consensus::JournalRecords> journals = {}) const {
        const ledger::LedgerView reader = ledger::reader_at_head(*store);
        SurvivingCopy copy{.owner = NodeId(owner),
                           .journals = std::move(journals),
                           .resume = newest_resume_point(*store, genesis_)};
        for (Height height = reader.certified().next(); height <= reader.head(); ++height)
            copy.executed.push_back(read_sync_block(reader, height).value());
        return copy;
    }
    /// Its last block has no quorum's signatures in its checkpoint.
    [[nodiscard]] SurvivingCopy claim_of(uint64_t owner, std::string_view letters) const {
        SurvivingCopy copy = copy_of(owner, store_with(letters));
        copy.executed.back().checkpoint.back() ^= 1U;
        copy.resume->checkpoint = copy.executed.back().checkpoint;
        return copy;
    }
    /// The letters of the history, or else the members that conflict.
    std::string merge(const std::vector<SurvivingCopy>& copies, bool accepts_loss = false) {
        merged_ = merge_copies(*own_, genesis_, copies,
                               {.accepts_loss = accepts_loss, .time_max_ms = start_ms + 1'000})
                      .value();
        std::string conflicts;
        for (const auto& [id, why] : merged_.conflicts) conflicts += std::to_string(id.value);
        return conflicts.empty() ? letters_in(*merged_.store) : "conflict of " + conflicts;
    }

    Store own_ = store_with("a", 1);
    MergedCopies merged_;
};

TEST_F(MergedHistory, HasTheExecutedBlocksAndThenTheProposals) {
    EXPECT_EQ(merge({copy_of(1, own_, {journal_with("abc")}), copy_of(2, store_with("ab"))}),
              "abc");
    EXPECT_EQ(merged_.sure, Height(2));
    EXPECT_EQ(merged_.gap, "");
    EXPECT_EQ(letters_in(*own_), "a");
}

TEST_F(MergedHistory, IsSureOfWhatAJournalProvesToBeFinal) {
    EXPECT_EQ(merge({copy_of(1, own_, {journal_with("ab", true), journal_with("abc")})}), "abc");
    EXPECT_EQ(merged_.sure, Height(2));
}

TEST_F(MergedHistory, NamesBothOwnersOfDifferentExecutedBlocks) {
    EXPECT_EQ(merge({copy_of(1, own_), copy_of(2, store_with("ab")), copy_of(3, store_with("ax"))}),
              "conflict of 23");
}

TEST_F(MergedHistory, HasAGapIfNoCopyHasTheParentOfAFinalBlock) {
    EXPECT_EQ(merge({copy_of(1, own_, {journal_with("abc", true)})}), "a");
    EXPECT_NE(merged_.gap, "");
}

TEST_F(MergedHistory, TakesAClaimInPlaceOfAProposalOnlyWithConsent) {
    const std::vector copies{copy_of(1, own_, {journal_with("ab")}), claim_of(2, "ax")};
    EXPECT_EQ(merge(copies), "conflict of 2");
    EXPECT_EQ(merge(copies, true), "ax");
}

TEST_F(MergedHistory, NeverTakesAClaimInPlaceOfAFinalBlock) {
    EXPECT_EQ(merge({copy_of(1, own_, {journal_with("ab", true)}), claim_of(2, "ax")}, true),
              "conflict of 2");
}

TEST_F(MergedHistory, TakesTheClaimOfAThirdOfTheMembers) {
    EXPECT_EQ(merge({copy_of(1, own_, {journal_with("ax")}), claim_of(2, "ab"), claim_of(3, "ab")}),
              "ab");
}

// All journals are lost, except that of a dishonest leader, which has signed a second proposal.
TEST_F(MergedHistory, DoesNotBlameTheOnlyOwnerOfANotarizedBlockForAForgedProposal) {
    EXPECT_EQ(merge({copy_of(1, own_), copy_of(2, store_with("ab")),
                     copy_of(3, own_, {journal_with("ax")})}),
              "ab");
}

TEST_F(MergedHistory, RefusesOtherContentUnderTheCheckpointOfAKnownProposal) {
    ledger::OrderedPayload forged = block_of("ab");
    forged.fee_recipient = account('x');
    const Store store = store_with("a");
    execute(*store, forged);
    EXPECT_EQ(merge({copy_of(1, own_, {journal_with("ab")}), copy_of(2, store)}), "conflict of 2");
}

// With an empty checkpoint, a proposal in the first view could pass for the next block.
TEST_F(MergedHistory, ReadsTheJournalsFromACheckpointThatAQuorumHasSigned) {
    bft::Candidate first = proposal_of("x");
    first.proposal.height = Height(2);
    first.digest = first.proposal.digest();
    first.signature = sign(leader(1), chain::StatementKind::propose, first.proposal).signature;
    bft::Record record;
    record.keep(first);
    SurvivingCopy forged = copy_of(1, own_, {{{consensus::Token(1), bft::encode(record)}}});
    forged.resume->checkpoint.clear();
    EXPECT_EQ(merge({forged, copy_of(2, own_, {journal_with("ab")})}), "ab");
}

TEST_F(MergedHistory, LetsNoBlockMoveTheTimeIntoTheFuture) {
    EXPECT_EQ(merge({copy_of(1, own_), claim_of(2, "af")}, true), "conflict of 2");
    EXPECT_EQ(merge({copy_of(1, own_, {journal_with("ab"), journal_with("abf")})}), "ab");
    EXPECT_TRUE(merged_.gap.contains("block 3 whose time is in the future")) << merged_.gap;
}

// A power cut has put the store back, and the rest of its epoch is in no copy.
TEST_F(MergedHistory, NamesTheDroppedTransactionsOfTheEpochAfterThatOfTheStore) {
    const TransactionPtr payment = make_transaction(1, 0, account(9), 1);
    bft::Candidate first;
    first.payload = make_buffer(
        chain::encode_payload(chain::Payload{.time_ms = start_ms, .transactions = {payment}}));
    first.proposal = {.place = {.epoch = 1, .view = 1},
                      .parent_view = 0,
                      .parent = bft::root_digest(instance(), 1),
                      .height = Height(genesis_.bft.epoch_blocks + 1),
                      .payload_hash = crypto::sha256(*first.payload)};
    first.digest = first.proposal.digest();
    const NodeId proposer = bft::Epoch(1, engine_members(genesis_.members)).leader_of(1);
    first.signature = sign(proposer, chain::StatementKind::propose, first.proposal).signature;
    bft::Record record;
    record.keep(first);
    const std::vector copies{copy_of(1, own_, {{{consensus::Token(1), bft::encode(record)}}})};
    EXPECT_EQ(merge(copies), "a");
    EXPECT_NE(merged_.gap, "");
    EXPECT_EQ(dropped_transactions(*merged_.store, *own_, genesis_, copies),
              std::vector{payment->hash});
}

// Then this machine's clock is wrong.
TEST_F(MergedHistory, KeepsAFinalBlockWhateverItsTime) {
    EXPECT_EQ(merge({copy_of(1, own_, {journal_with("af", true)})}), "af");
    EXPECT_EQ(merged_.gap, "");
}

}  // namespace
}  // namespace holdfast::node::testing
