// A node's store has deleted old blocks, and its backups still have them.
#include "app/backup/old_blocks.h"

#include <fmt/format.h>

#include "app/backup/backup_origin.h"
#include "app/backup/vault.h"
#include "app/backup/verify.h"
#include "app/config/data_folder.h"
#include "app/config/testing/test_folder.h"
#include "archive/range.h"
#include "ledger/state/store_layout.h"
#include "ledger/testing/test_chain.h"
#include "node/shared/config.h"
#include "storage/files.h"
#include "storage/rocks_store.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;
namespace led = ledger::testing;

class OldBlocks : public testing::Test {
  protected:
    void SetUp() override {
        for (uint64_t nonce = 0; nonce < 12; ++nonce)
            chain.execute({led::make_transaction({.nonce = nonce, .to = led::plain_address(1)})});
        chain.certify_all();
        seal(0, Height(1), Height(5));
        seal(1, Height(6), Height(9));
    }
    void seal(uint64_t number, Height from, Height upto) {
        const Bytes bytes = archive::read_range(chain.reader(), from, upto).value();
        const auto cut = archive::cut_range(number, from, upto, bytes, {.needed = 2, .pieces = 4});
        chain.store->write({{env::Column::meta, ledger::keys::manifest_at(number),
                             archive::encode(cut.manifest)}});
        for (Height height = from; height <= upto; ++height) range_of[height] = {from, bytes};
    }
    BackupOrigin origin() {
        BackupOrigin from;
        from.name = "a node of a test";
        from.genesis = chain.genesis();
        from.config.id = 1;
        from.next = [view = chain.store->snapshot(), cursor = Bytes(),
                     done = false]() mutable -> Result<std::optional<Bytes>> {
            if (done) return std::optional<Bytes>();
            Bytes piece = storage::read_records(*view, cursor, 2000);
            done = cursor.empty();
            return std::optional(std::move(piece));
        };
        from.old_blocks = [this](Height height) -> Result<Bytes> {
            const auto& [first, bytes] = range_of.at(height);
            requested.push_back(first);
            if (first == out_of_reach) return fail(node::errc::out_of_reach, "no node answers");
            return bytes;
        };
        return from;
    }
    Result<AddedBackup> add_to(storage::Objects& vault) {
        auto from = origin();
        auto added = add_backup(vault, from, ++now_ms, [](uint64_t) {});
        note = from.note;
        return added;
    }
    /// Checks the backup, and returns its number of blocks.
    static size_t blocks_in(const fs::path& folder) {
        const auto config = read_config(folder / "config.toml");
        const auto found = verify_data(config.value());
        for (const std::string& problem : found.value().ledger.problems) ADD_FAILURE() << problem;
        return found->ledger.blocks;
    }

    TestFolder folder;
    led::TestChain chain;
    std::map<Height, std::pair<Height, Bytes>> range_of;
    Height out_of_reach;
    std::vector<Height> requested;
    std::string note;
    WallMillis now_ms = 0;
};

TEST_F(OldBlocks, AreInTheBackup) {
    auto whole = origin();
    ASSERT_TRUE(write_backup(folder / "whole", whole, [](uint64_t) {}));
    EXPECT_TRUE(requested.empty()) << "nothing was lacking";
    chain.ledger().prune(Height(10));
    auto from = origin();
    uint64_t reported = 0;
    const auto made =
        write_backup(folder / "backup", from, [&](uint64_t done) { reported = done; });
    ASSERT_TRUE(made) << describe(made.error());
    EXPECT_EQ(requested, (std::vector{Height(6), Height(1)}));
    EXPECT_EQ(from.note, "");
    EXPECT_LE(reported, from.store_bytes);
    EXPECT_EQ(blocks_in(folder / "backup"), blocks_in(folder / "whole"));
    const auto store =
        storage::open_rocks_store(folder / "backup/data/store", {.read_only = true}).value();
    const ledger::LedgerView reader(store->snapshot());
    EXPECT_EQ(reader.lowest_block(), Height(0));
    EXPECT_EQ(reader.receipts(Height(1))->size(), 1U);
}

