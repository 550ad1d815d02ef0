// The client at a node with HTTPS: whom it trusts, and what it says if it cannot.
#include "api/http/server.h"
#include "api/methods/rpc.h"
#include "api/testing/test_backend.h"
#include "api/testing/test_certificates.h"
#include "app/client/rpc_client.h"
#include "app/config/testing/test_folder.h"
#include "rpc_client/https_caller.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

using api::testing::Issued;

class HttpsClient : public ::testing::Test {
  protected:
    HttpsClient() {
        const api::OwnMethod respond = [](api::Service&, const api::Call&) -> api::RpcResult {
            return R"("0x7")";
        };
        methods_.by_name["eth_chainId"] = {.name = "eth_chainId", .run = respond};
        write("authority.pem", authority.pem());
        write("server.pem", server_certificate.pem());
        write("other.pem", Issued("another").pem());
    }

    void start(bool has_tls) {
        api::ServerConfig config{.listen = "127.0.0.1:0", .own_methods = &methods_};
        if (has_tls)
            config.tls = api::testing::tls_with(server_certificate,
                                                {.rights = {}, .allows_local_http = false});
        auto started = api::Server::start(std::move(config), backend_, {});
        ASSERT_TRUE(started);
        server_ = std::move(*started);
    }
    [[nodiscard]] std::string file(const std::string& name) const { return folder / name; }
    void write(const std::string& name, const std::string& text) const {
        ASSERT_TRUE(storage::write_file(folder / name, view_of(text), 0600));
    }
    /// "0x7", or the error.
    std::string send_request(const std::string& host, const std::string& ca) {
        RpcClient client(fmt::format("{}:{}/{}{}", host, server_->port(),
                                     ca.empty() ? "" : "?ca=", ca.empty() ? "" : file(ca)));
        const auto response = client.call("eth_chainId");
        return response ? std::string(response->as_string()) : describe(response.error());
    }

    const TestFolder folder;
    Issued authority{"authority"};
    Issued server_certificate{"ledger.example",
                              {.issuer = &authority, .alternative = "DNS:localhost"}};

  private:
    api::OwnMethods methods_;
    api::testing::TestBackend backend_;
    std::unique_ptr<api::Server> server_;
};

TEST_F(HttpsClient, TrustsTheAuthoritiesThatItIsGiven) {
    start(true);
    EXPECT_EQ(send_request("https://localhost", "authority.pem"), "0x7");
    EXPECT_TRUE(
        send_request("https://localhost", "").contains("unable to get local issuer certificate"));
    EXPECT_TRUE(
        send_request("https://localhost", "other.pem").contains("unable to get local issuer"));
    EXPECT_TRUE(send_request("https://127.0.0.1", "authority.pem").contains("IP address mismatch"));
    EXPECT_EQ(send_request("https://127.0.0.1", "server.pem"), "0x7")
        << "that very certificate was named";
    EXPECT_TRUE(send_request("https://localhost", "missing.pem").starts_with("rpc.tls: "));
    ::setenv(rpc_client::ca_variable, file("authority.pem").c_str(), 1);
    EXPECT_EQ(send_request("https://localhost", ""), "0x7");
    ::unsetenv(rpc_client::ca_variable);
}

TEST_F(HttpsClient, NamesTheSchemeThatIsWrong) {
    start(true);
    EXPECT_TRUE(send_request("http://localhost", "").contains("write https://"));
    start(false);
    const std::string response = send_request("https://localhost", "");
    EXPECT_TRUE(response.starts_with("rpc.tls: ")) << response;
    EXPECT_TRUE(response.contains("plain HTTP")) << response;
}

}  // namespace
}  // namespace holdfast::app
