// A real gateway in front of two fake ledgers: which one gets a request, and what the client gets
// if one of them does not answer.
#include "gateway/gateway.h"

#include <boost/json.hpp>
#include <gtest/gtest.h>

#include "api/http/server.h"
#include "api/testing/test_backend.h"
#include "api/testing/test_certificates.h"
#include "api/wire/json.h"
#include "api/wire/pass.h"
#include "app/config/testing/test_folder.h"
#include "app/node/api_settings.h"
#include "ledger/testing/rights_chain.h"
#include "rpc_client/https_caller.h"
#include "storage/files.h"

namespace holdfast::gateway {
namespace {

namespace json = boost::json;
namespace led = ledger::testing;

/// One node, which answers each method with a text.
class FakePart {
  public:
    /// `server`: its certificate, if it has HTTPS.
    explicit FakePart(const api::testing::Issued* server = nullptr) : is_https_(server != nullptr) {
        for (const char* method :
             {"holdfast_parts", "holdfast_home", "eth_getCode", "eth_blockNumber", "eth_getLogs",
              "eth_getBalance", "eth_getTransactionCount", "eth_sendRawTransaction", "eth_call",
              "eth_estimateGas", "holdfast_transactionFate", "eth_getTransactionReceipt",
              "eth_newFilter", "eth_uninstallFilter", "eth_getFilterChanges", "eth_getFilterLogs",
              "holdfast_logsAfter"})
            methods_.by_name[method] = {
                .name = method,
                .params_max = 4,
                .run = [this, method](api::Service&, const api::Call& call) {
                    return respond(method, call.params());
                }};
        api::ServerConfig config{.listen = "127.0.0.1:0", .own_methods = &methods_};
        if (server != nullptr)
            config.tls =
                api::testing::tls_with(*server, {.rights = {}, .allows_local_http = false});
        auto started = api::Server::start(std::move(config), backend_, {});
        EXPECT_TRUE(started);
        server_ = std::move(*started);
    }
    void set_result(const std::string& method, std::string text) {
        const std::scoped_lock lock(mutex_);
        texts_[method] = std::move(text);
    }
    std::vector<std::string> take_requested() {
        const std::scoped_lock lock(mutex_);
        return std::exchange(requested_, {});
    }
    std::string newest_filter() {
        const std::scoped_lock lock(mutex_);
        return filter_;
    }
    void stop() { server_->stop(); }
    [[nodiscard]] std::string endpoint() const {
        return fmt::format("{}127.0.0.1:{}", is_https_ ? "https://" : "", server_->port());
    }

  private:
    api::RpcResult respond(const std::string& method, const api::Params& params) {
        const std::scoped_lock lock(mutex_);
        if (method == "eth_newFilter") filter_ = json::serialize(*params.at(0));
        if (!method.starts_with("holdfast_")) requested_.push_back(method);
        const auto text = texts_.find(method);
        if (text == texts_.end()) return "null";
        if (text->second.starts_with("error "))
            return api::rpc_fail(3, text->second.substr(6), R"("0x08c379a0")");
        return text->second;
    }

