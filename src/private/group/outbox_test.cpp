// What a member repeats, and what it keeps back because the others have it.
#include "private/group/outbox.h"

#include <gtest/gtest.h>

namespace holdfast::group {
namespace {

Bytes posted_at(Outbox& outbox, Duration time, const Bytes& all) {
    for (const uint8_t message : all) outbox.add(Instant(time), make_buffer(Bytes{message}));
    Bytes posted;
    const auto taken = Outbox::read(outbox.take());
    for (const Buffer& message : taken.value()) posted.push_back(message->front());
    return posted;
}

// The first request for a certificate can be what completes it at the other member. Only the second
// one is answered.
TEST(outbox, a_repeated_message_is_posted_soon_and_then_ever_more_rarely) {
    Outbox outbox;
    std::vector<int> seconds;
    for (int second = 0; second < 1800; second += 5)
        if (!posted_at(outbox, second * 1s, {1}).empty()) seconds.push_back(second);
    EXPECT_EQ(seconds, (std::vector{0, 5, 25, 90, 350, 950, 1550}));
}

TEST(outbox, each_message_has_its_own_pause) {
    Outbox outbox;
    EXPECT_EQ(posted_at(outbox, 0s, {1, 1}), (Bytes{1}));
    EXPECT_EQ(posted_at(outbox, 2s, {1, 2}), (Bytes{2}));
    EXPECT_EQ(posted_at(outbox, 4s, {1, 2}), (Bytes{1}));
    EXPECT_EQ(posted_at(outbox, 6s, {1, 2}), (Bytes{2}));
}

TEST(outbox, forgets_a_message_that_is_no_longer_repeated) {
    Outbox outbox;
    for (const Duration time : {0s, 5s, 200s, 205s})
        EXPECT_EQ(posted_at(outbox, time, {1}), (Bytes{1}));
}

}  // namespace
}  // namespace holdfast::group
