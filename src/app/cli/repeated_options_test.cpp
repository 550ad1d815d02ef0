// A repeated option does not take the arguments after it.
#include "app/cli/repeated_options.h"

#include <CLI/CLI.hpp>
#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

using Strings = std::vector<std::string>;

class RepeatedOptions : public testing::Test {
  protected:
    RepeatedOptions() {
        CLI::App* spread = app.add_subcommand("spread");
        spread->add_option("parts", parts);
        spread->add_option("--key", keys);
        spread->add_option_group("more")->add_option("--approval", approvals);
        app.add_subcommand("status")->add_option("--rpc", rpc);
        take_one_value_each(app);
    }
    void parse(Strings command_line) {
        std::ranges::reverse(command_line);
        app.parse(std::move(command_line));
    }
    CLI::App app{"", "holdfast"};
    Strings parts, keys, approvals, rpc;
};

TEST_F(RepeatedOptions, LeaveArgumentsAlone) {
    parse({"spread", "--key", "one", "first:0", "--approval", "two", "second", "--key", "three"});
    EXPECT_EQ(keys, (Strings{"one", "three"}));
    EXPECT_EQ(approvals, Strings{"two"});
    EXPECT_EQ(parts, (Strings{"first:0", "second"}));
}

TEST_F(RepeatedOptions, TakeSeveralValuesWhereNothingElseCanBeMeant) {
    parse({"status", "--rpc", "one", "two"});
    EXPECT_EQ(rpc, (Strings{"one", "two"}));
}

}  // namespace
}  // namespace holdfast::app
