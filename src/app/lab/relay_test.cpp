// The relay between two sockets of the test.
#include "app/lab/relay.h"

#include <future>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

class Relay : public testing::Test {
  protected:
    using Socket = boost::asio::ip::tcp::socket;

    void SetUp() override {
        const auto port = relay.port(1, 2, {"127.0.0.1", acceptor.local_endpoint().port()});
        ASSERT_TRUE(port);
        one.connect({boost::asio::ip::address_v4::loopback(), *port});
        acceptor.accept(two);
    }
    static void put(Socket& socket, const std::string& text) {
        boost::asio::write(socket, boost::asio::buffer(text));
    }
    static std::string take(Socket& socket, size_t bytes) {
        std::string text(bytes, '\0');
        boost::system::error_code error;
        text.resize(boost::asio::read(socket, boost::asio::buffer(text), error));
        return text;
    }

    boost::asio::io_context io;
    boost::asio::ip::tcp::acceptor acceptor{io, {boost::asio::ip::address_v4::loopback(), 0}};
    Socket one{io}, two{io};
    LineRelay relay;
};

TEST_F(Relay, HoldsBackOneDirectionAndLosesNoByte) {
    relay.set(1, 2, LineState::cut);
    put(one, "held");
    for (int i = 0; i < 3; ++i) {
        put(two, "back");
        EXPECT_EQ(take(one, 4), "back");
    }
    EXPECT_EQ(two.available(), 0U);
    relay.set(1, 2, LineState::open);
    EXPECT_EQ(take(two, 4), "held");
}

TEST_F(Relay, MakesASenderWaitThatHasMoreThanItHolds) {
    std::string much(size_t{24} << 20, 'a');
    for (size_t i = 0; i < much.size(); i += 997) much[i] = static_cast<char>(i);
    relay.set(2, 1, LineState::cut);
    auto sent = std::async(std::launch::async, [&] { put(two, much); });
    EXPECT_EQ(sent.wait_for(std::chrono::milliseconds(100)), std::future_status::timeout);
    relay.set(2, 1, LineState::open);
    EXPECT_TRUE(take(one, much.size()) == much);
}

TEST_F(Relay, DelaysASlowLine) {
    relay.set(1, 2, LineState::slow);
    const auto start = std::chrono::steady_clock::now();
    put(one, "late");
    EXPECT_EQ(take(two, 4), "late");
    EXPECT_GE(std::chrono::steady_clock::now() - start, slow_line_delay);
}

TEST_F(Relay, KnowsWhenAHandshakeIsOverAndPassesOnTheEnd) {
    for (int flight = 0; flight < 2; ++flight) {
        EXPECT_FALSE(relay.is_relaying(2, 1));
        put(one, "?");
        put(two, take(two, 1));
        EXPECT_EQ(take(one, 1), "?");
    }
    EXPECT_TRUE(relay.is_relaying(2, 1));
    one.close();
    EXPECT_EQ(take(two, 1), "");
    EXPECT_FALSE(relay.is_relaying(2, 1));
}

}  // namespace
}  // namespace holdfast::app
