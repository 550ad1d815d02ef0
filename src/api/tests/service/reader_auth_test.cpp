// If the ledger requires the role `reader`: who may read, with which pass, and for how long.
#include "api/service/reader_auth.h"

#include "api/testing/test_server.h"
#include "api/wire/pass.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::api::testing {
namespace {

constexpr uint64_t reader = 3;
constexpr uint64_t far_future = 4'102'444'800;

class ReadersOnly : public ServerTest {
  protected:
    ReadersOnly() : ServerTest(led::genesis_with_rights(ledger::reader_role)) {}
    void SetUp() override {
        start({});
        decide(ledger::encode_grant(led::account_address(reader), ledger::reader_role));
    }
    /// Sends `call` as the administrator, in its own block.
    void decide(const Bytes& call) {
        backend.submit(led::make_transaction({.from = led::administrator,
                                              .nonce = decisions_++,
                                              .to = ledger::rights_address(),
                                              .data = call,
                                              .gas_limit = 1'000'000,
                                              .tip = {},
                                              .cap = {}}),
                       [](const Status& status) { EXPECT_TRUE(status); });
        backend.mine();
    }
    [[nodiscard]] std::string token(uint64_t account, uint64_t until = far_future) const {
        return to_token(sign_pass(backend.genesis_hash(), until, led::secret_key(account)).value());
    }
    static std::string bearer(std::string_view token) {
        return fmt::format("Authorization: Bearer {}\r\n", token);
    }
    /// The result, or the name of the error.
    static std::string result_or_error(const json::value& response) {
        const json::value* result = response.as_object().if_contains("result");
        return result == nullptr ? response.at("error").at("data").at("code").as_string().c_str()
                                 : json::serialize(*result);
    }
    std::string send_request(std::string_view headers, std::string_view target = "/") {
        const ReceivedResponse response = http->request("POST", target, balance_call, headers);
        EXPECT_EQ(response.status, 200) << "clients retry others";
        return result_or_error(json::parse(response.body));
    }
    static constexpr std::string_view balance_call =
        R"({"jsonrpc":"2.0","id":1,"method":"eth_getBalance",)"
        R"("params":["0x00000000000000000000000000000000000000aa"]})";
    const std::string needed{errc::pass_needed.name};
    const std::string lacks{ledger::errc::role_missing.name};

