// The examples of the standards.
#include "base/web_text.h"

#include <gtest/gtest.h>

namespace holdfast {
namespace {

TEST(WebText, OnlyWholeEscapesAreDecoded) {
    EXPECT_EQ(percent_decoded("a%20b%2541%e8%B4%a6"), "a b%41\xe8\xb4\xa6");
    EXPECT_EQ(percent_decoded("%0x%zz+100%4%"), "%0x%zz+100%4%");
}

TEST(WebText, Base64IsPadded) {
    const std::pair<std::string_view, std::string_view> examples[] = {
        {"", ""},        {"f", "Zg=="},          {"fo", "Zm8="},
        {"foo", "Zm9v"}, {"foobar", "Zm9vYmFy"}, {"\xfb\xff\xfe", "+//+"}};
    for (const auto& [plain, text] : examples) EXPECT_EQ(padded_base64(view_of(plain)), text);
}

}  // namespace
}  // namespace holdfast
