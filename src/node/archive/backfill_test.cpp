// What a node fetches after a snapshot: the blocks above the archive, and the index of the rest.
#include "node/testing/archive_part_test.h"

namespace holdfast::node::testing::backfill {

/// The archive has blocks 1 and 2, and the store begins with block 7.
class BlocksAboveTheArchive : public ArchivePartTest {
  protected:
    BlocksAboveTheArchive() {
        seal();
        while (context_.head.number < Height(7)) execute();
        upper_ = archive::read_range(chain_.reader(), Height(5), Height(6)).value();
        lower_ = archive::read_range(chain_.reader(), Height(1), Height(4)).value();
        delete_blocks_below(7);
        earlier_.start();
    }
    void pass(Duration time = {}) {
        clock_.advance(time);
        earlier_.on_tick();
    }
    void reply(uint64_t from, EarlierReply message) { earlier_.on_reply(NodeId(from), message); }
    void reply_whole(uint64_t from, uint64_t upto, const Bytes& bytes) {
        reply(from, {Height(upto), 0, bytes.size(), bytes});
    }
    void expect_request(uint64_t to, uint64_t upto = 6, uint64_t offset = 0) {
        const auto requests = sent<EarlierRequest>();
        ASSERT_EQ(requests.to, Numbers{to});
        EXPECT_EQ(requests.messages[0].upto, Height(upto));
        EXPECT_EQ(requests.messages[0].offset, offset);
    }
    [[nodiscard]] Height lowest() const { return chain_.reader().lowest_block(); }

    Bytes upper_, lower_;
    bool is_fetching_ = false;
    EarlierBlocks earlier_{context_, map_, [this] { return is_fetching_; }};
};

TEST_F(BlocksAboveTheArchive, AreFetchedFromPeersInTurnWithARestBetween) {
    EXPECT_EQ(earlier_.deadline(), in(0s));
    pass();
    expect_request(2);
    reply_whole(2, 6, upper_);
    run_lanes();
    EXPECT_EQ(lowest(), Height(5));
    EXPECT_EQ(earlier_.deadline(), in(pause_after(upper_.size())));
    context_.connectivity.unreachable = {NodeId(3), NodeId(4), NodeId(5)};
    pass(1s);
    expect_request(2, 4);
    clock_.advance(1s);
    reply_whole(2, 4, lower_);
    run_lanes();
    EXPECT_EQ(lowest(), Height(3)) << "the archive has the others";
    EXPECT_EQ(earlier_.deadline(), in(8 * pause_after(lower_.size())));
    pass(1s);
    EXPECT_FALSE(earlier_.deadline());
    EXPECT_TRUE(wire_.items.empty());
}

TEST_F(BlocksAboveTheArchive, AreNotFetchedByANodeThatKeepsOnlyAFew) {
    context_.config.blocks_kept = 16;
    earlier_.start();
    pass();
    EXPECT_FALSE(earlier_.deadline());
    EXPECT_TRUE(wire_.items.empty());
}

TEST_F(BlocksAboveTheArchive, WaitWhileNewerBlocksAreFetched) {
    is_fetching_ = true;
    pass();
    is_fetching_ = false;
    pass(1s - 1us);
    EXPECT_TRUE(wire_.items.empty());
    pass(1us);
    expect_request(2);
}

TEST_F(BlocksAboveTheArchive, AreNotRequestedFromASilentPeerForThirtySeconds) {
    pass();
    for (const uint64_t peer : {2U, 3U, 4U, 5U}) {
        expect_request(peer);
        EXPECT_EQ(earlier_.deadline(), in(5s));
        pass(5s);
    }
    pass(14s);
    EXPECT_TRUE(wire_.items.empty());
    pass(1s);
    expect_request(2);
}

TEST_F(BlocksAboveTheArchive, AreTakenOnlyAsTheyWereRequested) {
    pass();
    expect_request(2);
    reply_whole(3, 6, upper_);
    reply_whole(2, 5, upper_);
    reply(2, {Height(6), 1, upper_.size(), upper_});
    earlier_.start();
    reply_whole(2, 6, upper_);
    EXPECT_FALSE(lanes_.run_any());
    pass();
    expect_request(3);
}

TEST_F(BlocksAboveTheArchive, AreRequestedFromTheNextPeerAfterEachKindOfBadReply) {
    constexpr uint64_t bytes_max = 256 << 20;
    pass();
    expect_request(2);
    reply_whole(2, 6, {});
    expect_request(3);
    reply(3, {Height(6), 0, bytes_max + 1, Bytes(chunk_bytes)});
    expect_request(4);
    reply(4, {Height(6), 0, bytes_max, Bytes(chunk_bytes)});
    expect_request(4, 6, chunk_bytes);
    reply(4, {Height(6), chunk_bytes, bytes_max, Bytes(chunk_bytes - 1)});
    expect_request(5);
    reply_whole(5, 6, {});
    EXPECT_TRUE(wire_.items.empty()) << "all peers are passed over";
}

TEST_F(BlocksAboveTheArchive, AreRefusedIfTheyAreOtherBlocksOrNone) {
    context_.connectivity.unreachable = {NodeId(4), NodeId(5)};
    pass();
    for (const auto& [peer, bytes] : {std::pair(2U, lower_), std::pair(3U, Bytes{1})}) {
        expect_request(peer);
        reply_whole(peer, 6, bytes);
        run_lanes();
        pass();
    }
    EXPECT_EQ(lowest(), Height(7));
    EXPECT_TRUE(wire_.items.empty());
}

TEST_F(BlocksAboveTheArchive, AreCheckedOnceAndWithoutATimeout) {
    pass();
    expect_request(2);
    reply_whole(2, 6, upper_);
    reply_whole(2, 6, upper_);
    EXPECT_FALSE(earlier_.deadline());
    pass(5s);
    EXPECT_EQ(lanes_.waiting(env::Lane::bulk), 1U);
    EXPECT_TRUE(wire_.items.empty());
}

TEST_F(BlocksAboveTheArchive, AreRequestedAgainWithoutBlameIfTheStoreHasMoved) {
    context_.connectivity.unreachable = {NodeId(3), NodeId(4), NodeId(5)};
    pass();
    expect_request(2);
    execute();
    delete_blocks_below(8);
    reply_whole(2, 6, upper_);
    run_lanes();
    pass();
    expect_request(2, 7);
}

/// Three ranges. The store begins with a snapshot at block 3, the first one of range 1.
class IndexBelowASnapshot : public ArchivePartTest {
  protected:
    IndexBelowASnapshot() {
        seal(3);
        set_meta(ledger::keys::state_from, 3);
        delete_blocks_below(4);
    }
    /// Returns the hash of the block, by which it is not found afterwards.
    Hash32 forget_header(uint64_t height) {
        const Hash32 hash = chain_.reader().block_hash(Height(height)).value();
        const Bytes key = ledger::keys::block_part(ledger::keys::BlockPart::header, Height(height));
        chain_.store->write({{env::Column::blocks, key, std::nullopt},
                             {env::Column::hashes, to_bytes(hash.view()), std::nullopt}});
        return hash;
    }
    void pass(Duration time = {}) {
        clock_.advance(time);
        index_.on_tick();
        run_lanes();
    }
    [[nodiscard]] uint64_t noted() const {
        return ledger::meta_number(*chain_.store, ledger::keys::places_known).value_or(0);
    }