  private:
    uint64_t decisions_ = 0;
};

TEST_F(ReadersOnly, are_known_by_their_pass) {
    EXPECT_EQ(send_request(""), needed);
    EXPECT_EQ(send_request(bearer(token(reader))), R"("0x0")");
    EXPECT_EQ(send_request("", "/?pass=" + token(reader)), R"("0x0")");
    EXPECT_EQ(send_request("", "/?name=x&pass=" + token(reader) + "&more"), R"("0x0")");
    EXPECT_EQ(send_request(bearer(token(led::administrator))), R"("0x0")") << "has all roles";
    EXPECT_EQ(send_request(bearer(token(led::stranger))), lacks);
    EXPECT_EQ(send_request("Authorization: Basic eDp5\r\n"), needed);
    const std::string why = error("eth_blockNumber");
    EXPECT_TRUE(why.contains("who show a pass: none was shown; `holdfast pass` makes one")) << why;
    Socket operators(server->operator_port());
    EXPECT_EQ(result_or_error(json::parse(operators.request("POST", "/", balance_call).body)),
              R"("0x0")");
}

TEST_F(ReadersOnly, show_passes_as_people_paste_them) {
    const std::string good = token(reader);
    const size_t point = good.find('.');
    std::string large = good;
    for (char& c : large) c = static_cast<char>(std::toupper(c));
    const std::string with_0x = good.substr(0, point + 1) + "0x" + good.substr(point + 1);
    std::string of_a_device = good;  // devices may write the parity as 0 or 1
    of_a_device.replace(good.size() - 2, 2, good.ends_with("1b") ? "00" : "01");
    for (const std::string& same : {large, with_0x, of_a_device, "  " + good + "\t"})
        EXPECT_EQ(send_request(bearer(same)), R"("0x0")") << same;
    EXPECT_EQ(send_request("", "/?pass=%20" + good + "%20"), R"("0x0")");
    for (const std::string& bad :
         {good.substr(0, good.size() - 1), good.substr(0, good.size() - 2), good + "00",
          good.substr(point), good.substr(point + 1), "-" + good, std::string("x"),
          std::string("."), good.substr(0, point + 1) + std::string(130, '0'),
          "9" + std::string(30, '9') + good, good.substr(0, point + 1) + std::string(130, 'g')})
        EXPECT_EQ(send_request(bearer(bad)), needed) << bad;
}

TEST_F(ReadersOnly, need_a_pass_for_this_ledger_that_has_not_run_out) {
    const auto other = sign_pass(Hash32{}, far_future, led::secret_key(reader));
    EXPECT_EQ(send_request(bearer(to_token(*other))), lacks) << "its account is unknown here";
    std::string longer = token(reader, far_future);
    longer.replace(0, 1, "5");
    EXPECT_EQ(send_request(bearer(longer)), lacks) << "the signature does not fit";
    const auto time = [&] { return backend.reader().header(backend.reader().head())->timestamp; };
    const std::string brief = token(reader, time() + 1);
    EXPECT_EQ(send_request(bearer(brief)), R"("0x0")");
    for (const uint64_t before = time(); time() == before;) backend.mine();
    EXPECT_EQ(send_request(bearer(brief)), needed);
}

TEST_F(ReadersOnly, lose_the_role_in_a_block_that_a_snapshot_skips) {
    ReaderAuth readers(backend, "");
    const auto announce_head = [&] {
        readers.on_block(backend.reader().header(backend.reader().head()).value());
    };
    announce_head();
    EXPECT_FALSE(readers.refuse(token(reader)));
    decide(ledger::encode_revoke(led::account_address(reader), ledger::reader_role));
    backend.mine();
    announce_head();
    EXPECT_EQ(readers.refuse(token(reader)).value_or(Error{}).code, ledger::errc::role_missing);
}

TEST_F(ReadersOnly, are_readers_for_as_long_as_the_ledger_allows_it) {
    const std::string pass = bearer(token(reader));
    EXPECT_EQ(send_request(pass), R"("0x0")");
    decide(ledger::encode_revoke(led::account_address(reader), ledger::reader_role));
    EXPECT_EQ(send_request(pass), lacks);
    decide(ledger::encode_grant(led::account_address(reader), ledger::reader_role));
    EXPECT_EQ(send_request(pass), R"("0x0")");
    decide(ledger::encode_demand(ledger::sender_role));
    EXPECT_EQ(send_request(""), R"("0x0")") << "everybody may";
    decide(ledger::encode_demand(ledger::reader_role));
    EXPECT_EQ(send_request(""), needed);
}

TEST_F(ReadersOnly, are_not_requested_where_nothing_is_revealed) {
    EXPECT_EQ(result("eth_chainId"), "0x1092");
    EXPECT_EQ(result("holdfast_genesisHash").as_string(), hex(backend.genesis_hash()));
    const std::string sent = raw({.from = 1, .to = led::plain_address(1), .tip = {}, .cap = {}});
    EXPECT_TRUE(result("eth_sendRawTransaction", param(sent)).is_string());
    const json::value batch = json::parse(
        post(fmt::format(R"([{},{{"jsonrpc":"2.0","id":2,"method":"net_version"}}])", balance_call))
            .body);
    EXPECT_EQ(result_or_error(batch.at(0)), needed);
    EXPECT_EQ(result_or_error(batch.at(1)), R"("4242")");
}

// A contract can log all that it reads.
TEST_F(ReadersOnly, learn_more_of_what_they_send) {
    backend.mines_at_once = true;
    const auto sent = [&](uint64_t from) {
        return raw({.from = from, .to = led::plain_address(1), .tip = {}, .cap = {}});
    };
    const json::value outcome = result("eth_sendRawTransactionSync", param(sent(1)));
    EXPECT_EQ(outcome.at("status"), "0x1");
    EXPECT_EQ(outcome.as_object().size(), 4U) << json::serialize(outcome);
    const std::string body = fmt::format(R"({{"raw":"{}","wait":true}})", sent(2));
    const ReceivedResponse reported = http->request("POST", "/v1/transactions", body);
    EXPECT_EQ(reported.status, 200) << reported.body;
    EXPECT_EQ(json::parse(reported.body).as_object().size(), 2U) << reported.body;
    const ReceivedResponse whole =
        http->request("POST", "/v1/transactions", body, bearer(token(reader)));
    EXPECT_TRUE(json::parse(whole.body).as_object().contains("receipt")) << whole.body;
}

TEST_F(ReadersOnly, are_requested_by_rest) {
    const auto get = [&](std::string_view target, std::string_view headers = {}) {
        return http->request("GET", target, "", headers);
    };
    for (const std::string_view open : {"/", "/live", "/health", "/metrics", "/openapi.json"})
        EXPECT_EQ(get(open).status, 200) << open;
    const ReceivedResponse refusal = get("/v1/chain");
    EXPECT_EQ(refusal.status, 401);
    EXPECT_TRUE(refusal.has("WWW-Authenticate: Bearer"));
    EXPECT_TRUE(refusal.body.contains(needed)) << refusal.body;
    const ReceivedResponse lacking = get("/v1/chain", bearer(token(led::stranger)));
    EXPECT_EQ(lacking.status, 403);
    EXPECT_TRUE(lacking.body.contains("the account lacks a role: reader")) << lacking.body;
    EXPECT_EQ(get("/v1/chain", bearer(token(reader))).status, 200);
    EXPECT_EQ(get("/v1/blocks/latest?pass=" + token(reader)).status, 200);
    EXPECT_EQ(http->request("POST", "/v1/transactions", "{}").status, 400) << "sending is open";
}

TEST_F(ReadersOnly, receive_no_more_once_they_are_none) {
    /// Returns the number of notifications after the change, and the reason of the close.
    const auto received_after = [&](const std::string& pass, const std::function<void()>& change) {
        WebSocket client(server->port(), "", "/?pass=" + pass);
        EXPECT_TRUE(
            result_or_error(client.rpc("eth_subscribe", R"(["newHeads"])")).starts_with(R"("0x)"));
        backend.mine();
        EXPECT_TRUE(client.receive().contains("eth_subscription"));
        change();
        int notices = 0;
        while (!client.receive().empty()) ++notices;
        return std::pair(notices, client.close_code);
    };
    const auto withdrawn = received_after(token(reader), [&] {
        decide(ledger::encode_revoke(led::account_address(reader), ledger::reader_role));
    });
    EXPECT_EQ(withdrawn, std::pair(0, 1008));
    const auto head = backend.reader().header(backend.reader().head());
    const auto run_out = received_after(token(led::administrator, head->timestamp + 2), [&] {
        for (int half_seconds = 0; half_seconds < 8; ++half_seconds) backend.mine();
    });
    EXPECT_LT(run_out.first, 8);
    EXPECT_EQ(run_out.second, 1008);
}

TEST_F(ReadersOnly, are_requested_within_a_websocket) {
    WebSocket client(server->port());
    EXPECT_EQ(result_or_error(client.rpc("eth_subscribe", R"(["newHeads"])")), needed);
    EXPECT_EQ(result_or_error(client.rpc("eth_blockNumber", "[]")), needed);
    EXPECT_EQ(result_or_error(client.rpc("eth_chainId", "[]")), R"("0x1092")");
}

TEST_F(ReadersOnly, may_be_the_process_itself) {
    start({.own_token = "its own"});
    EXPECT_EQ(send_request(bearer("its own")), R"("0x0")");
    EXPECT_EQ(send_request(bearer("its owm")), needed);
}

}  // namespace
}  // namespace holdfast::api::testing
