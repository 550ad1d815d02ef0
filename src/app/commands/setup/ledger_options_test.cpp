// An option that a script left empty creates no other ledger than the one that was meant.
#include <CLI/CLI.hpp>
#include <gtest/gtest.h>

#include "app/commands/commands.h"
#include "app/setup/init.h"

namespace holdfast::app {
namespace {

using Strings = std::vector<std::string>;

TEST(LedgerOptions, AnEmptyFamilyIsRefused) {
    InitOptions options;
    CLI::App app{"", "holdfast"};
    add_ledger_options(app, options);
    EXPECT_THROW(app.parse(Strings{"", "--family"}), CLI::ValidationError);  // in reverse order
    app.parse(Strings{"0x12", "--family"});
    EXPECT_EQ(options.family, "0x12");
}

}  // namespace
}  // namespace holdfast::app
