// A repeated option does not take the arguments after it.
#include "app/cli/repeated_options.h"

#include <CLI/CLI.hpp>
#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

using Words = std::vector<std::string>;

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
    void parse(Words words) {
        std::ranges::reverse(words);
        app.parse(std::move(words));
    }
    CLI::App app{"", "holdfast"};
    Words parts, keys, approvals, rpc;
};

TEST_F(RepeatedOptions, LeaveArgumentsAlone) {
    parse({"spread", "--key", "one", "first:0", "--approval", "two", "second", "--key", "three"});
    EXPECT_EQ(keys, (Words{"one", "three"}));
    EXPECT_EQ(approvals, Words{"two"});
    EXPECT_EQ(parts, (Words{"first:0", "second"}));
}

TEST_F(RepeatedOptions, TakeSeveralValuesWhereNothingElseCanBeMeant) {
    parse({"status", "--rpc", "one", "two"});
    EXPECT_EQ(rpc, (Words{"one", "two"}));
}

}  // namespace
}  // namespace holdfast::app
