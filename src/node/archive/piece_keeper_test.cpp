// What a keeper confirms, writes, repairs, serves and deletes. The test plays the other members.
#include "node/testing/archive_part_test.h"

namespace holdfast::node::testing::piece_keeper {

class Keeper : public ArchivePartTest {
  protected:
    using Pieces = std::set<PieceId>;
    using Saved = PieceKeeper::Saved;

    void start() {
        keeper_.start();
        run_lanes();
    }
    void look(Duration later = {}) {
        clock_.advance(later);
        keeper_.on_look();
        run_lanes();
    }
    /// Ranges of which this node has its pieces as files, and no blocks.
    void start_with_files(uint64_t ranges) {
        seal(ranges);
        for (uint64_t range = 0; range < ranges; ++range) write_file(piece_of(1, range));
        delete_blocks_below(2 * ranges + 1);
        start();
    }
    /// Ranges of certified blocks that are on disk.
    void start_with_blocks(uint64_t ranges) {
        seal(ranges);
        set_meta(ledger::keys::certified, 1000);
        start();
        look();
    }
    void start_without_pieces(uint64_t ranges) {
        seal(ranges);
        delete_blocks_below(2 * ranges + 1);
        start();
    }
    void confirm(const Numbers& members, Bytes ranges = {0xff, 0xff, 0xff}) {
        for (const uint64_t id : members) {
            PieceInventory inventory{.placement = map_.placement(), .ranges = ranges};
            keeper_.on_kept(NodeId(id), inventory);
        }
    }
    /// The bits of the ranges that the next regular inventory confirms.
    Bytes confirmed() {
        look(10s);
        const auto all = sent<PieceInventory>().messages;
        return all.empty() ? Bytes{} : all.back().ranges;
    }
    /// After two counts, since the first one leaves new ranges out.
    ArchiveStatus counted() {
        look(10s);
        look(10s);
        return keeper_.status();
    }
    PieceReply request(const PieceId& id, uint64_t offset = 0) {
        keeper_.on_request(NodeId(4), {.id = id, .offset = offset});
        run_lanes();
        const auto replies = sent<PieceReply>();
        EXPECT_EQ(replies.to, Numbers{4});
        return replies.messages.at(0);
    }

