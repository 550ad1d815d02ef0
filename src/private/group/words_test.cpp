// What a member repeats, and what it keeps back because the others have it.
#include "private/group/words.h"

#include <gtest/gtest.h>

namespace holdfast::group {
namespace {

TEST(words, each_is_said_again_ten_minutes_after_its_own_time) {
    Words words;
    const auto said_at = [&words](Duration time, const Bytes& all) {
        for (const uint8_t word : all) words.add(Instant(time), make_buffer(Bytes{word}));
        Bytes said;
        const auto taken = Words::read(words.take());
        for (const Buffer& word : taken.value()) said.push_back(word->front());
        return said;
    };
    EXPECT_EQ(said_at(0s, {1}), (Bytes{1}));
    EXPECT_EQ(said_at(300s, {1, 2}), (Bytes{2}));
    EXPECT_EQ(said_at(600s, {1, 2}), (Bytes{1}));
    EXPECT_EQ(said_at(900s, {1, 2}), (Bytes{2}));
}

}  // namespace
}  // namespace holdfast::group
