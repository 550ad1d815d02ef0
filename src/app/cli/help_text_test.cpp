// Help fits a terminal, and keeps all words.
#include "app/cli/help_text.h"

#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

TEST(HelpText, BreaksBetweenWordsUnderTheDescriptions) {
    const std::string option = "  --nodes UINT                ";
    const std::string words = "how many nodes there are to be on this machine,",
                      more = "one or two";
    EXPECT_EQ(fit_to_terminal(option + words + ' ' + more + "\nUsage: x\n"),
              option + words + '\n' + std::string(30, ' ') + more + "\nUsage: x\n");
    EXPECT_EQ(fit_to_terminal("short\n\n  as it is"), "short\n\n  as it is");
    const std::string word(100, 'x');
    EXPECT_EQ(fit_to_terminal(word), word);
    EXPECT_EQ(fit_to_terminal(word + " y"), word + " y");
}

TEST(HelpText, HidesFormerNames) {
    CLI::App app("", "holdfast");
    app.formatter(help_formatter());
    app.add_flag("--print-approval,--word");
    app.add_subcommand("relay", "Relay proofs")->alias("carry");
    const std::string help = app.help();
    for (const char* shown : {"--print-approval", "relay", "Relay proofs"})
        EXPECT_TRUE(help.contains(shown)) << help;
    for (const char* hidden : {"--word", "carry"}) EXPECT_FALSE(help.contains(hidden)) << help;
}

}  // namespace
}  // namespace holdfast::app
