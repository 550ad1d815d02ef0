// Only visible text is shown, and text of another party stays recognisable as such.
#include "base/shown_text.h"

#include <gtest/gtest.h>

namespace holdfast {
namespace {

TEST(ShownText, VisibleTextStays) {
    const std::string text = "plain \\ \"caf\u00e9\", \u20ac \u94f6\u884c \u2764\ufe0f";
    EXPECT_EQ(shown_line(text), text);
}

TEST(ShownText, NothingControlsTheTerminal) {
    EXPECT_EQ(shown_line("\x1b[31mred\r\x07\x7f"), R"(\u001b[31mred\u000d\u0007\u007f)");
    EXPECT_EQ(shown_line("\xc2\x9b"), R"(\u009b)") << "the same command in one character";
    const std::string right_to_left{'\xe2', '\x80', '\xae'};
    EXPECT_EQ(shown_line(right_to_left), R"(\u202e)");
    EXPECT_EQ(shown_line("\u3164\ufe00\U000e0041"), R"(\u3164\ufe00\udb40\udc41)");
}

TEST(ShownText, BrokenBytesAreReplaced) {
    EXPECT_EQ(shown_line("\xff\x9b\u00e9\xe2\x80"), "\\ufffd\\ufffd\u00e9\\ufffd\\ufffd");
    EXPECT_EQ(shown_line("\xc0\x9b"), R"(\ufffd\ufffd)") << "an overlong escape";
}

TEST(ShownText, OnlyLinesKeepTheirEnds) {
    EXPECT_EQ(shown_line("a\nb"), R"(a\nb)");
    EXPECT_EQ(shown_lines("a\r\nb"), "a\\u000d\nb");
    EXPECT_EQ(shown_lines(shown_line("a\n\x1b")), shown_line("a\n\x1b"));
}

TEST(ShownText, ALongTextLosesItsMiddleAndNoPartOfACharacter) {
    EXPECT_EQ(shortened_text("abcdef", 6), "abcdef");
    EXPECT_EQ(shortened_text("abcdefg", 6), "abc...efg");
    EXPECT_EQ(shortened_text("\u00e9\u00e9\u00e9\u00e9\u00e9", 6), "\u00e9...\u00e9\u00e9");
}

TEST(ShownText, QuotedTextCannotCloseItsQuotes) {
    EXPECT_EQ(quoted_text("no\\\". Repair:\n"), R"("no\\\". Repair:\n")");
    EXPECT_LT(quoted_text(std::string(1'000'000, '\0')).size(), 1'300U);
}

TEST(ShownText, ARowOfAFoldedLineCannotPassForALine) {
    const std::string row(80, ' ');
    EXPECT_EQ(folded_line(row), row);
    EXPECT_EQ(folded_line(row + "Change: none"), row + "\n  | Change: none");
    EXPECT_EQ(folded_line(row.substr(1) + "\u94f6"), row.substr(1) + "\n  | \u94f6");
}

}  // namespace
}  // namespace holdfast
