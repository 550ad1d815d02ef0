// Names with several addresses, and name servers that do not answer. The tests give the answers
// themselves, and all addresses are on the loopback device.
#include <atomic>
#include <future>

#include <boost/asio/post.hpp>
#include <gtest/gtest.h>

#include "sockets/dialer.h"
#include "sockets/listen.h"

namespace holdfast::sockets {
namespace {

namespace asio = boost::asio;

constexpr Duration never = std::chrono::hours(1);

Resolve known(const std::vector<std::string>& addresses) {
    return [addresses](const Endpoint& endpoint) {
        Addresses found;
        for (const std::string& one : addresses)
            found.emplace_back(asio::ip::make_address(one), endpoint.port);
        return found;
    };
}

/// Blocks all lookups until it is told to answer.
struct SilentNames {
    struct Shared {
        std::atomic<int> calls = 0;
        std::promise<void> response;
        std::shared_future<void> responded = response.get_future();
    };
    std::shared_ptr<Shared> all = std::make_shared<Shared>();
    Resolve resolve = [shared = all](const Endpoint& endpoint) {
        ++shared->calls;
        shared->responded.wait();
        return known({"127.0.0.1"})(endpoint);
    };
};

class Dialers : public testing::Test {
  protected:
    /// The address that answered, or the error.
    void start(Dialer& dialer, const std::string& host, DialOptions how) {
        dialer.dial({host, open.port}, how, [this](const Result<tcp::socket>& socket) {
            results.push_back(socket ? socket->remote_endpoint().address().to_string()
                                     : socket.error().detail);
        });
    }
    std::string dial(const std::vector<std::string>& addresses, DialOptions how = {never, never}) {
        Dialer dialer(io, known(addresses));
        start(dialer, "bank.example", how);
        run();
        return results.back();
    }
    void run() {
        io.restart();
        io.run();
    }
    /// The kernel drops further requests when the queue of a listener is full, as a firewall does.
    void silence(const std::string& address) {
        const tcp::endpoint place(asio::ip::make_address(address), open.port);
        tcp::acceptor& full = silent.emplace_back(io, tcp::v4());
        full.bind(place);
        full.listen(0);
        waiting.emplace_back(io).connect(place);
    }

