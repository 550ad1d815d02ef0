// Which keeper gets a challenge and when, and what its response means.
#include "node/testing/archive_part_test.h"

namespace holdfast::node::testing::piece_challenges {

class Challenges : public ArchivePartTest {
  protected:
    struct Issued {
        NodeId keeper;
        PieceChallenge challenge;
    };

    Challenges() {
        seal();
        prepare();
    }
    void prepare(uint64_t range = 0) {
        challenges_.prepare(range, keepers(range), cut_[range].pieces);
    }
    std::optional<Issued> after(Duration time) {
        clock_.advance(time);
        challenges_.challenge_one();
        const auto all = sent<PieceChallenge>();
        if (all.to.empty()) return std::nullopt;
        return Issued{NodeId(all.to[0]), all.messages[0]};
    }
    void respond(const Issued& issued) {
        const auto& [id, nonce] = issued.challenge;
        challenges_.on_response(
            issued.keeper, {id, PieceChallenges::response_to(nonce, issued.keeper, bytes_of(id))});
    }
    void respond_wrongly(const Issued& issued) {
        challenges_.on_response(issued.keeper, {issued.challenge.id, {}});
    }
    /// Responds to so many challenges, or to all that are left. Returns the keepers that got one.
    Numbers respond_to(size_t count) {
        std::set<uint64_t> challenged;
        for (; count > 0; --count) {
            const auto issued = after(5s);
            if (!issued) break;
            const PieceId id = issued->challenge.id;
            EXPECT_EQ(keepers(id.range).at(id.piece), issued->keeper);
            EXPECT_TRUE(nonces_.insert(issued->challenge.nonce).second);
            respond(*issued);
            EXPECT_EQ(challenges_.suspect_count(), 0U);
            challenged.insert(issued->keeper.value);
        }
        return {challenged.begin(), challenged.end()};
    }

    std::set<Hash32> nonces_;
};

TEST_F(Challenges, GoToEachOtherKeeperInTurn) {
    EXPECT_EQ(respond_to(5), (Numbers{2, 3, 4, 5}));
}

TEST_F(Challenges, AreEightForEachPieceAndNeverRepeated) {
    respond_to(100);
    EXPECT_EQ(nonces_.size(), 32U);
    prepare();
    respond_to(3);
    prepare();
    respond_to(100);
    EXPECT_EQ(nonces_.size(), 32U + 3 + 32);
}

TEST_F(Challenges, CoverEachRangeWithOtherNonces) {
    seal(3);
    for (uint64_t range = 1; range < 4; ++range) prepare(range);
    respond_to(200);
    EXPECT_EQ(nonces_.size(), 4 * 32U);
}

// The record of used challenges can be lost in a power failure.
TEST_F(Challenges, DifferForTheNextKeeperOfAPiece) {
    context_.connectivity.unreachable = {NodeId(3), NodeId(4), NodeId(5)};
    EXPECT_EQ(respond_to(100), Numbers{2});
    context_.connectivity.unreachable.clear();
    be_node(2);
    place_without({2});
    chain_.store->write({{env::Column::meta, ledger::keys::challenges_at(0), std::nullopt}});
    prepare();
    respond_to(100);
    EXPECT_EQ(nonces_.size(), 8U + 40);
}

TEST_F(Challenges, DoNotGoToFormerKeepers) {
    place_without({2});
    EXPECT_EQ(respond_to(100), (Numbers{3, 4, 5}));
}

TEST_F(Challenges, AreNotTakenFromADamagedRecord) {
    const Bytes key = ledger::keys::challenges_at(0);
    Bytes record = chain_.store->get(env::Column::meta, key).value();
    record.pop_back();
    chain_.store->write({{env::Column::meta, key, record}});
    EXPECT_FALSE(after(0s));
}

TEST_F(Challenges, ComeEveryFiveSecondsAndOneAtATime) {
    respond(after(0s).value());
    EXPECT_FALSE(challenges_.deadline());
    EXPECT_FALSE(after(5s - 1us));
    EXPECT_TRUE(after(1us));
    EXPECT_FALSE(after(5s));
}

TEST_F(Challenges, MustBeMetWithinASecond) {
    const Issued issued = after(0s).value();
    EXPECT_EQ(challenges_.deadline(), in(1s));
    clock_.advance(1s - 1us);
    challenges_.on_tick();
    EXPECT_EQ(challenges_.suspect_count(), 0U);
    clock_.advance(1us);
    challenges_.on_tick();
    respond(issued);
    EXPECT_TRUE(challenges_.is_suspected(0, issued.keeper));
    EXPECT_FALSE(challenges_.deadline());
}

TEST_F(Challenges, IgnoreResponsesOfOtherNodesOrForOtherPieces) {
    const Issued issued = after(0s).value();
    challenges_.on_response(NodeId(9), {issued.challenge.id, {}});
    challenges_.on_response(issued.keeper, {piece_of(1), {}});
    EXPECT_EQ(challenges_.suspect_count(), 0U);
    EXPECT_TRUE(challenges_.deadline());
}

TEST_F(Challenges, HaveResponsesThatDependOnNonceKeeperAndPiece) {
    const Hash32 nonce = name_of({0, 0});
    const Hash32 right = PieceChallenges::response_to(nonce, NodeId(2), Bytes{1});
    EXPECT_NE(PieceChallenges::response_to({}, NodeId(2), Bytes{1}), right);
    EXPECT_NE(PieceChallenges::response_to(nonce, NodeId(3), Bytes{1}), right);
    EXPECT_NE(PieceChallenges::response_to(nonce, NodeId(2), Bytes{2}), right);
}

TEST_F(Challenges, GoToASuspectedKeeperEachSecondUntilItShowsItsPiece) {
    const Issued first = after(0s).value();
    respond_wrongly(first);
    respond_wrongly(after(5s).value());
    EXPECT_FALSE(after(1s - 1us));
    const Issued third = after(1us).value();
    EXPECT_EQ(third.keeper, first.keeper);
    EXPECT_EQ(challenges_.suspect_count(), 1U);
    respond(third);
    EXPECT_EQ(challenges_.suspect_count(), 0U);
}

TEST_F(Challenges, ForgetASuspectedKeeperThatWasReplaced) {
    const Issued first = after(0s).value();
    respond_wrongly(first);
    place_without({first.keeper.value});
    EXPECT_NE(after(5s).value().keeper, first.keeper);
    EXPECT_EQ(challenges_.suspect_count(), 0U);
}

TEST_F(Challenges, AreRenewedFromOtherPiecesWhenASuspectedKeeperHasUsedThemUp) {
    for (int i = 0; i < 8; ++i) respond_wrongly(after(5s).value());
    delete_blocks_below(3);
    EXPECT_FALSE(after(1s));
    EXPECT_FALSE(serve(no_piece).empty());
    EXPECT_EQ(challenges_.suspect_count(), 1U);
    EXPECT_FALSE(after(1s));
    serve(any_piece);
    EXPECT_EQ(challenges_.suspect_count(), 0U);
    respond_to(100);
    EXPECT_EQ(nonces_.size(), 32U);
}

}  // namespace holdfast::node::testing::piece_challenges
