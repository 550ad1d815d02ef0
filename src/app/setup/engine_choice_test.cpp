// The table of engines is correct, answers are understood, and the page has the same numbers.
#include "app/setup/engine_choice.h"

#include <fstream>
#include <iterator>
#include <sstream>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "app/config/chain_ids.h"
#include "app/setup/init.h"

namespace holdfast::app {
namespace {

using chain::EngineKind;

std::string read_page(const std::string& name) {
    std::ifstream in(std::string(HOLDFAST_SOURCE_DIR) + "/" + name);
    return {std::istreambuf_iterator<char>(in), {}};
}
std::string response_to(const std::string& typed) {
    std::istringstream in(typed);
    std::ostringstream out;
    return prompt_for_engine(in, out, std::nullopt);
}

TEST(EngineChoice, TakesNumbersNamesAndEnter) {
    EXPECT_EQ(response_to("\n"), "bft");
    EXPECT_EQ(response_to(""), "bft") << "the input has ended";
    EXPECT_EQ(response_to("2\n"), "raft");
    EXPECT_EQ(response_to(" paxos \r\n"), "paxos");
    EXPECT_EQ(response_to("5\nraaft\n0\n4\n"), "pow") << "asked again until it is one of them";
}

TEST(EngineChoice, ShowsWhatTheRequestedNumberOfNodesBears) {
    std::istringstream in;
    std::ostringstream out;
    prompt_for_engine(in, out, 7);
    const std::string shown = out.str();
    for (const char* row :
         {"1  bft        7            2        2", "2  raft       7            3        0",
          "3  paxos      7            3        0", "4  pow        7            6   < half"})
        EXPECT_NE(shown.find(row), std::string::npos) << row << "\n" << shown;
}

TEST(EngineChoice, ThePageHasTheSameNumbers) {
    const std::string page = read_page("docs/concepts/engines.md");
    for (const size_t nodes : {1U, 3U, 4U, 5U, 7U}) {
        const std::string row = fmt::format("| {} | {} | {} | {} |", nodes,
                                            tolerance_with(EngineKind::bft, nodes).failing,
                                            tolerance_with(EngineKind::raft, nodes).failing,
                                            tolerance_with(EngineKind::pow, nodes).failing);
        EXPECT_NE(page.find(row), std::string::npos) << row;
    }
    for (const EngineFacts& one : engine_facts()) {
        const std::string row =
            one.engine == EngineKind::pow
                ? "| `pow` | any | set by its blocks: one each 15 s | final after 10 minutes |"
                : fmt::format("| `{}` | {} | {} | {} |", chain::to_string(one.engine),
                              one.nodes_usual, one.transfers_per_second, one.transfer_latency);
        EXPECT_NE(page.find(row), std::string::npos) << row;
    }
    EXPECT_NE(engines_text(std::nullopt).find("a block each 15 s, final after 10 minutes"),
              std::string::npos);
}

// Machines differ, but the numbers that operators see must stay near the last measurement.
TEST(EngineChoice, TheNumbersAreNearThoseMeasured) {
    const std::string measured = read_page("bench/engines.md");
    const auto number = [](std::string text) {
        std::erase(text, ',');
        return std::stod(text);
    };
    for (const EngineFacts& one : engine_facts()) {
        if (one.engine == EngineKind::pow) continue;
        const std::string row =
            fmt::format("| {}, {} nodes | 1024 | ", chain::to_string(one.engine), one.nodes_usual);
        const size_t at = measured.find(row);
        ASSERT_NE(at, std::string::npos) << row;
        const double last = number(measured.substr(at + row.size(), 10));
        const double reported = number(std::string(one.transfers_per_second));
        EXPECT_LT(std::max(last / reported, reported / last), 2)
            << "correct it in engine_choice.cpp and docs/concepts/engines.md: " << row << last;
    }
}

TEST(EngineWarnings, AreAboutWhatIsRarelyMeant) {
    const auto warnings = [](const InitOptions& options) {
        std::string all;
        for (const std::string& one : warnings_about(options, options.node_count()))
            all += one + "\n";
        return all;
    };
    InitOptions options{.chain_id = 123'456'789, .alloc = {}};
    EXPECT_EQ(warnings(options), "");
    options.nodes = 3;
    EXPECT_NE(warnings(options).find("4 nodes go on without one"), std::string::npos);
    options.engine = "raft";
    EXPECT_EQ(warnings(options), "");
    options.nodes = 1;
    EXPECT_EQ(warnings(options), "") << "who takes one node knows it";
    options.chain_id = 1;
    EXPECT_NE(warnings(options).find("that of Ethereum"), std::string::npos);
    options.chain_id = 31'337;
    EXPECT_NE(warnings(options).find("--chain-id "), std::string::npos);
    options.dev = true;
    EXPECT_EQ(warnings(options), "");
    EXPECT_NE(
        warnings({.policy = "pos", .chain_id = 123'456'789, .alloc = {}}).find("--stake 1000"),
        std::string::npos);
}

TEST(ChainIds, ADrawnOneIsFreeAndFitsEveryWallet) {
    for (int i = 0; i < 100; ++i) {
        const uint64_t drawn = free_chain_id();
        EXPECT_FALSE(network_with(drawn));
        EXPECT_LE(2 * drawn + 36, UINT32_MAX);
    }
}

}  // namespace
}  // namespace holdfast::app
