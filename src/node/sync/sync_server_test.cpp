// What a peer that is behind gets, how much work it may cause, and how long its snapshot is kept.
#include "node/sync/sync_server.h"

#include "node/testing/one_part_test.h"

namespace holdfast::node::testing::one_part::sync_server_tests {
namespace {

class SyncServerAlone : public PartTest {
  protected:
    void SetUp() override {
        open();
        server_.emplace(*context_);
    }
    void certify_to(uint64_t height) {
        grow_to(height);
        own_->certify(height);
    }
    std::string served() {
        run_lanes();
        return sent();
    }
    BlocksReply blocks_from(uint64_t height) {
        server_->on_blocks_request(NodeId(2), {Height(height)});
        run_lanes();
        return last_sent<BlocksReply>();
    }
    std::string offer_to(uint64_t peer) {
        server_->on_snapshot_request(NodeId(peer));
        return served();
    }
    std::string chunk_to(uint64_t peer, uint64_t height) {
        server_->on_chunk_request(NodeId(peer), {.height = Height(height), .cursor = {}});
        return served();
    }
    void pass(Duration time) {
        clock_.advance(time);
        server_->on_tick();
    }
    std::optional<SyncServer> server_;
};

TEST_F(SyncServerAlone, ABlockComesWithAllThatItsExecutionNeeds) {
    const TransactionPtr payment = own_->call(1, account(9));
    own_->add({payment});
    certify_to(1);
    grow_to(2);
    const BlocksReply reply = blocks_from(1);
    ASSERT_EQ(sent(), "BlocksReply [1 2] to 2");
    EXPECT_EQ(reply.head, Height(2));
    EXPECT_EQ(reply.blocks[0].checkpoint, TestLedger::checkpoint(1));
    EXPECT_EQ(reply.blocks[0].certificate, own_->certificate(1));
    EXPECT_EQ(reply.blocks[0].transactions, std::vector<Bytes>{to_bytes(payment->raw)});
    EXPECT_FALSE(reply.blocks[1].certificate);
}

TEST_F(SyncServerAlone, BlocksComeInPortionsFromTheLowestThatIsKept) {
    certify_to(9);
    own_->ledger().prune(Height(3));
    portion_factor = 1;
    EXPECT_EQ(blocks_from(2).lowest, Height(3));
    blocks_from(3);
    blocks_from(9);
    EXPECT_EQ(sent(), "BlocksReply [] to 2; BlocksReply [3 4 5 6] to 2; BlocksReply [9] to 2");
    EXPECT_TRUE(read_sync_blocks(stored(), Height(2), Height(9)).empty());
}

TEST_F(SyncServerAlone, AReplyEndsWithTheBlockThatTakesItPastTwoMegabytes) {
    for (Height height(1); height <= Height(40); ++height)
        own_->ledger().execute({.height = height, .checkpoint = Bytes(checkpoint_bytes_max)});
    EXPECT_EQ(blocks_from(1).blocks.size(), 31U);
}

TEST_F(SyncServerAlone, TheTransactionsOfABlockCountForTheSizeOfAReply) {
    for (int block = 0; block < 35; ++block) own_->add({own_->call(1, account(9), Bytes(60'000))});
    grow_to(40);
    EXPECT_EQ(blocks_from(1).blocks.size(), 34U);
}

TEST_F(SyncServerAlone, AReplyEndsBeforeNewerRulesUnlessItsLastBlockNeedsALaterCertificate) {
    own_->add();
    own_->add_vote_for_newest_rules();
    grow_to(4);
    EXPECT_EQ(blocks_from(1).blocks.size(), 2U);
    EXPECT_EQ(blocks_from(3).blocks.size(), 2U);
    ledger::vouch(machine_->store, Height(2));
    EXPECT_EQ(blocks_from(1).blocks.size(), 4U);
}

TEST_F(SyncServerAlone, AtMost64RequestsOfAllKindsWaitForTheLane) {
    certify_to(1);
    offer_to(2);
    for (uint64_t round = 0; round < 2; ++round) {
        for (int i = 0; i < 31; ++i) server_->on_blocks_request(NodeId(2), {Height(1)});
        EXPECT_FALSE(server_->is_half_busy());
        server_->on_snapshot_request(NodeId(10 + round));
        EXPECT_TRUE(server_->is_half_busy());
        for (int i = 0; i < 33; ++i) server_->on_chunk_request(NodeId(2), {Height(1), {}});
        server_->on_snapshot_request(NodeId(4));
        server_->on_history_request(NodeId(4), {});
        EXPECT_EQ(jobs(env::Lane::bulk), 64U);
        run_lanes();
    }
}

TEST_F(SyncServerAlone, TheNewestCertifiedBlockIsOffered) {
    EXPECT_EQ(offer_to(2), "");
    grow_to(3);
    EXPECT_EQ(offer_to(2), "Offer of nothing to 2");
    EXPECT_EQ(server_->deadline(), std::nullopt);
    own_->certify(2);
    server_->on_snapshot_request(NodeId(2));
    run_lanes();
    const auto offer = last_sent<SnapshotOffer>();
    EXPECT_EQ(offer.block, own_->offer(2).block);
    EXPECT_EQ(offer.members, genesis_.members);
    EXPECT_EQ(offer.checkpoint, TestLedger::checkpoint(2));
}

TEST_F(SyncServerAlone, ABlockThatOperatorsNamedIsOfferedWithoutSignatures) {
    grow_to(2);
    ledger::vouch(machine_->store, Height(2));
    EXPECT_EQ(offer_to(2), "Offer 2 to 2");
}

TEST_F(SyncServerAlone, APeerKeepsItsOfferUntilItHasTheLastChunk) {
    certify_to(1);
    offer_to(2);
    certify_to(2);
    server_->on_snapshot_request(NodeId(2));
    EXPECT_EQ(sent(), "Offer 1 to 2");
    EXPECT_EQ(served(), "");
    EXPECT_EQ(offer_to(3), "Offer 2 to 3");
    portion_factor = 1;
    chunk_to(2, 1);
    EXPECT_EQ(offer_to(2), "Offer 1 to 2");
    portion_factor = 0;
    chunk_to(2, 1);
    EXPECT_EQ(chunk_to(2, 1), "ChunkReply 1 to 2") << "the last chunk may be lost";
    EXPECT_EQ(offer_to(2), "Offer 2 to 2");
}

TEST_F(SyncServerAlone, TwoRequestsThatOverlapGetTheSameOffer) {
    certify_to(1);
    server_->on_snapshot_request(NodeId(2));
    server_->on_snapshot_request(NodeId(2));
    machine_->lanes.run_any();
    certify_to(2);
    EXPECT_EQ(served(), "Offer 1 to 2 2");
}

TEST_F(SyncServerAlone, AnOfferIsReplacedOnceTheBlockAfterItIsDeleted) {
    certify_to(1);
    offer_to(2);
    certify_to(4);
    own_->ledger().prune(Height(2));
    EXPECT_EQ(offer_to(2), "Offer 1 to 2");
    own_->ledger().prune(Height(3));
    EXPECT_EQ(offer_to(2), "Offer 4 to 2");
}

TEST_F(SyncServerAlone, ChunksAreOnlyForTheBlockThatThePeerWasOffered) {
    certify_to(2);
    offer_to(2);
    EXPECT_EQ(chunk_to(3, 2), "");
    EXPECT_EQ(chunk_to(2, 1), "");
    portion_factor = 1;
    server_->on_chunk_request(NodeId(2), {Height(2), {}});
    run_lanes();
    const auto first = last_sent<ChunkReply>();
    server_->on_chunk_request(NodeId(2), {Height(2), first.next});
    run_lanes();
    EXPECT_EQ(last_sent<ChunkReply>().cursor, first.next);
    EXPECT_NE(last_sent<ChunkReply>().chunk, first.chunk);
}

TEST_F(SyncServerAlone, ASnapshotIsKeptForThirtySecondsAfterEachRequest) {
    certify_to(1);
    offer_to(2);
    EXPECT_EQ(server_->deadline(), now() + 30s + moment);
    pass(30s);
    offer_to(2);
    pass(30s);
    EXPECT_EQ(chunk_to(2, 1), "ChunkReply 1 to 2");
    pass(10s);
    offer_to(3);
    EXPECT_EQ(server_->deadline(), now() + 20s + moment);
    pass(20s + moment);
    EXPECT_EQ(chunk_to(2, 1), "");
    EXPECT_EQ(chunk_to(3, 1), "ChunkReply 1 to 3");
}

TEST_F(SyncServerAlone, OnlyAnObserversSnapshotEndsAfterSixHoursOfRequests) {
    context_->outsiders.observers = {member(5)};
    certify_to(1);
    offer_to(2);
    offer_to(5);
    clock_.advance(6h);
    offer_to(2);
    offer_to(5);
    pass({});
    EXPECT_EQ(chunk_to(5, 1), "ChunkReply 1 to 5");
    pass(moment);
    EXPECT_EQ(chunk_to(5, 1), "");
    EXPECT_EQ(chunk_to(2, 1), "ChunkReply 1 to 2");
}

TEST_F(SyncServerAlone, TheHistoryHasTheCertifiedChangesInTheRequestedRange) {
    const auto changes = [this](uint64_t after, uint64_t upto) {
        server_->on_history_request(NodeId(2), {.after = Height(after), .upto = Height(upto)});
        run_lanes();
        EXPECT_EQ(last_sent<HistoryReply>().after, Height(after));
        return last_sent<HistoryReply>().changes.size();
    };
    own_->add();
    own_->add_removal_of(4);
    grow_to(3);
    own_->certify(1);
    EXPECT_EQ(changes(0, 3), 0U);
    own_->certify(3);
    EXPECT_EQ(changes(1, 2), 1U);
    EXPECT_EQ(changes(0, 1), 0U);
    EXPECT_EQ(changes(2, 3), 0U);
}

TEST_F(SyncServerAlone, EarlierBlocksComeFromAnyOffsetInPortions) {
    const auto from_offset = [this](uint64_t offset) {
        server_->on_earlier_request(NodeId(2), {.upto = Height(1), .offset = offset});
        run_lanes();
        return last_sent<EarlierReply>();
    };
    own_->add({own_->call(1, account(9), Bytes(3000, 1))});
    certify_to(1);
    portion_factor = 1;
    const EarlierReply first = from_offset(0);
    EXPECT_EQ(first.upto, Height(1));
    ASSERT_EQ(first.bytes.size(), 2048U);
    const EarlierReply last = from_offset(first.total - 10);
    EXPECT_EQ(last.offset, first.total - 10);
    EXPECT_EQ(last.bytes.size(), 10U);
    EXPECT_EQ(from_offset(5).bytes.front(), first.bytes[5]);
    EXPECT_TRUE(from_offset(first.total + 1).bytes.empty());
}

}  // namespace
}  // namespace holdfast::node::testing::one_part::sync_server_tests
