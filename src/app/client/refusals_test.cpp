// Each refusal of a native contract has a repair, and no other party can choose one.
#include "app/client/refusals.h"

#include <filesystem>
#include <regex>

#include <gtest/gtest.h>

#include "app/client/exit_code.h"
#include "app/client/rpc_client.h"
#include "ledger/contracts/members/member_guards.h"
#include "ledger/contracts/proposals/proposals.h"
#include "mempool/mempool.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

TEST(Refusals, EachReasonOfAContractHasARepair) {
    const std::filesystem::path folder =
        std::filesystem::path(HOLDFAST_SOURCE_DIR) / "src/ledger/contracts";
    // Only programs can cause these, or the commands refuse them first.
    const std::set<std::string> without_repair{
        "malformed arguments", "malformed evidence", "never was a member", "proven before",
        "the epoch has not begun", "too long ago", "malformed page",
        "an entry is no payment from that ledger to this one",
        // These say why a list skips a payment, and are no refusals.
        "its bundle can still arrive before its deadline",
        "the debt that it should offset was repaid",
        "the ledger cannot credit that much of the asset",
        "another attempt of the same transfer has arrived",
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

/// What a command prints if a call of `contract` reverts.
std::string explained_revert(const Address& contract, const std::string& reason) {
    const boost::json::object error{{"code", 3}, {"message", "execution reverted: " + reason}};
    CallError refusal = rpc_client::decode_response(boost::json::object{{"error", error}}).error();
    add_repair(refusal, contract);
    return explain(refusal);
}

TEST(Refusals, ANativeContractsReasonHasItsRepair) {
    EXPECT_EQ(explained_revert(ledger::validators_address(), "no such member"),
              "refused: no such member (rpc.refused). Repair: `holdfast member list` shows all "
              "members");
    EXPECT_TRUE(explained_revert(ledger::proposals_address(), "too many open proposals")
                    .contains("`holdfast proposals list`"));
}

TEST(Refusals, ANativeContractGetsNoRepairOfAnotherOne) {
    EXPECT_TRUE(explained_revert(ledger::staking_address(), "too early").contains("jail"));
    EXPECT_FALSE(explained_revert(ledger::links_address(), "too early").contains("jail"));
    EXPECT_FALSE(
        explained_revert(ledger::proposals_address(), "the deadline has passed").contains("money"));
}

TEST(Refusals, AnotherContractIsQuotedAndChoosesNoRepair) {
    for (const char* reason :
         {"too early to bid", "insufficient funds", "already known", "token.x"})
        EXPECT_EQ(explained_revert(Address{{0x11}}, reason),
                  fmt::format("refused: the contract 0x11{:038} has refused the call: \"{}\" "
                              "(rpc.refused). Repair: {}",
                              0, reason, other_contract_repair));
}

TEST(Refusals, TheNameOfANodesRefusalChoosesItsRepair) {
    CallError refusal(Error{.code = errc::rpc_refused, .detail = "txpool is full"});
    add_repair(refusal, std::nullopt);
    EXPECT_EQ(refusal.repair, "");
    refusal.name = mempool::errc::pool_full.name;
    add_repair(refusal, std::nullopt);
    EXPECT_TRUE(refusal.repair.starts_with("try again"));
}

TEST(Refusals, ThePathOfAFileChoosesNoRepair) {
    const auto explained = [](int number) {
        return explain(storage::fail_at(storage::errc::cannot_write,
                                        "a is a link to b: Permission denied", number)
                           .error());
    };
    EXPECT_TRUE(explained(ENOSPC).ends_with("df -i"));
    EXPECT_TRUE(explained(ENOTDIR).ends_with(advice_on(storage::errc::cannot_write)->repair));
}

TEST(Refusals, AnErrorIsOneShortLine) {
    const std::string line =
        explain({.code = errc::rpc_refused, .detail = std::string(100'000, '\n')});
    EXPECT_FALSE(line.contains('\n'));
    EXPECT_LT(line.size(), 2'200U);
}

}  // namespace
}  // namespace holdfast::app
