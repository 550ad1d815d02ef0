// Fetching one piece from peers, and restoring a range from several.
#include "node/testing/archive_part_test.h"

namespace holdfast::node::testing::piece_fetch {

class FetchOfAPiece : public ArchivePartTest {
  protected:
    static constexpr PieceId id{.range = 7, .piece = 3};

    void begin(std::vector<NodeId> from = {NodeId(2), NodeId(3)}, PieceId which = id) {
        fetch_.begin(which, crypto::sha256(piece_), std::move(from),
                     [this](const Buffer& piece) { results_.push_back(piece ? *piece : Bytes{}); });
    }
    void reply(uint64_t from, uint64_t offset, uint64_t total, const Bytes& bytes) {
        PieceReply message{.id = id, .offset = offset, .total = total, .bytes = bytes};
        fetch_.on_reply(NodeId(from), message);
    }
    void pass(Duration time) {
        clock_.advance(time);
        fetch_.on_tick();
    }
    void expect_request(uint64_t to, uint64_t offset) {
        const auto requests = sent<PieceRequest>();
        ASSERT_EQ(requests.to, Numbers{to});
        EXPECT_EQ(requests.messages[0].id, id);
        EXPECT_EQ(requests.messages[0].offset, offset);
    }

    using Results = std::vector<Bytes>;
    Bytes piece_{1, 2, 3};
    Results results_;  ///< empty bytes: no peer had the piece
};

TEST_F(FetchOfAPiece, GivesEachPeerFiveSeconds) {
    begin();
    for (const uint64_t peer : {2U, 3U}) {
        expect_request(peer, 0);
        EXPECT_EQ(fetch_.deadline(), in(5s));
        pass(5s - 1us);
        EXPECT_TRUE(wire_.items.empty() && results_.empty());
        pass(1us);
    }
    EXPECT_EQ(results_, Results{Bytes{}});
    EXPECT_FALSE(fetch_.deadline());
}

TEST_F(FetchOfAPiece, WaitsHalfAMinuteLongerForAPartThatIsArriving) {
    begin();
    expect_request(2, 0);
    for (int second = 0; second < 35; ++second) {
        EXPECT_TRUE(wire_.items.empty()) << second;
        ++transport_.bulk_bytes[2];
        pass(1s);
    }
    expect_request(3, 0);
}

TEST_F(FetchOfAPiece, FailsAtTheNextTickWithoutPeers) {
    begin({});
    reply(2, 0, 3, piece_);
    EXPECT_TRUE(wire_.items.empty() && results_.empty());
    EXPECT_EQ(fetch_.deadline(), in(0s));
    pass(0s);
    EXPECT_EQ(results_, Results{Bytes{}});
}

TEST_F(FetchOfAPiece, ServesTwoCallersWithOneRequest) {
    begin();
    begin({NodeId(4)});
    expect_request(2, 0);
    reply(2, 0, 3, piece_);
    run_lanes();
    EXPECT_EQ(results_, (Results{piece_, piece_}));
    begin({NodeId(4)});
    expect_request(4, 0);
}

TEST_F(FetchOfAPiece, JoinsPartsAndRenewsTheTimeoutForEach) {
    piece_.assign(chunk_bytes, 5);
    const Bytes first = piece_;
    piece_.push_back(6);
    begin();
    expect_request(2, 0);
    pass(4s);
    reply(2, 0, piece_.size(), first);
    expect_request(2, chunk_bytes);
    EXPECT_EQ(fetch_.deadline(), in(5s));
    reply(2, chunk_bytes, piece_.size(), {6});
    run_lanes();
    EXPECT_TRUE(results_ == Results{piece_});
}

TEST_F(FetchOfAPiece, IgnoresRepliesThatItHasNotRequested) {
    reply(2, 0, 3, piece_);
    begin();
    expect_request(2, 0);
    reply(3, 0, 3, piece_);
    reply(2, 1, 3, piece_);
    run_lanes();
    EXPECT_TRUE(wire_.items.empty() && results_.empty());
}

TEST_F(FetchOfAPiece, NeitherTimesOutNorTakesRepliesWhileItIsHashed) {
    begin();
    expect_request(2, 0);
    reply(2, 0, 3, piece_);
    EXPECT_FALSE(fetch_.deadline());
    reply(2, 0, 0, {});
    pass(5s);
    run_lanes();
    EXPECT_TRUE(wire_.items.empty());
    EXPECT_EQ(results_, Results{piece_});
}

TEST_F(FetchOfAPiece, StartsAgainAtTheNextPeerAfterEachKindOfBadReply) {
    begin({NodeId(2), NodeId(3), NodeId(4), NodeId(5), NodeId(6)});
    expect_request(2, 0);
    reply(2, 0, 0, {});
    expect_request(3, 0);
    reply(3, 0, piece_bytes_max + 1, Bytes(chunk_bytes));
    expect_request(4, 0);
    reply(4, 0, piece_bytes_max, Bytes(chunk_bytes));
    expect_request(4, chunk_bytes);
    reply(4, chunk_bytes, piece_bytes_max, Bytes(chunk_bytes - 1));
    expect_request(5, 0);
    reply(5, 0, 3, {9, 9, 9});
    run_lanes();
    expect_request(6, 0);
    reply(6, 0, 3, piece_);
    run_lanes();
    EXPECT_EQ(results_, Results{piece_});
}

TEST_F(FetchOfAPiece, HasTheDeadlineOfTheOldestRequest) {
    begin();
    pass(1s);
    begin({NodeId(2)}, {.range = 1, .piece = 0});
    begin({NodeId(2)}, {.range = 9, .piece = 0});
    EXPECT_EQ(fetch_.deadline(), in(4s));
}

TEST_F(FetchOfAPiece, UsesReachableMembersFormerMembersAndConnectedFollowers) {
    context_.connectivity.unreachable = {NodeId(3)};
    context_.outsiders.former_members = {NodeId(6)};
    context_.outsiders.followers = {ledger::testing::make_member(7),
                                    ledger::testing::make_member(8)};
    context_.neighbours = {NodeId(2), NodeId(8), NodeId(9)};
    EXPECT_EQ(peers_with_old_blocks(context_),
              (std::vector{NodeId(2), NodeId(4), NodeId(5), NodeId(6), NodeId(8)}));
}

TEST(RestOfTheArchive, IsTwiceTheWorkWithinLimitsThatFollowFromTheBytes) {
    EXPECT_EQ(rest_after(archive_bytes_a_second, 0s), 1s);
    EXPECT_EQ(rest_after(archive_bytes_a_second, 2s), 4s);
    EXPECT_EQ(rest_after(archive_bytes_a_second, 60s), 8s);
}

/// Of range 1, so that its number differs from that of the first piece.
class GatherOfARange : public ArchivePartTest {
  protected:
    GatherOfARange() { seal(2); }
    void begin(uint64_t range = 1) {
        gather_.begin(
            range, [this](const Buffer& whole) { results_.push_back(whole ? *whole : Bytes{}); });
    }
    using Results = std::vector<Bytes>;
    using Pieces = std::set<PieceId>;
    Results results_;
};

TEST_F(GatherOfARange, UsesTheBlocksIfTheyAreHere) {
    begin();
    begin();
    EXPECT_EQ(gather_.under_way(), 1U);
    EXPECT_EQ(serve(any_piece), Pieces{});
    EXPECT_EQ(results_, (Results{wholes_[1], wholes_[1]}));
    EXPECT_EQ(gather_.under_way(), 0U);
}

TEST_F(GatherOfARange, RequestsAllThatItNeedsAtOnceAndNoMore) {
    delete_blocks_below(5);
    context_.ports.pieces = nullptr;
    begin();
    run_lanes();
    EXPECT_EQ(wire_.items.size(), 2U);
    EXPECT_EQ(serve(any_piece), (Pieces{{1, 0}, {1, 1}}));
    EXPECT_EQ(results_, Results{wholes_[1]});
}

TEST_F(GatherOfARange, UsesIntactFilesFirst) {
    delete_blocks_below(5);
    write_file({1, 0});
    pieces_.write(name_of({1, 1}), bytes_of({1, 2}));
    begin();
    EXPECT_EQ(serve(any_piece), (Pieces{{1, 1}}));
    write_file({1, 4});
    begin();
    EXPECT_EQ(serve(any_piece), Pieces{});
    EXPECT_EQ(results_, (Results{wholes_[1], wholes_[1]}));
}

TEST_F(GatherOfARange, RequestsAnotherPieceForEachThatNoPeerHas) {
    delete_blocks_below(5);
    begin();
    EXPECT_EQ(serve([](const PieceId& id) { return id.piece % 2 == 1; }).size(), 4U);
    EXPECT_EQ(results_, Results{wholes_[1]});
}

TEST_F(GatherOfARange, FailsWithTooFewPiecesOrWithoutAManifest) {
    seal_without_manifest();
    delete_blocks_below(5);
    begin();
    EXPECT_EQ(serve([](const PieceId& id) { return id.piece == 4; }).size(), 5U);
    begin(2);
    EXPECT_EQ(serve(any_piece), Pieces{});
    EXPECT_EQ(results_, (Results{Bytes{}, Bytes{}}));
}

TEST_F(GatherOfARange, RequestsAPieceFromItsKeeperFirst) {
    EXPECT_EQ(gather_.sources(piece_of(4, 1)),
              (std::vector{NodeId(4), NodeId(2), NodeId(3), NodeId(5)}));
    for (const uint8_t piece : {uint8_t{5}, PieceId::manifest})
        EXPECT_EQ(gather_.sources({1, piece}),
                  (std::vector{NodeId(2), NodeId(3), NodeId(4), NodeId(5)}));
}

using MapOfRanges = ArchivePartTest;

TEST_F(MapOfRanges, FindsTheRangeOfEachSealedBlock) {
    seal(2);
    EXPECT_EQ(map_.find(Height(0)), nullptr);
    for (uint64_t height = 1; height <= 4; ++height)
        EXPECT_EQ(map_.find(Height(height)), &map_.ranges().at((height - 1) / 2));
    EXPECT_EQ(map_.find(Height(5)), nullptr);
    EXPECT_EQ(ledger::meta_number(*chain_.store, ledger::keys::archived), 4U);
    EXPECT_EQ(map_.ranges()[1].seen_at, Height(5));
}

TEST_F(MapOfRanges, LearnsOnlyTheManifestThatTheLedgerNames) {
    seal_without_manifest();
    archive::Manifest other = cut_[0].manifest;
    ++other.bytes;
    EXPECT_FALSE(map_.learn(other));
    other.number = 1;
    EXPECT_FALSE(map_.learn(other));
    EXPECT_FALSE(map_.manifest(0));
    EXPECT_TRUE(map_.learn(cut_[0].manifest));
    EXPECT_EQ(map_.ranges()[0].bytes, wholes_[0].size());
}

TEST_F(MapOfRanges, IgnoresAStoredManifestThatTheLedgerDoesNotName) {
    seal(2);
    chain_.store->write(
        {{env::Column::meta, ledger::keys::manifest_at(1), archive::encode(cut_[0].manifest)}});
    ArchiveMap restarted(*chain_.store);
    EXPECT_TRUE(restarted.follow(chain_.reader()));
    EXPECT_EQ(restarted.ranges().at(0).keepers, keepers(0));
    EXPECT_EQ(restarted.ranges().at(1).bytes, 0U);
}

TEST_F(MapOfRanges, MovesOnlyThePieceOfAMemberWithoutCapacity) {
    seal();
    std::vector<NodeId> expected = keepers(0);
    const PieceId moved = piece_of(2);
    place_without({2});
    EXPECT_EQ(map_.placement(), 2U);
    EXPECT_NE(keepers(0)[moved.piece], NodeId(2));
    expected[moved.piece] = keepers(0)[moved.piece];
    EXPECT_EQ(keepers(0), expected);
    place_without({1, 3, 4, 5});
    EXPECT_EQ(keepers(0), expected) << "no member has capacity";
}

}  // namespace holdfast::node::testing::piece_fetch
