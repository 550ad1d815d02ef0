// An option that a script left empty creates no other ledger than the one that was meant.
#include <CLI/CLI.hpp>
#include <gtest/gtest.h>

#include "app/commands/commands.h"
#include "app/commands/setup/capacity_options.h"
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

TEST(LedgerOptions, ADelayNeedsARate) {
    std::optional<Demand> demand;
    CLI::App app{"", "holdfast"};
    add_demand_options(app, demand);
    app.parse(Strings{});
    EXPECT_FALSE(demand);
    EXPECT_THROW(app.parse(Strings{"5", "--delay-ms"}), CLI::RequiresError);
    app.parse(Strings{"7", "--delay-ms", "900", "--rate"});
    EXPECT_EQ(demand.value_or(Demand{}).rate, 900U);
    EXPECT_EQ(demand.value_or(Demand{}).delay_ms, 7U);
}

}  // namespace
}  // namespace holdfast::app
