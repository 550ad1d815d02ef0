// The calls of relayers and of commands that move money, at a server with scripted answers.
#include "app/links/linked_node.h"

#include <atomic>
#include <mutex>

#include <gtest/gtest.h>

#include "api/http/server.h"
#include "api/methods/rpc.h"
#include "api/testing/test_backend.h"
#include "app/client/sender.h"
#include "app/config/keys.h"
#include "app/links/token_ledger.h"
#include "ledger/contracts/abi.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

/// It has no name if the call has succeeded.
Errc code_of(const auto& result) {
    return result ? Errc{} : result.error().code;
}

std::string hex_of(const Hash32& hash) {
    return to_hex0x(hash.view());
}

/// The data of an eth_call or eth_estimateGas.
Bytes data_in(const api::Call& call) {
    return decode<Bytes>(call.params().at(0)->at("data"), "the call").value();
}

json::object sample_home() {
    return {{"ledger", hex_of(Hash32{{7}})}, {"isHere", true}, {"balance", "0x5"}};
}

/// As a ledger with proof of work answers before its first final block.
json::object sample_bundle() {
    json::object part{{"fate", "held"}, {"heard", 1}, {"time", 9}};
    json::object whole = part;
    whole["newest"] = part;
    return whole;
}

class LinkedNodeTest : public ::testing::Test {
  protected:
    LinkedNodeTest() {
        respond("holdfast_rules", fmt::format(R"({{"rules":{}}})", chain::newest_rules.number));
        respond("holdfast_home", json::serialize(sample_home()));
        respond("holdfast_bundle", json::serialize(sample_bundle()));
    }
    void offer(const char* name, api::OwnMethod run) {
        methods_.by_name[name] = {.name = name, .params_max = 3, .run = std::move(run)};
    }
    void respond(const char* name, const api::RpcResult& always) {
        offer(name, [always](api::Service&, const api::Call&) { return always; });
    }
    std::unique_ptr<LinkedNode> connect() {
        server_ =
            api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods_}, backend_, {})
                .value();
        return LinkedNode::connect({.name = "other",
                                    .endpoint = fmt::format("127.0.0.1:{}", server_->port()),
                                    .key = new_account_key()})
            .value();
    }

    using Read = std::function<Errc(LinkedNode&)>;
    /// `read` accepts `sample`, but not if one of its fields is missing or has another type. If
    /// `is_listed`, the method returns a list with the sample.
    void expect_strict(const char* method, const json::object& sample, bool is_listed,
                       const Read& read) {
        const auto response_with = [is_listed](const json::object& one) {
            const std::string text = json::serialize(one);
            return is_listed ? "[" + text + "]" : text;
        };
        const auto lock = std::make_shared<std::mutex>();
        const auto response = std::make_shared<std::string>(response_with(sample));
        offer(method, [=](api::Service&, const api::Call&) -> api::RpcResult {
            const std::scoped_lock guard(*lock);
            return *response;
        });
        const auto node = connect();
        ASSERT_EQ(read(*node).name, "");
        for (const auto& field : sample) {
            json::object missing = sample, mistyped = sample;
            missing.erase(field.key());
            mistyped[field.key()] = -1;
            for (const json::object& wrong : {missing, mistyped}) {
                {
                    const std::scoped_lock guard(*lock);
                    *response = response_with(wrong);
                }
                EXPECT_EQ(read(*node), errc::rpc_malformed) << wrong;
            }
        }
    }

  private:
    api::OwnMethods methods_;
    api::testing::TestBackend backend_;
    std::unique_ptr<api::Server> server_;
};

// After a gap, all later calls would wait in the pool, and the next round would leave the same gap.
TEST_F(LinkedNodeTest, ACallThatWouldRevertUsesNoNonce) {
    respond("eth_gasPrice", R"("0x1")");
    respond("eth_chainId", R"("0x9")");
    respond("eth_getTransactionCount", R"("0x5")");
    offer("eth_estimateGas", [](api::Service&, const api::Call& call) -> api::RpcResult {
        if (data_in(call) == Bytes{0xff}) return api::rpc_fail(Error{errc::reverted, {}});
        return std::string(R"("0x5208")");
    });
    std::mutex lock;
    std::map<uint64_t, Bytes> sent;
    offer("eth_sendRawTransaction", [&](api::Service&, const api::Call& call) -> api::RpcResult {
        const Bytes raw = call.params().data(0, 1000).value();
        const auto transaction = chain::decode_transaction(raw).value();
        const std::scoped_lock guard(lock);
        sent[transaction.nonce] = transaction.data;
        return std::string(R"("0x")");
    });

    const auto done = connect()->send({Bytes{0xff}, Bytes{1}, Bytes{0xff}, Bytes{2}}).value();
    ASSERT_EQ(done.size(), 4U);
    EXPECT_TRUE(!done[0] && done[1] && !done[2] && done[3]);
    const std::scoped_lock guard(lock);
    EXPECT_EQ(sent, (std::map<uint64_t, Bytes>{{5, {1}}, {6, {2}}}));
}