    std::mutex mutex_;
    std::map<std::string, std::string> texts_;
    std::vector<std::string> requested_;
    std::string filter_;
    api::OwnMethods methods_;
    api::testing::TestBackend backend_;
    std::unique_ptr<api::Server> server_;
    bool is_https_;
};

class GatewayToTwo : public ::testing::Test {
  protected:
    explicit GatewayToTwo(const api::testing::Issued* server_of_other = nullptr)
        : other(server_of_other) {}
    void SetUp() override {
        other_hash.bytes.fill(7);
        for (const auto& [part, number, hash] :
             {std::tuple{&own, 0, own_hash}, std::tuple{&other, 1, other_hash}}) {
            part->set_result(
                "holdfast_parts",
                fmt::format(R"({{"ledger":"{}","parts":[{{"ledger":"{}","part":"0x0"}},)"
                            R"({{"ledger":"{}","part":"0x1"}}]}})",
                            hex(hash), hex(own_hash), hex(other_hash)));
            part->set_result("eth_getCode", R"("0x")");
            part->set_result("eth_blockNumber", number == 0 ? R"("0x5")" : R"("0x9")");
        }
        set_home(own_hash);
        auto started = Gateway::start(
            {.listen = "127.0.0.1:0"},
            {.own = own.endpoint(), .others = {{.name = "other", .url = other.endpoint()}}},
            backend, {});
        ASSERT_TRUE(started);
        gateway = std::move(*started);
        http = std::make_unique<api::testing::Socket>(gateway->port());
    }
    /// Sets the home of every account.
    void set_home(const Hash32& home, uint64_t sent = 0) {
        for (const auto& [part, number, hash] :
             {std::tuple{&own, 0U, own_hash}, std::tuple{&other, 1U, other_hash}}) {
            part->set_result("eth_getBalance", fmt::format(R"("{:#x}")", 3 + number));
            part->set_result(
                "holdfast_home",
                fmt::format(R"({{"ledger":"{}","home":"{}","isHere":{},"isChosen":false,)"
                            R"("balance":"{:#x}","nonce":"{:#x}"}})",
                            hex(hash), hex(home), home == hash, 3 + number,
                            (uint64_t{number} << 40) + (home == hash ? sent : 0)));
        }
    }
    /// The result as JSON text, or "error CODE: MESSAGE".
    std::string query(std::string_view method, std::string_view params = "") {
        return http->rpc(method, params);
    }
    static std::string hex(const Hash32& hash) { return to_hex0x(hash.view()); }
    static std::string payment(uint64_t nonce, const Address& to) {
        return fmt::format(R"("{}")",
                           to_hex0x(led::make_transaction({.nonce = nonce, .to = to})->raw));
    }

    api::testing::TestBackend backend;
    const Hash32 own_hash = backend.genesis_hash();
    Hash32 other_hash;
    FakePart own, other;
    std::unique_ptr<Gateway> gateway;
    std::unique_ptr<api::testing::Socket> http;
    const Address payee = led::plain_address(7);
    const std::string someone = fmt::format(R"("{}")", to_hex0x(payee.view()));
};

TEST_F(GatewayToTwo, AddsUpWhatIsOnAllAndReportsTheHighestBlock) {
    set_home(other_hash);
    EXPECT_EQ(query("eth_getBalance", someone + R"(,"latest")"), R"("0x7")");
    EXPECT_EQ(query("eth_blockNumber"), R"("0x9")");
    EXPECT_EQ(query("eth_getBalance", someone + R"(,"0x9")"), R"("0x7")") << "it means the latest";
    EXPECT_EQ(query("eth_chainId"), R"("0x1092")") << "what is the same everywhere";
}

/// The other ledger's node has HTTPS, with a certificate that only a variable names.
class GatewayByHttps : public GatewayToTwo {
  protected:
    GatewayByHttps() : GatewayToTwo(&server()) {
        EXPECT_TRUE(storage::write_file(folder / "ca", view_of(server().pem()), 0600));
        ::setenv(rpc_client::ca_variable, (folder / "ca").c_str(), 1);
    }
    void TearDown() override { ::unsetenv(rpc_client::ca_variable); }
    static const api::testing::Issued& server() {
        static const api::testing::Issued certificate("ledger.example");
        return certificate;
    }
    app::TestFolder folder;
};

TEST_F(GatewayByHttps, AddsUpWhatLiesOnAll) {
    // On a busy machine the first handshake can time out, and the gateway tries again.
    const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    while (query("eth_blockNumber") != R"("0x9")")
        ASSERT_LT(std::chrono::steady_clock::now(), end) << "the other ledger never answered";
    for (int i = 0; i < 3; ++i)
        EXPECT_EQ(query("eth_getBalance", someone + R"(,"latest")"), R"("0x7")");
}

TEST_F(GatewayToTwo, QueriesTheHomeOfAnAccountForItsNonce) {
    other.set_result("eth_getTransactionCount", R"("0x10000000003")");
    set_home(other_hash);
    EXPECT_EQ(query("eth_getTransactionCount", someone + R"(,"pending")"), R"("0x10000000003")");
    const json::value home = json::parse(query("holdfast_home", someone));
    EXPECT_EQ(home.at("home").as_string(), hex(other_hash));
    EXPECT_EQ(home.at("balance").as_string(), "0x7");
}

TEST_F(GatewayToTwo, BringsATransactionWhereItWasSignedFor) {
    set_home(own_hash);
    own.set_result("eth_sendRawTransaction", R"("0x01")");
    other.set_result("eth_sendRawTransaction", R"("0x02")");
    EXPECT_EQ(query("eth_sendRawTransaction", payment(4, payee)), R"("0x01")");
    const std::string far = payment((uint64_t{1} << 40) + 4, payee);
    EXPECT_EQ(query("eth_sendRawTransaction", far), R"("0x02")");
}

TEST_F(GatewayToTwo, CallsAContractWhereItIsAndLetsNoAccountPayItFromElsewhere) {
    set_home(own_hash);
    other.set_result("eth_getCode", R"("0x6001")");
    other.set_result("eth_call", "error execution reverted: no");
    const std::string call = fmt::format(R"({{"from":{},"to":{}}})", someone, someone);
    EXPECT_EQ(query("eth_call", call + R"(,"latest")"), "error 3: execution reverted: no");
    const std::string estimated = query("eth_estimateGas", call);
    EXPECT_TRUE(estimated.starts_with("error 3: execution reverted: gateway.contract_elsewhere"))
        << estimated;
    EXPECT_TRUE(estimated.contains("`holdfast link home other`")) << estimated;
    own.take_requested();
    const std::string sent = query("eth_sendRawTransaction", payment(0, payee));
    EXPECT_TRUE(sent.contains("gateway.contract_elsewhere")) << sent;
    for (const std::string& method : own.take_requested())
        EXPECT_NE(method, "eth_sendRawTransaction");
}

TEST_F(GatewayToTwo, ForgetsNoContractOfASilentLedger) {
    set_home(other_hash);
    for (FakePart* part : {&own, &other}) {
        part->set_result("eth_getCode", R"("0x6001")");
        part->set_result("eth_getLogs", "[]");
    }
    const std::string filter = fmt::format(R"({{"address":{}}})", someone);
    EXPECT_EQ(query("eth_getLogs", filter), "[]");
    other.stop();
    query("eth_getBalance", someone);  // asks all ledgers for the code again
    const std::string call = fmt::format(R"({{"from":{},"to":{}}})", someone, someone);
    for (const std::string& result : {query("eth_getLogs", filter), query("eth_call", call)})
        EXPECT_TRUE(result.contains("gateway.ledger_silent")) << result;
}

// Money that moves away from a contract's address can leave a nonce there.
TEST_F(GatewayToTwo, KnowsAContractDespiteANonceOnAnotherLedger) {
    set_home(own_hash, 1);
    other.set_result("eth_getCode", R"("0x6001")");
    EXPECT_EQ(query("eth_getCode", someone), R"("0x6001")");
    const std::string sent = query("eth_sendRawTransaction", payment(0, payee));
    EXPECT_TRUE(sent.contains("gateway.contract_elsewhere")) << sent;
}

TEST_F(GatewayToTwo, AdvisesNoMoveFromASilentLedger) {
    own.set_result("eth_getCode", R"("0x6001")");
    other.stop();
    const std::string sent = query("eth_sendRawTransaction", payment(uint64_t{1} << 40, payee));
    EXPECT_TRUE(sent.contains("gateway.ledger_silent")) << sent;
}

// Otherwise, the wallet sends its calls to an account without code, which succeeds.
TEST_F(GatewayToTwo, ShowsOnlyTheCodeThatAnAccountHasBorrowedAtHome) {
    const std::string borrowed = fmt::format(R"("0xef0100{:040}")", 1);
    own.set_result("eth_getCode", borrowed);
    own.set_result("eth_call", R"("0x01")");
    other.set_result("eth_call", R"("0x")");
    const std::string call = fmt::format(R"({{"to":{}}})", someone);
    EXPECT_EQ(query("eth_getCode", someone), borrowed);
    EXPECT_EQ(query("eth_call", call), R"("0x01")");
    set_home(other_hash);
    EXPECT_EQ(query("eth_getCode", someone), R"("0x")");
    EXPECT_EQ(query("eth_call", call), R"("0x")");
}

TEST_F(GatewayToTwo, FindsATransactionWhoeverHasIt) {
    const std::string hash = fmt::format(R"("{}")", hex(other_hash));
    EXPECT_EQ(query("eth_getTransactionReceipt", hash), "null");
    other.set_result("holdfast_transactionFate", R"({"status":"pending"})");
    other.set_result("eth_getTransactionReceipt", R"({"status":"0x1"})");
    EXPECT_EQ(query("eth_getTransactionReceipt", hash), R"({"status":"0x1"})");
}

TEST_F(GatewayToTwo, DeniesNoTransactionThatALedgerCannotKnow) {
    const std::string hash = fmt::format(R"("{}")", hex(other_hash));
    other.set_result("holdfast_transactionFate", "error no leader");
    EXPECT_TRUE(query("eth_getTransactionReceipt", hash).contains("no leader"));
    const std::string unsure = R"({"status":"unknown","historyFrom":"0x5"})";
    other.set_result("holdfast_transactionFate", unsure);
    EXPECT_EQ(query("holdfast_transactionFate", hash), unsure);
    own.set_result("holdfast_transactionFate", unsure);
    other.set_result("holdfast_transactionFate", R"({"status":"pending"})");
    EXPECT_EQ(query("holdfast_transactionFate", hash), R"({"status":"pending"})");
}

TEST_F(GatewayToTwo, MergesLogsAndQueriesEachAsFarAsItIs) {
    own.set_result("eth_getLogs", R"([{"blockTimestamp":"0x2"}])");
    other.set_result("eth_getLogs", R"([{"blockTimestamp":"0x1"}])");
    EXPECT_EQ(query("eth_getLogs", R"({"fromBlock":"0x1","toBlock":"0x9"})"),
              R"([{"blockTimestamp":"0x1"},{"blockTimestamp":"0x2"}])");
    EXPECT_EQ(query("eth_getLogs", R"({"fromBlock":"0x6","toBlock":"0x9"})"),
              R"([{"blockTimestamp":"0x1"}])");
}

TEST_F(GatewayToTwo, HasRemovedAFilterIfOneLedgerHas) {
    for (FakePart* part : {&own, &other}) {
        part->set_result("eth_newFilter", R"("0x1")");
        part->set_result("eth_uninstallFilter", "false");
    }
    const std::string filter = query("eth_newFilter", "{}");
    EXPECT_EQ(query("eth_uninstallFilter", filter), "false") << "the nodes have forgotten it";
    other.set_result("eth_uninstallFilter", "true");
    EXPECT_EQ(query("eth_uninstallFilter", filter), "true");
}

TEST_F(GatewayToTwo, HoldsTheLogsOfOneLedgerWhileAnotherFails) {
    const std::string filter = query("eth_newFilter", "{}");
    const std::string logs = R"([{"blockTimestamp":"0x2"}])";
    own.set_result("eth_getFilterChanges", logs);
    other.set_result("eth_getFilterChanges", "error pruned");
    EXPECT_TRUE(query("eth_getFilterChanges", filter).contains("pruned"));
    own.set_result("eth_getFilterChanges", "[]");
    EXPECT_TRUE(query("eth_getFilterChanges", filter).contains("pruned"));
    other.set_result("eth_getFilterChanges", "[]");
    EXPECT_EQ(query("eth_getFilterChanges", filter), logs);
    EXPECT_EQ(query("eth_getFilterChanges", filter), "[]");
    own.set_result("eth_getFilterLogs", logs);
    EXPECT_EQ(query("eth_getFilterLogs", filter), logs);
    other.stop();
    for (const char* method : {"eth_getFilterLogs", "eth_getFilterChanges"})
        EXPECT_TRUE(query(method, filter).contains("gateway.ledger_silent")) << method;
}

TEST_F(GatewayToTwo, StartsAFilterFromTheNewestNumberOnAShorterLedgerToo) {
    ASSERT_EQ(query("eth_blockNumber", ""), R"("0x9")");
    query("eth_newFilter", R"({"fromBlock":"0x9"})");
    EXPECT_EQ(own.newest_filter(), R"({"fromBlock":"latest"})");
    EXPECT_EQ(other.newest_filter(), R"({"fromBlock":"0x9"})");
}

TEST_F(GatewayToTwo, FollowsLogsByCursorOnlyOnOneLedger) {
    other.set_result("eth_getCode", R"("0x60")");
    other.set_result("holdfast_logsAfter", R"({"logs":[]})");
    EXPECT_EQ(
        query("holdfast_logsAfter", fmt::format(R"({{"address":"{}"}})", to_hex0x(payee.view()))),
        R"({"logs":[]})");
    EXPECT_TRUE(query("holdfast_logsAfter", "{}").contains("gateway.several_ledgers"));
}

TEST_F(GatewayToTwo, ContinuesWithoutOneThatDoesNotRespond) {
    set_home(own_hash, 1);
    own.set_result("eth_sendRawTransaction", R"("0x01")");
    EXPECT_EQ(query("eth_getBalance", someone), R"("0x7")");
    other.stop();
    EXPECT_EQ(query("eth_getBalance", someone), R"("0x3")") << "what was on its way is missing";
    EXPECT_EQ(query("eth_sendRawTransaction", payment(0, payee)), R"("0x01")");
    const std::string unknown =
        query("eth_sendRawTransaction", payment((uint64_t{1} << 40), payee));
    EXPECT_TRUE(unknown.contains("gateway.ledger_silent")) << unknown;
    EXPECT_TRUE(unknown.contains("ledger other at 127.0.0.1:")) << unknown;
    set_home(other_hash);
    const std::string balance = query("eth_getBalance", someone);
    EXPECT_TRUE(balance.contains("gateway.ledger_silent")) << balance;
    // The address might be a contract there.
    const std::string risky = query("eth_sendRawTransaction", payment(1, led::plain_address(8)));
    EXPECT_TRUE(risky.contains("gateway.ledger_silent")) << risky;
}

TEST(GatewayToReaders, WantsAPassOfThemAndHasOneForItsNode) {
    api::testing::TestBackend backend(led::genesis_with_rights(ledger::reader_role));
    const api::ServerConfig settings{.listen = "127.0.0.1:0", .own_token = "its own"};
    const auto server = api::Server::start(settings, backend, {});
    ASSERT_TRUE(server);
    const auto gateway = Gateway::start(
        settings,
        {.own = app::own_api(settings, (*server)->port()), .others = {}, .bring_home = {}}, backend,
        {});
    ASSERT_TRUE(gateway);
    api::testing::Socket http((*gateway)->port());
    constexpr std::string_view call = R"({"jsonrpc":"2.0","id":1,"method":"holdfast_parts"})";
    const std::string refused = http.request("POST", "/", call).body;
    EXPECT_TRUE(refused.contains("api.pass_needed")) << refused;
    const auto pass =
        api::sign_pass(backend.genesis_hash(), UINT32_MAX, led::secret_key(led::administrator));
    const std::string with_pass = "/?pass=" + api::to_token(*pass);
    const std::string returned = http.request("POST", with_pass, call).body;
    EXPECT_TRUE(returned.contains("result")) << returned;

    // The node answers the gateway in full. Without a pass, a client gets four fields of a receipt.
    const auto sent =
        led::make_transaction({.from = 1, .to = led::plain_address(1), .tip = {}, .cap = {}});
    backend.submit(sent, [](const Status& status) { EXPECT_TRUE(status); });
    backend.mine();
    const auto receipt_field_count = [&](const std::string& target) {
        const std::string body = fmt::format(
            R"({{"jsonrpc":"2.0","id":1,"method":"eth_sendRawTransactionSync","params":["{}"]}})",
            to_hex0x(sent->raw));
        const std::string response = http.request("POST", target, body).body;
        EXPECT_TRUE(response.contains("result")) << response;
        return boost::json::parse(response).at("result").as_object().size();
    };
    EXPECT_EQ(receipt_field_count("/"), 4U);
    EXPECT_GT(receipt_field_count(with_pass), 4U);
}

}  // namespace
}  // namespace holdfast::gateway
