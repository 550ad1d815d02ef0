// What a member repeats, and what it keeps back because the others have it.
#include "private/group/outbox.h"

#include <gtest/gtest.h>

namespace holdfast::group {
namespace {

TEST(outbox, each_is_said_again_ten_minutes_after_its_own_time) {
    Outbox outbox;
    const auto posted_at = [&outbox](Duration time, const Bytes& all) {
        for (const uint8_t message : all) outbox.add(Instant(time), make_buffer(Bytes{message}));
        Bytes posted_bytes;
        const auto taken = Outbox::read(outbox.take());
        for (const Buffer& message : taken.value()) posted_bytes.push_back(message->front());
        return posted_bytes;
    };
    EXPECT_EQ(posted_at(0s, {1}), (Bytes{1}));
    EXPECT_EQ(posted_at(300s, {1, 2}), (Bytes{2}));
    EXPECT_EQ(posted_at(600s, {1, 2}), (Bytes{1}));
    EXPECT_EQ(posted_at(900s, {1, 2}), (Bytes{2}));
}

}  // namespace
}  // namespace holdfast::group
