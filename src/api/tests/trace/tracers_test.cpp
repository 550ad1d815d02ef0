// The tracers of debug_trace*, with the fields and names that geth gives them.
#include "api/testing/test_server.h"
#include "chain/transactions/contract_address.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {
namespace {

using enum evm::Opcode;
using led::assemble;

class Tracers : public ServerTest {
  protected:
    Tracers() : ServerTest(led::genesis_with_contracts()) {}

    Address deploy(const Bytes& code) {
        mine(led::send(0, nonce, std::nullopt, led::creation_of(code)));
        return chain::contract_address(led::account_address(0), nonce++);
    }
    ledger::TransactionPtr mine(const ledger::TransactionPtr& transaction) {
        backend.submit(transaction, {});
        backend.mine();
        return transaction;
    }
    json::value trace(const ledger::TransactionPtr& transaction, const std::string& options) {
        return result("debug_traceTransaction",
                      fmt::format(R"(["{}",{{{}}}])", hex(transaction->hash), options));
    }
    static json::value word(uint64_t value) {
        return json::value(hex(Hash32{U256(value).to_big_endian()}));
    }
    uint64_t nonce = 0;
    const Address payee = led::plain_address(0x1234567890);
};

TEST_F(Tracers, TheStepThatFailedHasItsPrice) {
    const auto last_step_of = [&](const Bytes& code, uint64_t sent) {
        const json::value whole = trace(mine(led::send(1, sent, deploy(code))), R"("tracer":"")");
        return whole.at("structLogs").as_array().back();
    };
    const json::value lost = last_step_of(assemble({99, jump}), 0);
    EXPECT_EQ(lost.at("gasCost"), 8);
    EXPECT_EQ(lost.at("error"), "invalid jump destination");
    EXPECT_EQ(last_step_of(assemble({add}), 1).at("gasCost"), 3);
}

TEST_F(Tracers, StepsReportTheRefundSoFar) {
    // Writes its input into slot 0.
    const Address keeping = deploy(assemble({0, calldataload, 0, sstore, stop}));
    mine(led::send(1, 0, keeping, Bytes(32, 1)));
    const json::value whole = trace(mine(led::send(1, 1, keeping, Bytes(32, 0))), "");
    const json::array& steps = whole.at("structLogs").as_array();
    ASSERT_EQ(steps.size(), 5U);
    EXPECT_FALSE(steps[2].as_object().contains("refund"));
    EXPECT_EQ(steps[3].at("refund"), 4800);
    EXPECT_EQ(steps[4].at("refund"), 4800);
}

TEST_F(Tracers, LogsHaveTheirNumberInTheBlock) {
    const Address logging = deploy(assemble({0, 0, log0, 0, 0, log0}));
    backend.submit(led::send(1, 0, logging), {});
    const auto second = led::send(2, 0, logging);
    backend.submit(second, {});
    backend.mine();
    const json::value receipt = result("eth_getTransactionReceipt", param(hex(second->hash)));
    const json::value calls =
        trace(second, R"("tracer":"callTracer","tracerConfig":{"withLog":true})");
    for (size_t i = 0; i < 2; ++i)
        EXPECT_EQ(calls.at("logs").at(i).at("index"), receipt.at("logs").at(i).at("logIndex"));
}

TEST_F(Tracers, NameWhyACallDidNotStart) {
    const Address poor = deploy(assemble({0, 0, 0, 0, 7, payee, gas, call}));
    const json::value calls = trace(mine(led::send(1, 0, poor)), R"("tracer":"callTracer")");
    EXPECT_EQ(calls.at("calls").at(0).at("error"), "insufficient balance for transfer");
}

TEST_F(Tracers, GiveTheCallsAsAListOrAsCounts) {
    const Address ending = deploy(assemble({payee, selfdestruct}));
    const Address hashing =
        Address::from(Bytes{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2}).value();
    const Address outer = deploy(assemble({0, 0, 0, 0, 0, hashing, gas, call,  // precompiled
                                           0, 0, 0, 0, 1, ending, gas, call}));
    const auto sent = mine(led::send(1, 0, outer, {1, 2, 3, 4, 5}, U256(3)));
    const json::value list = trace(sent, R"("tracer":"flatCallTracer")");
    ASSERT_EQ(list.as_array().size(), 3U) << list;
    EXPECT_EQ(list.at(0).at("subtraces"), 1);
    EXPECT_EQ(list.at(0).at("traceAddress"), json::array());
    EXPECT_EQ(list.at(0).at("transactionHash"), json::value(hex(sent->hash)));
    EXPECT_EQ(list.at(1).at("action").at("callType"), "call");
    EXPECT_EQ(list.at(1).at("traceAddress"), json::parse("[0]"));
    EXPECT_EQ(list.at(2).at("type"), "suicide");
    EXPECT_EQ(list.at(2).at("traceAddress"), json::array({0, 0}));
    EXPECT_EQ(list.at(2).at("action").at("balance"), "0x1");

    EXPECT_EQ(trace(sent, R"("tracer":"4byteTracer")"), json::value({{"0x01020304-1", 1}}));
    EXPECT_EQ(trace(sent, R"("tracer":"noopTracer")"), json::object());
    const json::value both =
        trace(sent, R"("tracer":"muxTracer","tracerConfig":{"4byteTracer":null,"callTracer":{}})");
    EXPECT_EQ(both.at("4byteTracer"), json::value({{"0x01020304-1", 1}}));
    EXPECT_EQ(both.at("callTracer"), trace(sent, R"("tracer":"callTracer")"));
    EXPECT_EQ(trace(sent, R"("tracer":"muxTracer")"), json::object());
    EXPECT_EQ(error("debug_traceTransaction",
                    fmt::format(R"(["{}",{{"tracer":"{{result: () => 1}}"}}])", hex(sent->hash))),
              "-32602 invalid argument 1: tracer: there are callTracer, flatCallTracer, "
              "prestateTracer, 4byteTracer, erc7562Tracer, noopTracer, and muxTracer, and every "
              "step without a name; tracers in JavaScript are not supported");
}

// [EIP-7562]
TEST_F(Tracers, ShowBundlersWhatAnOperationDependsOn) {
    const Address other = deploy(assemble({timestamp}));
    // Reads a slot and the time, asks for code twice, looks at the gas, and calls the other.
    const Address wallet = deploy(assemble(
        {7,      sload, pop,   9,           5,   sstore, timestamp, pop, other, extcodesize,
         iszero, pop,   other, extcodehash, pop, gas,    pop,       32,  0,     keccak256,
         pop,    0,     0,     0,           0,   0,      other,     gas, call}));
    const json::value seen = trace(mine(led::send(1, 0, wallet)), R"("tracer":"erc7562Tracer")");
    EXPECT_EQ(seen.at("accessedSlots").at("reads"),
              json::value({{word(7).as_string(), json::array({word(0)})}}));
    EXPECT_EQ(seen.at("accessedSlots").at("writes"), json::value({{word(5).as_string(), 1}}));
    EXPECT_EQ(seen.at("extCodeAccessInfo"), json::array({json::value(hex(other))}));
    EXPECT_EQ(seen.at("usedOpcodes").at("0x42"), 1);
    EXPECT_EQ(seen.at("usedOpcodes").at("0x5a"), 1) << "gas that is passed on does not count";
    EXPECT_FALSE(seen.at("usedOpcodes").as_object().contains("0x50"));
    EXPECT_EQ(seen.at("contractSize").at(hex(other)),
              json::value({{"contractSize", 1}, {"opcode", 0x3b}}));
    EXPECT_EQ(seen.at("keccak"), json::array({word(0)}));
    EXPECT_EQ(seen.at("outOfGas"), false);
    EXPECT_EQ(seen.at("calls").at(0).at("usedOpcodes").at("0x42"), 1);
}

}  // namespace
}  // namespace holdfast::api::testing
