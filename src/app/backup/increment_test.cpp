// An increment has only the new blocks, and is made only where a restore can execute them.
#include "app/backup/increment.h"

#include "app/backup/testing/growing_ledger.h"
#include "ledger/history/block_records.h"
#include "ledger/state/store_layout.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

class Increments : public GrowingLedger {
  protected:
    void SetUp() override {
        GrowingLedger::SetUp();
        grow(100);
    }
    /// As `holdfast backup --increments` does.
    AddedBackup back_up() {
        const auto ignore = [](uint64_t) {};
        if (const auto last = find_increment_basis(*place, cipher).value().last) {
            auto origin = origin_of(node).value();
            if (auto added = add_increment(*place, *last, origin, ++now_ms, ignore, cipher).value())
                return *added;
        }
        auto origin = origin_of(node).value();
        return add_backup(*place, origin, ++now_ms, ignore, cipher).value();
    }
    void remove_a_part_of(const VaultBackup& backup) const {
        const std::string hex = to_hex(backup.chunks.front().view());
        ASSERT_TRUE(place->remove(fmt::format("chunks/{}/{}", hex.substr(0, 2), hex)));
    }
};

TEST_F(Increments, CostTheSameForAnySizeOfTheLedger) {
    for (const PartCipher* one : {static_cast<const PartCipher*>(nullptr), &for_identities}) {
        cipher = one;
        const auto cost = [&] {
            std::filesystem::remove_all(place_name);
            EXPECT_FALSE(back_up().backup.is_increment);
            grow(3);
            return back_up().new_bytes;
        };
        const uint64_t small = cost();
        grow(1000);
        EXPECT_LE(cost(), small + small / 10);
        EXPECT_EQ(restored(), cipher == nullptr ? "block 1106" : "block 2112");
    }
}

TEST_F(Increments, LeaveOutTheDataOfReverts) {
    back_up();
    grow(5);
    env::Batch batch;
    ledger::put_revert_data(batch, Height(103), {{Hash32{}, Bytes(4)}});
    open_store()->write(std::move(batch));
    EXPECT_TRUE(back_up().backup.is_increment);
    EXPECT_EQ(restored(), "block 105");
}

TEST_F(Increments, AreRestoredByName) {
    back_up();
    grow(2);
    const VaultBackup first = back_up().backup;
    EXPECT_TRUE(back_up().backup.is_increment) << "without new blocks";
    grow(2);
    EXPECT_TRUE(back_up().backup.is_increment);
    EXPECT_EQ(restored(), "block 104");
    EXPECT_EQ(restore({.place = place_name, .name = first.name})->manifest.height, Height(102));
}

TEST_F(Increments, ReplaceBlocksThatHadNoCertificate) {
    remember();
    grow(2, false);
    back_up();
    go_back();
    grow(1);
    grow(2, false);
    EXPECT_TRUE(back_up().backup.is_increment);
    EXPECT_EQ(restored(), "block 101");
    EXPECT_EQ(restored(TailEnd::executed), "block 103");
}

// That is how a program without increments restores.
TEST_F(Increments, AreNeverTakenForAWholeStore) {
    back_up();
    grow(2);
    auto origin = origin_in_vault(place, back_up().backup).value();
    EXPECT_EQ(write_backup(folder / "old", origin, [](uint64_t) {}).error().code,
              storage::errc::bad_copy);
}

TEST_F(Increments, EndWhenTheyAreAsLargeAsTheFullBackup) {
    const uint64_t full = back_up().backup.bytes;
    grow(500);
    const AddedBackup large = back_up();
    ASSERT_TRUE(large.backup.is_increment);
    ASSERT_GE(large.new_bytes, full);
    EXPECT_FALSE(back_up().backup.is_increment);
    EXPECT_TRUE(back_up().backup.is_increment);
}

TEST_F(Increments, DoNotContinueAnotherHistory) {
    remember();
    grow(2);
    back_up();
    go_back();
    grow(3);
    EXPECT_FALSE(back_up().backup.is_increment);
    EXPECT_EQ(restored(), "block 103");
}

TEST_F(Increments, AreNotMadeOfANodeThatIsBehind) {
    remember();
    grow(2);
    back_up();
    go_back();
    EXPECT_FALSE(back_up().backup.is_increment);
}

// Blocks that a node has fetched after a snapshot lack such records.
TEST_F(Increments, AreNotMadeOfBlocksThatCannotBeReplayed) {
    namespace keys = ledger::keys;
    const env::BatchItem lacking[] = {
        {env::Column::blocks, keys::block_part(keys::BlockPart::body, Height(102)), {}},
        {env::Column::blocks, keys::block_part(keys::BlockPart::checkpoint, Height(105)), {}},
        {env::Column::certificates, keys::of_height(Height(108)), {}}};
    back_up();
    for (const env::BatchItem& record : lacking) {
        grow(3);
        {
            const auto store = open_store();
            store->write({record});
            store->flush();
        }
        EXPECT_FALSE(back_up().backup.is_increment);
    }
}

TEST_F(Increments, DoNotBuildOnADamagedBackup) {
    back_up();
    grow(2);
    const VaultBackup first = back_up().backup;
    grow(2);
    back_up();
    remove_a_part_of(first);
    EXPECT_EQ(restored(), "backup.damaged");
    EXPECT_FALSE(std::filesystem::exists(folder / "restored"));
    EXPECT_TRUE(find_increment_basis(*place, cipher)->is_damaged);
    EXPECT_FALSE(back_up().backup.is_increment);
    EXPECT_EQ(restored(), "block 104");
}

TEST_F(Increments, DoNotBuildOnABackupForOtherRecipients) {
    const PartCipher others({age::Identity{Hash32{new_node_key().bytes}}.recipient()}, Hash32{});
    cipher = &others;
    back_up();
    cipher = &for_identities;
    EXPECT_FALSE(back_up().backup.is_increment);
    EXPECT_EQ(restored(), "block 100");
}

}  // namespace
}  // namespace holdfast::app
