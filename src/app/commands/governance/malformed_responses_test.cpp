// A response that decides about money or rights is refused if a field is missing or mistyped, and
// what a node has not reported is never taken for a "no".
#include <gtest/gtest.h>

#include "api/http/server.h"
#include "api/methods/rpc.h"
#include "api/testing/test_backend.h"
#include "api/wire/rpc_error.h"
#include "app/backup/backup_origin.h"
#include "app/client/parameters_client.h"
#include "app/commands/governance/can_stop.h"
#include "app/commands/governance/stake_forecast.h"
#include "app/config/testing/test_folder.h"
#include "app/proposals/drafts.h"
#include "app/proposals/member_checks.h"
#include "app/proposals/review.h"
#include "app/proposals/rules_checks.h"
#include "app/setup/init.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

/// A server with a real ledger, and another one at which a test replaces one method.
class MalformedResponses : public testing::Test {
  protected:
    MalformedResponses() { ledger_ = connect_ledger({endpoint_}, "").value(); }

    void replace(const std::string& method, const api::RpcResult& response) {
        replaced_.reset();
        const auto run = [response](api::Service&, const api::Call&) { return response; };
        methods_.by_name.clear();
        method_ = method;
        methods_.by_name[method_] = {.name = method_, .params_max = 2, .run = api::OwnMethod(run)};
        replaced_ = api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods_},
                                       replaced_backend_, {})
                        .value();
        endpoint_ = fmt::format("127.0.0.1:{}", replaced_->port());
        ledger_.rpc = std::make_shared<RpcClient>(endpoint_);
    }
    json::value real(const char* method, json::array params = {}) {
        return RpcClient(fmt::format("127.0.0.1:{}", real_->port()))
            .call(method, std::move(params))
            .value();
    }
    /// `use` succeeds with `good`, and fails if one of the fields is removed or becomes a fraction.
    void expect_strict(const char* method, const json::value& good,
                       const std::vector<std::string>& paths, const auto& use) {
        replace(method, json::serialize(good));
        const auto accepted = use();
        ASSERT_TRUE(accepted) << describe(accepted.error());
        for (const std::string& path : paths) {
            json::value missing = good, mistyped = good;
            const size_t slash = path.rfind('/');
            missing.at_pointer(path.substr(0, slash)).as_object().erase(path.substr(slash + 1));
            mistyped.at_pointer(path) = 1.5;
            for (const json::value& bad : {missing, mistyped}) {
                replace(method, json::serialize(bad));
                const auto refused = use();
                ASSERT_FALSE(refused) << method << path;
                EXPECT_EQ(refused.error().code, errc::rpc_malformed) << method << path;
            }
        }
    }

    const std::string some_hash_ = to_hex0x(Hash32{{1}}.view());
    api::testing::TestBackend backend_, replaced_backend_;
    std::string method_;
    api::OwnMethods methods_;
    std::unique_ptr<api::Server> real_ =
        api::Server::start({.listen = "127.0.0.1:0"}, backend_, {}).value();
    std::unique_ptr<api::Server> replaced_;
    std::string endpoint_ = fmt::format("127.0.0.1:{}", real_->port());
    LedgerClient ledger_;
};

TEST_F(MalformedResponses, OfTheOperatorsAndTheirWeights) {
    expect_strict("holdfast_members", real("holdfast_members"),
                  {"/members", "/members/0/id", "/members/0/operatorAccount", "/members/0/weight"},
                  [&] { return connect_ledger({endpoint_}, ""); });
}

TEST_F(MalformedResponses, OfTheRulesInForce) {
    expect_strict("holdfast_rules", real("holdfast_rules"), {"/rules", "/known", "/members"},
                  [&] { return connect_ledger({endpoint_}, ""); });
}

