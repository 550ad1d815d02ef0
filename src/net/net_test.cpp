// Networks on loopback: links, resumption over a path that keeps breaking, restarts, backpressure.
#include <future>
#include <latch>
#include <semaphore>

#include <gtest/gtest.h>

#include "net/testing/test_network.h"
#include "net/testing/test_proxy.h"
#include "sockets/endpoint.h"

namespace holdfast::net {
namespace {

using env::Priority;

TEST(Network, messages_go_both_ways) {
    TestNode a(1), b(2);
    a.start({});
    b.start({a.as_peer()});
    a.set_peers({b.as_peer()});
    for (uint64_t i = 1; i <= 1000; ++i) {
        a.send(b, i);
        b.send(a, i);
    }
    EXPECT_TRUE(a.wait([&] { return a.last_from(b) == 1000; }));
    EXPECT_TRUE(b.wait([&] { return b.last_from(a) == 1000; }));
    EXPECT_EQ(a.out_of_order() + b.out_of_order(), 0U);
}

TEST(Network, the_parts_of_large_bulk_messages_are_counted_for_their_sender) {
    TestNode a(1), b(2);
    a.start({});
    b.start({a.as_peer()});
    a.set_peers({b.as_peer()});
    a.send(b, 1, 3 * session::fragment_bytes_max, Priority::bulk);
    EXPECT_TRUE(b.wait([&] { return b.count_from(a) == 1; }));
    EXPECT_EQ(b.network->bulk_bytes_from(a.id()), 2 * session::fragment_bytes_max);
    EXPECT_EQ(b.network->bulk_bytes_from(NodeId(3)), 0U);
}

TEST(Network, a_peer_without_endpoint_calls_us_whichever_id_is_lower) {
    for (const uint64_t caller_id : {1U, 3U}) {
        TestNode listener(2), caller(caller_id);
        listener.start({caller.as_peer("")});
        caller.start({listener.as_peer()});
        listener.send(caller, 1);
        EXPECT_TRUE(caller.wait([&] { return caller.last_from(listener) == 1; }));
        // Again after the link broke.
        caller.stop();
        caller.config.identity.incarnation += 1000;
        EXPECT_TRUE(listener.wait([&] { return !listener.linked(caller); }));
        caller.start({listener.as_peer()});
        EXPECT_TRUE(listener.wait([&] { return listener.linked(caller); }));
    }
}

TEST(Network, a_caller_that_floods_is_held_back_and_others_are_not) {
    TestNode listener(1), caller(2), member(3);
    listener.config.caller_bytes_per_second_max = 100'000;
    listener.start({});
    caller.start({listener.as_peer()});
    member.start({listener.as_peer()});
    listener.set_peers({caller.as_peer(""), member.as_peer()});
    constexpr uint64_t count = 1000;  // at that rate, they take longer than a test may
    for (uint64_t i = 1; i <= count; ++i) caller.send(listener, i, 10'000);
    EXPECT_TRUE(listener.wait([&] { return listener.count_from(caller) > 8; }));
    for (uint64_t i = 1; i <= count; ++i) member.send(listener, i, 10'000);
    EXPECT_TRUE(listener.wait([&] { return listener.count_from(member) == count; }));
    listener.stop();
    EXPECT_LT(listener.count_from(caller), count);
    EXPECT_EQ(listener.out_of_order(), 0U);
}

// Each callback waits for the others, so they must be on different threads, and hold no lock.
TEST(Network, loops_work_at_the_same_time_and_their_callbacks_may_use_the_network) {
    TestNode hub(4);
    std::array<TestNode, 3> callers{TestNode(1), TestNode(2), TestNode(3)};
    std::vector<Peer> peers;
    for (const TestNode& caller : callers) peers.push_back(caller.as_peer(""));
    std::latch arrived(callers.size() + 1);
    Network::Callbacks callbacks;
    callbacks.received = [&](NodeId from, Buffer message) {
        arrived.arrive_and_wait();
        hub.set_peers(peers);
        EXPECT_EQ(hub.network->peers().size(), peers.size());
        hub.network->send(NodeId(from.value % 3 + 1), Priority::consensus, std::move(message));
        hub.network->flush();
    };
    hub.config.loops = callers.size();
    hub.network = Network::start(hub.config, peers, callbacks, {}).value();
    arrived.count_down();
    for (TestNode& caller : callers) {
        caller.start({hub.as_peer()});
        EXPECT_TRUE(caller.wait([&] { return caller.linked(hub); }));
    }
    // Not earlier: the loop that accepts connections also waits in the callback.
    for (const TestNode& caller : callers) caller.send(hub, 1);
    for (TestNode& caller : callers)
        EXPECT_TRUE(caller.wait([&] { return caller.last_from(hub) == 1; }));
    hub.stop();
}

TEST(Network, a_host_name_is_looked_up) {
    TestNode a(1), b(2);
    a.start({b.as_peer("")});
    b.start({a.as_peer(fmt::format("localhost:{}", a.network->port()))});
    EXPECT_TRUE(a.wait([&] { return a.linked(b); }));
}

TEST(Network, both_sides_calling_at_once_settle_on_one_connection) {
    for (unsigned round = 0; round < 20; ++round) {
        TestNode a(1), b(2);
        a.start({});
        b.start({});
        std::thread other([&] { b.set_peers({a.as_peer()}); });
        a.set_peers({b.as_peer()});
        other.join();
        // Connections that cross may replace each other. Then one stays.
        uint64_t sent = 0, connections_before = 0, connections = 0;
        do {
            connections_before = connections;
            for (const uint64_t last = sent + 100; sent < last;) {
                a.send(b, ++sent);
                b.send(a, sent);
            }
            EXPECT_TRUE(a.wait([&] { return a.last_from(b) == sent; }));
            EXPECT_TRUE(b.wait([&] { return b.last_from(a) == sent; }));
            connections = a.info(b).counters.connections + b.info(a).counters.connections;
        } while (connections != connections_before && sent < 10'000);
        EXPECT_EQ(connections, connections_before);
        EXPECT_EQ(a.out_of_order() + b.out_of_order(), 0U);
    }
}

/// Connects `nodes` through proxies that break each connection within `kill_bytes`.
void exchange_over_breaking_paths(std::vector<TestNode*> nodes, uint64_t count,
                                  uint64_t kill_bytes) {
    std::vector<std::unique_ptr<TestProxy>> proxies;
    for (TestNode* node : nodes) {
        node->config.backoff_cap = Duration{4'000};
        node->start({});
        proxies.push_back(std::make_unique<TestProxy>(node->id().value));
        proxies.back()->relay_to(node->network->port());
        proxies.back()->kill_within(kill_bytes);
    }
    const auto others = [&](const TestNode* node) {
        std::vector<TestNode*> result = nodes;
        std::erase(result, node);
        return result;
    };
    for (TestNode* node : nodes) {
        std::vector<Peer> peers;
        for (size_t i = 0; i < nodes.size(); ++i)
            if (nodes[i] != node) peers.push_back(nodes[i]->as_peer(proxies[i]->endpoint()));
        node->set_peers(std::move(peers));
    }
    Random random(1);
    for (uint64_t i = 1; i <= count; ++i)
        for (TestNode* from : nodes)
            for (TestNode* to : others(from))
                from->send(*to, i, random.chance(1, 200) ? 50'000 : random.below(300));
    for (TestNode* to : nodes)
        for (TestNode* from : others(to))
            EXPECT_TRUE(to->wait([&] { return to->last_from(*from) == count; }))
                << from->id().value << " to " << to->id().value;
    unsigned killed = 0;
    for (const auto& proxy : proxies) killed += proxy->killed();
    EXPECT_GE(killed, 5U);
    for (TestNode* node : nodes) {
        EXPECT_EQ(node->out_of_order(), 0U);
        for (TestNode* other : others(node)) {
            const auto counters = node->info(*other).counters;
            EXPECT_EQ(counters.received, count);
            EXPECT_EQ(counters.dropped + counters.repeated, 0U);
        }
    }
    for (TestNode* node : nodes) node->stop();
}

TEST(Network, two_nodes_lose_nothing_over_a_path_that_keeps_breaking) {
    TestNode a(1), b(2);
    exchange_over_breaking_paths({&a, &b}, 20'000, 800'000);
}

TEST(Network, three_nodes_lose_nothing_over_paths_that_keep_breaking) {
    TestNode a(1), b(2), c(3);
    exchange_over_breaking_paths({&a, &b, &c}, 5'000, 400'000);
}

TEST(Network, the_largest_messages_pass_and_a_vote_overtakes_them) {
    TestNode a(1), b(2);
    a.start({b.as_peer("")});
    // Queued before there is a link: all bulk messages are older than the vote.
    for (uint64_t i = 2; i <= 4; ++i) a.send(b, i, session::message_bytes_max, Priority::bulk);
    a.send(b, 1, 0, Priority::consensus);
    b.start({a.as_peer()});
    EXPECT_TRUE(b.wait([&] { return b.count_from(a) == 4; }));
    EXPECT_EQ(b.out_of_order(), 0U) << "the vote came first, then the bulk in order";
}

// As on a link that loses packets: TCP returns no data after a missing packet.
TEST(Network, blocks_that_are_held_up_hold_up_no_vote) {
    TestNode a(1), b(2);
    TestProxy proxy(1);
    a.start({b.as_peer("")});
    proxy.relay_to(a.network->port());
    b.start({a.as_peer(proxy.endpoint())});
    uint64_t number = 0;
    ASSERT_TRUE(b.wait_info(a, [&](const PeerInfo& info) {
        if (number < 1000 && info.connected) b.send(a, ++number, 0, Priority::bulk);
        return info.counters.connections == 2;
    }));
    // Not in order: the first ones used the link for votes.
    ASSERT_TRUE(a.wait([&] { return a.count_from(b) == number; }));
    constexpr uint64_t much = 1 << 20;
    proxy.stall_after(much);
    b.send(a, number + 2, 4 * much, Priority::bulk);
    b.send(a, number + 1, 0, Priority::consensus);
    EXPECT_TRUE(a.wait([&] { return a.last_from(b) == number + 1; }));
}

TEST(Network, a_message_over_the_limit_is_dropped_and_reported) {
    TestNode a(1), b(2);
    a.start({b.as_peer("")});
    a.send(b, 1, session::message_bytes_max + 1);
    EXPECT_TRUE(a.wait([&] { return a.logged("over the limit"); }));
    EXPECT_EQ(a.info(b).counters.queued_bytes, 0U);
}

/// `b_records`: after how many records the other side changes keys too.
void exchange_under_changing_keys(uint64_t b_records) {
    TestNode a(1), b(2);
    a.config.key_records_max = 1;
    b.config.key_records_max = b_records;
    a.start({b.as_peer("")});
    b.start({a.as_peer()});
    constexpr uint64_t count = 5000;
    for (uint64_t i = 1; i <= count; ++i) {
        a.send(b, i, i % 100 == 0 ? 100'000 : 0);
        b.send(a, i, i % 90 == 0 ? 100'000 : 0);
    }
    EXPECT_TRUE(a.wait([&] { return a.last_from(b) == count; }));
    EXPECT_TRUE(b.wait([&] { return b.last_from(a) == count; }));
    EXPECT_GT(a.info(b).keys_renewed, 50U);
    EXPECT_EQ(b.info(a).keys_renewed > 0, b_records == 1);
    EXPECT_EQ(a.info(b).counters.connections, 1U);
    EXPECT_EQ(a.out_of_order() + b.out_of_order(), 0U);
}

TEST(Network, keys_change_under_traffic_both_ways) {
    exchange_under_changing_keys(1);
}

TEST(Network, keys_change_with_a_peer_that_never_requests_it) {
    exchange_under_changing_keys(UINT64_MAX);
}

// A machine that is off does not answer at all, and the system waits longer for it each time.
TEST(Network, a_call_that_gets_no_reply_is_soon_made_again) {
    using boost::asio::ip::tcp;
    boost::asio::io_context io;
    const tcp::endpoint loopback(boost::asio::ip::address_v4::loopback(), 0);
    tcp::acceptor full(io, loopback.protocol());
    full.bind(loopback);
    full.listen(0);
    tcp::socket last_to_fit(io);
    last_to_fit.connect(full.local_endpoint());
    TestNode a(1), b(2);
    a.config.handshake_timeout = Duration{600'000'000};
    a.config.connect_timeout = Duration{20'000};
    a.start({b.as_peer(fmt::format("127.0.0.1:{}", full.local_endpoint().port()))});
    EXPECT_TRUE(a.wait_info(b, [](const PeerInfo& it) { return !it.last_error.empty(); }));
}

TEST(Network, a_restarted_peer_is_met_again) {
    TestNode a(1), b(2);
    a.start({b.as_peer("")});
    b.start({a.as_peer()});
    for (uint64_t round = 0; round < 5; ++round) {
        EXPECT_TRUE(a.wait([&] { return a.linked(b); }));
        a.send(b, round * 2 + 1);
        EXPECT_TRUE(b.wait([&] { return b.last_from(a) == round * 2 + 1; }));
        b.send(a, round + 1);
        EXPECT_TRUE(a.wait([&] { return a.last_from(b) == round + 1; }));
        b.stop();
        EXPECT_TRUE(a.wait([&] { return !a.linked(b); }));
        b.config.identity.incarnation += 1000;
        a.send(b, round * 2 + 2);  // waits until the peer runs again
        b.start({a.as_peer()});
        EXPECT_TRUE(b.wait([&] { return b.last_from(a) == round * 2 + 2; }));
    }
}

// A flapping link has few log lines, and the last one may be outdated.
TEST(Network, the_log_ends_with_how_a_link_is) {
    TestNode a(1), b(2);
    a.config.link_log_interval = Duration{2'000'000};  // enough for seven changes on a slow machine
    a.start({b.as_peer("")});
    const auto logged_last = [&](std::string_view news) {
        return a.last_line_with("connected").starts_with(news);
    };
    for (bool is_logged = true; is_logged;) {
        b.stop();
        ASSERT_TRUE(a.wait([&] { return !a.linked(b); }));
        b.config.identity.incarnation += 1000;
        b.start({a.as_peer()});
        ASSERT_TRUE(a.wait([&] {
            is_logged = logged_last("peer 2 connected");
            return a.linked(b);
        }));
    }
    EXPECT_TRUE(a.wait([&] { return logged_last("peer 2 connected"); }));
    b.stop();
    EXPECT_TRUE(a.wait([&] { return logged_last("peer 2 disconnected"); }));
}

TEST(Network, a_stopped_peer_at_a_known_endpoint_is_called_until_it_is_back) {
    TestNode a(2), b(1);
    b.start({});
    const std::string endpoint = b.endpoint();
    b.stop();
    a.start({b.as_peer(endpoint)});
    EXPECT_TRUE(a.wait_info(b, [](const auto& info) { return !info.last_error.empty(); }));
    EXPECT_TRUE(a.wait_info(
        b, [](const auto& info) { return info.last_error_code == sockets::errc::no_listener; }));
    b.config.listen = endpoint;
    b.start({a.as_peer("")});
    EXPECT_TRUE(a.wait([&] { return a.linked(b); }));
    EXPECT_EQ(a.info(b).last_error, "");
    EXPECT_EQ(a.info(b).last_error_code, Errc{});
}

TEST(Network, removed_peers_are_cut_off_and_may_come_back) {
    TestNode a(1), b(2);
    a.start({b.as_peer("")});
    b.start({a.as_peer()});
    EXPECT_TRUE(b.wait([&] { return b.linked(a); }));
    a.set_peers({});
    EXPECT_TRUE(b.wait([&] { return !b.linked(a); }));
    EXPECT_TRUE(a.network->peers().empty());
    a.send(b, 1);  // not a peer now
    a.set_peers({b.as_peer("")});
    a.send(b, 7);
    EXPECT_TRUE(b.wait([&] { return b.last_from(a) == 7; }));
}

// The other side keeps its half of the session, with all acknowledged numbers.
TEST(Network, who_was_kept_by_a_peer_that_it_had_removed_talks_to_it_again) {
    TestNode a(1), b(2);
    a.start({b.as_peer("")});
    b.start({a.as_peer()});
    for (uint64_t i = 1; i <= 3; ++i) b.send(a, i);
    a.send(b, 1);
    EXPECT_TRUE(a.wait([&] { return a.last_from(b) == 3; }));
    EXPECT_TRUE(
        b.wait_info(a, [](const PeerInfo& it) { return it.counters.in_flight_bytes == 0; }));
    a.set_peers({});
    EXPECT_TRUE(b.wait([&] { return !b.linked(a); }));
    a.set_peers({b.as_peer("")});
    a.send(b, 7);
    EXPECT_TRUE(b.wait([&] { return b.last_from(a) == 7; }));
    b.send(a, 8);
    EXPECT_TRUE(a.wait([&] { return a.last_from(b) == 8; }));
}

TEST(Network, a_peer_that_moves_is_called_at_its_new_endpoint) {
    TestNode a(1), b(2), c(3);
    a.start({});
    b.start({a.as_peer("")});
    c.start({});
    a.set_peers({b.as_peer(c.endpoint())});
    EXPECT_TRUE(a.wait_info(b, [](const auto& info) { return !info.last_error.empty(); }));
    a.set_peers({b.as_peer()});
    EXPECT_TRUE(a.wait([&] { return a.linked(b); }));
}

// A node that was away when keys changed knows the old keys of its peers, which expect its new one.
TEST(Network, a_node_is_known_by_the_key_that_it_had_and_by_the_one_that_it_will_have) {
    TestNode present(1), late(2);
    const auto old_peer = [](const TestNode& node, uint64_t seed, std::string endpoint) {
        return Peer{node.id(), crypto::NodeKey(test_seed(seed)).public_key(), std::move(endpoint)};
    };
    present.config.transport_seed = test_seed(11);
    present.config.other_seeds = [] { return std::vector{test_seed(1)}; };
    late.config.other_seeds = [] { return std::vector{test_seed(99), test_seed(12)}; };
    present.start({old_peer(late, 12, "")});
    late.start({old_peer(present, 1, present.endpoint())});
    ASSERT_TRUE(late.wait([&] { return late.linked(present); }));
    late.send(present, 1);
    EXPECT_TRUE(present.wait([&] { return present.last_from(late) == 1; }));
}

TEST(Network, stopping_in_the_middle_of_everything_is_clean) {
    for (unsigned round = 0; round < 10; ++round) {
        TestNode a(1), b(2);
        a.start({});
        b.start({a.as_peer()});
        a.set_peers({b.as_peer(), TestNode(9).as_peer("localhost:1")});
        std::thread sender([&] {
            for (uint64_t i = 1; i <= 2000; ++i) a.send(b, i, 100);
        });
        std::thread requester([&] {
            for (unsigned i = 0; i < 50; ++i) (void)a.network->peers();
        });
        std::thread changer([&] {  // each time, a peer that has to be dialed
            for (uint64_t i = 0; i < 200; ++i)
                a.set_peers({b.as_peer(), TestNode(9 + i % 2).as_peer("localhost:1")});
        });
        EXPECT_TRUE(b.wait([&] { return b.last_from(a) >= round * 100; }));
        a.network->stop();
        sender.join();
        requester.join();
        changer.join();
        a.network->stop();
        EXPECT_FALSE(a.info(b).connected);
    }
}

TEST(Network, its_peers_are_known_while_it_stops) {
    TestNode a(1), b(2);
    a.start({b.as_peer("")});
    std::promise<void> linked, may_stop;
    bool is_first = true;
    const auto hold = [&](NodeId, bool) {
        if (!std::exchange(is_first, false)) return;
        linked.set_value();
        may_stop.get_future().wait();
    };
    const auto started = Network::start(b.config, {a.as_peer()},
                                        {.received = [](NodeId, const Buffer&) {},
                                         .link_changed = hold,
                                         .recovery_notice = {},
                                         .own_key_seen = {},
                                         .own_endpoint_taken = {}},
                                        {});
    ASSERT_TRUE(started) << describe(started.error());
    Network& network = **started;
    linked.get_future().wait();
    // The second call returns at once, which shows that the first one has begun.
    std::counting_semaphore<2> returned(0);
    const auto stop = [&] {
        network.stop();
        returned.release();
    };
    std::thread first(stop), second(stop);
    returned.acquire();
    std::latch requesting(1);
    auto peers = std::async(std::launch::async, [&] {
        requesting.count_down();
        return network.peers();
    });
    requesting.wait();
    may_stop.set_value();
    EXPECT_EQ(peers.get().size(), 1U);
    first.join();
    second.join();
}

TEST(Network, an_address_in_use_is_refused_by_name) {
    TestNode a(1), b(2);
    a.start({});
    b.config.listen = a.endpoint();
    const auto second = Network::start(b.config, {}, {}, {});
    ASSERT_FALSE(second);
    EXPECT_EQ(second.error().code, sockets::errc::cannot_listen);
    b.config.listen = "nonsense";
    EXPECT_EQ(Network::start(b.config, {}, {}, {}).error().code, sockets::errc::bad_endpoint);
}

}  // namespace
}  // namespace holdfast::net
