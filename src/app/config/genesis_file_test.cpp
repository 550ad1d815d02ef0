// Genesis files for new ledgers and for running ones.
#include "app/config/genesis_file.h"

#include <gtest/gtest.h>

#include "app/config/testing/test_folder.h"
#include "chain/errors.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

/// With an address whose checksum is wrong, and without an engine.
constexpr std::string_view written_by_hand = R"({
  "config": {"chainId": 7},
  "alloc": {"0x5aAeb6053F3F94C9b9A09f33669435E7Ef1BeAed": {"balance": "1000"}},
  "holdfast": {"members": [
    {"id": 1, "endpoint": "a:1", "account": "0xfb6916095ca1df60bb79ce92ce3ea74c37c5d359",
     "votingKey": "0x2100000000000000000000000000000000000000000000000000000000000000",
     "transportKey": "0x2200000000000000000000000000000000000000000000000000000000000000"}]}})";

TEST(GenesisFile, IsHeldToMoreWhereALedgerBegins) {
    const TestFolder folder;
    ASSERT_TRUE(storage::write_file(folder / "g", view_of(written_by_hand), 0644));
    EXPECT_TRUE(read_genesis(folder / "g"));
    const auto first = read_first_genesis(folder / "g");
    ASSERT_FALSE(first);
    EXPECT_EQ(first.error().code, chain::errc::genesis_invalid);
    EXPECT_TRUE(first.error().detail.contains("its checksum is wrong")) << first.error().detail;
}

TEST(GenesisFile, OldRulesAreWarnedOfUntilContractsRun) {
    chain::Genesis genesis;
    std::vector<std::string> warnings;
    for (genesis.rules.number = 1; !genesis.rules.runs_contracts(); ++genesis.rules.number)
        warn_of_old_rules(genesis, warnings);
    warn_of_old_rules(genesis, warnings);
    ASSERT_EQ(warnings.size(), 2U);
    EXPECT_EQ(warnings[0],
              fmt::format("holdfast.rules: contracts do not run by rules 1; a new ledger should "
                          "start with \"rules\": {}",
                          chain::final_rules.number));
}

TEST(GenesisFile, WarningsGoToTheLogOfANode) {
    const TestFolder folder;
    ASSERT_TRUE(storage::write_file(folder / "g", view_of(written_by_hand), 0644));
    std::vector<std::string> lines;
    const Logger logger(
        [&](LogLevel level, std::string_view, std::string_view line) {
            EXPECT_EQ(level, LogLevel::warn);
            lines.emplace_back(line);
        },
        LogLevel::info);
    ASSERT_TRUE(read_genesis(folder / "g", logger));
    ASSERT_EQ(lines.size(), 2U);
    EXPECT_TRUE(lines[0].starts_with((folder / "g").string() + ": alloc.0x")) << lines[0];
    EXPECT_TRUE(lines[1].contains("holdfast.engine: none is named, so it is raft")) << lines[1];
}

}  // namespace
}  // namespace holdfast::app
