// If the ledger requires the role `reader`, no method, route or subscription shows its data without
// a pass. The tests first call each with a pass, to prove that there is data to find. New methods
// must be added to test_access.h.
#include <algorithm>
#include <set>

#include "api/methods/methods.h"
#include "api/rest/rest.h"
#include "api/testing/test_access.h"
#include "api/testing/test_populated_ledger.h"
#include "api/testing/test_server.h"
#include "ledger/testing/mined_ledger.h"

namespace holdfast::api::testing {
namespace {

std::string request_body(std::string_view method, std::string_view params) {
    return fmt::format(R"({{"jsonrpc":"2.0","id":1,"method":"{}","params":{}}})", method, params);
}

/// Hex may have capital letters.
bool reveals(std::string response, std::string marker) {
    for (std::string* text : {&response, &marker})
        for (char& c : *text) c = static_cast<char>(std::tolower(c));
    return response.contains(marker);
}

/// A client with a connection of each kind.
class Visitor {
  public:
    /// `pass` may be empty.
    Visitor(uint16_t port, const std::string& pass)
        : query_(pass.empty() ? "" : "?pass=" + pass),
          http_(port),
          websocket_(port, "", "/" + query_) {}

    std::string over_http(std::string_view method, std::string_view path, std::string_view body) {
        const ReceivedResponse response = http_.request(method, std::string(path) + query_, body);
        EXPECT_NE(response.status, 0) << method << " " << path << " " << body;
        return response.body;
    }
    struct ReceivedFrames {
        std::string response, notices;  ///< notifications before the answer
    };
    ReceivedFrames over_websocket(std::string_view body) {
        websocket_.send(body);
        ReceivedFrames received;
        while (
            (received.response = websocket_.receive()).contains(R"("method":"eth_subscription")"))
            received.notices += received.response;
        EXPECT_FALSE(received.response.empty()) << body;
        return received;
    }

  private:
    std::string query_;
    Socket http_;
    WebSocket websocket_;
};

class ReadAccess : public ServerTest {
  protected:
    ReadAccess() : ServerTest(PopulatedLedger::make_genesis()) {}
    void SetUp() override {
        start({});
        populated.emplace(backend);
        reader.emplace(server->port(), populated->pass());
        stranger.emplace(server->port(), "");
        const std::string id =
            reader->over_websocket(request_body("eth_subscribe", R"(["newHeads"])")).response;
        populated->placeholders["subscription"] = json::parse(id).at("result").as_string().c_str();
    }
    std::string fill(std::string_view text) {
        if (text.contains("$news")) populated->placeholders["news"] = make_filter_with_news();
        std::string filled = populated->fill(text);
        EXPECT_FALSE(filled.contains('$')) << "unknown placeholder in " << text;
        return filled;
    }
    /// Creates a filter of logs, and then one more log.
    std::string make_filter_with_news() {
        Socket client(server->port());
        const ReceivedResponse made =
            client.request("POST", "/?pass=" + populated->pass(),
                           R"({"jsonrpc":"2.0","id":1,"method":"eth_newFilter","params":[{}]})");
        populated->add_log();
        return json::parse(made.body).at("result").as_string().c_str();
    }
    /// Calls a method over both connections, each time with the present values of $placeholders.
    std::string send_request(Visitor& visitor, std::string_view name, std::string_view what) {
        const size_t blank = name.find(' ');
        if (blank == std::string_view::npos) {
            const std::string response =
                visitor.over_http("POST", "/", request_body(name, fill(what)));
            return response + visitor.over_websocket(request_body(name, fill(what))).response;
        }
        const size_t end = std::min(what.find(' '), what.size());
        return visitor.over_http(name.substr(0, blank), fill(what.substr(0, end)),
                                 fill(what.substr(end)));
    }
    void expect_nothing_in(const std::string& response, std::string_view name) {
        EXPECT_FALSE(response.empty()) << name;
        for (const char* marker : PopulatedLedger::planted)
            EXPECT_FALSE(reveals(response, fill(marker)))
                << name << " tells " << marker << ": " << response;
    }
    std::optional<Visitor> reader, stranger;
    std::optional<PopulatedLedger> populated;
};

TEST_F(ReadAccess, InformReadersOnly) {
    for (const GuardedCall& entry : guarded_calls) {
        const std::string to_reader = send_request(*reader, entry.name, entry.params);
        EXPECT_TRUE(reveals(to_reader, fill(entry.reader_marker)))
            << entry.name << ": " << to_reader.substr(0, 2000);
        const std::string to_stranger = send_request(*stranger, entry.name, entry.params);
        EXPECT_FALSE(reveals(to_stranger, fill(entry.reader_marker)))
            << entry.name << ": " << to_stranger;
        expect_nothing_in(to_stranger, entry.name);
    }
}

TEST_F(ReadAccess, ThatAreOpenReportNothing) {
    for (const OpenCall& entry : open_calls) {
        EXPECT_FALSE(entry.why.empty()) << entry.name;
        const std::string to_reader = send_request(*reader, entry.name, entry.params);
        EXPECT_TRUE(entry.name.contains(' ') || to_reader.contains(R"("result":)")) << to_reader;
        expect_nothing_in(to_reader, entry.name);
        expect_nothing_in(send_request(*stranger, entry.name, entry.params), entry.name);
    }
}

TEST_F(ReadAccess, OfOperatorsAreShutToAllOthers) {
    size_t found = 0;
    const auto expect_shut = [&](std::string_view name, std::string_view what) {
        ++found;
        for (Visitor* visitor : {&*reader, &*stranger}) {
            const std::string response = send_request(*visitor, name, what);
            EXPECT_TRUE(response.contains("api.operator_only")) << name << ": " << response;
            EXPECT_FALSE(response.contains(R"("result")")) << name << ": " << response;
        }
    };
    for (const Method& method : methods())
        if (method.trust == Trust::operators) expect_shut(method.name, "[]");
    for (const RestRoute& route : rest_routes())
        if (route.trust == Trust::operators)
            expect_shut(fmt::format("{} {}", route.method, route.path),
                        fmt::format(R"({} {{"on":true}})", route.path));
    EXPECT_GT(found, 0U);
    EXPECT_FALSE(backend.mining);
}

TEST_F(ReadAccess, SendNoticesToReadersOnly) {
    // When its receipt arrives, all notifications about it have been sent.
    const auto received_by = [&](Visitor& visitor, const GuardedCall& entry) {
        visitor.over_websocket(request_body("eth_subscribe", fill(entry.params)));
        const std::string receipt =
            send_request(*reader, "eth_sendRawTransactionSync", R"(["$signed"])");
        EXPECT_TRUE(reveals(receipt, fill("$kept"))) << receipt;
        return visitor.over_websocket(request_body("eth_chainId", "[]")).notices;
    };
    for (const GuardedCall& entry : subscriptions) {
        Visitor subscriber(server->port(), populated->pass());
        const std::string to_reader = received_by(subscriber, entry);
        EXPECT_TRUE(reveals(to_reader, fill(entry.reader_marker)))
            << entry.name << ": " << to_reader;
        EXPECT_EQ(received_by(*stranger, entry), "") << entry.name;
    }
}

/// A ledger with proof of work, and some mined blocks.
class MinedBackend : public Backend {
  public:
    MinedBackend() { mined_.mine_many(3); }
    [[nodiscard]] const chain::Genesis& genesis() const override { return mined_.chain.genesis(); }
    [[nodiscard]] Hash32 genesis_hash() const override { return mined_.id; }
    [[nodiscard]] ledger::LedgerView reader() const override {
        const std::scoped_lock lock(mutex_);
        return ledger::LedgerView(
            std::make_shared<LockedView>(mutex_, mined_.chain.store->snapshot()));
    }
    void submit(ledger::TransactionPtr /*one*/, std::function<void(Status)> done) override {
        done({});
    }
    void submit_ready(ledger::TransactionPtr /*one*/, std::function<void(Status)> done) override {
        done({});
    }
    void status(std::function<void(node::NodeStatus)> done) override { done({}); }

