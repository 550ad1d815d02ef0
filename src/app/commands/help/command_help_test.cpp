// The manual and the completions have everything on the command line, except what it hides.
#include "app/commands/help/command_help.h"

#include <algorithm>

#include <CLI/CLI.hpp>
#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

ProgramHelp example() {
    CLI::App app("Example: it's a program.", "holdfast");
    CLI::App* fruit = app.add_subcommand("fruit", "what grows");
    CLI::App* pick = fruit->add_subcommand("pick", "take one: it's free");
    pick->add_option("--kind", "of tree")->check(CLI::IsMember({"apple", "pear"}));
    pick->add_option("--basket", "where to")->required();
    pick->add_option("--secret", "not to be seen")->group("");
    pick->add_option_group("more")->add_flag("--ripe")->description("only\n.such");
    pick->add_option("place", "a file\\");
    app.add_subcommand("hidden", "not to be seen")->group("");
    return help_of(app);
}

bool has(const std::string& text, std::string_view part) {
    return text.contains(part);
}

TEST(CommandHelp, AreThoseOfTheWholeTree) {
    const ProgramHelp program = example();
    ASSERT_EQ(program.size(), 3U);
    EXPECT_EQ(program[0].below, std::vector<std::string>{"fruit"});
    EXPECT_EQ(program[2].path, " fruit pick");
    const auto& options = program[2].options;
    const auto option = [&](const std::string& name) {
        return std::ranges::find_if(
            options, [&](const OptionHelp& one) { return one.names.front() == name; });
    };
    ASSERT_NE(option("--kind"), options.end());
    EXPECT_EQ(option("--kind")->choices, (std::vector<std::string>{"apple", "pear"}));
    EXPECT_TRUE(option("--basket")->is_required);
    EXPECT_TRUE(option("--ripe")->value.empty());
    EXPECT_TRUE(option("place")->is_positional());
    EXPECT_EQ(option("--secret"), options.end());
}

TEST(CommandHelp, MakeThePageOfTheManual) {
    const std::string page = manual_page(example());
    EXPECT_TRUE(has(page, "holdfast \\- it's a program\n"));
    EXPECT_TRUE(has(page, ".SS holdfast fruit pick\ntake one: it's free\n"));
    EXPECT_TRUE(has(page, "\\fB\\-\\-kind\\fR"));
    EXPECT_TRUE(has(page, "(one of: apple, pear)"));
    EXPECT_TRUE(has(page, "\n\\&.such")) << "a line must not start a macro";
    EXPECT_TRUE(has(page, "a file\\e"));
    EXPECT_TRUE(has(page, "config.unreadable")) << "refusals";
    EXPECT_TRUE(has(page, "connections_max")) << "settings";
    EXPECT_FALSE(has(page, "not to be seen"));
}

TEST(CommandHelp, MakeTheCompletionsOfShells) {
    const ProgramHelp program = example();
    for (const std::string& script :
         {bash_completion(program), zsh_completion(program), fish_completion(program)}) {
        EXPECT_TRUE(has(script, "' fruit pick'"));
        EXPECT_TRUE(has(script, "apple pear"));
        EXPECT_TRUE(has(script, "basket"));
        EXPECT_FALSE(has(script, "hidden") || has(script, "secret"));
    }
    EXPECT_TRUE(has(zsh_completion(program), R"('pick:take one: it'\''s free')"));
    EXPECT_TRUE(has(fish_completion(program), R"(-d 'take one: it\'s free')"));
}

}  // namespace
}  // namespace holdfast::app