TEST_F(OldBlocks, MayBeginInTheMiddleOfARange) {
    chain.ledger().prune(Height(8));
    auto from = origin();
    ASSERT_TRUE(write_backup(folder / "backup", from, [](uint64_t) {}));
    EXPECT_EQ(from.note, "");
    EXPECT_EQ(blocks_in(folder / "backup"), 13U);
}

TEST_F(OldBlocks, ThatCannotBeHadAreNamedAndTheRestIsKept) {
    chain.ledger().prune(Height(10));
    out_of_reach = Height(1);
    auto from = origin();
    from.note = "so far";
    ASSERT_TRUE(write_backup(folder / "backup", from, [](uint64_t) {}));
    EXPECT_EQ(from.note, "so far; it begins with block 6: no node answers");
    blocks_in(folder / "backup");

    range_of[Height(9)] = range_of[Height(1)];
    range_of[Height(9)].first = Height(6);
    auto dishonest_origin = origin();
    ASSERT_TRUE(write_backup(folder / "other", dishonest_origin, [](uint64_t) {}));
    EXPECT_TRUE(dishonest_origin.note.starts_with("it begins with block 10: "))
        << dishonest_origin.note;
    blocks_in(folder / "other");
}

TEST_F(OldBlocks, AreRequestedOnceByBackupsThatShare) {
    chain.ledger().prune(Height(10));
    const std::shared_ptr<storage::Objects> vault = storage::open_objects(folder / "vault").value();
    out_of_reach = Height(1);
    ASSERT_TRUE(add_to(*vault));
    EXPECT_EQ(note, "it begins with block 6: no node answers");
    EXPECT_EQ(requested, (std::vector{Height(6), Height(1)}));
    EXPECT_EQ(find_backup(*vault, {})->first_block, Height(6));

    out_of_reach = {};
    requested.clear();
    const auto second = add_to(*vault);
    ASSERT_TRUE(second);
    EXPECT_EQ(note, "");
    EXPECT_EQ(requested, std::vector{Height(1)});
    EXPECT_EQ(second->new_bytes, range_of[Height(1)].second.size());

    requested.clear();
    EXPECT_EQ(add_to(*vault)->new_bytes, 0U);
    EXPECT_TRUE(requested.empty());

    const VaultBackup newest = find_backup(*vault, {}).value();
    EXPECT_EQ(newest.first_block, Height(0));
    uint64_t read = 0;
    EXPECT_TRUE(check_backup(*vault, newest, [&](uint64_t bytes) { read = bytes; }));
    EXPECT_EQ(read, newest.bytes);
    auto from = origin_in_vault(vault, newest).value();
    ASSERT_TRUE(write_backup(folder / "restored", from, [](uint64_t) {}));
    EXPECT_EQ(from.note, "");
    EXPECT_EQ(blocks_in(folder / "restored"), 13U);
}

TEST_F(OldBlocks, AreCheckedBeforeAnythingRestsOnThem) {
    chain.ledger().prune(Height(10));
    const std::shared_ptr<storage::Objects> vault = storage::open_objects(folder / "vault").value();
    Bytes& first = range_of[Height(1)].second;
    first.back() ^= 1;
    ASSERT_TRUE(add_to(*vault));
    EXPECT_TRUE(note.starts_with("it begins with block 6: ")) << note;
    first.back() ^= 1;
    ASSERT_TRUE(add_to(*vault));
    EXPECT_EQ(note, "");

    const VaultBackup newest = find_backup(*vault, {}).value();
    const std::string hash = to_hex(newest.ranges.back().hash.view());
    fs::remove(folder / "vault/chunks" / hash.substr(0, 2) / hash);
    EXPECT_EQ(check_backup(*vault, newest, [](uint64_t) {}).error().code, errc::backup_damaged);
    auto from = origin_in_vault(vault, newest).value();
    ASSERT_TRUE(write_backup(folder / "restored", from, [](uint64_t) {}));
    EXPECT_TRUE(from.note.starts_with("it begins with block 6: ")) << from.note;
}

