// The four answers, at a node that knows an earlier attempt only late, or not at all.
#include "app/client/action.h"

#include <mutex>

#include <gtest/gtest.h>

#include "api/http/server.h"
#include "api/methods/rpc.h"
#include "api/testing/test_backend.h"
#include "api/wire/rpc_error.h"
#include "app/config/development.h"
#include "chain/transactions/transaction_name.h"
#include "mempool/mempool.h"
#include "node/shared/config.h"

namespace holdfast::app {
namespace {

class FourOutcomes : public ::testing::Test {
  protected:
    using Params = const api::Call&;

    FourOutcomes() {
        for (const char* name : {"eth_chainId", "eth_gasPrice", "eth_estimateGas"})
            reply(name, R"("0x1")");
        reply("eth_getTransactionCount", R"("0x0")");
        reply("eth_getTransactionReceipt", "null");
        reply("holdfast_transactionByName", "null");
        reply("holdfast_rules", R"({"rules": 9, "known": 9, "members": []})");
        offer("eth_sendRawTransaction", [this](Params) {
            ++sent_;
            return std::string(R"("0x")");
        });
    }
    void offer(const char* name, const std::function<api::RpcResult(Params)>& respond) {
        const auto run = [this, respond](api::Service&, Params call) {
            const std::scoped_lock guard(lock_);
            return respond(call);
        };
        methods_.by_name[name] = {.name = name, .params_max = 2, .run = api::OwnMethod(run)};
    }
    void reply(const char* name, const std::string& result) {
        offer(name, [result](Params) { return result; });
    }
    void refuse(const char* name, Errc code) {
        offer(name, [code](Params) -> api::RpcResult { return api::rpc_fail(Error{code, {}}); });
    }
    /// The name, used by a payment whose block is deleted.
    static std::string used_for(uint64_t wei) {
        return fmt::format(R"({{"blockNumber": "0x7", "contentHash": "{}", "receipt": null}})",
                           to_hex0x(chain::content_hash({}, U256(wei), {}).view()));
    }
    /// "done", or the name of the error.
    std::string pay(const std::string& reference = "invoice") {
        api::testing::TestBackend backend;
        const auto server =
            api::Server::start({.listen = "127.0.0.1:0", .own_methods = &methods_}, backend, {})
                .value();
        RpcClient client(fmt::format("127.0.0.1:{}", server->port()));
        Action action({.reference = reference});
        const auto result = action.conclude([&]() -> Result<ExitCode> {
            TRY(action.send(client, crypto::AccountKey(development_accounts()[2].key), step_));
            return ExitCode::ok;
        }());
        return result ? "done" : std::string(result.error().code.name);
    }

    Step step_{.to = Address{}, .value = U256(5), .wait_ms = 0};
    std::atomic<int> sent_ = 0;

  private:
    std::mutex lock_;
    api::OwnMethods methods_;
};

TEST(StepName, IsThatOfAllClientsForTheFirstStep) {
    EXPECT_EQ(name_of_step("invoice", ""), chain::name_of_reference("invoice"));
    EXPECT_NE(name_of_step("invoice", "2"), name_of_step("invoice2", ""));
}

TEST_F(FourOutcomes, ARepeatIsDoneBeforeAnyCheck) {
    step_.before = [](Step&) -> Status { return fail(errc::rpc_refused); };
    EXPECT_EQ(pay(), "rpc.refused");
    reply("holdfast_transactionByName", used_for(5));
    EXPECT_EQ(pay(), "done");
    reply("holdfast_transactionByName", used_for(6));
    EXPECT_EQ(pay(), "action.conflict");
    EXPECT_EQ(sent_, 0);
}

TEST_F(FourOutcomes, ArgumentsInADeletedBlockAreUnknown) {
    step_.is_same = [](const U256&, ByteView) { return true; };
    reply("holdfast_transactionByName", used_for(6));
    EXPECT_EQ(pay(), "action.unknown");
}

TEST_F(FourOutcomes, ARefusalThatTheFirstAttemptCausedIsDone) {
    refuse("eth_sendRawTransaction", mempool::errc::insufficient_funds);
    offer("holdfast_transactionByName",
          [looks = 0](Params) mutable { return ++looks <= 2 ? "null" : used_for(5); });
    EXPECT_EQ(pay(), "done");
}

TEST_F(FourOutcomes, ARefusalIsNoFailureWhileAnAttemptIsPending) {
    refuse("eth_sendRawTransaction", mempool::errc::insufficient_funds);
    EXPECT_EQ(pay(), "rpc.refused");
    offer("eth_getTransactionCount", [](Params call) {
        return std::string(*call.params().at(1) == "pending" ? R"("0x1")" : R"("0x0")");
    });
    EXPECT_EQ(pay(), "action.unknown");
}

TEST_F(FourOutcomes, ANodeThatCannotLookGetsNothing) {
    refuse("holdfast_transactionByName", node::errc::no_leader);
    EXPECT_EQ(pay(), "action.unknown");
    refuse("holdfast_transactionByName", Errc{"name.unsupported"});
    EXPECT_EQ(pay(), "action.unprotected");
    EXPECT_EQ(sent_, 0);
}

TEST_F(FourOutcomes, AMissingReceiptKeepsItsErrorWithoutAReference) {
    EXPECT_EQ(pay(), "action.unknown");
    EXPECT_EQ(pay(""), "transfer.no_receipt");
}

}  // namespace
}  // namespace holdfast::app
