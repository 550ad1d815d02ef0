// Each refusal of the contracts for members and stakes has a repair.
#include "app/client/refusals.h"

#include <filesystem>
#include <regex>

#include <gtest/gtest.h>

#include "app/client/exit_code.h"
#include "app/client/rpc_client.h"
#include "ledger/contracts/members/member_guards.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

TEST(Refusals, EachReasonOfAContractHasARepair) {
    const std::filesystem::path folder =
        std::filesystem::path(HOLDFAST_SOURCE_DIR) / "src/ledger/contracts";
    // Only programs can cause these, or the commands refuse them first.
    const std::set<std::string> without_repair{
        "malformed arguments", "malformed evidence", "never was a member", "proven before",
        "the epoch has not begun", "too long ago",
        // Relayers check the state of the ledger first.
        "malformed bundle", "malformed decision", "malformed genesis", "malformed step",
        "malformed word", "more than can be counted", "this ledger has no part in it",
        "that is this ledger", "its coordinator does not wait for it", "it was not begun",
        "that ledger has no part in it", "that ledger has not prepared it", "it is not decided",
        "that ledger has not finished it", "others have not finished it", "not certified",
        "not above what is known", "not approved", "does not lead to the block"};
    const std::regex reason("return \"([a-z][a-z:' ]+)\";");
    size_t found = 0;
    for (const auto& file : std::filesystem::recursive_directory_iterator(folder)) {
        if (file.path().extension() != ".cpp" || file.path().string().ends_with("_test.cpp"))
            continue;
        const auto bytes = storage::read_file(file.path(), 1 << 20);
        ASSERT_TRUE(bytes);
        const std::string text(text_of(*bytes));
        for (std::sregex_iterator at(text.begin(), text.end(), reason), end; at != end; ++at) {
            const std::string error_text = (*at)[1];
            if (without_repair.contains(error_text)) continue;
            EXPECT_FALSE(repair_of(error_text).empty()) << error_text;
            ++found;
        }
    }
    EXPECT_GE(found, 25U);
    EXPECT_FALSE(repair_of(ledger::id_used_before).empty());
}

TEST(Refusals, AreToldInWords) {
    const std::string explanation =
        explain({.code = errc::rpc_refused, .detail = "no such member"});
    EXPECT_EQ(explanation,
              "refused: no such member (rpc.refused). Repair: `holdfast member list` shows all "
              "members");
}

}  // namespace
}  // namespace holdfast::app
