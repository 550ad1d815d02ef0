// Which files an erasure deletes, and what it counts as a risk.
#include <fstream>
#include <map>
#include <set>

#include <gtest/gtest.h>

#include "app/config/testing/test_folder.h"
#include "app/private/erased_files.h"
#include "app/private/erasure_risks.h"
#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links_stock.h"
#include "ledger/contracts/links/links_store.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

class ErasedFilesTest : public ::testing::Test {
  protected:
    using Names = std::set<std::string>;

    ErasedFilesTest() {
        node.folder = root / "deal";
        node.genesis = "genesis.json";
        node.transport_key = "keys/s.key";
    }
    void create(const Names& names) const {
        for (const std::string& name : names) {
            fs::create_directories((root / name).parent_path());
            std::ofstream(root / name) << "text";
        }
    }
    [[nodiscard]] Names present() const {
        Names names;
        for (const auto& entry : fs::recursive_directory_iterator(root))
            if (entry.is_regular_file()) names.insert(entry.path().lexically_relative(root));
        return names;
    }
    [[nodiscard]] ErasedFiles files() const {
        ErasedFiles all;
        all.add_genesis(node);
        all.add_node(node);
        all.add_settings(node);
        return all;
    }

    TestFolder folder;
    fs::path root = folder / "private";
    Config node;
};

TEST_F(ErasedFilesTest, IncludeDraftsAndDiscardedDataButNothingOfOthers) {
    const Names others{"deal/payer.key", "deal/keys/s-old.key", "deal/data/notes",
                       "deal/other/config.toml", "deal-2/data/store/CURRENT"};
    create(others);
    create({"deal/config.toml", "deal/genesis.json", "deal/keys/s.key", "deal/keys/s-3.key",
            "deal/keys/s-4.key.71.0.new", "deal/lost-transactions.txt.9.12.new",
            "deal/left-transactions.txt", "deal/lost-transactions.txt.sent", "deal/data/LOCK",
            "deal/data/store/CURRENT", "deal/data/store.discarded-1/CURRENT",
            "deal/data/log_index.discarded-2/a", "deal/data.moved/store/CURRENT",
            "deal/data.new/store/CURRENT"});
    for (int run = 0; run < 2; ++run) {
        EXPECT_EQ(files().remove().value(), (std::vector{root / "deal/data", root / "deal"}));
        EXPECT_EQ(present(), others);
    }
}

TEST_F(ErasedFilesTest, AreNotReportedAsGoneIfAFolderCannotBeListed) {
    create({"deal/config.toml"});
    fs::create_symlink("keys", root / "keys");  // not even root can list it
    ErasedFiles all = files();
    all.add_keys(root / "keys/s.key");
    EXPECT_FALSE(all.remove());
    EXPECT_EQ(fs::file_size(root / "deal/config.toml"), 4U);
}

TEST_F(ErasedFilesTest, AreNeverBehindALink) {
    const Names others{"far/CURRENT", "far/store/CURRENT", "far/genesis.json", "far/s.key"};
    create(others);
    node.data = "data/";
    for (const std::string link : {"deal", "deal/data", "deal/data/store", "deal/data/store/a"}) {
        fs::create_directories((root / link).parent_path());
        fs::create_directory_symlink(root / "far", root / link);
        EXPECT_EQ(files().links(), std::vector{root / link});
        EXPECT_TRUE(files().remove().value().empty());
        EXPECT_EQ(present(), others) << link;
    }
    fs::create_directory(root / "deal");
    fs::create_directory_symlink(root / "far", root / "deal/keys");
    node.genesis = "../far/genesis.json";
    EXPECT_TRUE(files().remove());
    EXPECT_EQ(present(), others);
}

class ErasureRisksTest : public ::testing::Test {
  protected:
    struct Side {
        Hash32 name;
        std::map<Hash32, U256> slots;
        LinkSlots links() {
            return {.ledger = name, .read = [this](const Hash32& key) { return slots[key]; }};
        }
    };
    /// While the slot has this value.
    size_t risks_with(Side& side, const Hash32& slot, const U256& value) {
        side.slots[slot] = value;
        const size_t count = risks_to_money(deal.links(), shared.links()).size();
        side.slots.erase(slot);
        return count;
    }

    Side deal{.name = {{1}}}, shared{.name = {{2}}};
};

TEST_F(ErasureRisksTest, MoneyCountsInBothDirectionsAndOnBothSides) {
    EXPECT_EQ(risks_with(deal, ledger::supply_slot(shared.name), 0), 0U);
    EXPECT_EQ(risks_with(deal, ledger::supply_slot(shared.name), 1), 1U);
    EXPECT_EQ(risks_with(deal, ledger::remote_balance_slot(shared.name, deal.name), 1), 1U);
    EXPECT_EQ(risks_with(shared, ledger::remote_balance_slot(deal.name, shared.name), 1), 1U);
}

TEST_F(ErasureRisksTest, TokensCountWhileTheyAreAwayFromHome) {
    for (const bool is_own : {false, true}) {
        const ledger::IssuedAsset asset{.home = is_own ? deal.name : shared.name,
                                        .is_unique = is_own};
        const Hash32 name = asset.name();
        const auto list = ledger::AssetList::of_ledger(shared.name, asset.is_unique);
        deal.slots = {{list.count_slot(), 1},
                      {list.entry_slot(0), *U256::from_big_endian(name.view())}};
        for (size_t field = 0; field < 3; ++field)
            deal.slots[ledger::description_slots(name)[field]] = encode_description(asset)[field];
        EXPECT_EQ(risks_with(deal, ledger::supply_slot(name), 1), is_own ? 0U : 1U);
        EXPECT_EQ(risks_with(deal, ledger::remote_balance_slot(shared.name, name), 1),
                  is_own ? 1U : 0U);
    }
}

TEST_F(ErasureRisksTest, BundleCountsWhileEitherSideWaits) {
    using enum chain::BundleStatus;
    deal.slots = {{ledger::open_count_slot(), 1}, {ledger::open_slot(0), 9}};
    const Hash32 slot = ledger::status_slot({U256(9).to_big_endian()});
    for (Side* side : {&deal, &shared}) {
        const auto risks = [&](const ledger::StatusRecord& record) {
            return risks_with(*side, slot, encode_status(record));
        };
        EXPECT_EQ(risks({.status = preparing}), 1U);
        EXPECT_EQ(risks({.status = held}), 1U);
        EXPECT_EQ(risks({.status = committed, .awaited = 1}), 1U);
        EXPECT_EQ(risks({.status = committed}), 0U);
    }
}

TEST_F(ErasureRisksTest, OneOfTwoVotersIsNeeded) {
    const chain::Member voter, auditor{.weight = 0};
    EXPECT_FALSE(is_needed_to_sign(voter, {.members = {voter, auditor}}));
    EXPECT_TRUE(is_needed_to_sign(voter, {.members = {voter, voter, auditor}}));
    EXPECT_FALSE(is_needed_to_sign(voter, {.members = {voter, voter, voter}}));
}

}  // namespace
}  // namespace holdfast::app
