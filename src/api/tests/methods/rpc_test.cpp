// JSON-RPC's own rules: ids, batches, notifications, codes, limits.
#include "api/methods/rpc.h"

#include <future>
#include <thread>

#include "api/testing/test_server.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {
namespace {

class Rpc : public ServerTest {};

TEST_F(Rpc, echoes_ids_of_every_legal_type) {
    for (const std::string_view id :
         {R"("a")", R"("")", "0", "7", "-1", "18446744073709551615", "null", R"("\"\u0001é")"}) {
        const ReceivedResponse response =
            post(fmt::format(R"({{"jsonrpc":"2.0","id":{},"method":"net_version"}})", id));
        const json::value value = json::parse(response.body);
        EXPECT_EQ(value.at("id"), json::parse({id.data(), id.size()}));
        EXPECT_EQ(value.at("result"), "4242");
    }
}

TEST_F(Rpc, refuses_bodies_and_requests_by_the_book) {
    struct Case {
        std::string_view body, code;
    };
    const std::string deep = R"({"jsonrpc":"2.0","id":1,"method":"eth_call","params":)" +
                             std::string(100'000, '[') + std::string(100'000, ']') + "}";
    const std::string bad_utf8 =
        "{\"jsonrpc\":\"2.0\",\"id\":\"\xff\xfe\",\"method\":\"net_version\"}";
    const Case cases[] = {
        {"", "-32700"},
        {"{", "-32700"},
        {"nonsense", "-32700"},
        {R"({"jsonrpc":"2.0","id":1,"method":"net_version"} x)", "-32700"},
        {deep, "-32700"},
        {bad_utf8, "-32700"},
        {"[]", "-32600"},
        {"1", "-32600"},
        {"null", "-32600"},
        {R"("text")", "-32600"},
        {R"({"id":1,"method":"net_version"})", "-32600"},
        {R"({"jsonrpc":"1.0","id":1,"method":"net_version"})", "-32600"},
        {R"({"jsonrpc":"2.0","id":1})", "-32600"},
        {R"({"jsonrpc":"2.0","id":1,"method":5})", "-32600"},
        {R"({"jsonrpc":"2.0","id":[1],"method":"net_version"})", "-32600"},
        {R"({"jsonrpc":"2.0","id":1e400,"method":"net_version"})", "-32600"},
        {R"({"jsonrpc":"2.0","id":true,"method":"net_version"})", "-32600"},
        {R"({"jsonrpc":"2.0","id":1,"method":"eth_signTransaction","params":[{}]})", "-32601"},
        {R"({"jsonrpc":"2.0","id":1,"method":"eth_sendTransaction","params":[{}]})", "-32601"},
        {R"({"jsonrpc":"2.0","id":1,"method":"eth_sign","params":[]})", "-32601"},
        {R"({"jsonrpc":"2.0","id":1,"method":"","params":[]})", "-32601"},
        {R"({"jsonrpc":"2.0","id":1,"method":"net_version","params":{}})", "-32602"},
        {R"({"jsonrpc":"2.0","id":1,"method":"net_version","params":5})", "-32602"},
        {R"({"jsonrpc":"2.0","id":1,"method":"net_version","params":[1]})", "-32602"},
    };
    for (const Case& c : cases) {
        const ReceivedResponse response = post(c.body);
        EXPECT_EQ(response.status, 200) << c.body.substr(0, 80);
        const std::string error = error_of(json::parse(response.body));
        EXPECT_TRUE(error.starts_with(c.code)) << c.body.substr(0, 80) << ": " << error;
    }
}

TEST_F(Rpc, unknown_methods_are_reported_in_the_words_that_ethers_knows) {
    EXPECT_EQ(error("eth_nonsense"),
              "-32601 the method eth_nonsense does not exist/is not available");
    const std::string long_name(10'000, 'x');
    EXPECT_LT(error(long_name).size(), 200U);
}

TEST_F(Rpc, a_long_name_is_cut_between_characters) {
    const std::string start(60, 'x');
    EXPECT_EQ(error(start + "账本"),
              "-32601 the method " + start + "账 does not exist/is not available");
}

TEST_F(Rpc, replies_to_every_request_of_a_batch) {
    const ReceivedResponse response = post(
        R"([{"jsonrpc":"2.0","id":1,"method":"eth_chainId"},5,{"jsonrpc":"2.0","id":"b","method":"nope"},)"
        R"({"jsonrpc":"2.0","method":"net_version"},{"jsonrpc":"2.0","id":3,"method":"eth_gasPrice"}])");
    const json::value value = json::parse(response.body);
    const json::array& responses = value.as_array();
    ASSERT_EQ(responses.size(), 4U);
    EXPECT_EQ(responses[0].at("result"), "0x1092");
    EXPECT_EQ(responses[1].at("error").at("code"), -32600);
    EXPECT_TRUE(responses[1].at("id").is_null());
    EXPECT_EQ(responses[2].at("error").at("code"), -32601);
    EXPECT_EQ(responses[2].at("id"), "b");
    EXPECT_EQ(responses[3].at("id"), 3);
}

TEST_F(Rpc, batches_are_bounded) {
    start({.batch_max = 2});
    const std::string one = R"({"jsonrpc":"2.0","id":1,"method":"eth_chainId"})";
    EXPECT_EQ(json::parse(post("[" + one + "," + one + "]").body).as_array().size(), 2U);
    EXPECT_EQ(error_of(json::parse(post("[" + one + "," + one + "," + one + "]").body)),
              "-32600 batch too large: 3 requests, the limit is 2");
}

class RpcWithContracts : public ServerTest {
  protected:
    RpcWithContracts() : ServerTest(led::genesis_with_contracts()) {}
};

TEST_F(RpcWithContracts, the_data_of_reverts_counts_towards_the_size_of_a_response) {
    // Each reverts with 2 MiB, which are 4 MiB of text.
    const json::value call = json::parse(
        R"({"jsonrpc":"2.0","id":1,"method":"eth_call","params":[{"data":"0x622000006000fd"}]})");
    const json::value all = json::parse(post(json::serialize(json::array(17, call))).body);
    EXPECT_EQ(std::ranges::count(all.as_array(), "3 execution reverted", &error_of), 15);
    EXPECT_EQ(std::ranges::count(all.as_array(), "-32000 response too large", &error_of), 2);
}

TEST_F(Rpc, notifications_run_and_get_no_reply) {
    const std::string body =
        fmt::format(R"({{"jsonrpc":"2.0","method":"eth_sendRawTransaction","params":["{}"]}})",
                    raw({.from = 0, .to = led::plain_address(1)}));
    const ReceivedResponse response = post(body);
    EXPECT_EQ(response.status, 204);
    EXPECT_TRUE(response.body.empty());
    EXPECT_EQ(backend.submitted, 1);
    EXPECT_EQ(post("[" + body + "]").status, 204);
    EXPECT_EQ(post(R"([{"jsonrpc":"2.0","method":"nope"}])").status, 204);
}

// A proxy that takes the first of two members would see another request than the node.
TEST_F(Rpc, an_object_with_two_members_of_one_name_is_refused) {
    const std::string_view one = R"("jsonrpc":"2.0","id":1,"method":"net_version")";
    const auto code = [&](const std::string& body) -> int64_t {
        const json::value response = json::parse(post(body).body);
        const json::object& first =
            response.is_array() ? response.at(0).as_object() : response.as_object();
        return first.contains("error") ? first.at("error").at("code").as_int64() : 0;
    };
    EXPECT_EQ(code(fmt::format(R"({{{},"params":[]}})", one)), 0);
    EXPECT_EQ(code(fmt::format(R"({{{},"id":2}})", one)), -32700);
    EXPECT_EQ(code(fmt::format(R"({{{},"i\u0064":2}})", one)), -32700);
    EXPECT_EQ(code(fmt::format(R"([{{{},"params":[{{"a":1,"b":[{{"a":1,"a":1}}]}}]}}])", one)),
              -32700);
    // Names and colons inside strings, and the same name in another object, are allowed.
    EXPECT_EQ(code(fmt::format(R"({{{},"x":"\":\"::","y":{{"x":{{"x":":"}}}}}})", one)), 0);
}

TEST_F(Rpc, what_never_comes_back_gets_a_timeout) {
    start({.request_timeout_ms = 1});
    backend.mute = true;
    EXPECT_EQ(error("holdfast_status"),
              "-32000 request timed out: no answer within the time allowed node.timeout");
    // The connection still works.
    EXPECT_EQ(result("net_version"), "4242");
}

TEST_F(Rpc, a_server_has_methods_of_its_own_that_reply_when_they_can) {
    std::promise<Call> requested;
    OwnMethods own;
    own.by_name["eth_chainId"] = {
        .name = "eth_chainId",
        .run = OwnAsyncMethod([&](Service&, const Call& call) { requested.set_value(call); })};
    start({.own_methods = &own});
    std::thread late([&] { requested.get_future().get().reply(R"("late")"); });
    EXPECT_EQ(result("eth_chainId"), "late");
    late.join();
    EXPECT_EQ(result("net_version"), "4242") << "what it has not is as everywhere";
    EXPECT_TRUE(http->request("GET", "/metrics").body.contains("eth_chainId"));
}

TEST_F(Rpc, reads_wait_for_their_point_in_the_order_on_request) {
    const auto send_request = [&](std::string_view method, std::string_view wish) {
        return http->request("POST", "/",
                             fmt::format(R"({{"jsonrpc":"2.0","id":1,"method":"{}"}})", method),
                             fmt::format("Holdfast-Consistency: {}\r\n", wish));
    };
    EXPECT_EQ(json::parse(send_request("eth_blockNumber", "linearizable").body).at("result"),
              "0x0");
    EXPECT_EQ(backend.linearizable_calls, 1);
    send_request("eth_blockNumber", "latest");
    send_request("eth_chainId", "linearizable");
    EXPECT_EQ(backend.linearizable_calls, 1);
    EXPECT_EQ(send_request("eth_blockNumber", "eventual").status, 400);
    backend.linearizable_error = Error{node::errc::no_leader, "an election is on"};
    EXPECT_EQ(error_of(json::parse(send_request("eth_blockNumber", "linearizable").body)),
              "-32000 no leader: an election is on node.no_leader");
}

TEST_F(Rpc, operator_methods_are_served_to_the_operator_only) {
    EXPECT_EQ(error("holdfast_transferLeadership", "[2]"),
              "-32601 the method holdfast_transferLeadership does not exist/is not available "
              "api.operator_only");
    Socket operators(server->operator_port());
    const ReceivedResponse response = operators.request(
        "POST", "/",
        R"({"jsonrpc":"2.0","id":1,"method":"holdfast_transferLeadership","params":[2]})");
    EXPECT_EQ(json::parse(response.body).at("result"), true);
    EXPECT_EQ(backend.transferred_to, NodeId(2));
}

/// Returns three bytes in two parts.
struct ArchiveBackend : TestBackend {
    void old_blocks(Height height, uint64_t at,
                    const std::function<void(Result<RangePart>)>& done) override {
        if (height > Height(9)) return done(fail(node::errc::not_archived));
        done(RangePart{.from = Height(1),
                       .upto = Height(9),
                       .bytes = 3,
                       .part = at == 0 ? Bytes{1, 2} : Bytes{3}});
    }
};

TEST_F(Rpc, the_operator_gets_old_blocks_a_part_at_a_time) {
    ArchiveBackend archive;
    const auto own =
        Server::start({.listen = "127.0.0.1:0", .operator_listen = "127.0.0.1:0"}, archive, {})
            .value();
    Socket operators(own->operator_port());
    const auto send_request = [&](std::string_view params) {
        const std::string body = fmt::format(
            R"({{"jsonrpc":"2.0","id":1,"method":"holdfast_oldBlocks","params":{}}})", params);
        return json::parse(operators.request("POST", "/", body).body);
    };
    EXPECT_EQ(send_request("[5]").at("result"),
              json::parse(R"({"from":1,"upto":9,"bytes":3,"records":"0x0102","next":2})"));
    EXPECT_EQ(send_request(R"(["0x5",2])").at("result"),
              json::parse(R"({"from":1,"upto":9,"bytes":3,"records":"0x03","next":null})"));
    EXPECT_EQ(error_of(send_request("[10]")), "-32000 archive.not_there archive.not_there");
    EXPECT_TRUE(error_of(send_request("[]")).starts_with("-32602 "));
    EXPECT_TRUE(error_of(send_request(R"([5,"x"])")).starts_with("-32602 "));
    EXPECT_TRUE(error("holdfast_oldBlocks", "[5]").starts_with("-32601 "));
    own->stop();
}

TEST_F(Rpc, the_operator_starts_and_stops_mining) {
    EXPECT_EQ(http->request("GET", "/mine").status, 403);
    Socket operators(server->operator_port());
    const auto on = [](const ReceivedResponse& response) {
        return json::parse(response.body).at("on");
    };
    EXPECT_EQ(on(operators.request("GET", "/mine")), false);
    EXPECT_EQ(on(operators.request("POST", "/mine", R"({"on":true})")), true);
    EXPECT_EQ(result("eth_mining"), true);
    EXPECT_EQ(result("eth_hashrate"), "0x3e8");
    EXPECT_EQ(operators.request("POST", "/mine", R"({"on":1})").status, 400);
    const ReceivedResponse off = operators.request(
        "POST", "/", R"({"jsonrpc":"2.0","id":1,"method":"holdfast_mine","params":[false]})");
    EXPECT_EQ(json::parse(off.body).at("result").at("on"), false);
    EXPECT_EQ(result("holdfast_status").at("mining").at("finalDepth"), 6);
}

TEST_F(Rpc, the_operators_token_is_required) {
    start({.operator_token = "sesame"});
    const std::string body = R"({"jsonrpc":"2.0","id":1,"method":"net_version"})";
    const auto send_request = [&](std::string_view headers) {
        return Socket(server->operator_port()).request("POST", "/", body, headers);
    };
    EXPECT_EQ(send_request("").status, 401);
    EXPECT_EQ(send_request("Authorization: Bearer sesamE\r\n").status, 401);
    EXPECT_EQ(send_request("Authorization: Bearer sesame\r\n").status, 200);
    EXPECT_EQ(post(body).status, 200);
}

TEST(MethodTable, is_sorted_and_each_name_is_found) {
    std::string_view last;
    for (const Method& method : methods()) {
        EXPECT_LT(last, method.name);
        last = method.name;
        EXPECT_EQ(find_method(method.name), &method);
    }
    EXPECT_EQ(find_method("eth_sign"), nullptr);
}

}  // namespace
}  // namespace holdfast::api::testing
