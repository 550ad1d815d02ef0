// Retries, batches, and what errors show of a URL.
#include "dev/fork/remote_node.h"

#include <deque>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace holdfast::dev::fork {
namespace {

namespace json = boost::json;

constexpr const char* secret_url =
    "https://me:my-long-password@node.example:8443/v2/0123456789abcdef";

/// Answers with what the test has prepared, and otherwise with the method of each call.
class FakeServer {
  public:
    Post post() {
        return [this](const std::string& body) -> Result<HttpReply> {
            const json::value requested = json::parse(body);
            sizes.push_back(requested.is_array() ? requested.get_array().size() : 1);
            if (!prepared.empty()) {
                auto reply = std::move(prepared.front());
                prepared.pop_front();
                return reply;
            }
            if (requested.is_object())
                return HttpReply{.status = 200, .body = response_to(requested)};
            if (sizes.back() > batch_max)
                return HttpReply{
                    .status = 200,
                    .body = R"({"error":{"code":-32600,"message":"batch too large"}})"};
            std::string all;  // in any order
            for (const json::value& one : requested.get_array())
                all = response_to(one) + (all.empty() ? "" : ",") + all;
            return HttpReply{.status = 200, .body = "[" + all + "]"};
        };
    }
    Wait wait() {
        return [this](Duration time, const std::string& why) {
            waits.push_back(time);
            reasons.push_back(why);
        };
    }
    RemoteNode node(uint64_t retries = 3) {
        return {secret_url, {.retries = retries, .backoff = 1s}, post(), wait()};
    }

    std::deque<Result<HttpReply>> prepared;
    size_t batch_max = 1000;
    std::vector<size_t> sizes;
    std::vector<Duration> waits;
    std::vector<std::string> reasons;

  private:
    static std::string response_to(const json::value& requested) {
        return json::serialize(
            json::object{{"id", requested.at("id")}, {"result", requested.at("params").at(0)}});
    }
};

std::vector<RemoteCall> calls(int count) {
    std::vector<RemoteCall> all;
    for (int i = 0; i < count; ++i) all.push_back({"test", {i}});
    return all;
}

TEST(RemoteNode, WaitsLongerEachTimeAndAsLongAsTheServerWishes) {
    FakeServer server;
    server.prepared = {HttpReply{.status = 429, .retry_after = 20s}, HttpReply{.status = 503},
                       fail(errc::unreachable, "timeout")};
    EXPECT_EQ(server.node().query("test", {7}).value(), json::value(7));
    ASSERT_EQ(server.waits.size(), 3U);
    EXPECT_EQ(server.waits[0], 20s);
    EXPECT_GE(server.waits[1], 1s);
    EXPECT_GT(server.waits[2], server.waits[1]);
    EXPECT_EQ(server.reasons[0], "https://node.example:8443/...: HTTP 429");
}

TEST(RemoteNode, GivesUpAndNamesTheNodeWithoutItsKeys) {
    FakeServer server;
    server.prepared = {3, fail(errc::unreachable, "no route to 0123456789abcdef")};
    const auto response = server.node(2).query("test", {7});
    ASSERT_FALSE(response);
    EXPECT_EQ(response.error().error.code, errc::unreachable);
    EXPECT_EQ(response.error().error.detail,
              "https://node.example:8443/...: no route to ... (retries: 2)");
}

TEST(RemoteNode, RetriesResponsesThatReportItIsBusy) {
    FakeServer server;
    server.prepared = {HttpReply{
        .status = 200, .body = R"({"id":0,"error":{"code":-32005,"message":"slow down"}})"}};
    EXPECT_TRUE(server.node().query("test", {7}));
    EXPECT_EQ(server.waits.size(), 1U);
}

TEST(RemoteNode, ReturnsOtherErrorsAtOnce) {
    FakeServer server;
    server.prepared = {
        HttpReply{.status = 200, .body = R"({"id":0,"error":{"code":3,"message":"reverted"}})"},
        HttpReply{.status = 401, .body = "no key"}, HttpReply{.status = 200, .body = "<html>"},
        fail(errc::cannot_connect, "Unsupported protocol")};
    RemoteNode node = server.node();
    EXPECT_EQ(node.query("test", {7}).error().json, R"({"code":3,"message":"reverted"})");
    EXPECT_EQ(node.query("test", {7}).error().error.detail,
              "https://node.example:8443/...: HTTP 401: no key");
    EXPECT_EQ(node.query("test", {7}).error().error.code, errc::malformed);
    EXPECT_EQ(node.query("test", {7}).error().error.code, errc::cannot_connect);
    EXPECT_TRUE(server.waits.empty());
}

TEST(RemoteNode, DividesBatchesThatTheNodeRefuses) {
    FakeServer server;
    server.batch_max = 3;
    RemoteNode node = server.node();
    const auto responses = node.query(calls(10));
    ASSERT_TRUE(responses);
    ASSERT_EQ(responses->size(), 10U);
    for (int i = 0; i < 10; ++i)
        EXPECT_EQ((*responses)[static_cast<size_t>(i)].value(), json::value(i));
    EXPECT_EQ(server.sizes, (std::vector<size_t>{10, 5, 2, 2, 2, 2, 2}));
    server.sizes.clear();
    EXPECT_TRUE(node.query(calls(4)));
    EXPECT_EQ(server.sizes, (std::vector<size_t>{2, 2}));
}

TEST(RemoteNode, KnowsTheLimitsOfGethAndBesu) {
    const auto limited = [](std::string_view error_text) {
        return HttpReply{
            .status = 200,
            .body = fmt::format(R"({{"error":{{"code":-32005,"message":"{}"}}}})", error_text)};
    };
    FakeServer server;
    server.prepared = {
        HttpReply{.status = 200,
                  .body = R"([{"id":0,"error":{"code":-32600,"message":"batch too large"}}])"},
        limited("Number of requests exceeds max batch size"), limited("no"), limited("no")};
    EXPECT_EQ(server.node().query(calls(16)).value().back().value(), json::value(15));
    server.sizes.resize(5);
    EXPECT_EQ(server.sizes, (std::vector<size_t>{16, 8, 4, 4, 2}));
    EXPECT_EQ(server.waits.size(), 1U);

    server.prepared = {limited("Requested range exceeds maximum RPC range limit"),
                       limited("project ID request rate exceeded")};
    EXPECT_TRUE(server.node().query("eth_getLogs", {7}).error().json.contains("range exceeds"));
    EXPECT_TRUE(server.node().query("eth_getLogs", {7}));
    EXPECT_EQ(server.waits.size(), 2U);
}

TEST(PublicUrl, LeavesOutWhatCanBeAKey) {
    EXPECT_EQ(PublicUrl("http://127.0.0.1:8545").text(), "http://127.0.0.1:8545");
    EXPECT_EQ(PublicUrl("http://127.0.0.1:8545/").text(), "http://127.0.0.1:8545");
    EXPECT_EQ(PublicUrl("https://a.example/?key=1").text(), "https://a.example/...");
    EXPECT_EQ(PublicUrl(secret_url).text(), "https://node.example:8443/...");
    EXPECT_EQ(PublicUrl(secret_url).clean("v2 my-long-password 0123456789abcdef"), "v2 ... ...");
}

}  // namespace
}  // namespace holdfast::dev::fork
