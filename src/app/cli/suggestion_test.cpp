// Mistyped commands and options, and correct ones.
#include "app/cli/suggestion.h"

#include <CLI/CLI.hpp>
#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

std::string suggestion_for(std::vector<const char*> command_line) {
    CLI::App app("", "holdfast");
    app.require_subcommand(1);
    app.add_subcommand("status")->add_option("--cluster");
    app.add_subcommand("stake")->add_subcommand("unbond")->add_option("--value");
    app.add_subcommand("relay")->alias("carry")->add_flag("--print-approval,--word");
    command_line.insert(command_line.begin(), "holdfast");
    return unknown_argument(app, static_cast<int>(command_line.size()), command_line.data());
}

TEST(Suggestion, NamesTheNearestCommand) {
    EXPECT_EQ(
        suggestion_for({"statsu"}),
        "holdfast has no command \"statsu\". Did you mean status? To list all: holdfast --help\n");
    EXPECT_NE(suggestion_for({"stake", "unbnod", "--value", "1"}).find("Did you mean unbond?"),
              std::string::npos);
    EXPECT_EQ(suggestion_for({"frobnicate"}),
              "holdfast has no command \"frobnicate\". To list all: holdfast --help\n");
}

TEST(Suggestion, NamesTheNearestOption) {
    EXPECT_NE(suggestion_for({"status", "--clutser=x"}).find("Did you mean --cluster?"),
              std::string::npos);
}

TEST(Suggestion, ReportsNothingOfWordsThatAreKnown) {
    EXPECT_EQ(suggestion_for({"status", "--cluster", "folder"}), "");
    EXPECT_EQ(suggestion_for({"stake", "unbond", "--value=all"}), "");
}

TEST(Suggestion, KnowsFormerNamesAndDoesNotOfferThem) {
    EXPECT_EQ(suggestion_for({"carry", "--word"}), "");
    EXPECT_FALSE(suggestion_for({"cary"}).contains("Did you mean"));
    EXPECT_FALSE(suggestion_for({"relay", "--wrod"}).contains("Did you mean"));
}

TEST(Suggestion, ListsCommandsToWhoeverNamesNone) {
    EXPECT_NE(suggestion_for({}).find("stake"), std::string::npos);
}

}  // namespace
}  // namespace holdfast::app
