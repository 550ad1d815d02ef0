// Whatever a command prints, only visible text and its own line ends reach the terminal.
#include "app/config/print.h"

#include <boost/json.hpp>
#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

std::string printed_by(const auto& print) {
    ::testing::internal::CaptureStdout();
    print();
    return ::testing::internal::GetCapturedStdout();
}

TEST(Print, AValueCannotControlTheTerminalOrBeginALine) {
    EXPECT_EQ(printed_by([] { print_out("node {}: {}\n", 7, "\r\x1b[2K\nfinal\xff"); }),
              "node 7: \\u000d\\u001b[2K\\nfinal\\ufffd\n");
    EXPECT_EQ(printed_by([] { print_out("{} is away\n", "a\nb"); }), "a\\nb is away\n");
}

TEST(Print, AReportKeepsItsLinesAndNothingElseThatIsInvisible) {
    EXPECT_EQ(printed_by([] { print_out("{}{}", "a\nb\n", "\x1b\n"); }), "a\nb\n\\u001b\n");
    EXPECT_EQ(printed_by([] { print_out("of {}:\n{}\n", "a\nb", "c\nd"); }), "of a\\nb:\nc\nd\n");
}

TEST(Print, JsonKeepsItsValues) {
    const boost::json::value value{{"note", "\x1b\x7f\n\\\u3164\u2028\U000e0041\u94f6"}};
    const std::string text = printed_by([&] { print_out("{}\n", boost::json::serialize(value)); });
    EXPECT_EQ(boost::json::parse(text), value);
    EXPECT_FALSE(text.contains("\u3164"));
}

}  // namespace
}  // namespace holdfast::app