TEST_F(MalformedResponses, OfTheParameters) {
    expect_strict("holdfast_parameters", real("holdfast_parameters"),
                  {"/block", "/decisions", "/now/gasLimit", "/now/baseFeeMin", "/later"},
                  [&]() -> Result<LedgerTerms> {
                      return ledger_terms(
                          TRY(ledger_.rpc->fetch<ParametersResponse>("holdfast_parameters")),
                          ledger_.engine);
                  });
}

TEST_F(MalformedResponses, OfTheOpenProposals) {
    expect_strict("holdfast_proposals", real("holdfast_proposals"), {"/instance", "/proposals"},
                  [&] { return fetch_progress({ledger_}, chain::Proposal{}); });
}

TEST_F(MalformedResponses, OfATrial) {
    const AdministratorSubject subject{.change = {Address{{1}}}};
    const std::string change = to_hex0x(chain::encode_change(subject.change));
    expect_strict("holdfast_tryChange", real("holdfast_tryChange", {change}),
                  {"/muchWorse", "/warnings", "/after/transferPrice", "/before/mayFail"},
                  [&] { return fetch_review({ledger_}, subject, {}); });
}

TEST_F(MalformedResponses, OfASpread) {
    const json::object part{{"ledger", some_hash_}, {"weight", "0x1"}};
    expect_strict("holdfast_parts", json::object{{"decision", "0x1"}, {"parts", json::array{part}}},
                  {"/decision", "/parts/0/ledger", "/parts/0/weight"},
                  [&] { return fetch_progress({ledger_}, SpreadSubject{{.number = 1}}); });
}

TEST_F(MalformedResponses, OfAPieceOfABackup) {
    expect_strict(
        "holdfast_backup", json::object{{"copy", 1}, {"records", "0x01"}, {"next", nullptr}},
        {"/copy", "/records", "/next"}, [&] { return origin_running({.endpoint = endpoint_}); });
}

TEST_F(MalformedResponses, ABusyNodeDoesNotReportThatNothingIsPending) {
    EXPECT_TRUE(fetch_pending_removals(*ledger_.rpc));
    EXPECT_TRUE(fetch_zones(*ledger_.rpc));
    const api::RpcResult busy = api::rpc_fail(Error{api::errc::overloaded, {}});
    replace("eth_call", busy);
    EXPECT_FALSE(fetch_pending_removals(*ledger_.rpc));
    EXPECT_FALSE(fetch_observers(*ledger_.rpc));
    EXPECT_FALSE(fetch_zones(*ledger_.rpc));
    replace("holdfast_rules", busy);
    EXPECT_FALSE(fetch_expected(*ledger_.rpc));
}

TEST_F(MalformedResponses, ABackupDoesNotGuessTheIdOfABusyNode) {
    replace("holdfast_status", R"({"trouble": "node.overloaded"})");
    const auto origin = origin_running({.endpoint = endpoint_});
    ASSERT_FALSE(origin);
    EXPECT_TRUE(origin.error().detail.contains("too busy to report its id"))
        << describe(origin.error());
}

TEST_F(MalformedResponses, AHostedNodeWithoutAStatusMayNotStop) {
    const TestFolder folder;
    ASSERT_TRUE(init_ledger({.out = folder / "ledger", .nodes = 1, .dev = true}));
    const std::filesystem::path host = folder / "ledger/node1";
    replace("holdfast_status", R"({"trouble": "node.overloaded"})");
    Config hosted = read_config(host / "config.toml").value();
    hosted.listen.operators = endpoint_;
    hosted.listen.operator_token.clear();
    std::filesystem::create_directories(host / "private/group");
    ASSERT_TRUE(write_config(host / "private/group", hosted));
    const StopVerdict verdict = judge_hosted_ledgers(host / "config.toml");
    EXPECT_EQ(verdict.outcome, StopVerdict::Outcome::unknown);
    EXPECT_TRUE(verdict.why.contains("reports no status: node.overloaded")) << verdict.why;
}

}  // namespace
}  // namespace holdfast::app
