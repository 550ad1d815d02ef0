// Which message gets the room that an acknowledgement frees in the window.
#include <gtest/gtest.h>

#include "session/session.h"
#include "session/testing/test_frame.h"

namespace holdfast::session {
namespace {

TEST(Window, small_messages_do_not_starve_a_large_one_of_a_higher_priority) {
    const Limits limits{.in_flight_bytes_max = 8'000};
    Session session({.genesis = {}, .self = NodeId(1), .incarnation = 11}, NodeId(2), limits);
    Session peer({.genesis = {}, .self = NodeId(2), .incarnation = 22}, NodeId(1), limits);
    const Instant now{Duration{1'000'000}};
    const Output hello = session.connected(now);
    (void)session.received(now, *peer.connected(now).frames.front());
    (void)peer.received(now, *hello.frames.front());
    std::vector<size_t> arrived;
    const auto send = [&](env::Priority priority, size_t bytes) {
        (void)session.send(now, priority, make_buffer(Bytes(bytes)));
        for (const Buffer& frames : session.writable(now, 100'000).frames)
            for (const Buffer& message : peer.received(now, *frames).messages)
                arrived.push_back(message->size());
    };
    send(env::Priority::bulk, 1);
    send(env::Priority::consensus, 9'000);
    send(env::Priority::bulk, 2);
    (void)session.received(now, testing::encoded(Ack{1}));
    send(env::Priority::bulk, 3);
    EXPECT_EQ(arrived, (std::vector<size_t>{1, 9'000}));
}

TEST(Window, only_the_parts_of_a_large_bulk_message_count_as_its_progress) {
    Session session({.genesis = {}, .self = NodeId(1), .incarnation = 11}, NodeId(2), {});
    Session peer({.genesis = {}, .self = NodeId(2), .incarnation = 22}, NodeId(1), {});
    const Instant now{Duration{1'000'000}};
    const Output hello = session.connected(now);
    (void)session.received(now, *peer.connected(now).frames.front());
    (void)peer.received(now, *hello.frames.front());
    (void)session.send(now, env::Priority::consensus, make_buffer(Bytes(2 * fragment_bytes_max)));
    (void)session.send(now, env::Priority::bulk, make_buffer(Bytes(1)));
    (void)session.send(now, env::Priority::bulk, make_buffer(Bytes(3 * fragment_bytes_max)));
    for (const uint64_t fragments : {0U, 0U, 0U, 1U, 2U, 2U}) {
        (void)peer.received(now, *session.writable(now, 1).frames.at(0));
        EXPECT_EQ(peer.counters().bulk_bytes, fragments * fragment_bytes_max);
    }
}

}  // namespace
}  // namespace holdfast::session