TEST_F(OldBlocks, ThatThePlaceHasLostAreRequestedAgainOrNamed) {
    chain.ledger().prune(Height(10));
    const std::shared_ptr<storage::Objects> vault = storage::open_objects(folder / "vault").value();
    const std::string hash = to_hex(add_to(*vault)->backup.ranges.back().hash.view());
    const fs::path oldest = folder / "vault/chunks" / hash.substr(0, 2) / hash;
    fs::resize_file(oldest, 3);
    requested.clear();
    const auto repaired = add_to(*vault);
    ASSERT_TRUE(repaired);
    EXPECT_EQ(repaired->lost_parts, 1U);
    EXPECT_EQ(requested, std::vector{Height(1)});
    EXPECT_EQ(note, "");
    EXPECT_TRUE(check_backup(*vault, repaired->backup, [](uint64_t) {}));

    fs::remove(oldest);
    out_of_reach = Height(1);
    const auto shorter = add_to(*vault);
    ASSERT_TRUE(shorter);
    EXPECT_EQ(note, "it begins with block 6: no node answers");
    EXPECT_TRUE(check_backup(*vault, shorter->backup, [](uint64_t) {}));
}

TEST_F(OldBlocks, OfABackupByAnEarlierProgramAreNotMissed) {
    chain.ledger().prune(Height(10));
    const std::shared_ptr<storage::Objects> vault = storage::open_objects(folder / "vault").value();
    const std::string name = "backups/" + add_to(*vault)->backup.name;
    const Bytes bytes = vault->get(name).value().value();
    std::string text(text_of(bytes));
    text = text.substr(0, text.find(",\"ranges\"")) + "}";
    ASSERT_TRUE(vault->put(name, view_of(text)));
    const VaultBackup earlier = find_backup(*vault, {}).value();
    EXPECT_EQ(earlier.first_block, std::nullopt);
    auto from = origin_in_vault(vault, earlier).value();
    ASSERT_TRUE(write_backup(folder / "restored", from, [](uint64_t) {}));
    EXPECT_EQ(from.note, "it begins with block 10: this backup was made without those before it");
}

TEST_F(OldBlocks, WithAHeightOfAnotherTypeAreDamage) {
    chain.ledger().prune(Height(10));
    const std::shared_ptr<storage::Objects> vault = storage::open_objects(folder / "vault").value();
    std::string text = to_text(add_to(*vault)->backup);
    EXPECT_TRUE(read_backup("a", view_of(text)));
    const std::string_view right = R"("from":6)";
    text.replace(text.find(right), right.size(), R"("from":"6")");
    EXPECT_EQ(read_backup("a", view_of(text)).error().code, errc::backup_damaged);
}

TEST_F(OldBlocks, OfAStoppedNodeAreWithTheOthers) {
    auto whole = origin();
    ASSERT_TRUE(write_backup(folder / "node", whole, [](uint64_t) {}));
    const Config config = read_config(folder / "node/config.toml").value();
    ASSERT_TRUE(create_journal(folder / "node/data", {}, journal::JoinMode::rejoin));
    {
        const auto store = storage::open_rocks_store(folder / "node/data/store", {}).value();
        ledger::Ledger::open(*store, chain.genesis()).value()->prune(Height(10));
        store->write(
            {{env::Column::meta, to_bytes(ledger::keys::archived), ledger::encode_number(9)}});
        store->flush();
    }
    auto stopped = origin_of(config).value();
    ASSERT_TRUE(write_backup(folder / "backup", stopped, [](uint64_t) {}));
    EXPECT_TRUE(
        stopped.note.starts_with("it begins with block 10: those before it are with the "
                                 "other members"))
        << stopped.note;
    auto copied = origin_of(read_config(folder / "backup/config.toml").value()).value();
    ASSERT_TRUE(write_backup(folder / "copy", copied, [](uint64_t) {}));
    EXPECT_EQ(copied.note,
              "it begins with block 10: those before it were not in the backup that "
              "this is made of");
}

}  // namespace
}  // namespace holdfast::app
