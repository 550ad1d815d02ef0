// How one node's archive drives its parts, and what it does before blocks are deleted.
#include "node/testing/archive_part_test.h"

namespace holdfast::node::testing::archive_parts {

class ArchiveOfOneNode : public ArchivePartTest {
  protected:
    void start() {
        archive_.start();
        run_lanes();
        pass();
        pass();
    }
    void pass(Duration time = {}) {
        clock_.advance(time);
        archive_.on_tick();
        run_lanes();
    }
    void confirm_by_all() {
        for (uint64_t id = 2; id <= 5; ++id) {
            PieceInventory inventory{.placement = 1, .ranges = {0xff}};
            archive_.on_kept(NodeId(id), inventory);
        }
    }
    void prune_below(uint64_t height) {
        archive_.before_prune(Height(height),
                              [this](Height from) { pruned_.push_back(from.value); });
    }
    Bytes confirmed() {
        pass(10s);
        return sent<PieceInventory>().messages.back().ranges;
    }
    void on_reply(NodeId from, PieceReply& reply) override { archive_.on_reply(from, reply); }

    Numbers pruned_;
    Payer payer_{context_, {}};
    Archive archive_{context_, payer_, [](Height) {}, [] { return false; }};
};

TEST_F(ArchiveOfOneNode, LooksAtTheLedgerOnceASecond) {
    start();
    EXPECT_EQ(archive_.deadline(), in(1s));
    seal(2);
    pass(1s - 1us);
    EXPECT_EQ(archive_.status().ranges, 0U);
    pass(1us);
    const ArchiveStatus status = archive_.status();
    EXPECT_EQ((Numbers{status.ranges, status.placement, status.upto.value, status.needed,
                       status.pieces, status.unread}),
              (Numbers{2, 1, 4, 2, 5, 2}));
    pass();
    EXPECT_EQ(archive_.status().unread, 0U);
}

TEST_F(ArchiveOfOneNode, LooksMoreOftenWhileARangeWaitsButChecksFilesOnlyOnceASecond) {
    cut_next();
    set_meta(ledger::keys::certified, 2);
    context_.genesis.parameters.archive_range_bytes = wholes_[0].size();
    pieces_.write(name_of({0, 0}), bytes_of({0, 0}));
    start();
    EXPECT_EQ(archive_.deadline(), in(100ms));
    pieces_.write(name_of({0, 0}), Bytes{1});
    pass(900ms);
    EXPECT_EQ(archive_.status().damaged, 0U);
    pass(100ms);
    EXPECT_EQ(archive_.status().damaged, 1U);
}

TEST_F(ArchiveOfOneNode, OnlyFetchesEarlierBlocksByRulesWithoutAnArchive) {
    seal();
    delete_blocks_below(3);
    context_.rules = {};
    archive_.on_jumped();
    pass();
    EXPECT_EQ(archive_.status().ranges, 0U);
    EXPECT_EQ(sent<EarlierRequest>().to, Numbers{2});
    EXPECT_EQ(archive_.deadline(), in(5s));
}

TEST_F(ArchiveOfOneNode, FollowsTheLedgerAfterASnapshotBeforeItFetchesEarlierBlocks) {
    start();
    seal();
    execute();
    delete_blocks_below(4);
    archive_.on_jumped();
    pass();
    EXPECT_EQ(sent<EarlierRequest>().to, Numbers{});
    EXPECT_EQ(archive_.deadline(), in(100ms));
    pass(100ms);
    EXPECT_EQ(sent<EarlierRequest>().to, Numbers{2});
}

TEST_F(ArchiveOfOneNode, DrivesTheTimeoutsOfRepairs) {
    seal(2);
    delete_blocks_below(5);
    start();
    const Numbers first = sent<PieceRequest>().to;
    pass(5s);
    const Bytes piece = bytes_of(piece_of(1));
    PieceReply reply{.id = piece_of(1), .offset = 0, .total = piece.size(), .bytes = piece};
    const Numbers second = sent<PieceRequest>().to;
    EXPECT_NE(second, first);
    archive_.on_reply(NodeId(second.at(0)), reply);
    run_lanes();
    EXPECT_EQ(archive_.deadline(), in(8 * pause_after(piece.size())));
    pass(10ms);
    EXPECT_EQ(serve(any_piece), std::set{piece_of(1, 1)});
}

TEST_F(ArchiveOfOneNode, SuspectsAKeeperThatDoesNotRespond) {
    seal();
    challenges_.prepare(0, keepers(0), cut_[0].pieces);
    start();
    pass(1s);
    EXPECT_EQ(archive_.status().suspected, 1U);
}

TEST_F(ArchiveOfOneNode, ReadsARangeBeforeItsFirstLookAndRequestsItsManifest) {
    seal();
    seal_without_manifest();
    std::vector<Result<Buffer>> results;
    for (const uint64_t height : {2U, 3U, 5U}) {
        archive_.fetch_range(Height(height), [&](Result<Buffer> it) { results.push_back(it); });
        run_lanes();
    }
    ASSERT_EQ(results.size(), 2U) << "block 3 waits for the manifest";
    EXPECT_EQ(*results[0].value(), wholes_[0]);
    EXPECT_EQ(error_of(results[1]), errc::not_archived.name);
    for (int peer = 0; peer < 5; ++peer) pass(6s);
    ASSERT_EQ(results.size(), 3U);
    EXPECT_EQ(error_of(results[2]), errc::out_of_reach.name);
}

TEST_F(ArchiveOfOneNode, AllowsPruningAtOnceIfThereIsNothingToWrite) {
    seal();
    start();
    prune_below(3);
    EXPECT_EQ(pruned_, Numbers{1}) << "no member has confirmed its piece";
}

TEST_F(ArchiveOfOneNode, WritesItsPiecesBeforePruning) {
    seal(2);
    start();
    confirm_by_all();
    prune_below(3);
    EXPECT_EQ(pruned_, Numbers{});
    run_lanes();
    EXPECT_EQ(pruned_, Numbers{3});
    EXPECT_TRUE(has_file(piece_of(1)));
    EXPECT_EQ(confirmed(), Bytes{0b11});
}

TEST_F(ArchiveOfOneNode, ConfirmsNoBlocksThatItPrunesUnlessTheyMustStay) {
    seal(2);
    start();
    confirm_by_all();
    pieces_.is_full = true;
    prune_below(3);
    EXPECT_EQ(confirmed(), Bytes{0b10});
    EXPECT_EQ(confirmed(), Bytes{0b11});
    EXPECT_EQ(pruned_, Numbers{});
}

}  // namespace holdfast::node::testing::archive_parts
