// What the API says about named transactions: receipts, simulations, traces and the look-up.
#include "api/service/sending.h"
#include "api/testing/test_server.h"
#include "ledger/named_transactions.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {
namespace {

class NamedByApi : public ServerTest {
  protected:
    explicit NamedByApi(uint64_t rules = 9) : ServerTest(genesis_under(rules)) {}
    static chain::Genesis genesis_under(uint64_t rules) {
        chain::Genesis genesis = led::make_genesis();
        genesis.rules = {rules};
        return genesis;
    }
    /// Returns the hash of a payment with the name.
    std::string attempt(const Address& to) {
        const auto sent = led::send(0, nonce++, to, tag, U256(5));
        backend.submit(sent, [](const Status& status) { EXPECT_TRUE(status); });
        return hex(sent->hash);
    }
    std::string request(std::string_view more = "") const {
        return fmt::format(R"({{"from":"{}","to":"{}","value":"0x5","data":"{}"{}}})",
                           hex(led::account_address(0)), hex(payee), to_hex0x(tag), more);
    }

    const Address payee = led::plain_address(1);
    const Hash32 name = chain::name_of_reference("invoice-17");
    const Bytes tag = chain::with_name({}, name);
    const std::string look_up = "holdfast_transactionByName";
    const std::string key = fmt::format(R"(["{}","{}"])", hex(led::account_address(0)), hex(name));
    uint64_t nonce = 0;
};

TEST_F(NamedByApi, FindsTheSuccessAmongARevertAndARepeat) {
    attempt(ledger::names_address());
    const std::string success = attempt(payee), repeat = attempt(payee);
    backend.mine();
    for (int i = 0; i < 2; ++i) {
        const json::value found = result(look_up, key);
        EXPECT_EQ(found.at("blockNumber"), "0x1");
        EXPECT_EQ(found.at("contentHash").as_string(),
                  hex(chain::content_hash(payee, U256(5), {})));
        EXPECT_EQ(found.at("receipt"), result("eth_getTransactionReceipt", param(success)));
        EXPECT_EQ(result("eth_getTransactionReceipt", param(repeat)).at("name").as_string(),
                  hex(name));
        start({});  // a new server reads the block from the store
    }
}

TEST_F(NamedByApi, ASenderThatMayNotReadStillSeesItsName) {
    const std::string hash = attempt(payee);
    backend.mine();
    const std::string receipt = json::serialize(result("eth_getTransactionReceipt", param(hash)));
    EXPECT_EQ(json::parse(outcome_json(receipt)).at("name").as_string(), hex(name));
}

TEST_F(NamedByApi, DeniesANameOnlyAfterALinearizableRead) {
    EXPECT_TRUE(result(look_up, key).is_null());
    EXPECT_EQ(backend.linearizable_calls, 1);
    backend.linearizable_error = Error{node::errc::stopped};
    EXPECT_TRUE(error(look_up, key).contains("node.stopped"));
    attempt(payee);
    backend.mine();
    EXPECT_TRUE(result(look_up, key).is_object()) << "a used name needs no such read";
}

TEST_F(NamedByApi, ProvesASuccessWhoseBlockIsDeleted) {
    attempt(payee);
    for (uint64_t height = 1; height <= 4; ++height) {
        backend.mine();
        backend.certify(Height(height));
    }
    backend.prune(Height(3));
    start({});
    const json::value found = result(look_up, key);
    EXPECT_EQ(found.at("blockNumber"), "0x1");
    EXPECT_TRUE(found.at("receipt").is_null());
}

TEST_F(NamedByApi, StopsARepeatBeforeItIsSigned) {
    const std::string plain = "[" + request() + "]",
                      with_gas = "[" + request(R"(,"gas":"0x20000")") + "]";
    const uint64_t gas = ledger::least_gas(led::send(0, 0, payee, tag)->transaction, {9});
    EXPECT_EQ(result("eth_estimateGas", plain).as_string(), fmt::format("{:#x}", gas));
    EXPECT_TRUE(error("eth_fillTransaction", "[" + request(R"(,"gas":"0x7000")") + "]")
                    .contains("gas_below_intrinsic"));
    attempt(payee);
    backend.mine();
    for (const char* method : {"eth_call", "eth_estimateGas", "eth_fillTransaction"})
        for (const std::string& params : {plain, with_gas}) {
            const json::value refusal = rpc(method, params).at("error");
            EXPECT_EQ(refusal.at("code"), 3) << method;
            EXPECT_EQ(refusal.at("data").as_string(),
                      to_hex0x(ledger::encode_name_used({Height(1), true})));
        }
}

TEST_F(NamedByApi, SimulatesAndTracesARepeatAsARevert) {
    const std::string used = to_hex0x(ledger::encode_name_used({Height(1), true}));
    const json::value calls =
        result("eth_simulateV1",
               fmt::format(R"([{{"blockStateCalls":[{{"calls":[{0},{0}]}}]}}])", request()))
            .at(0)
            .at("calls");
    EXPECT_EQ(calls.at(0).at("status"), "0x1");
    EXPECT_EQ(calls.at(1).at("error").at("data").as_string(), used);
    const std::string first = attempt(payee), repeat = attempt(payee);
    backend.mine();
    const auto trace = [&](const std::string& hash, std::string_view tracer) {
        return result("debug_traceTransaction", fmt::format(R"(["{}",{{{}}}])", hash, tracer));
    };
    EXPECT_EQ(trace(first, R"("tracer":"callTracer")").at("input"), "0x");
    EXPECT_EQ(trace(repeat, R"("tracer":"callTracer")").at("output").as_string(), used);
    EXPECT_EQ(trace(repeat, "").at("failed"), true);
    EXPECT_TRUE(trace(first, R"("tracer":"prestateTracer")")
                    .as_object()
                    .contains(hex(ledger::names_address())));
    EXPECT_EQ(result("trace_transaction", param(repeat)).at(0).at("error"), "Reverted");
}

class NamedUnderOlderRules : public NamedByApi {
  protected:
    NamedUnderOlderRules() : NamedByApi(8) {}
};

TEST_F(NamedUnderOlderRules, NothingLooksProtected) {
    EXPECT_TRUE(error(look_up, key).contains("name.unsupported"));
    EXPECT_TRUE(error("eth_estimateGas", "[" + request() + "]").contains("name.unsupported"));
    EXPECT_TRUE(error("eth_fillTransaction", "[" + request(R"(,"gas":"0x20000")") + "]")
                    .contains("name.unsupported"));
    const std::string hash = attempt(payee);  // as an older program admits it
    backend.mine();
    EXPECT_FALSE(result("eth_getTransactionReceipt", param(hash)).as_object().contains("name"));
}

}  // namespace
}  // namespace holdfast::api::testing
