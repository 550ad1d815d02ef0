// One text, in the forms in which programs save it.
#include "base/saved_text.h"

#include <gtest/gtest.h>

namespace holdfast {
namespace {

using namespace std::literals;

constexpr Errc bad{"test.bad"};

std::string refusal_of(std::string_view file) {
    const auto text = saved_text(file, bad);
    return text ? "" : describe(text.error());
}

TEST(SavedText, IsWhatStandsBehindAMark) {
    EXPECT_EQ(saved_text("id = 1\n", bad), "id = 1\n");
    EXPECT_EQ(saved_text("\xef\xbb\xbfid = 1\n", bad), "id = 1\n");
    EXPECT_EQ(saved_text("\xef\xbb\xbf\xef\xbb\xbfid", bad), "id");
    EXPECT_EQ(saved_text("", bad), "");
    EXPECT_EQ(saved_text("7", bad), "7");
}

TEST(SavedText, NamesAnotherEncodingAndTheRepair) {
    for (const std::string_view file :
         {"\xff\xfei\0d\0"sv, "\xfe\xff\0i\0d"sv, "\xff\xfe"sv, "i\0d\0"sv, "\0i\0d"sv})
        EXPECT_EQ(refusal_of(file), "test.bad: saved as UTF-16: save it as UTF-8");
    for (const std::string_view file :
         {"\xff\xfe\0\0i\0\0\0"sv, "\0\0\xfe\xff\0\0\0i"sv, "i\0\0\0d\0\0\0"sv, "\0\0\0i"sv})
        EXPECT_EQ(refusal_of(file), "test.bad: saved as UTF-32: save it as UTF-8");
    // The zeros that a crash left are no text in any encoding.
    EXPECT_EQ(refusal_of("\0\0\0\0\0\0"sv), "");
}

TEST(SavedText, BytesOfAnOlderCodePageAreFound) {
    for (const std::string_view good : {"", "id", "\xc3\xbc", "\xe2\x82\xac", "\xf0\x9f\x98\x80"})
        EXPECT_EQ(not_utf8(good), std::nullopt) << good;
    for (const std::string_view wrong :
         {"\xfc", "\xfc\x62", "\xc3", "\xc0\x80", "\xe0\x80\x80", "\xe2\x82", "\xed\xa0\x80",
          "\xf4\x90\x80\x80", "\xf0\x9f\x98", "\x80"})
        EXPECT_EQ(not_utf8("ab" + std::string(wrong)), 2U);
}

TEST(SavedText, IsCutBetweenCharacters) {
    constexpr std::string_view text = "aü€😀";
    const std::vector<size_t> expected{0, 1, 1, 3, 3, 3, 6, 6, 6, 6, 10, 10};
    for (size_t bytes_max = 0; bytes_max < expected.size(); ++bytes_max)
        EXPECT_EQ(cut_text(text, bytes_max), text.substr(0, expected[bytes_max]));
    // Bytes that are no text are cut anywhere.
    EXPECT_EQ(cut_text("a\x80\x80\x80\x80\x80", 4), "a\x80\x80\x80");
    EXPECT_EQ(cut_text("\x80\x80", 1), "\x80");
}

TEST(SavedText, LinesEndInOneWay) {
    EXPECT_EQ(with_plain_line_ends("a\r\nb\rc\nd\r"), "a\nb\nc\nd\n");
    EXPECT_EQ(with_plain_line_ends("a\n\r\n\r\rb"), "a\n\n\n\nb");
    EXPECT_EQ(with_plain_line_ends(""), "");
}

}  // namespace
}  // namespace holdfast
