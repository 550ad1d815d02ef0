// For tests: the chain of the public suite of execution-apis, behind the API.
#pragma once

#include "api/http/server.h"
#include "api/testing/test_client.h"
#include "chain/testing/test_vectors.h"
#include "env/memory_store.h"
#include "imported/explore/explorer.h"
#include "imported/explore/methods.h"
#include "imported/import.h"

namespace holdfast::imported {

namespace json = boost::json;

class PublicChain : public ::testing::Test {
  protected:
    void begin(const std::string& folder) {
        const auto file = [&](const std::string& name) {
            return chain::test::output_of("cat '" + folder + "/" + name + "'");
        };
        const auto genesis = ethereum::read_genesis(file("genesis.json"));
        ASSERT_TRUE(genesis) << describe(genesis.error());
        const auto import = Import::open(store_, *genesis);
        ASSERT_TRUE(import) << describe(import.error());
        const std::string blocks = file("chain.rlp");
        for (ByteView rest = view_of(blocks); !rest.empty();) {
            const ByteView block = rest.first(ethereum::list_bytes(rest).value());
            const Status added = (*import)->add(block);
            ASSERT_TRUE(added) << describe(added.error());
            rest = rest.subspan(block.size());
        }
        explorer_ = std::move(*Explorer::open(store_));
        server_ = std::move(*api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods_},
                                                *explorer_, {}));
        client_ = std::make_unique<api::testing::Socket>(server_->port());
    }
    json::object send_request(const json::object& request) {
        const auto response = client_->request("POST", "/", json::serialize(request));
        EXPECT_EQ(response.status, 200);
        return json::parse(response.body).as_object();
    }

    json::value result(std::string_view method, std::string_view params) {
        const json::object response = send_request(
            {{"jsonrpc", "2.0"}, {"id", 1}, {"method", method}, {"params", json::parse(params)}});
        EXPECT_TRUE(response.contains("result")) << method << params << ": " << response;
        return response.contains("result") ? response.at("result") : json::value();
    }

  private:
    env::MemoryStore store_;
    api::OwnMethods methods_ = explorer_methods();
    std::unique_ptr<Explorer> explorer_;
    std::unique_ptr<api::Server> server_;
    std::unique_ptr<api::testing::Socket> client_;
};

}  // namespace holdfast::imported