// The genesis can be large, and a busy node would get that question again and again.
TEST_F(LinkedNodeTest, OnlyAnOlderNodeIsQueriedForItsGenesis) {
    respond("holdfast_genesis", "{}");
    respond("holdfast_recoveries", api::rpc_fail(Error{api::errc::overloaded, {}}));
    EXPECT_FALSE(connect()->has_gone_back().has_value());
}

TEST_F(LinkedNodeTest, AnOlderNodeNamesRecoveriesInItsGenesis) {
    respond("holdfast_genesis", "{}");
    respond("holdfast_recoveries", api::rpc_fail(-32601, "no such method"));
    EXPECT_EQ(connect()->has_gone_back(), false);
}

TEST_F(LinkedNodeTest, QueriesOnceForTheStepsAfterGenesis) {
    std::atomic<int> requested = 0;
    offer("holdfast_memberSteps", [&requested](api::Service&, const api::Call&) -> api::RpcResult {
        ++requested;
        return std::string("[]");
    });
    EXPECT_TRUE(connect()->member_steps({}));
    EXPECT_EQ(requested, 1);
}

TEST_F(LinkedNodeTest, ARefusalDoesNotHideThatALedgerIsMined) {
    respond("holdfast_bundle", api::rpc_fail(Error{api::errc::overloaded, {}}));
    respond("holdfast_status", fmt::format(R"({{"trouble": "", "self": 1, "engine": "pow",
        "state": "running", "isMember": true, "certified": 0, "syncTarget": 0,
        "agreement": {{"role": "miner", "view": 0, "final": 0}},
        "head": {{"number": 0, "hash": "{}", "timeMs": 0}}}})",
                                           to_hex0x(Hash32{}.view())));
    EXPECT_TRUE(connect()->is_final_by_work());
}

TEST_F(LinkedNodeTest, ABundleNeedsAllItsFields) {
    expect_strict("holdfast_bundle", sample_bundle(), false,
                  [](LinkedNode& node) { return code_of(node.reports({Hash32{{1}}})); });
}

// Read as "unknown", it would look like a bundle that the ledger has never seen or has cleared.
TEST_F(LinkedNodeTest, AStatusOfALaterReleaseIsMalformed) {
    offer("holdfast_bundle", [](api::Service&, const api::Call& call) -> api::RpcResult {
        json::object bundle = sample_bundle();
        if (!call.params().hash(0)->is_zero()) bundle["fate"] = "postponed";
        return json::serialize(bundle);
    });
    EXPECT_EQ(connect()->reports({Hash32{{1}}}).error().code, errc::rpc_malformed);
}

TEST_F(LinkedNodeTest, AHomeNeedsAllItsFields) {
    expect_strict("holdfast_home", sample_home(), false,
                  [](LinkedNode& node) { return code_of(node.accounts({Address{}})); });
}

TEST_F(LinkedNodeTest, ALinkNeedsAllItsFields) {
    const json::object link{{"ledger", hex_of(Hash32{{1}})},
                            {"engine", "bft"},
                            {"height", 4},
                            {"members", hex_of(Hash32{{2}})}};
    expect_strict("holdfast_linkedLedgers", link, true,
                  [](LinkedNode& node) { return code_of(node.followed()); });
}

TEST_F(LinkedNodeTest, ADecisionAboutPartsNeedsAllItsFields) {
    expect_strict("holdfast_parts", {{"decision", "0x2"}, {"parts", json::array()}}, false,
                  [](LinkedNode& node) { return code_of(node.decision()); });
}

TEST_F(LinkedNodeTest, MisplacedAccountsNeedAllTheirFields) {
    expect_strict("holdfast_astray", {{"next", "0x2"}, {"accounts", json::array()}}, false,
                  [](LinkedNode& node) { return code_of(node.misplaced({})); });
}

TEST_F(LinkedNodeTest, ConfirmingWorkNeedsAllItsFields) {
    const json::object work{{"mark", hex_of(Hash32{{1}})}, {"head", 4}, {"work", "0x10"}};
    expect_strict("holdfast_workOnTop", work, false,
                  [](LinkedNode& node) { return code_of(node.confirming_work({}, 1)); });
}

