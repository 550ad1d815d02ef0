// HTTP as wallets, proxies, monitors and old clients use it.
#include <future>

#include "api/http/access.h"
#include "api/http/http_request.h"
#include "api/testing/test_server.h"

namespace holdfast::api::testing {
namespace {

constexpr std::string_view version_call = R"({"jsonrpc":"2.0","id":1,"method":"net_version"})";
constexpr std::string_view page = "Origin: https://app.example\r\n";
constexpr std::string_view page_may_read = "Access-Control-Allow-Origin: https://app.example\r\n";

class HttpClients : public ServerTest {
  protected:
    /// The response to exactly these bytes on a new connection.
    ReceivedResponse response_to(std::string_view bytes, bool has_body = true) const {
        Socket socket(server->port());
        socket.send(bytes);
        return socket.read_response(has_body);
    }
};

TEST_F(HttpClients, wallets_that_live_in_a_browser_may_call) {
    for (const std::string_view origin :
         {"chrome-extension://nkbihfbeogaeaoehlefnkodbefgpgknn",
          "moz-extension://1b2c3d4e-0000-4000-8000-000000000000",
          "safari-web-extension://0A1B2C3D-0000-4000-8000-000000000000"}) {
        const std::string header = fmt::format("Origin: {}\r\n", origin);
        const std::string allowed = fmt::format("Access-Control-Allow-Origin: {}\r\n", origin);
        const ReceivedResponse response = http->request("POST", "/", version_call, header);
        EXPECT_EQ(response.status, 200) << origin;
        EXPECT_TRUE(response.has(allowed)) << response.head;
        EXPECT_TRUE(response.has("Access-Control-Expose-Headers: Holdfast-Head-Age-Ms"));
        const ReceivedResponse preflight =
            http->request("OPTIONS", "/", "",
                          header +
                              "Access-Control-Request-Method: POST\r\n"
                              "Access-Control-Request-Headers: content-type,x-trace\r\n"
                              "Access-Control-Request-Private-Network: true\r\n");
        EXPECT_EQ(preflight.status, 204);
        EXPECT_TRUE(preflight.has(allowed));
        EXPECT_TRUE(preflight.has("content-type,x-trace\r\n"));
        EXPECT_TRUE(preflight.has("Access-Control-Allow-Private-Network: true\r\n"));
        EXPECT_EQ(WebSocket(server->port(), header).upgraded.status, 101);
        Socket operators(server->operator_port());
        EXPECT_EQ(operators.request("POST", "/", version_call, header).status, 403)
            << "there is more to do behind that door";
    }
    for (const std::string_view origin :
         {"https://chrome-extension.example", "null", "chrome-extension", "file://"})
        EXPECT_EQ(
            http->request("POST", "/", version_call, fmt::format("Origin: {}\r\n", origin)).status,
            403)
            << origin;
}

TEST_F(HttpClients, head_is_get_without_the_body) {
    std::vector<std::string> paths;
    for (const RestRoute& route : rest_routes())
        if (route.method == "GET" && route.trust == Trust::anyone && !route.path.contains('{'))
            paths.emplace_back(route.path);
    EXPECT_GE(paths.size(), 4U);
    paths.insert(paths.end(), {"/v1/blocks/0", "/v1/blocks/999", "/nonsense"});
    for (const std::string& path : paths) {
        const ReceivedResponse get = http->request("GET", path);
        http->send(fmt::format("HEAD {} HTTP/1.1\r\nHost: localhost\r\n\r\n", path));
        const ReceivedResponse head = http->read_response(false);
        EXPECT_EQ(head.status, get.status) << path;
        // The numbers in the metrics grow with each request.
        const bool is_steady = path != "/metrics";
        EXPECT_TRUE(!is_steady || head.has(fmt::format("Content-Length: {}\r\n", get.body.size())))
            << path;
    }
    EXPECT_EQ(post(version_call).status, 200) << "nothing was left behind on the connection";
}

TEST_F(HttpClients, a_page_that_may_call_may_read_why_it_is_refused) {
    start({.origins_allowed = {"https://app.example"},
           .request_bytes_max = 1000,
           .request_timeout_ms = 1,
           .receive_timeout_ms = 1});
    const std::string host = "Host: localhost\r\n";
    const auto expect = [&](int status, std::string_view bytes) {
        const ReceivedResponse response = response_to(bytes);
        EXPECT_EQ(response.status, status) << bytes.substr(0, 80);
        EXPECT_TRUE(response.has(page_may_read)) << response.head;
        EXPECT_TRUE(response.has("Vary: Origin\r\n"));
        EXPECT_TRUE(response.has(" GMT\r\n")) << "a Date";
        EXPECT_TRUE(json::parse(response.body).at("error").at("code").is_string());
    };
    const auto request = [&](std::string_view line, std::string_view headers) {
        return fmt::format("{} HTTP/1.1\r\n{}{}{}\r\n", line, host, page, headers);
    };
    expect(413, request("POST /v1/transactions", "Content-Length: 2000\r\n"));
    expect(431, request("GET /", "X: " + std::string(100'000, 'x') + "\r\n"));
    expect(400, request("GET /", "no colon here\r\n"));
    expect(400, request("GET /", "Holdfast-Consistency: perhaps\r\n"));
    expect(405, request("DELETE /health", ""));
    expect(404, request("GET /nonsense", ""));
    expect(408, request("POST /", "Content-Length: 10\r\n") + "half");
    expect(403, fmt::format("GET / HTTP/1.1\r\nHost: evil.example\r\n{}\r\n", page));
    backend.mute = true;
    expect(503, request("GET /health", ""));
}

TEST_F(HttpClients, http_1_0_is_informed_that_the_connection_stays) {
    Socket old(server->port());
    for (int i = 0; i < 2; ++i) {
        old.send("GET /health HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
        const ReceivedResponse response = old.read_response();
        EXPECT_EQ(response.status, 200);
        EXPECT_TRUE(response.has("Connection: keep-alive\r\n")) << response.head;
    }
    old.send("GET /health HTTP/1.0\r\n\r\n");
    EXPECT_TRUE(old.read_response().has("Connection: close\r\n"));
    EXPECT_TRUE(old.ended());
}

TEST_F(HttpClients, the_request_line_may_name_the_host) {
    EXPECT_EQ(response_to("GET /v1/chain HTTP/1.1\r\nHost:\r\n\r\n").status, 200)
        << "a proxy hands on what a client of HTTP/1.0 did not say";
    EXPECT_EQ(
        response_to("GET http://LocalHost:1/health?a=b HTTP/1.1\r\nHost: x.example\r\n\r\n").status,
        200);
    EXPECT_EQ(response_to("GET http://evil.example/ HTTP/1.1\r\nHost: localhost\r\n\r\n").status,
              403);
    const ReceivedResponse rpc_response = response_to(
        fmt::format("POST http://localhost HTTP/1.1\r\nHost: localhost\r\nContent-Length: {}\r\n"
                    "\r\n{}",
                    version_call.size(), version_call));
    EXPECT_EQ(json::parse(rpc_response.body).at("result"), "4242");
}

TEST_F(HttpClients, options_and_405_name_the_methods_that_there_are) {
    const auto allowed = [&](std::string_view method, std::string_view path) {
        const ReceivedResponse response = http->request(method, path);
        const size_t at = response.head.find("Allow: ");
        return at == std::string::npos
                   ? std::string("none")
                   : response.head.substr(at + 7, response.head.find('\r', at) - at - 7);
    };
    EXPECT_EQ(allowed("OPTIONS", "/health"), "GET, HEAD, OPTIONS");
    EXPECT_EQ(allowed("DELETE", "/health"), "GET, HEAD, OPTIONS");
    EXPECT_EQ(allowed("PUT", "/"), "GET, HEAD, POST, OPTIONS");
    EXPECT_EQ(allowed("OPTIONS", "*"), "GET, HEAD, POST, OPTIONS");
    EXPECT_EQ(allowed("GET", "/v1/transactions"), "POST, OPTIONS");
    EXPECT_EQ(allowed("OPTIONS", "/nonsense"), "OPTIONS");
}

TEST_F(HttpClients, an_empty_line_before_a_request_is_forgiven) {
    for (int i = 0; i < 2; ++i) {
        http->send("\r\n\r\nGET /health HTTP/1.1\r\nHost: localhost\r\n\r\n\r\n");
        EXPECT_EQ(http->read_response().status, 200);
    }
}

// A proxy that sees another end of the body than this node would pass on the rest as its own
// request.
TEST_F(HttpClients, framing_that_two_may_read_differently_is_refused) {
    const std::string hidden = "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n";
    for (const std::string_view headers :
         {"Transfer-Encoding: gzip\r\n", "Transfer-Encoding: gzip, chunked\r\n",
          "Transfer-Encoding: chunked, identity\r\n",
          "Transfer-Encoding: gzip\r\nContent-Length: 3\r\n",
          "Content-Length: 3\r\nTransfer-Encoding: chunked\r\n",
          "Content-Length: 3\r\nContent-Length: 4\r\n", "Host: other\r\n"}) {
        Socket socket(server->port());
        socket.send(fmt::format("POST / HTTP/1.1\r\nHost: localhost\r\n{}\r\n{}", headers, hidden));
        const int status = socket.read_response().status;
        EXPECT_TRUE(status == 400 || status == 501) << headers << status;
        EXPECT_TRUE(socket.ended()) << headers;
    }
    EXPECT_EQ(response_to("POST / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n").status,
              400);
}

TEST_F(HttpClients, who_waits_for_leave_is_refused_before_the_body) {
    Socket socket(server->port());
    socket.send(
        "POST / HTTP/1.1\r\nHost: evil.example\r\nExpect: 100-continue\r\n"
        "Content-Length: 100\r\n\r\n");
    EXPECT_EQ(socket.read_response().status, 403);
    EXPECT_TRUE(socket.ended());
    // HTTP/1.0 has no such wait, and would take the permission for the response.
    EXPECT_EQ(response_to(fmt::format("POST / HTTP/1.0\r\nExpect: 100-continue\r\n"
                                      "Content-Length: {}\r\n\r\n{}",
                                      version_call.size(), version_call))
                  .status,
              200);
}

TEST_F(HttpClients, one_connection_too_many_gets_an_error) {
    start({.connections_max = 1});
    EXPECT_EQ(post(version_call).status, 200);
    Socket second(server->port());
    const ReceivedResponse response = second.request("POST", "/", version_call);
    EXPECT_EQ(response.status, 503);
    EXPECT_EQ(json::parse(response.body).at("error").at("code"), "api.too_many_connections");
    EXPECT_TRUE(response.has("Connection: close\r\n"));
    EXPECT_TRUE(response.has("Retry-After: 1\r\n"));
    EXPECT_TRUE(second.ended());
    Socket third(server->port());
    const ReceivedResponse alive = third.request("GET", "/live");
    EXPECT_EQ(alive.status, 200) << "whatever others do";
    EXPECT_TRUE(alive.has("Connection: close\r\n"));
    EXPECT_TRUE(third.ended());
    EXPECT_EQ(post(version_call).status, 200);
    Socket operators(server->operator_port());
    EXPECT_EQ(operators.request("POST", "/", version_call).status, 200) << "they always get in";
}

TEST_F(HttpClients, monitors_call_by_any_name) {
    for (const std::string_view path : {"/health", "/live", "/metrics", "/health?verbose"})
        EXPECT_EQ(
            response_to(fmt::format("GET {} HTTP/1.1\r\nHost: node1:8545\r\n\r\n", path)).status,
            200)
            << path;
    for (const std::string_view line : {"GET /", "GET /v1/chain", "POST /health", "GET /healthy"})
        EXPECT_EQ(response_to(fmt::format("{} HTTP/1.1\r\nHost: node1:8545\r\n\r\n", line)).status,
                  403)
            << line;
    EXPECT_EQ(http->request("GET", "/health", "", "Origin: https://evil.example\r\n").status, 403);
}

TEST_F(HttpClients, a_refusal_names_what_it_saw_and_what_lets_it_in) {
    const std::string host = response_to("GET / HTTP/1.1\r\nHost: node1:21100\r\n\r\n").body;
    EXPECT_TRUE(host.contains("node1:21100") && host.contains("api.hosts_allowed")) << host;
    const std::string origin =
        http->request("POST", "/", version_call, "Origin: https://evil.example\r\n").body;
    EXPECT_TRUE(origin.contains("https://evil.example") && origin.contains("api.origins_allowed"))
        << origin;
}

/// Holds its first answer back until the test releases it.
struct LateBackend : TestBackend {
    void status(std::function<void(node::NodeStatus)> done) override {
        if (!holds.exchange(false)) return TestBackend::status(std::move(done));
        held.set_value(std::move(done));
    }
    std::atomic<bool> holds = true;
    std::promise<std::function<void(node::NodeStatus)>> held;
};

TEST_F(HttpClients, a_response_that_comes_too_late_is_not_taken_for_that_to_the_next_request) {
    LateBackend late;
    const auto own =
        Server::start({.listen = "127.0.0.1:0", .request_timeout_ms = 1}, late, {}).value();
    Socket socket(own->port());
    EXPECT_EQ(socket.request("GET", "/health").status, 503);
    late.held.get_future().get()({});
    // The server's thread has seen that answer once it has served another client.
    EXPECT_EQ(Socket(own->port()).request("POST", "/", version_call).status, 200);
    EXPECT_EQ(json::parse(socket.request("POST", "/", version_call).body).at("result"), "4242");
    own->stop();
}

TEST(AccessLists, entries_are_matched_as_people_write_them) {
    for (const std::string_view entry :
         {"node1:21100", "NODE1", "node1.", "http://node1:21100/", "https://node1/path"})
        for (const std::string_view host : {"node1:21100", "node1", "Node1.:80"})
            EXPECT_TRUE(host_allowed(host, {std::string(entry)})) << entry << " " << host;
    for (const std::string_view host : {"node2:21100", "node1.evil.example", ":21100", "."})
        EXPECT_FALSE(host_allowed(host, {"node1:21100", "", "::1"})) << host;
    for (const std::string_view entry :
         {"https://app.example", "https://app.example/", "https://App.Example:443"})
        EXPECT_TRUE(origin_allowed("https://app.example", "x", {std::string(entry)})) << entry;
    EXPECT_FALSE(origin_allowed("http://app.example", "x", {"https://app.example"}));
    EXPECT_FALSE(origin_allowed("https://app.example:80", "x", {"https://app.example"}));
    EXPECT_TRUE(origin_allowed("https://app.example", "app.example:443", {}));
}

TEST(AccessLists, entries_that_match_nothing_are_reported_at_the_start) {
    EXPECT_EQ(unmatchable_entries({"localhost", "127.0.0.1", "::1", "[::1]:80", "*", "node1:80"},
                                  {"https://a.example/", "*", "null", "chrome-extension://abc"}),
              std::vector<std::string>{});
    for (const std::string_view host : {"*.example", "", "two names",
                                        "b\xc3\xbc"
                                        "cher.example"})
        EXPECT_EQ(unmatchable_entries({std::string(host)}, {}).size(), 1U) << host;
    for (const std::string_view origin : {"app.example", "https://app.example/page", "https://*.a"})
        EXPECT_EQ(unmatchable_entries({}, {std::string(origin)}).size(), 1U) << origin;
}

TEST(HttpDate, is_as_the_standard_has_it) {
    EXPECT_EQ(http_date(784'111'777), "Sun, 06 Nov 1994 08:49:37 GMT");
}

}  // namespace
}  // namespace holdfast::api::testing
