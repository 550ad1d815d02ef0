// Zeros of an overloaded node would pass for "no member is missing".
#include "app/client/fetch_status.h"

#include <gtest/gtest.h>

#include "api/http/server.h"
#include "api/methods/rpc.h"
#include "api/testing/test_backend.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::app {
namespace {

Result<StatusResponse> status_from_json(const std::string& json) {
    api::OwnMethods methods;
    methods.by_name["holdfast_status"] = {
        .name = "holdfast_status",
        .run = [&](api::Service&, const api::Call&) -> api::RpcResult { return json; }};
    api::testing::TestBackend backend;
    const auto server =
        TRY(api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods}, backend, {}));
    RpcClient client(fmt::format("127.0.0.1:{}", server->port()));
    return fetch_whole_status(client);
}

TEST(FetchStatus, RefusesTheBlankStatusOfAnOverloadedNode) {
    const auto blank = status_from_json(R"({"trouble":"node.overloaded","ready":false})");
    ASSERT_FALSE(blank);
    EXPECT_TRUE(blank.error().detail.starts_with("node.overloaded")) << describe(blank.error());
}

TEST(FetchStatus, SignsAPassOrRefusesThePublicFields) {
    namespace led = ledger::testing;
    api::testing::TestBackend backend(led::genesis_with_rights(ledger::reader_role));
    const auto server = api::Server::start({.listen = "127.0.0.1:0"}, backend, {}).value();
    RpcClient client(fmt::format("127.0.0.1:{}", server->port()));
    EXPECT_TRUE(request_status(client).value().needs_pass);
    EXPECT_FALSE(fetch_whole_status(client));
    client.read_as(crypto::AccountKey(led::secret_key(led::administrator)));
    EXPECT_TRUE(fetch_whole_status(client).value().whole.contains("missing"));
}

}  // namespace
}  // namespace holdfast::app