    IndexBackfill index_{context_, map_, gather_};
};

TEST_F(IndexBelowASnapshot, IsReadOnlyForRangesWithMissingHeaders) {
    const Hash32 hash = forget_header(3);
    pass();
    EXPECT_TRUE(wire_.items.empty());
    EXPECT_EQ(index_.left(), 2U);
    pass();
    EXPECT_FALSE(index_.deadline());
    pass();
    EXPECT_EQ(serve(any_piece).size(), 2U);
    EXPECT_TRUE(chain_.store->get(env::Column::hashes, hash.view()));
    EXPECT_EQ(index_.left(), 1U);
    EXPECT_EQ(index_.deadline(), in(pause_after(wholes_[1].size())));
    pass(1s);
    EXPECT_EQ(index_.left(), 0U);
    EXPECT_FALSE(index_.deadline());
    EXPECT_EQ(noted(), 3U);
    chain_.store->flush();
    pass(1s);
    EXPECT_EQ(chain_.store->unflushed(), 0U);
}

TEST_F(IndexBelowASnapshot, IsTriedAgainFiveSecondsAfterAFailure) {
    forget_header(2);
    pass();
    serve(no_piece);
    EXPECT_EQ(index_.left(), 3U);
    EXPECT_EQ(index_.deadline(), in(5s));
    pass(5s - 1us);
    EXPECT_TRUE(wire_.items.empty());
    pass(1us);
    clock_.advance(1s);
    serve(any_piece);
    EXPECT_EQ(index_.deadline(), in(8 * pause_after(wholes_[0].size())));
}

TEST_F(IndexBelowASnapshot, IsNotReadAgainAfterARestart) {
    forget_header(3);
    set_meta(ledger::keys::places_known, 2);
    pass();
    EXPECT_EQ(index_.left(), 0U);
    EXPECT_TRUE(wire_.items.empty());
}

TEST_F(IndexBelowASnapshot, WaitsForAManifest) {
    seal_without_manifest();
    set_meta(ledger::keys::state_from, 7);
    set_meta(ledger::keys::places_known, 3);
    pass();
    EXPECT_EQ(index_.left(), 1U);
    EXPECT_EQ(index_.deadline(), in(1s));
}

TEST_F(IndexBelowASnapshot, IsNotNeededWithoutASnapshot) {
    set_meta(ledger::keys::state_from, 0);
    pass();
    EXPECT_EQ(index_.left(), 0U);
    EXPECT_EQ(noted(), 0U);
}

}  // namespace holdfast::node::testing::backfill
