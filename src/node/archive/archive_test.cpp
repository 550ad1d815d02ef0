// Old blocks in pieces on a small cluster: sealed, left to the archive, read from it, repaired.
#include "archive/range.h"
#include "ledger/contracts/members/member_notes.h"
#include "ledger/state/store_layout.h"
#include "ledger/validators_slots.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class ArchiveNodeTest : public NodeTest {
  protected:
    void begin(uint64_t nodes, uint64_t block_bytes_kept) {
        make(nodes, [](chain::Genesis& genesis) {
            genesis.rules = chain::newest_rules;
            genesis.alloc[account(5)].balance = genesis.alloc[account(1)].balance;
            genesis.parameters.archive_range_bytes = 8000;
            genesis.parameters.archive_timeout_s = 60;
        });
        for (auto& one : machines_) {
            one->report_key = account_key(static_cast<uint8_t>(one->id));
            one->block_bytes_kept = block_bytes_kept;
        }
        start_all();
        run_until_idle();
    }
    /// Each in a block of its own; some accounts pay for reports as well.
    void execute(int count) {
        for (; count > 0; --count) {
            const ledger::LedgerView reader(machine(1).store.snapshot());
            const uint64_t nonce = reader.account(account(1), reader.head())->nonce;
            EXPECT_TRUE(machine(1).node->submit(make_transaction(1, nonce, account(9), 1)));
            run_until_idle();
        }
    }
    /// What its operator says of the member's capacity; 0: none.
    void declare_capacity(uint64_t id, uint64_t gigabytes) {
        const ledger::LedgerView reader(machine(1).store.snapshot());
        const auto from = static_cast<uint8_t>(id);
        const uint64_t nonce = reader.account(account(from), reader.head())->nonce;
        EXPECT_TRUE(machine(1).node->submit(
            make_transaction(from, nonce, ledger::validators_address(), 0,
                             ledger::encode_set_capacity(NodeId(id), gigabytes))));
        run_until_idle();
    }
    /// Whatever node 1 has in its own blocks now: to be compared with later.
    Bytes body_at(uint64_t height, uint64_t id = 1) {
        const auto body = machine(id).store.get(
            env::Column::blocks,
            ledger::keys::block_part(ledger::keys::BlockPart::body, Height(height)));
        return body.value_or(Bytes{});
    }
    Result<Bytes> fetched(uint64_t id, uint64_t height) {
        std::optional<Result<Buffer>> response;
        machine(id).node->fetch_range(Height(height),
                                      [&](Result<Buffer> it) { response = std::move(it); });
        for (int i = 0; i < 20 && !response; ++i) pass(1s);
        if (!response) return fail(errc::read_timeout);
        if (!*response) return std::unexpected(response->error());
        return archive::decode_range(***response).value().at(Height(height)).body;
    }
    ArchiveStatus archive(uint64_t id = 1) { return machine(id).status().archive; }
    Height lowest(uint64_t id) {
        return ledger::LedgerView(machine(id).store.snapshot()).lowest_block();
    }
};