    Numbers forgotten_;  ///< the heights below which it has deleted blocks
    PieceKeeper keeper_{context_, map_, fetch_, gather_, challenges_, [this](Height keep_from) {
                            forgotten_.push_back(keep_from.value);
                            chain_.ledger().prune(keep_from);
                        }};
};

// ------------------------------------------------------------------------------------ confirming

TEST_F(Keeper, DoesNothingBeforeItsFilesAreListed) {
    seal();
    keeper_.start();
    keeper_.on_look();
    EXPECT_TRUE(wire_.items.empty());
}

TEST_F(Keeper, ConfirmsTheRangesOfWhichItHasItsFiles) {
    seal(10);
    for (const uint64_t range : {1U, 7U, 9U}) write_file(piece_of(1, range));
    write_file(piece_of(2, 3));
    delete_blocks_below(21);
    start();
    look();
    const auto inventories = sent<PieceInventory>();
    ASSERT_EQ(inventories.to, (Numbers{2, 3, 4, 5}));
    EXPECT_EQ(inventories.messages[0].placement, 1U);
    EXPECT_EQ(inventories.messages[0].ranges, (Bytes{0b1000'0010, 0b10}));
    EXPECT_EQ(keeper_.status().files, 4U);
    EXPECT_EQ(keeper_.status().lacking, 7U);
    EXPECT_EQ(keeper_.status().here_from, Height(21));
}

TEST_F(Keeper, RepeatsItsInventoryEveryTenSecondsAndSendsAChangeAtOnce) {
    start_with_files(1);
    EXPECT_EQ(confirmed(), Bytes{1});
    look(10s - 1us);
    EXPECT_EQ(sent<PieceInventory>().to, Numbers{});
    look(1us);
    EXPECT_EQ(sent<PieceInventory>().to.size(), 4U);
    pieces_.clear();
    start();
    look();
    EXPECT_EQ(sent<PieceInventory>().messages.at(0).ranges, Bytes{0});
}

TEST_F(Keeper, SendsNoInventoryWithoutRangesOrAsAnObserver) {
    start();
    EXPECT_EQ(confirmed(), Bytes{});
    context_.observes = true;
    start_with_files(1);
    EXPECT_EQ(confirmed(), Bytes{});
}

TEST_F(Keeper, ConfirmsBlocksOnlyOnceTheyAreOnDisk) {
    seal();
    start();
    keeper_.on_look();
    keeper_.on_look();
    EXPECT_EQ(sent<PieceInventory>().messages.back().ranges, Bytes{0});
    EXPECT_EQ(lanes_.waiting(env::Lane::bulk), 1U);
    run_lanes();
    EXPECT_EQ(chain_.store->unflushed(), 0U);
    EXPECT_EQ(confirmed(), Bytes{1});
    seal();
    EXPECT_EQ(confirmed(), Bytes{0b01});
    EXPECT_EQ(confirmed(), Bytes{0b11});
}

TEST_F(Keeper, NeedsNoSecondFlushForARangeThatEndsAtTheFlushedBlock) {
    seal();
    execute();
    start();
    look();
    seal();
    EXPECT_EQ(confirmed(), Bytes{0b11});
    EXPECT_GT(chain_.store->unflushed(), 0U);
}

TEST_F(Keeper, ConfirmsNoBlocksThatAreAboutToLeave) {
    start_with_blocks(2);
    keeper_.leave(Height(3));
    EXPECT_EQ(confirmed(), Bytes{0b10});
    keeper_.set_replacing(true);
    EXPECT_EQ(confirmed(), Bytes{0b00});
    keeper_.set_replacing(false);
    keeper_.leave({});
    EXPECT_EQ(confirmed(), Bytes{0b11});
}

TEST_F(Keeper, ConfirmsBlocksThatWereFetchedAgainOnceTheyAreOnDisk) {
    start_with_blocks(2);
    keeper_.leave(Height(3));
    set_meta(ledger::keys::lowest_block, 3);
    EXPECT_EQ(confirmed(), Bytes{0b10});
    set_meta(ledger::keys::lowest_block, 1);
    EXPECT_EQ(confirmed(), Bytes{0b00});
    EXPECT_EQ(confirmed(), Bytes{0b11});
}

TEST_F(Keeper, DoesNotCountAFlushThatBeganBeforeBlocksWereFetchedAgain) {
    seal(2);
    set_meta(ledger::keys::lowest_block, 3);
    start();
    keeper_.on_look();
    set_meta(ledger::keys::lowest_block, 1);
    look();
    EXPECT_EQ(confirmed(), Bytes{0b00});
    EXPECT_EQ(confirmed(), Bytes{0b11});
}

TEST_F(Keeper, ConfirmsBlocksWithoutBeingAKeeperOnlyIfTheRangeHasNone) {
    start_with_blocks(1);
    place_without({1});
    EXPECT_EQ(confirmed(), Bytes{0});
    place_without({2, 3, 4, 5});
    seal();
    look();
    EXPECT_EQ(confirmed(), Bytes{0b10});
}

// ------------------------------------------------------------------------------------ manifests

TEST_F(Keeper, FetchesAllMissingManifestsOneAfterTheOther) {
    seal_without_manifest();
    seal_without_manifest();
    start();
    look();
    look();
    EXPECT_EQ(serve(any_piece), (Pieces{{0, PieceId::manifest}, {1, PieceId::manifest}}));
    EXPECT_EQ(map_.manifest(1), cut_[1].manifest);
    EXPECT_EQ(confirmed(), Bytes{0b11});
}

TEST_F(Keeper, ComputesAManifestThatNoPeerHasOnlyFromItsBlocks) {
    seal_without_manifest();
    set_meta(ledger::keys::lowest_block, 3);
    start();
    look();
    EXPECT_EQ(serve(no_piece).size(), 1U);
    EXPECT_FALSE(map_.manifest(0));
    set_meta(ledger::keys::lowest_block, 1);
    look();
    serve(no_piece);
    EXPECT_EQ(map_.manifest(0), cut_[0].manifest);
}

// ------------------------------------------------------------------------------------ repairing

TEST_F(Keeper, FetchesAMissingPieceOnce) {
    start_without_pieces(1);
    look();
    look();
    EXPECT_EQ(serve(any_piece), Pieces{piece_of(1)});
    EXPECT_TRUE(has_file(piece_of(1)));
    EXPECT_EQ(keeper_.status().repaired, 1U);
    EXPECT_EQ(keeper_.deadline(), in(pause_after(bytes_of(piece_of(1)).size())));
    EXPECT_EQ(confirmed(), Bytes{1});
    EXPECT_FALSE(keeper_.deadline());
}

TEST_F(Keeper, FetchesNoPieceOfBlocksThatAreHere) {
    start_with_blocks(1);
    EXPECT_EQ(serve(any_piece), Pieces{});
    EXPECT_EQ(counted().lacking, 0U);
}

TEST_F(Keeper, RestsLongerAfterASlowRepair) {
    start_without_pieces(1);
    look();
    clock_.advance(1s);
    serve(any_piece);
    EXPECT_EQ(keeper_.deadline(), in(8 * pause_after(bytes_of(piece_of(1)).size())));
}

TEST_F(Keeper, RebuildsAllItsMissingPiecesFromOthers) {
    seal();
    place_without({3, 4, 5});
    write_file(piece_of(1));
    delete_blocks_below(3);
    start();
    look();
    serve([this](const PieceId& id) { return keepers(0)[id.piece] == NodeId(2); });
    const auto own = static_cast<size_t>(std::ranges::count(keepers(0), NodeId(1)));
    ASSERT_GT(own, 1U);
    EXPECT_EQ(pieces_.list().size(), own);
    EXPECT_EQ(keeper_.status().repaired, own - 1);
    EXPECT_EQ(confirmed(), Bytes{1});
}

TEST_F(Keeper, TriesTheNextRangeFiveSecondsAfterAFailedRepair) {
    start_without_pieces(3);
    look();
    for (const uint64_t range : {0U, 1U, 2U, 0U}) {
        const Pieces requested = serve(no_piece);
        ASSERT_FALSE(requested.empty());
        EXPECT_EQ(requested.begin()->range, range);
        EXPECT_EQ(keeper_.deadline(), in(5s));
        look(5s - 1us);
        keeper_.on_tick();
        EXPECT_EQ(sent<PieceRequest>().to, Numbers{});
        clock_.advance(1us);
        keeper_.on_tick();
    }
}

TEST_F(Keeper, DoesNotConfirmAPieceThatItCouldNotWrite) {
    start_without_pieces(1);
    pieces_.is_full = true;
    look();
    serve(any_piece);
    EXPECT_EQ(keeper_.status().repaired, 0U);
    EXPECT_EQ(keeper_.deadline(), in(5s));
    EXPECT_EQ(confirmed(), Bytes{0});
}

// ------------------------------------------------------------------------------------ its files

TEST_F(Keeper, DeletesADamagedFileAndNoLongerConfirmsItsRange) {
    start_with_files(3);
    pieces_.write(name_of(piece_of(1, 1)), Bytes{1});
    look();
    EXPECT_EQ(keeper_.status().damaged, 1U);
    EXPECT_EQ(keeper_.status().files, 2U);
    EXPECT_EQ(pieces_.list().size(), 2U);
    EXPECT_EQ(confirmed(), Bytes{0b101});
}

TEST_F(Keeper, KeepsAnUnreadableFileButCountsItOnlyOnceItIsRewritten) {
    start_with_files(1);
    pieces_.is_unreadable = true;
    look();
    pieces_.is_unreadable = false;
    start();
    EXPECT_TRUE(has_file(piece_of(1)));
    EXPECT_EQ(confirmed(), Bytes{0});
    serve(any_piece);
    start();
    EXPECT_EQ(confirmed(), Bytes{1});
}

/// Files that do not match their names, so that each check of one is counted.
class KeeperOfDamagedFiles : public Keeper {
  protected:
    void start_with(uint8_t files, size_t bytes) {
        for (uint8_t i = 1; i <= files; ++i) pieces_.write(name(i), Bytes(bytes));
        start();
    }
    static Hash32 name(uint8_t number) {
        Hash32 hash;
        hash.bytes.back() = number;
        return hash;
    }
};

TEST_F(KeeperOfDamagedFiles, ChecksSixteenAtATime) {
    start_with(20, 1);
    keeper_.on_look();
    look();
    EXPECT_EQ(keeper_.status().damaged, 16U);
    look();
    EXPECT_EQ(keeper_.status().damaged, 20U);
}

TEST_F(KeeperOfDamagedFiles, StopsAfterTwoMegabytesAndContinuesThere) {
    start_with(5, 1 << 20);
    look();
    EXPECT_EQ(pieces_.list(), (std::vector{name(3), name(4), name(5)}));
    pieces_.write(name(1), Bytes{1});
    start();
    look();
    EXPECT_EQ(pieces_.list(), (std::vector{name(1), name(5)}));
}

TEST_F(KeeperOfDamagedFiles, ListsAllAgainIfOneIsGone) {
    start_with(20, 1);
    pieces_.clear();
    look();
    EXPECT_EQ(keeper_.status().files, 0U);
}

TEST_F(Keeper, DeletesAPieceThatHasMovedOnceAllKeepersHaveConfirmed) {
    start_with_files(1);
    const PieceId moved = piece_of(1);
    confirm({2, 3, 4, 5});
    look();
    place_without({1});
    look();
    EXPECT_TRUE(has_file(moved)) << "the confirmations are for the placement before";
    confirm({2, 3, 4});
    confirm({5}, {0b10});
    look();
    EXPECT_TRUE(has_file(moved));
    confirm({5});
    look();
    EXPECT_FALSE(has_file(moved));
    EXPECT_EQ(keeper_.status().files, 0U);
    EXPECT_EQ(keeper_.status().damaged, 0U);
}

TEST_F(Keeper, DeletesOneFileOfOtherKeepersInEachLook) {
    seal(2);
    for (const uint64_t range : {0U, 1U})
        for (const uint64_t keeper : {1U, 2U}) write_file(piece_of(keeper, range));
    start();
    confirm({2, 3, 4, 5});
    for (const size_t left : {3U, 2U, 2U}) {
        look();
        EXPECT_EQ(pieces_.list().size(), left);
    }
    EXPECT_TRUE(has_file(piece_of(1, 0)) && has_file(piece_of(1, 1)));
}

TEST_F(Keeper, KeepsAPieceThatHasMovedBackToIt) {
    start_with_files(1);
    place_without({1});
    look();
    call(1, ledger::encode_set_capacity(NodeId(1), 1000));
    place_without({3, 4, 5});
    for (uint8_t piece = 0; piece < 5; ++piece) write_file({0, piece});
    start();
    confirm({2});
    for (int i = 0; i < 6; ++i) look();
    for (uint8_t piece = 0; piece < 5; ++piece)
        EXPECT_EQ(has_file({0, piece}), keepers(0)[piece] == NodeId(1));
}

TEST_F(Keeper, KeepsAPieceThatHasMovedIfOneMemberHasAllPieces) {
    start_with_files(1);
    place_without({1, 3, 4, 5});
    confirm({2});
    look();
    EXPECT_EQ(pieces_.list().size(), 1U);
}

// ------------------------------------------------------------------------------------ serving

TEST_F(Keeper, ServesAFileFromAnyOffset) {
    start_with_files(2);
    const PieceId id = piece_of(1, 1);
    const Bytes piece = bytes_of(id);
    EXPECT_EQ(request(id).bytes, piece);
    pieces_.clear();  // the last piece stays in memory
    const PieceReply rest = request(id, 10);
    EXPECT_EQ(rest.id, id);
    EXPECT_EQ(rest.offset, 10U);
    EXPECT_EQ(rest.total, piece.size());
    EXPECT_EQ(rest.bytes, Bytes(piece.begin() + 10, piece.end()));
    EXPECT_EQ(request(id, piece.size() + 1).bytes, Bytes{});
}

TEST_F(Keeper, ServesALargeFileInParts) {
    start_with_files(1);
    pieces_.write(name_of(piece_of(1)), Bytes(chunk_bytes + 3));
    EXPECT_EQ(request(piece_of(1)).bytes.size(), chunk_bytes);
    EXPECT_EQ(request(piece_of(1), chunk_bytes).bytes.size(), 3U);
}

TEST_F(Keeper, CutsAnyPieceFromItsBlocksAndServesManifests) {
    seal(2);
    delete_blocks_below(3);
    for (const PieceId id : {PieceId{1, 0}, {1, 4}, {0, PieceId::manifest}})
        EXPECT_EQ(request(id).bytes, bytes_of(id));
    for (const PieceId id : {PieceId{0, 0}, {1, 5}, {2, 0}}) EXPECT_EQ(request(id).total, 0U);
}

TEST_F(Keeper, Serves32RequestsAtATime) {
    seal();
    for (int round = 0; round < 2; ++round) {
        for (int i = 0; i < 33; ++i) keeper_.on_request(NodeId(2), {});
        run_lanes();
        EXPECT_EQ(sent<PieceReply>().to.size(), 32U);
    }
}

TEST_F(Keeper, MeetsAChallengeOnlyWithThePiece) {
    start_with_files(1);
    const Hash32 nonce = name_of({0, 0});
    keeper_.on_challenge(NodeId(2), {piece_of(1), nonce});
    keeper_.on_challenge(NodeId(3), {piece_of(2), nonce});
    run_lanes();
    const auto replies = sent<ChallengeReply>();
    ASSERT_EQ(replies.to, (Numbers{2, 3}));
    EXPECT_EQ(replies.messages[0].hash,
              PieceChallenges::response_to(nonce, NodeId(1), bytes_of(piece_of(1))));
    EXPECT_EQ(replies.messages[1].hash, Hash32{});
}

// ------------------------------------------------------------------------------------ saving

TEST_F(Keeper, SavesItsMissingPiecesOfTheRangesThatBeginBelowAHeight) {
    seal(4);
    write_file(piece_of(1, 1));
    start();
    EXPECT_FALSE(keeper_.saving(Height(1)).is_needed);
    const auto saving = keeper_.saving(Height(7));
    EXPECT_TRUE(saving.is_needed);
    EXPECT_EQ(saving.pieces.size(), 2U);
    EXPECT_EQ(saving.run(), Saved::all);
    EXPECT_TRUE(has_file(piece_of(1, 0)) && has_file(piece_of(1, 2)));
    EXPECT_EQ(pieces_.list().size(), 3U);
}

TEST_F(Keeper, SavesAllPiecesOfARangeThatItHasNotSeenYet) {
    seal_in_ledger(cut_next());
    const auto saving = keeper_.saving(Height(3));
    EXPECT_TRUE(saving.is_needed);
    EXPECT_EQ(saving.run(), Saved::all);
    for (uint8_t piece = 0; piece < 5; ++piece) EXPECT_TRUE(has_file({0, piece}));
}

TEST_F(Keeper, ReportsTheWorstResultOfSaving) {
    seal();
    seal_without_manifest();
    seal();
    const auto first = keeper_.saving(Height(3)), all = keeper_.saving(Height(7));
    delete_blocks_below(5);
    EXPECT_EQ(first.run(), Saved::unreadable);
    EXPECT_EQ(all.run(), Saved::unreadable);
    EXPECT_TRUE(has_file(piece_of(1, 2)));
    pieces_.is_full = true;
    EXPECT_EQ(all.run(), Saved::no_space);
    EXPECT_FALSE(keeper_.saving(Height(5)).is_needed);
}

TEST_F(Keeper, ReportsUnreadableBlocksOfARangeWithoutAManifest) {
    seal_without_manifest();
    const auto saving = keeper_.saving(Height(3));
    delete_blocks_below(3);
    EXPECT_EQ(saving.run(), Saved::unreadable);
}

TEST_F(Keeper, AllowsPruningOnlyOfRangesThatSurviveTheLossOfAMember) {
    start_with_blocks(3);
    confirm({2});
    EXPECT_EQ(keeper_.prunable_below(Height(7)), Height(1)) << "its own piece counts once";
    confirm({3}, {0b001});
    EXPECT_EQ(keeper_.prunable_below(Height(2)), Height(2));
    EXPECT_EQ(keeper_.prunable_below(Height(7)), Height(3));
    delete_blocks_below(5);
    EXPECT_EQ(keeper_.prunable_below(Height(7)), Height(5));
    confirm({3});
    keeper_.leave(Height(7));
    EXPECT_EQ(keeper_.prunable_below(Height(7)), Height(7));
}

TEST_F(Keeper, AllowsPruningOfARangeWithoutAManifest) {
    seal_without_manifest();
    EXPECT_EQ(keeper_.prunable_below(Height(3)), Height(3));
}

// ------------------------------------------------------------------------------------ forgetting

TEST_F(Keeper, DeletesTheOldestBlocksUntilTheRestIsWithinTheLimit) {
    start_with_blocks(4);
    confirm({2, 3, 4, 5});
    look();
    EXPECT_EQ(forgotten_, Numbers{}) << "it has no limit";
    context_.config.block_bytes_kept = wholes_[2].size() + wholes_[3].size();
    look();
    EXPECT_EQ(forgotten_, Numbers{5});
    EXPECT_TRUE(has_file(piece_of(1, 0)) && has_file(piece_of(1, 1)));
    EXPECT_EQ(keeper_.status().files, 2U);
    EXPECT_EQ(confirmed(), Bytes{0b1111});
    --context_.config.block_bytes_kept;
    look();
    EXPECT_EQ(forgotten_, (Numbers{5, 7}));
}

TEST_F(Keeper, DeletesTheBlocksOfSixteenRangesAtATime) {
    start_with_blocks(18);
    confirm({2, 3, 4, 5});
    context_.config.block_bytes_kept = 1;
    keeper_.on_look();
    look();
    EXPECT_EQ(forgotten_, Numbers{33});
}

TEST_F(Keeper, DeletesBlocksOnlyOnceTheirSealIsCertified) {
    start_with_blocks(2);
    confirm({2, 3, 4, 5});
    context_.config.block_bytes_kept = 1;
    set_meta(ledger::keys::certified, 2);
    look();
    EXPECT_EQ(forgotten_, Numbers{});
    set_meta(ledger::keys::certified, 3);
    look();
    EXPECT_EQ(forgotten_, Numbers{3});
}

TEST_F(Keeper, NamesTheMemberThatHoldsUpTheDeletion) {
    start_with_blocks(1);
    confirm({2, 3, 5});
    context_.config.block_bytes_kept = 1;
    look();
    EXPECT_EQ(forgotten_, Numbers{});
    EXPECT_EQ(keeper_.status().held_up_by, NodeId(4));
    EXPECT_FALSE(keeper_.status().lacks_capacity);
    context_.config.block_bytes_kept = wholes_[0].size();
    look();
    EXPECT_EQ(keeper_.status().held_up_by, NodeId{});
}

TEST_F(Keeper, ReportsThatTooFewMembersHaveCapacity) {
    start_with_blocks(1);
    place_without({1, 3, 4, 5});
    confirm({2});
    context_.config.block_bytes_kept = 1;
    look();
    EXPECT_EQ(forgotten_, Numbers{});
    EXPECT_TRUE(keeper_.status().lacks_capacity);
    context_.config.block_bytes_kept = 0;
    look();
    EXPECT_FALSE(keeper_.status().lacks_capacity);
}

TEST_F(Keeper, DeletesNoBlocksIfThePlacementHasJustChanged) {
    start_with_blocks(1);
    confirm({2, 3, 4, 5});
    call(2, ledger::encode_set_capacity(NodeId(2), 0));
    call(0, ledger::encode_place_pieces());
    context_.config.block_bytes_kept = 1;
    look();
    EXPECT_EQ(forgotten_, Numbers{});
}

TEST_F(Keeper, KeepsAndConfirmsItsBlocksIfItsPiecesDoNotFit) {
    start_with_blocks(1);
    confirm({2, 3, 4, 5});
    context_.config.block_bytes_kept = 1;
    pieces_.is_full = true;
    keeper_.on_look();
    EXPECT_EQ(confirmed(), Bytes{0}) << "the blocks are about to leave";
    EXPECT_EQ(confirmed(), Bytes{1});
    EXPECT_EQ(forgotten_, Numbers{});
    pieces_.is_full = false;
    look();
    EXPECT_EQ(forgotten_, Numbers{3});
}

TEST_F(Keeper, NeedsNoConfirmationsAsAnObserver) {
    be_node(6);
    context_.observes = true;
    context_.outsiders.observers = {ledger::testing::make_member(6)};
    context_.config.block_bytes_kept = 1;
    start_with_blocks(1);
    EXPECT_EQ(forgotten_, Numbers{3});
    EXPECT_FALSE(counted().may_lose);
}

// ------------------------------------------------------------------------------------ counting

TEST_F(Keeper, CountsHowManyMembersEachRangeMayLose) {
    start_with_files(4);
    confirm({2}, {0b1110});
    confirm({3}, {0b1000});
    ArchiveStatus status = counted();
    EXPECT_EQ(status.out_of_reach, 1U);
    EXPECT_EQ(status.at_risk, 2U);
    EXPECT_EQ(status.may_lose, 0U);
    confirm({2, 3, 4});
    confirm({5}, {0b1110});
    status = counted();
    EXPECT_EQ(status.out_of_reach + status.at_risk, 0U);
    EXPECT_EQ(status.may_lose, 2U);
    EXPECT_EQ(status.bytes,
              wholes_[0].size() + wholes_[1].size() + wholes_[2].size() + wholes_[3].size());
    context_.connectivity.unreachable = {NodeId(2)};
    EXPECT_EQ(counted().may_lose, 1U);
}

TEST_F(Keeper, CountsEveryTenSecondsAndLeavesOutNewRanges) {
    start_with_files(1);
    look();
    look(10s - 1us);
    EXPECT_FALSE(keeper_.status().may_lose);
    look(1us);
    EXPECT_EQ(keeper_.status().out_of_reach, 1U);
}

TEST_F(Keeper, CountsItsBlocksAsAWholeCopy) {
    start_with_blocks(1);
    const ArchiveStatus status = counted();
    EXPECT_EQ(status.out_of_reach, 0U);
    EXPECT_EQ(status.at_risk, 1U);
}

TEST_F(Keeper, CountsEachConfirmationAsAWholeCopyIfARangeHasNoKeepers) {
    place_without({1, 2, 3, 4, 5});
    start_without_pieces(1);
    confirm({2, 3});
    confirm({4}, {0});
    EXPECT_EQ(counted().may_lose, 1U);
}

TEST_F(Keeper, DoesNotCountAKeeperThatFailedAChallenge) {
    seal();
    EXPECT_EQ(keeper_.saving(Height(3)).run(), Saved::all);
    delete_blocks_below(3);
    start();
    confirm({2, 3, 4, 5});
    EXPECT_EQ(counted().may_lose, 3U);
    EXPECT_EQ(sent<PieceChallenge>().to.size(), 1U);
    challenges_.on_tick();
    EXPECT_EQ(counted().may_lose, 2U);
}

}  // namespace holdfast::node::testing::piece_keeper
