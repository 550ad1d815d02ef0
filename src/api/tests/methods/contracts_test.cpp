// Contracts through the API: calls with changed state, access lists, and traces.
#include "api/testing/test_server.h"
#include "chain/transactions/contract_address.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {
namespace {

using enum evm::Opcode;
using led::assemble;

class Contracts : public ServerTest {
  protected:
    Contracts() : ServerTest(led::genesis_with_contracts()) {}

    ledger::TransactionPtr mine(const ledger::TransactionPtr& transaction) {
        backend.submit(transaction, {});
        backend.mine();
        return transaction;
    }
    /// Deploys as account 0.
    std::string deploy(const Bytes& code) {
        mine(led::send(0, nonce, std::nullopt, led::creation_of(code)));
        return hex(chain::contract_address(led::account_address(0), nonce++));
    }
    uint64_t nonce = 0;
};

/// Adds one to slot 0 and returns it.
const Bytes counter =
    assemble({0, sload, 1, add, dup1, 0, sstore, 0, mstore, 32, 0, return_output});

TEST_F(Contracts, LeaveTheDataOfARevertInTheirReceipts) {
    const auto reason_after = [&](const Bytes& code) -> json::value {
        const auto sent = mine(led::send(0, nonce++, std::nullopt, code));
        const std::string hash = fmt::format(R"(["{}"])", hex(sent->hash));
        const json::value receipt = result("eth_getTransactionReceipt", hash);
        start({});  // without caches
        EXPECT_EQ(result("eth_getBlockReceipts", R"(["latest"])").at(0), receipt);
        const json::value* reason = receipt.as_object().if_contains("revertReason");
        return reason == nullptr ? json::value("absent") : *reason;
    };
    EXPECT_EQ(reason_after(assemble({0xab, 0, mstore, 2, 30, revert})), "0x00ab");
    EXPECT_EQ(reason_after(assemble({0, 0, revert})), "0x");
    EXPECT_EQ(reason_after(assemble({2048, 0, revert})).as_string().size(), 2U + 2 * 2048);
    EXPECT_EQ(reason_after(assemble({2049, 0, revert})), "absent");
    EXPECT_EQ(reason_after(Bytes{0xfe}), "absent");
    EXPECT_EQ(reason_after(assemble({1, 0, return_output})), "absent");
}

TEST_F(Contracts, AreCalledOnAStateAsOneWishesIt) {
    const std::string contract = deploy(counter);
    const auto word = [](uint64_t number) { return hex(Hash32{U256(number).to_big_endian()}); };
    const auto call = [&](const std::string& overrides, const std::string& block = "{}") {
        return result("eth_call", fmt::format(R"([{{"to":"{0}"}},"latest",{{"{0}":{1}}},{2}])",
                                              contract, overrides, block));
    };
    EXPECT_EQ(call("{}"), json::value(word(1)));
    const std::string slot = fmt::format(R"({{"{}":"{}"}})", word(0), word(41));
    EXPECT_EQ(call(R"({"stateDiff":)" + slot + "}"), json::value(word(42)));
    EXPECT_EQ(call(R"({"state":)" + slot + "}"), json::value(word(42)));
    EXPECT_EQ(call(R"({"state":{}})"), json::value(word(1)));
    const std::string returns_time =
        to_hex0x(assemble({timestamp, 0, mstore, 32, 0, return_output}));
    EXPECT_EQ(call(fmt::format(R"({{"code":"{}"}})", returns_time), R"({"time":"0x7"})"),
              json::value(word(7)));
    const std::string broken = fmt::format(R"({{"code":"{}"}})", to_hex0x(assemble({jump})));
    EXPECT_EQ(error("eth_call",
                    fmt::format(R"([{{"to":"{0}"}},"latest",{{"{0}":{1}}}])", contract, broken)),
              "-32000 stack underflow");
}

TEST_F(Contracts, ReportWhatTheyNeed) {
    const std::string contract = deploy(counter);
    const std::string params = fmt::format(R"([{{"to":"{}"}}])", contract);
    const auto list = result("eth_createAccessList", params);
    EXPECT_EQ(list.at("accessList").at(0).at("address"), json::value(contract));
    EXPECT_EQ(list.at("accessList").at(0).at("storageKeys").as_array().size(), 1U);
    const auto gas = U256::parse(result("eth_estimateGas", params).as_string().c_str())->low64();
    const Address to = fixed_from_hex<Address>(contract).value();
    mine(led::make_transaction({.from = 2, .to = to, .gas_limit = gas - 1}));
    mine(led::make_transaction({.from = 1, .to = to, .gas_limit = gas}));
    EXPECT_EQ(result("eth_getStorageAt", fmt::format(R"(["{}","0x0"])", contract)),
              json::value(hex(Hash32{U256(1).to_big_endian()})));
}

// It passes on 63/64 of its gas, so it needs more than it uses. The estimate is a little higher.
TEST_F(Contracts, ReportWhatAForwarderNeeds) {
    const std::string inner = deploy(counter);
    const Address target = fixed_from_hex<Address>(inner).value();
    const auto forwarder = [&](int end) {
        return assemble({0, 0, 0, 0, 0, target, gas, call, end, jumpi, 0, 0, revert, jumpdest});
    };
    const std::string outer = deploy(forwarder(static_cast<int>(forwarder(1).size() - 1)));
    const std::string params = fmt::format(R"([{{"to":"{}"}}])", outer);
    const auto needed = U256::parse(result("eth_estimateGas", params).as_string().c_str())->low64();
    const auto called = mine(led::make_transaction(
        {.from = 1, .to = fixed_from_hex<Address>(outer), .gas_limit = needed}));
    const auto receipt = result("eth_getTransactionReceipt", param(hex(called->hash)));
    const auto used = U256::parse(receipt.at("gasUsed").as_string().c_str())->low64();
    EXPECT_EQ(result("eth_getStorageAt", fmt::format(R"(["{}","0x0"])", inner)),
              json::value(hex(Hash32{U256(1).to_big_endian()})));
    EXPECT_LT(needed, used + used / 25 + 5'000);
}

// The same transaction and steps as in the tests of execution-apis.
TEST_F(Contracts, ShowEveryStep) {
    const Bytes init =
        from_hex(
            "600d380380600d6000396000f360004381526020014681526020014181526020014881526020014481"
            "526020013281526020013481526020016000f3")
            .value();
    chain::Transaction shape;
    shape.data = init;
    const auto sent = mine(
        led::make_transaction({.data = init, .gas_limit = chain::intrinsic_gas(shape) + 23'644}));
    EXPECT_EQ(
        json::serialize(result("debug_traceTransaction", param(hex(sent->hash)))),
        R"({"gas":63351,"failed":false,"returnValue":"0x60004381526020014681526020014181526020014881)"
        R"(526020014481526020013281526020013481526020016000f3","structLogs":[)"
        R"({"pc":0,"op":"PUSH1","gas":23644,"depth":1,"stack":[],"gasCost":3},)"
        R"({"pc":2,"op":"CODESIZE","gas":23641,"depth":1,"stack":["0xd"],"gasCost":2},)"
        R"({"pc":3,"op":"SUB","gas":23639,"depth":1,"stack":["0xd","0x3c"],"gasCost":3},)"
        R"({"pc":4,"op":"DUP1","gas":23636,"depth":1,"stack":["0x2f"],"gasCost":3},)"
        R"({"pc":5,"op":"PUSH1","gas":23633,"depth":1,"stack":["0x2f","0x2f"],"gasCost":3},)"
        R"({"pc":7,"op":"PUSH1","gas":23630,"depth":1,"stack":["0x2f","0x2f","0xd"],"gasCost":3},)"
        R"({"pc":9,"op":"CODECOPY","gas":23627,"depth":1,"stack":["0x2f","0x2f","0xd","0x0"],)"
        R"("gasCost":15},{"pc":10,"op":"PUSH1","gas":23612,"depth":1,"stack":["0x2f"],"gasCost":3},)"
        R"({"pc":12,"op":"RETURN","gas":23609,"depth":1,"stack":["0x2f","0x0"],"gasCost":0}]})");
    EXPECT_EQ(error("debug_traceTransaction", param(hex(Hash32{}))),
              "-32000 transaction not found");
    EXPECT_EQ(error("debug_traceBlockByNumber", R"(["0x0"])"), "-32000 genesis is not traceable");
}

TEST_F(Contracts, ShowWhoCalledWhom) {
    const std::string inner = deploy(assemble({0, 0, revert}));
    const Address target = fixed_from_hex<Address>(inner).value();
    // Calls it with one wei and continues.
    const std::string outer = deploy(assemble({0, 0, 0, 0, 1, target, gas, call, 0, 0, log0}));
    const auto sent = mine(led::send(1, 0, fixed_from_hex<Address>(outer), {}, U256(1)));
    const auto trace = result("debug_traceTransaction",
                              fmt::format(R"(["{}",{{"tracer":"callTracer","tracerConfig":{{)"
                                          R"("withLog":true}}}}])",
                                          hex(sent->hash)));
    EXPECT_EQ(trace.at("from"), json::value(hex(led::account_address(1))));
    EXPECT_EQ(trace.at("to"), json::value(outer));
    EXPECT_EQ(trace.at("gas"), "0xf4240");
    EXPECT_EQ(trace.at("logs").at(0).at("position"), "0x1");
    EXPECT_FALSE(trace.as_object().contains("error"));
    const auto& inside = trace.at("calls").at(0);
    EXPECT_EQ(inside.at("from"), json::value(outer));
    EXPECT_EQ(inside.at("to"), json::value(inner));
    EXPECT_EQ(inside.at("value"), "0x1");
    EXPECT_EQ(inside.at("error"), "execution reverted");
    const auto whole = result("debug_traceBlockByNumber", R"(["latest",{"tracer":"callTracer"}])");
    EXPECT_EQ(whole.at(0).at("txHash"), json::value(hex(sent->hash)));
    EXPECT_EQ(whole.at(0).at("result").at("gasUsed"), trace.at("gasUsed"));
    const auto returned = result("debug_traceCall", fmt::format(R"([{{"to":"{}"}},"latest",)"
                                                                R"({{"tracer":"callTracer"}}])",
                                                                inner));
    EXPECT_EQ(returned.at("error"), "execution reverted");
}

TEST_F(Contracts, RunByRulesThatAreGiven) {
    const auto reported = result("eth_config").at("current");
    EXPECT_EQ(reported.at("precompiles").at("P256VERIFY"),
              "0x0000000000000000000000000000000000000100");
    EXPECT_EQ(reported.at("precompiles").as_object().size(), 18U);
}

}  // namespace
}  // namespace holdfast::api::testing