TEST_F(LinkedNodeTest, ABalanceAndCodeAreNeverGuessed) {
    respond("eth_call", R"("0x")");
    respond("eth_getCode", "null");
    const auto node = connect();
    EXPECT_EQ(code_of(node->balance({}, {})), errc::rpc_malformed);
    EXPECT_EQ(code_of(node->has_code({})), errc::rpc_malformed);
}

class TokenLedgerTest : public LinkedNodeTest {
  protected:
    TokenLedgerTest() {
        for (const char* method : {"eth_chainId", "eth_gasPrice", "eth_blockNumber"})
            respond(method, R"("0x1")");
        respond("eth_getStorageAt", R"("0x0")");
    }
    /// Each call and each estimate reverts with this reason.
    void revert_with(const std::string& reason) {
        const std::string data = to_hex0x(ledger::abi::encode_revert(reason));
        for (const char* method : {"eth_call", "eth_estimateGas"})
            respond(method, api::rpc_fail(api::rpc_code::execution_reverted,
                                          "execution reverted: " + reason, '"' + data + '"'));
    }
    TokenLedger open(bool is_installed) {
        respond("eth_getCode", is_installed ? R"("0x01")" : R"("0x")");
        node_ = connect();
        return TokenLedger::open(*node_, {.key = new_account_key(), .wait_ms = 1}).value();
    }

    const token_link::Token token{.home = Hash32{{7}}, .origin = Address{{1}}};

  private:
    std::unique_ptr<LinkedNode> node_;
};

TEST_F(TokenLedgerTest, ATokenCannotChooseTheNameOfAnError) {
    revert_with("too many members");
    const Error error = open(true).check_payout(token, {}, U256(1)).error();
    EXPECT_EQ(error.code, errc::token_refused);
    EXPECT_TRUE(error.detail.contains("too many members")) << error.detail;
}

TEST_F(TokenLedgerTest, TheLinksContractIsNotBlamedOnAToken) {
    revert_with("a reason of a later release");
    TokenLedger ledger = open(false);
    EXPECT_EQ(ledger.install().error().code, errc::rpc_refused);
    EXPECT_EQ(ledger.cancel({}).error().code, errc::rpc_refused);
}

TEST_F(TokenLedgerTest, AnOverloadedNodeIsNotBlamedOnAToken) {
    respond("eth_call", api::rpc_fail(Error{api::errc::overloaded, {}}));
    EXPECT_EQ(open(true).check_payout(token, {}, U256(1)).error().code, errc::rpc_refused);
}

TEST_F(TokenLedgerTest, APayoutWithoutAnOutputIsMalformed) {
    respond("eth_call", "null");
    const Status checked = open(true).check_payout(token, {}, U256(1));
    EXPECT_EQ(code_of(checked), errc::rpc_malformed);
}

// Another transaction of the account enters the pool just before the deposit, and stays there.
TEST_F(TokenLedgerTest, ADepositWaitsOnlyOnceForAPendingTransaction) {
    std::atomic<int> looks_at_pool = 0;
    offer("eth_getTransactionCount", [&](api::Service&, const api::Call& call) -> api::RpcResult {
        const bool has_pending = *call.params().at(1) == "pending" && ++looks_at_pool > 1;
        return std::string(has_pending ? R"("0x1")" : R"("0x0")");
    });
    respond("eth_estimateGas", R"("0x5208")");
    offer("eth_call", [this](api::Service&, const api::Call& call) -> api::RpcResult {
        const Bytes data = data_in(call), of_token = token_link::encode_wrapper_of(token);
        // The balance is zero, and no approval is needed.
        ledger::abi::Encoder output;
        if (data == token_link::encode_token_at(token.origin, false, {}))
            output.raw(ByteView(of_token).subspan(4));
        else if (data ==
                 token_link::encode_next_approval({.token = token.origin, .value = U256(1)}))
            output.word(U256(ledger::abi::word_bytes)).word(U256());
        else
            output.word(U256());
        return '"' + to_hex0x(output.take()) + '"';
    });
    const Status provided = open(true).provide(token, U256(1), [] { return Result<bool>(false); });
    EXPECT_EQ(provided.error().code, errc::transfer_unfinished) << describe(provided.error());
    EXPECT_EQ(looks_at_pool, 2) << "one before the deposit is built, and one for its nonce";
}

}  // namespace
}  // namespace holdfast::app
