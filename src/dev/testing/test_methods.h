// For tests: a development network behind a real socket.
#pragma once

#include "api/http/server.h"
#include "api/testing/test_client.h"
#include "api/wire/number_forms.h"
#include "dev/methods.h"
#include "dev/testing/test_chain.h"

namespace holdfast::dev::testing {

namespace json = boost::json;
using api::testing::Socket;

class DevMethods : public ::testing::Test {
  protected:
    void SetUp() override {
        auto started = Network::start(store, genesis, clock,
                                      [this](std::string_view text) { printed += text; });
        ASSERT_TRUE(started);
        network = std::move(*started);
        std::vector<Account> accounts;
        for (uint64_t i = 0; i < 2; ++i)
            accounts.push_back({led::account_address(i), led::secret_key(i)});
        context.emplace(*network, Wallet(std::move(accounts)), Hash32{});
        methods = methods_of(*context);
        api::takes_any_number() = true;
        auto serving = api::Server::start({.listen = "127.0.0.1:0",
                                           .is_for_one = true,
                                           .own_methods = &methods,
                                           .log_locator = &network->log_locator()},
                                          *network, {});
        ASSERT_TRUE(serving);
        server = std::move(*serving);
        http = std::make_unique<Socket>(server->port());
    }
    /// The result as JSON text, or "error CODE: MESSAGE".
    std::string rpc(std::string_view method, std::string_view params = "") {
        return http->rpc(method, params);
    }
    static std::string quoted(const Address& address) {
        return json::serialize(json::string(to_hex0x(address.view())));
    }
    uint64_t head() {
        return network->with_chain([](Chain& chain) { return chain.head().header.number.value; });
    }

    /// What the terminal showed since the last call. Only between requests.
    std::string shown() { return std::exchange(printed, {}); }
    std::string given_code(std::string_view code) {
        rpc("hardhat_setCode", fmt::format(R"({},"0x{}")", someone, code));
        return fmt::format(R"({{"to":{},"gas":"0x186a0"}})", someone);
    }

    std::string printed;
    LockedStore store;
    chain::Genesis genesis = make_genesis();
    TestClock clock;
    std::unique_ptr<Network> network;
    std::optional<DevContext> context;
    api::OwnMethods methods;
    std::unique_ptr<api::Server> server;
    std::unique_ptr<Socket> http;
    const std::string someone = quoted(led::plain_address(7));
    const std::string first = quoted(led::account_address(0));
};

}  // namespace holdfast::dev::testing