TEST_F(ArchiveNodeTest, OldBlocksGoOnceAllHaveTheirPieces) {
    begin(5, 10'000);
    execute(10);
    const Bytes old = body_at(5);
    ASSERT_FALSE(old.empty());
    execute(50);
    pass(30s);
    EXPECT_GT(archive().ranges, 2U);
    EXPECT_EQ(archive().needed, 2U);
    EXPECT_EQ(archive().pieces, 5U);
    for (uint64_t id = 1; id <= 5; ++id) {
        EXPECT_GT(lowest(id), Height(5)) << id;
        EXPECT_EQ(fetched(id, 5).value(), old) << id;
        EXPECT_EQ(archive(id).at_risk + archive(id).out_of_reach + archive(id).lacking, 0U);
    }
}

/// Five nodes whose oldest blocks are nowhere but in the archive.
class ArchivedBlocks : public ArchiveNodeTest {
  protected:
    void SetUp() override {
        begin(5, 10'000);
        execute(10);
        old_ = body_at(5);
        execute(50);
        pass(30s);
        for (uint64_t id = 1; id <= 5; ++id) ASSERT_GT(lowest(id), Height(5));
    }
    void lose_pieces(uint64_t id) {
        machine(id).crash();
        machine(id).pieces.clear();
    }
    Bytes old_;
};

TEST_F(ArchivedBlocks, AreThereWithAnyTwoOfFive) {
    for (const uint64_t id : {2U, 3U, 4U}) lose_pieces(id);
    for (const uint64_t id : {2U, 3U, 4U}) machine(id).start();
    EXPECT_EQ(fetched(1, 5).value(), old_);
    pass(60s);
    for (uint64_t id = 1; id <= 5; ++id) {
        EXPECT_EQ(archive(id).lacking, 0U) << id;
        EXPECT_EQ(archive(id).at_risk, 0U) << id;
    }
    for (const uint64_t id : {1U, 5U}) lose_pieces(id);
    EXPECT_EQ(fetched(3, 5).value(), old_) << "from the rebuilt pieces";
}

TEST_F(ArchivedBlocks, CannotBeHadWhileTooManyAreAway) {
    cut_ = {2, 3, 4, 5};
    pass(10s);
    const auto response = fetched(1, 5);
    ASSERT_FALSE(response);
    EXPECT_EQ(response.error().code, errc::out_of_reach);
    EXPECT_EQ(fetched(1, 100'000).error().code, errc::not_archived);
    cut_.clear();
    pass(10s);
    EXPECT_EQ(fetched(1, 5).value(), old_);
}

TEST_F(ArchivedBlocks, AreReadRightAfterAStart) {
    machine(2).crash();
    machine(2).start();
    EXPECT_EQ(fetched(2, 5).value_or(Bytes{}), old_);
}

// The hashes of the pieces are not in a snapshot. A client may ask before they have arrived.
TEST_F(ArchivedBlocks, AreReadBeforeTheirManifestIsKnown) {
    const auto restart_without_manifest = [this] {
        machine(2).crash();
        machine(2).store.write({{env::Column::meta, ledger::keys::manifest_at(0), std::nullopt}});
        machine(2).start();
    };
    restart_without_manifest();
    EXPECT_EQ(fetched(2, 5).value_or(Bytes{}), old_);

    cut_ = {2};
    restart_without_manifest();
    EXPECT_EQ(fetched(2, 5).error().code, errc::out_of_reach) << "unknown is not missing";
}

// A follower may never connect. Each request to such a follower would wait in vain.
TEST_F(ArchivedBlocks, AreRequestedOnlyFromConnectedFollowers) {
    const ledger::LedgerView reader(machine(1).store.snapshot());
    for (const uint8_t id : {uint8_t{1}, uint8_t{2}, uint8_t{3}})
        EXPECT_TRUE(machine(1).node->submit(make_transaction(
            id, reader.account(account(id), reader.head())->nonce, ledger::validators_address(), 0,
            ledger::encode_add_member(member(6)))));
    run_until_idle();
    ASSERT_EQ(machine(1).followers.size(), 1U);
    cut_ = {2, 3, 4, 5};
    pass(10s);
    size_t requests = 0;
    tamper_ = [&requests](const Wire::Item& item) {
        if (item.to == NodeId(6) &&
            std::holds_alternative<PieceRequest>(decode_message(*item.bytes).value()))
            ++requests;
    };
    EXPECT_EQ(fetched(1, 5).error().code, errc::out_of_reach);
    EXPECT_EQ(requests, 0U);
    machine(1).node->on_neighbours({NodeId(6)});
    machine(1).node->fetch_range(Height(5), [](const Result<Buffer>&) {});
    run_until_idle();
    EXPECT_GT(requests, 0U);
}

TEST_F(ArchivedBlocks, ADamagedPieceIsFoundAndRebuilt) {
    Random random(1);
    ASSERT_TRUE(machine(2).pieces.damage_one(random));
    pass(30s);
    EXPECT_EQ(archive(2).damaged, 1U);
    EXPECT_EQ(archive(2).repaired, 1U);
    for (const Hash32& name : machine(2).pieces.list())
        EXPECT_EQ(crypto::sha256(*machine(2).pieces.read(name)), name);
}

TEST_F(ArchivedBlocks, UnreadablePiecesStayButDoNotCount) {
    for (auto& one : machines_) one->pieces.is_unreadable = true;
    pass(30s);
    EXPECT_GT(archive().out_of_reach, 0U);
    EXPECT_EQ(archive().files, 0U);
    for (auto& one : machines_) one->pieces.is_unreadable = false;
    pass(60s);
    for (uint64_t id = 1; id <= 5; ++id) {
        EXPECT_EQ(fetched(id, 5).value_or(Bytes{}), old_) << id;
        EXPECT_EQ(archive(id).at_risk + archive(id).out_of_reach + archive(id).lacking, 0U);
    }
}

TEST_F(ArchivedBlocks, APieceIsRequestedFromTheNodeThatClaimsIt) {
    pass(60s);
    for (uint64_t id = 1; id <= 5; ++id) EXPECT_EQ(archive(id).suspected, 0U) << id;
    uint64_t suspected = 0;
    // It answers as another would, who has the same piece.
    tamper_ = [](Wire::Item& item) {
        auto message = decode_message(*item.bytes);
        auto* response = message ? std::get_if<ChallengeReply>(&*message) : nullptr;
        if (response == nullptr || item.from != NodeId(3)) return;
        response->hash = PieceChallenges::response_to({}, NodeId(4), {});
        item.bytes = encode_message(*message);
    };
    for (int i = 0; i < 60 && suspected == 0; ++i) {
        pass(2s);
        suspected = archive(1).suspected + archive(2).suspected;
    }
    EXPECT_NE(suspected, 0U);
    tamper_ = {};
    pass(60s);
    for (uint64_t id = 1; id <= 5; ++id) EXPECT_EQ(archive(id).suspected, 0U) << "it can after all";
}

TEST_F(ArchivedBlocks, NoPeerIsTrustedWithAPiece) {
    tamper_ = [](Wire::Item& item) {
        auto message = decode_message(*item.bytes);
        auto* reply = message ? std::get_if<PieceReply>(&*message) : nullptr;
        if (reply == nullptr || reply->bytes.empty() || item.from.value > 3) return;
        reply->bytes[0] ^= 1;
        item.bytes = encode_message(*message);
    };
    EXPECT_EQ(fetched(1, 5).value(), old_);
}

TEST_F(ArchivedBlocks, WhoSendsAPieceByteByByteIsPassedOver) {
    size_t parts = 0;
    tamper_ = [&](Wire::Item& item) {
        auto message = decode_message(*item.bytes);
        auto* reply = message ? std::get_if<PieceReply>(&*message) : nullptr;
        if (reply == nullptr || reply->bytes.empty() || item.from.value > 3) return;
        ++parts;
        reply->bytes.resize(1);
        item.bytes = encode_message(*message);
    };
    EXPECT_EQ(fetched(1, 5).value(), old_);
    EXPECT_GT(parts, 0U);
    EXPECT_LT(parts, 10U);
}

TEST_F(ArchivedBlocks, WhoIsAwayForLongIsReplaced) {
    cut_.insert(3);
    execute(20);
    pass(20s);
    const Height before = lowest(1);
    execute(40);
    pass(20s);
    EXPECT_EQ(lowest(1), before) << "it has not said that it keeps its pieces";
    EXPECT_EQ(archive().held_up_by, NodeId(3));
    pass(120s);
    EXPECT_GT(lowest(1), before);
    EXPECT_GT(archive().placement, 1U);
    EXPECT_EQ(archive().lacking, 0U);
    cut_.clear();
    pass(180s);
    EXPECT_EQ(archive(3).lacking, 0U);
    EXPECT_EQ(archive().at_risk, 0U);
    EXPECT_EQ(fetched(3, 5).value(), old_);
    // No member keeps the pieces of another one.
    for (uint64_t id = 1; id <= 5; ++id) EXPECT_EQ(archive(id).files, archive(1).files) << id;
}

// Such a placement has no keepers, which is no reason to delete the pieces that are there.
TEST_F(ArchivedBlocks, StayWhenNoMemberHasCapacity) {
    for (uint64_t id = 1; id <= 5; ++id) declare_capacity(id, 0);
    execute(40);
    pass(60s);
    EXPECT_GT(archive().placement, 1U);
    // Nothing that is only in memory may answer below.
    for (uint64_t id = 2; id <= 5; ++id) {
        EXPECT_GT(archive(id).files, 0U) << id;
        machine(id).crash();
        machine(id).start();
    }
    pass(10s);
    EXPECT_EQ(fetched(2, 5).value(), old_);
    const uint64_t newest = ledger::LedgerView(machine(1).store.snapshot()).head().value - 10;
    EXPECT_FALSE(body_at(newest).empty());
    for (uint64_t id = 1; id <= 5; ++id) declare_capacity(id, 500);
    pass(60s);
    for (uint64_t id = 1; id <= 5; ++id)
        EXPECT_EQ(archive(id).lacking + archive(id).at_risk + archive(id).out_of_reach, 0U) << id;
}

TEST_F(ArchivedBlocks, CountAsReadableWhereOthersHaveThemAndNoMemberHasCapacity) {
    for (uint64_t id = 1; id <= 5; ++id) declare_capacity(id, 0);
    execute(40);
    pass(60s);
    const uint64_t newest = archive().upto.value;
    machines_[2] = std::make_unique<Machine>(genesis_, 3, wire_, clock_);
    machine(3).start(0, {.epoch = 1, .members = {NodeId(1)}});
    pass(60s);
    ASSERT_GT(lowest(3), Height(newest));
    EXPECT_TRUE(fetched(3, newest));
    EXPECT_EQ(archive(3).out_of_reach, 0U);
    cut_ = {1, 2, 4, 5};
    pass(60s);
    EXPECT_GT(archive(3).out_of_reach, 0U);
}

TEST_F(ArchivedBlocks, StayWhileTheOnlyMemberWithCapacityIsAway) {
    for (uint64_t id = 2; id <= 5; ++id) declare_capacity(id, 0);
    pass(60s);
    cut_.insert(1);
    pass(180s);
    EXPECT_EQ(fetched(2, 5).value(), old_);
    cut_.clear();
    pass(180s);
    machine(1).crash();
    machine(1).pieces.clear();
    EXPECT_EQ(fetched(2, 5).value(), old_) << "one machine must not have the only copy";
}

TEST_F(ArchiveNodeTest, WhoForgetsBlocksWritesItsPiecesFirst) {
    begin(4, 0);
    machine(2).crash();
    machine(2).start(16);
    execute(10);
    const Bytes old = body_at(5);
    execute(120);
    pass(10s);
    ASSERT_GT(lowest(2), Height(5));
    EXPECT_GT(archive(2).files, 0U);
    machine(1).crash();
    machine(3).crash();
    EXPECT_EQ(fetched(2, 5).value(), old);
}

TEST_F(ArchiveNodeTest, ANodeWithNoCapacityForItsPiecesForgetsNoBlocks) {
    begin(4, 0);
    machine(2).crash();
    machine(2).pieces.is_full = true;
    machine(2).start(16);
    execute(130);
    pass(10s);
    EXPECT_LE(lowest(2), Height(5));
    machine(2).pieces.is_full = false;
    execute(130);
    pass(10s);
    EXPECT_GT(lowest(2), Height(5));
}

TEST_F(ArchiveNodeTest, BlocksWithoutPiecesStayOnANodeThatKeepsOnlyAFew) {
    begin(4, 0);
    for (uint64_t id = 1; id <= 4; ++id) declare_capacity(id, 0);
    execute(130);
    machine(2).crash();
    machine(2).start(16);
    pass(10s);
    execute(70);
    ASSERT_GT(archive(2).upto, Height(8));
    EXPECT_LE(lowest(2), Height(8));
}

TEST_F(ArchiveNodeTest, NamesOfPiecesThatNoNodeHasAreComputedFromTheBlocks) {
    begin(4, 0);
    execute(130);
    pass(10s);
    const Bytes key = ledger::keys::manifest_at(0);
    const auto manifest = machine(1).store.get(env::Column::meta, key);
    ASSERT_TRUE(manifest);
    machine(2).crash();
    for (auto& one : machines_) one->store.write({{env::Column::meta, key, std::nullopt}});
    machine(2).start();
    pass(60s);
    EXPECT_EQ(machine(2).store.get(env::Column::meta, key), manifest);
}

// It was away until the others had replaced it as a keeper, and let go of the blocks that it lacks.
TEST_F(ArchivedBlocks, StayUntilThereIsCapacityForTheirPieces) {
    cut_.insert(3);
    execute(60);
    pass(180s);
    ASSERT_GT(lowest(1), machine(3).status().head.next());
    const uint64_t files = archive(3).files;
    const Height lowest_before = lowest(3);
    machine(3).pieces.is_full = true;
    cut_.clear();
    pass(30s);
    EXPECT_EQ(machine(3).status().counters.snapshots_synced, 0U);
    EXPECT_EQ(lowest(3), lowest_before);
    machine(3).pieces.is_full = false;
    pass(30s);
    EXPECT_GT(machine(3).status().counters.snapshots_synced, 0U);
    EXPECT_EQ(machine(3).status().head, machine(1).status().head);
    EXPECT_GT(archive(3).files, files);
}

// The snapshot is in the middle of a range that is sealed only later.
TEST_F(ArchiveNodeTest, BlocksBelowASnapshotAreIndexedFromTheirRange) {
    begin(5, 10'000);
    cut_ = {3};
    execute(60);
    pass(180s);
    const Height sealed = archive().upto;
    for (int seconds = 0; archive().upto == sealed && seconds < 600; ++seconds) pass(1s);
    ASSERT_GT(archive().upto, sealed);
    execute(2);
    const Height sealed_before = archive().upto;
    tamper_ = [](Wire::Item& item) {
        if (std::holds_alternative<EarlierRequest>(decode_message(*item.bytes).value()))
            item.to = NodeId(99);
    };
    cut_.clear();
    pass(60s);
    ASSERT_EQ(machine(3).status().counters.snapshots_synced, 1U);
    ASSERT_GT(archive().upto, sealed_before);
    for (const auto& executed : machine(1).blocks)
        for (const auto& transaction : executed->block.transactions)
            EXPECT_TRUE(machine(3).store.get(env::Column::hashes, transaction->hash.view()))
                << executed->block.header.number.value;
}

// Peers delete their copies because of a confirmation.
TEST_F(ArchiveNodeTest, ConfirmsNoBlocksWhileASnapshotMayReplaceThem) {
    begin(5, 10'000);
    Machine& full = machine(3);
    full.crash();
    full.block_bytes_kept = 0;
    full.start();
    execute(60);
    pass(30s);
    cut_ = {3};
    execute(60);
    pass(180s);
    bool confirms = false, has_state = false;
    tamper_ = [&](Wire::Item& item) {
        Message message = decode_message(*item.bytes).value();
        const auto* inventory = std::get_if<PieceInventory>(&message);
        if (inventory != nullptr && item.from == NodeId(3))
            confirms = inventory->ranges != Bytes(inventory->ranges.size());
        auto* reply = std::get_if<ChunkReply>(&message);
        if (reply == nullptr) return;
        if (std::exchange(has_state, true)) {
            item.to = NodeId(99);
            return;
        }
        // One snapshot arrives, and is refused at its end: the state is missing.
        ByteWriter items;
        items.count(0);
        reply->chunk = items.take();
        reply->next.clear();
        item.bytes = encode_message(message);
        full.lanes.stalled = env::Lane::execute;
    };
    cut_.clear();
    pass(20s);
    ASSERT_TRUE(has_state && confirms);
    ASSERT_TRUE(full.lanes.run_one(env::Lane::execute));  // the chunk; the installation waits
    pass(3s);
    EXPECT_FALSE(confirms);
    full.lanes.stalled.reset();
    pass(3s);
    EXPECT_EQ(full.status().counters.snapshots_synced, 0U);
    EXPECT_TRUE(confirms);
}

}  // namespace
}  // namespace holdfast::node
