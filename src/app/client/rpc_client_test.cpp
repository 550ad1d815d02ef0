// The client at a server that demands passes.
#include "app/client/rpc_client.h"

#include <atomic>

#include <gtest/gtest.h>

#include "api/http/server.h"
#include "api/methods/rpc.h"
#include "api/testing/test_backend.h"
#include "api/wire/rpc_error.h"
#include "app/client/refusals.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::app {
namespace {

TEST(ClientOfReaders, GivesUpWhereNoNodeNamesWhatToSign) {
    const api::OwnMethod refuse = [](api::Service&, const api::Call&) -> api::RpcResult {
        return api::rpc_fail(Error{api::errc::pass_needed, {}});
    };
    api::OwnMethods methods;
    for (const char* method : {"eth_blockNumber", "holdfast_genesisHash"})
        methods.by_name[method] = {.name = method, .run = refuse};
    api::testing::TestBackend backend;
    const auto server =
        api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods}, backend, {});
    ASSERT_TRUE(server);
    RpcClient client(fmt::format("127.0.0.1:{}", (*server)->port()));
    client.read_as(ledger::testing::secret_key(1));
    EXPECT_FALSE(client.call("eth_blockNumber"));
}

// A node of a linked ledger could name our ledger, and use the pass there.
TEST(ClientOfReaders, SignsNoPassForTheLedgerThatItGuards) {
    const Hash32 named{{7}}, other{{8}};
    std::atomic<int> requested = 0;
    api::OwnMethods methods;
    methods.by_name["eth_blockNumber"] = {
        .name = "eth_blockNumber", .run = [&](api::Service&, const api::Call&) -> api::RpcResult {
            ++requested;
            return api::rpc_fail(Error{api::errc::pass_needed, {}});
        }};
    methods.by_name["holdfast_genesisHash"] = {
        .name = "holdfast_genesisHash",
        .run = [&](api::Service&, const api::Call&) -> api::RpcResult {
            return '"' + to_hex0x(named.view()) + '"';
        }};
    api::testing::TestBackend backend;
    const auto server =
        api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods}, backend, {});
    ASSERT_TRUE(server);
    for (const auto& [guarded, times] : {std::pair{other, 2}, std::pair{named, 1}}) {
        RpcClient client(fmt::format("127.0.0.1:{}", (*server)->port()));
        client.read_as(ledger::testing::secret_key(1));
        client.sign_no_pass_for(guarded);
        EXPECT_FALSE(client.call("eth_blockNumber"));
        EXPECT_EQ(requested.exchange(0), times) << "a second call with a pass, or none";
    }
}

// An older node refuses a sender in the words of a revert, and gives the refusal no name.
TEST(ClientOfOlderNodes, DistinguishesTheNodesRefusalFromAContractWithItsWords) {
    std::atomic<bool> refuses_sender = false;
    std::atomic<int> estimates = 0;
    api::OwnMethods methods;
    methods.by_name["eth_estimateGas"] = {
        .name = "eth_estimateGas",
        .params_max = 1,
        .run = [&](api::Service&, const api::Call&) -> api::RpcResult {
            const bool is_for_contract = estimates++ % 2 == 0;
            if (!is_for_contract && !refuses_sender) return R"("0x5208")";
            return api::rpc_fail(3, "execution reverted: the account lacks a role: sender");
        }};
    api::testing::TestBackend backend;
    const auto server =
        api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods}, backend, {});
    ASSERT_TRUE(server);
    RpcClient client(fmt::format("127.0.0.1:{}", (*server)->port()));
    const boost::json::object call{{"from", to_hex0x(Address{{1}}.view())},
                                   {"to", to_hex0x(Address{{2}}.view())}};
    EXPECT_EQ(client.call("eth_estimateGas", {call}).error().repair, other_contract_repair);
    refuses_sender = true;
    EXPECT_TRUE(client.call("eth_estimateGas", {call}).error().repair.contains("rights grant"));
}

}  // namespace
}  // namespace holdfast::app