  private:
    static chain::Genesis make_mined() {
        chain::Genesis genesis = led::genesis_with_rights(ledger::reader_role);
        genesis.engine = chain::EngineKind::pow;
        genesis.pow = {.hashes = 64,
                       .hashes_min = 2,
                       .interval_ms = 1000,
                       .half_life_ms = 20'000,
                       .final_depth = 1,
                       .block_reward = {}};
        return genesis;
    }
    mutable std::mutex mutex_;
    led::MinedLedger mined_{make_mined()};
};

TEST(ReadAccessWithPow, InformReadersOnly) {
    MinedBackend backend;
    const auto server = Server::start({.listen = "127.0.0.1:0"}, backend, {});
    ASSERT_TRUE(server);
    const auto pass =
        sign_pass(backend.genesis_hash(), UINT32_MAX, led::secret_key(led::administrator));
    Visitor reader((*server)->port(), to_token(*pass)), stranger((*server)->port(), "");
    for (const GuardedCall& entry : mined_calls) {
        const std::string body = request_body(entry.name, entry.params);
        const std::string to_reader = reader.over_http("POST", "/", body);
        EXPECT_TRUE(reveals(to_reader, std::string(entry.reader_marker)))
            << entry.name << ": " << to_reader;
        const std::string to_stranger = stranger.over_http("POST", "/", body);
        EXPECT_FALSE(reveals(to_stranger, std::string(entry.reader_marker)))
            << entry.name << ": " << to_stranger;
    }
}

void expect_same(const std::set<std::string>& listed, const std::set<std::string>& served) {
    for (const std::string& name : served)
        EXPECT_TRUE(listed.contains(name)) << name << " has no entry in test_access.h";
    for (const std::string& name : listed)
        EXPECT_TRUE(served.contains(name)) << name << " is in test_access.h, and is not served";
}

TEST(ReadAccessTable, HasAllThatAreServed) {
    std::set<std::string> listed, served;
    const auto list = [&](std::string_view name) {
        EXPECT_TRUE(listed.emplace(name).second) << name << " is there twice";
    };
    for (const GuardedCall& entry : guarded_calls) list(entry.name);
    for (const GuardedCall& entry : mined_calls) list(entry.name);
    for (const OpenCall& entry : open_calls) list(entry.name);
    for (const Method& method : methods())
        if (method.trust != Trust::operators) served.emplace(method.name);
    for (const RestRoute& route : rest_routes())
        if (route.trust != Trust::operators)
            served.insert(fmt::format("{} {}", route.method, route.path));
    expect_same(listed, served);

    std::set<std::string> subscribed, all_topics;
    for (const GuardedCall& entry : subscriptions) subscribed.emplace(entry.name);
    for (const NamedTopic& topic : topics()) all_topics.emplace(topic.name);
    expect_same(subscribed, all_topics);
}

}  // namespace
}  // namespace holdfast::api::testing
