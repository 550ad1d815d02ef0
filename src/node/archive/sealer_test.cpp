// When a member signs a range, and when it sends the signatures to the ledger.
#include "node/testing/archive_part_test.h"

namespace holdfast::node::testing::sealer {

/// At node 3. The blocks of range 0 are certified, and just fill a range.
class SealerTest : public ArchivePartTest {
  protected:
    SealerTest() {
        be_node(3);
        context_.config.report_key = ledger::testing::secret_key(3);
        range_ = cut_next();
        set_meta(ledger::keys::certified, 2);
    }
    void look(Duration later = {}) {
        clock_.advance(later);
        context_.genesis.parameters.archive_range_bytes = wholes_[0].size();
        sealer_.on_look();
        run_lanes();
    }
    void cut_and_vote() {
        look();
        look();
    }
    void votes_from(const Numbers& members) {
        for (const uint64_t id : members)
            sealer_.on_message(NodeId(id), {range_, signature_of(id, range_)});
    }
    void execute_paid() {
        ASSERT_EQ(paid_.size(), 1U);
        EXPECT_TRUE(execute(std::exchange(paid_, {})).receipts.at(0).success);
        follow();
    }
    Payer::Pool pool() {
        return {.submit =
                    [this](const TransactionPtr& transaction) {
                        paid_.push_back(transaction);
                        return Status{};
                    },
                .next_nonce = [this](const Address& from) { return chain_.account(from).nonce; },
                .is_waiting = [](const Hash32&) { return false; }};
    }

    chain::SealedRange range_;
    std::vector<TransactionPtr> paid_;
    Payer payer_{context_, pool()};
    Sealer sealer_{context_, payer_, map_};
};

TEST_F(SealerTest, SignsARangeOnceEnoughBlocksAreCertified) {
    set_meta(ledger::keys::certified, 1);
    cut_and_vote();
    EXPECT_FALSE(sealer_.is_at_work());
    set_meta(ledger::keys::certified, 2);
    cut_and_vote();
    EXPECT_TRUE(sealer_.is_at_work());
    const auto votes = sent<SealVote>();
    ASSERT_EQ(votes.to, (Numbers{1, 2, 4, 5}));
    EXPECT_EQ(votes.messages[0].range, range_);
    EXPECT_EQ(votes.messages[0].member_signature, signature_of(3, range_));
}

TEST_F(SealerTest, CutsOneRangeAtATime) {
    sealer_.on_look();
    sealer_.on_look();
    EXPECT_EQ(lanes_.waiting(env::Lane::bulk), 1U);
}

TEST_F(SealerTest, RepeatsItsVoteEveryTwoSeconds) {
    cut_and_vote();
    look(2s - 1us);
    EXPECT_EQ(sent<SealVote>().to.size(), 4U);
    look(1us);
    EXPECT_EQ(sent<SealVote>().to.size(), 4U);
}

TEST_F(SealerTest, SignsNothingWithoutASeatOrAllBlocksOrBeforeARecovery) {
    be_node(6);
    cut_and_vote();
    be_node(3);
    context_.config.blocks_kept = 16;
    cut_and_vote();
    context_.config.blocks_kept = 0;
    context_.awaited.emplace();
    cut_and_vote();
    context_.awaited.reset();
    set_meta(ledger::keys::lowest_block, 2);
    cut_and_vote();
    EXPECT_TRUE(wire_.items.empty());
    set_meta(ledger::keys::lowest_block, 0);
    cut_and_vote();
    EXPECT_TRUE(sealer_.is_at_work());
}

TEST_F(SealerTest, CutsAgainForNewMembersAndVotesAtOnce) {
    cut_and_vote();
    context_.members.members.pop_back();
    ++context_.members.epoch;
    look();
    wire_.items.clear();
    sealer_.on_look();
    EXPECT_EQ(lanes_.waiting(env::Lane::bulk), 0U);
    EXPECT_NE(sent<SealVote>().messages.at(0).range.manifest, range_.manifest);
}

TEST_F(SealerTest, RefusesForgedAndForwardedVotes) {
    cut_and_vote();
    votes_from({4});
    sealer_.on_message(NodeId(2), {range_, signature_of(5, range_)});
    sealer_.on_message(NodeId(5), {range_, signature_of(5, {})});
    look();
    EXPECT_EQ(context_.counters.messages_refused, 2U);
    EXPECT_TRUE(paid_.empty());
}

TEST_F(SealerTest, SendsTheSignaturesOfAQuorumForItsOwnRange) {
    cut_and_vote();
    sealer_.on_message(NodeId(1), {{}, signature_of(1, {})});
    votes_from({4});
    look();
    EXPECT_TRUE(paid_.empty());
    votes_from({5});
    look();
    execute_paid();
    EXPECT_EQ(map_.ranges().at(0).sealed, range_);
}

TEST_F(SealerTest, WaitsTwoSecondsForEachSignerBeforeItAndTriesAgainAfterTen) {
    cut_and_vote();
    votes_from({1, 2, 4});
    look();
    look(4s - 1us);
    EXPECT_EQ(paid_.size(), 0U);
    look(1us);
    EXPECT_EQ(paid_.size(), 1U);
    look(10s - 1us);
    EXPECT_EQ(paid_.size(), 1U);
    look(1us);
    EXPECT_EQ(paid_.size(), 2U);
}

TEST_F(SealerTest, StoresTheManifestAndContinuesAtOnceWhenTheRangeIsSealed) {
    cut_and_vote();
    votes_from({4, 5});
    look();
    execute_paid();
    wire_.items.clear();
    look();
    EXPECT_EQ(map_.manifest(0), cut_[0].manifest);
    EXPECT_FALSE(sealer_.is_at_work());
    execute();
    set_meta(ledger::keys::certified, 4);
    cut_and_vote();
    range_ = sent<SealVote>().messages.at(0).range;
    EXPECT_EQ(range_.number, 1U);
    EXPECT_EQ(range_.from, Height(3));
    votes_from({4, 5});
    look();
    execute_paid();
}

TEST_F(SealerTest, PaysForANewPlacementInItsTurnAndOnlyIfItChangesSomething) {
    seal_in_ledger(range_);
    follow();
    look();
    call(2, ledger::encode_set_capacity(NodeId(2), 0));
    look(14s - 1us);
    EXPECT_TRUE(paid_.empty());
    look(1us);
    execute_paid();
    EXPECT_EQ(map_.placement(), 2U);
}

}  // namespace holdfast::node::testing::sealer
