// Detours: their lines, and a link that follows them without losing a message.
#include "net/detours.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include "net/testing/test_network.h"
#include "net/testing/test_proxy.h"

namespace holdfast::net {
namespace {

TEST(DialOverrides, a_line_is_the_whole_table) {
    const DialOverrides two{{NodeId(2), 40'001}, {NodeId(13), 7}};
    EXPECT_EQ(detours_line(two), "2=40001 13=7\n");
    EXPECT_EQ(parse_detours(detours_line(two)), two);
    EXPECT_EQ(parse_detours("\n"), DialOverrides{});
    for (const char* bad : {"", "2=1", "2\n", "2=\n", "=1\n", "2=0\n", "2=65536\n", "2=1,3=1\n",
                            "2=example.org:1\n", "-2=1\n"})
        EXPECT_EQ(parse_detours(bad), std::nullopt) << bad;
}

TEST(DialOverrides, a_link_takes_one_and_leaves_it_with_its_messages_in_order) {
    TestNode a(1), b(2);
    b.start({});
    a.start({b.as_peer()});
    b.set_peers({a.as_peer("")});
    std::array<int, 2> ends{};
    ASSERT_EQ(::pipe(ends.data()), 0);
    follow_detours(*a.network, ends[0]);
    a.send(b, 1);
    ASSERT_TRUE(b.wait([&] { return b.last_from(a) == 1; }));

    TestProxy dead_end(1);
    dead_end.relay_to(b.network->port());
    dead_end.kill_within(10);
    const std::string line = "nonsense\n2=" + dead_end.endpoint().substr(sizeof "127.0.0.1") + "\n";
    ASSERT_EQ(::write(ends[1], line.data(), line.size()), std::ssize(line));
    EXPECT_TRUE(a.wait_info(
        b, [&](const PeerInfo& info) { return !info.connected && dead_end.killed() > 0; }));
    EXPECT_TRUE(a.wait([&] { return a.logged("a line of detours"); }));
    a.send(b, 2);

    // Without the program that gave them, no detour leads anywhere.
    ::close(ends[1]);
    EXPECT_TRUE(b.wait([&] { return b.last_from(a) == 2 && b.out_of_order() == 0; }));
    ::close(ends[0]);
}

}  // namespace
}  // namespace holdfast::net