    asio::io_context io;
    BoundSockets open = listen_at(io, {"127.0.0.1", 0}, HostnameBinding::as_found).value();
    std::vector<tcp::acceptor> silent;
    std::vector<tcp::socket> waiting;
    std::vector<std::string> results;
};

TEST_F(Dialers, PassAddressesThatRefuseOrAreSilent) {
    silence("127.0.0.2");
    EXPECT_EQ(dial({"127.0.0.2", "127.0.0.3", "127.0.0.1"}), "127.0.0.1");
}

TEST_F(Dialers, NameEachAddressThatFailed) {
    EXPECT_EQ(dial({"127.0.0.3", "127.0.0.2"}),
              "127.0.0.2: Connection refused; 127.0.0.3: Connection refused");
    silence("127.0.0.2");
    EXPECT_EQ(dial({"127.0.0.2"}, {never, 1ms}), "127.0.0.2: no answer in time");
}

TEST_F(Dialers, BeginWithAnotherAddressOnRequest) {
    const auto second = listen_at(io, {"127.0.0.2", open.port}, HostnameBinding::as_found);
    ASSERT_TRUE(second);
    EXPECT_EQ(dial({"127.0.0.1", "127.0.0.2"}, {never, never, 1}), "127.0.0.2");
    EXPECT_EQ(dial({"127.0.0.1", "127.0.0.2"}, {never, never, 2}), "127.0.0.1");
}

TEST_F(Dialers, ShareALookupAndUseItsLateResult) {
    const SilentNames names;
    Dialer dialer(io, names.resolve);
    for (int i = 0; i < 2; ++i) start(dialer, "bank.example", {Duration{}, never});
    run();
    EXPECT_EQ(results, std::vector<std::string>(2, "name lookup: no answer in time"));
    names.all->response.set_value();
    start(dialer, "bank.example", {never, never});
    run();
    EXPECT_EQ(results.back(), "127.0.0.1");
    EXPECT_EQ(names.all->calls, 1);
}

TEST_F(Dialers, DoNotWaitForTheLookupOfAnotherName) {
    const SilentNames names;
    Dialer slow(io, names.resolve), quick(io, known({"127.0.0.1"}));
    start(slow, "down.example", {never, never});
    start(slow, "127.0.0.1", {never, never});
    start(quick, "bank.example", {never, never});
    while (results.size() < 2) io.run_one();
    slow.cancel();
    run();
    EXPECT_EQ(results, (std::vector<std::string>{"127.0.0.1", "127.0.0.1", "cancelled"}));
    names.all->response.set_value();
}

std::string listened(const std::string& host, const std::vector<std::string>& addresses,
                     HostnameBinding own_name = HostnameBinding::everywhere) {
    asio::io_context io;
    const auto open = listen_at(io, {host, 0}, own_name, {known(addresses), "Bank1.example"});
    if (!open) return describe(open.error());
    for (const tcp::acceptor& one : open->acceptors)
        EXPECT_EQ(one.local_endpoint().port(), open->port);
    const bool is_everywhere = open->acceptors.front().local_endpoint().address().is_unspecified();
    EXPECT_EQ(open->is_own_name_everywhere, is_everywhere);
    return is_everywhere ? "everywhere" : open->meaning;
}

TEST(Listeners, TakeEachAddressOfANameThatThisMachineHas) {
    // No machine has an address of the range for documents. [RFC 5737]
    EXPECT_EQ(listened("a.example", {"192.0.2.1", "127.0.0.2", "127.0.0.3"}),
              "127.0.0.2, 127.0.0.3");
    EXPECT_EQ(listened("a.example", {"192.0.2.1"}),
              "net.cannot_listen: 192.0.2.1: Cannot assign requested address");
}

TEST(Listeners, TakeAllAddressesOnlyForTheMachinesOwnNameOnLoopback) {
    EXPECT_EQ(listened("alias", {"127.0.1.1"}), "everywhere");
    EXPECT_EQ(listened("bank1.example", {"127.0.0.1"}), "everywhere");
    EXPECT_EQ(listened("bank1", {"127.0.1.1"}, HostnameBinding::as_found), "127.0.1.1");
    EXPECT_EQ(listened("bank1", {"127.0.0.1"}), "everywhere");
    EXPECT_EQ(listened("bank1.test", {"127.0.0.1"}), "127.0.0.1");
    EXPECT_EQ(listened("LocalHost", {"127.0.1.1"}), "127.0.1.1");
    EXPECT_EQ(listened("bank1.localhost", {"127.0.0.1"}), "127.0.0.1");
    EXPECT_EQ(listened("127.257", {"127.0.1.1"}), "127.0.1.1");
}

TEST(Listeners, FailIfAnyAddressIsInUse) {
    asio::io_context io;
    const auto first = listen_at(io, {"127.0.0.3", 0}, HostnameBinding::as_found).value();
    const auto second = listen_at(io, {"a.example", first.port}, HostnameBinding::as_found,
                                  {known({"127.0.0.2", "127.0.0.3"}), {}});
    ASSERT_FALSE(second);
    EXPECT_EQ(second.error().code, errc::address_in_use);
}

TEST(Endpoint, is_a_host_and_a_port) {
    EXPECT_EQ(*parse_endpoint("example.org:26600"), (Endpoint{"example.org", 26600}));
    EXPECT_EQ(*parse_endpoint("[::1]:1"), (Endpoint{"::1", 1}));
    EXPECT_EQ(*parse_endpoint(":0"), (Endpoint{"", 0}));
    for (const char* bad : {"", "host", "host:", "host:x", "host:65536", "::1:5", "host:1 "})
        EXPECT_FALSE(parse_endpoint(bad)) << bad;
}

}  // namespace
}  // namespace holdfast::sockets
