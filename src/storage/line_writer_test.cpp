// A reader that stops, and later continues.
#include "storage/line_writer.h"

#include <future>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace holdfast::storage {
namespace {

TEST(LineWriter, DropsLinesForAReaderThatHangsAndCountsThem) {
    constexpr Duration until_done = std::chrono::hours(1);
    std::promise<void> hangs, resumes;
    std::string written;
    LineWriter writer(
        [&](std::string_view line) {
            if (written.empty()) {
                hangs.set_value();
                resumes.get_future().wait();
            }
            written += line;
        },
        [](uint64_t dropped) { return fmt::format("({} dropped)", dropped); }, 3);
    writer.add("a");
    hangs.get_future().wait();
    for (const char* line : {"b", "c", "d", "e", "f"}) writer.add(line);
    EXPECT_FALSE(writer.flush(Duration{}));
    resumes.set_value();
    ASSERT_TRUE(writer.flush(until_done));
    writer.add("a long line");
    ASSERT_TRUE(writer.flush(until_done));
    EXPECT_EQ(written, "abcd(2 dropped)a long line");
}

}  // namespace
}  // namespace holdfast::storage
