// A name server that does not answer does not hold up the end. Nothing here uses the network.
#include "gateway/client.h"

#include <future>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <gtest/gtest.h>

namespace holdfast::gateway {
namespace {

namespace asio = boost::asio;

TEST(GatewayClient, ClosesWhileANameIsLookedUp) {
    std::promise<void> response;
    const auto silent = [responded = response.get_future().share()](const sockets::Endpoint&) {
        responded.wait();
        return Result<sockets::Addresses>(std::unexpected(sockets::late_lookup()));
    };
    RpcResults responses;
    {
        asio::io_context io;
        Client client(io, {.name = "bank", .url = "the.first.node.of.another.ledger.example:8545"},
                      silent);
        std::vector<UpstreamCall> upstream_calls;
        upstream_calls.push_back({"eth_blockNumber"});
        const CallOptions how{.timeout = std::chrono::hours(1)};
        asio::co_spawn(io, client.query(std::move(upstream_calls), how),
                       [&](std::exception_ptr, RpcResults got) { responses = std::move(got); });
        asio::post(io, [&] { client.close(); });
        io.run();
    }
    ASSERT_EQ(responses.size(), 1U);
    EXPECT_EQ(responses[0].error().name, errc::ledger_silent);
    response.set_value();
}

}  // namespace
}  // namespace holdfast::gateway
