// What a transaction used and changed, like geth's prestateTracer.
#include "api/testing/test_server.h"
#include "chain/transactions/contract_address.h"
#include "crypto/hash.h"
#include "ledger/contracts/proposals/proposals.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {
namespace {

using enum evm::Opcode;
using led::assemble;

class Prestate : public ServerTest {
  protected:
    Prestate() : ServerTest(led::genesis_with_contracts()) {}
    void SetUp() override {
        ServerTest::SetUp();
        backend.submit(led::send(0, 0, std::nullopt, led::creation_of(code)), {});
        backend.mine();
        // Slot 0 holds one, then two.
        backend.submit(led::send(0, 1, contract), {});
        backend.mine();
        sent = led::send(1, 0, contract, {}, U256(3));
        backend.submit(sent, {});
        backend.mine();
    }
    json::value trace(const std::string& config = "{}") {
        return result("debug_traceTransaction",
                      fmt::format(R"(["{}",{{"tracer":"prestateTracer","tracerConfig":{}}}])",
                                  hex(sent->hash), config));
    }
    json::value balance(const Address& address, int height) {
        return result("eth_getBalance", fmt::format(R"(["{}","{:#x}"])", hex(address), height));
    }
    static json::value word(uint64_t value) {
        return json::value(hex(Hash32{U256(value).to_big_endian()}));
    }
    /// Reads slot 7, adds one to slot 0.
    const Bytes code = assemble({7, sload, pop, 0, sload, 1, add, 0, sstore});
    const Address contract = chain::contract_address(led::account_address(0), 0);
    const Address sender = led::account_address(1), beneficiary = led::plain_address(0xfee);
    ledger::TransactionPtr sent;
};

TEST_F(Prestate, IsAllThatATransactionNeeds) {
    const json::object touched = trace().as_object();
    ASSERT_EQ(touched.size(), 3U) << touched;
    EXPECT_EQ(touched.at(hex(sender)), json::value({{"balance", balance(sender, 2)}}));
    EXPECT_EQ(touched.at(hex(beneficiary)), json::value({{"balance", balance(beneficiary, 2)}}));
    EXPECT_EQ(
        touched.at(hex(contract)),
        json::value({{"balance", "0x0"},
                     {"code", json::string(to_hex0x(code))},
                     {"codeHash", json::string(hex(crypto::keccak256(code)))},
                     {"nonce", 1},
                     {"storage", {{hex(Hash32{}), word(1)}, {word(7).as_string(), word(0)}}}}));
    const json::value bare = trace(R"({"disableCode":true,"disableStorage":true})");
    EXPECT_FALSE(bare.at(hex(contract)).as_object().contains("code"));
    EXPECT_FALSE(bare.at(hex(contract)).as_object().contains("storage"));
}

TEST_F(Prestate, OrWhatItChanged) {
    const json::value changed = trace(R"({"diffMode":true})");
    const json::value& before = changed.at("pre");
    const json::value& after = changed.at("post");
    EXPECT_EQ(before.at(hex(contract)).at("storage"), json::value({{hex(Hash32{}), word(1)}}));
    EXPECT_EQ(after.at(hex(contract)),
              json::value({{"balance", "0x3"}, {"storage", {{hex(Hash32{}), word(2)}}}}));
    EXPECT_EQ(after.at(hex(sender)), json::value({{"balance", balance(sender, 3)}, {"nonce", 1}}));
    EXPECT_EQ(after.at(hex(beneficiary)), json::value({{"balance", balance(beneficiary, 3)}}));
    EXPECT_EQ(error("debug_traceTransaction",
                    fmt::format(R"(["{}",{{"tracer":"prestateTracer","tracerConfig":)"
                                R"({{"diffMode":true,"includeEmpty":true}}}}])",
                                hex(sent->hash))),
              "-32602 invalid argument 1: cannot use diffMode with includeEmpty");
}

TEST_F(Prestate, IsReportedOfBlocksAndOfCallsAsWell) {
    const std::string options = R"({"tracer":"prestateTracer"})";
    const json::value block =
        result("debug_traceBlockByNumber", fmt::format(R"(["latest",{}])", options));
    EXPECT_EQ(block.at(0).at("result"), trace());
    const json::value called = result(
        "debug_traceCall", fmt::format(R"([{{"to":"{}"}},"latest",{}])", hex(contract), options));
    EXPECT_EQ(called.at(hex(contract)).at("storage").at(hex(Hash32{})), word(2));
}

// Native contracts run no instructions, but change state.
TEST_F(Prestate, KnowsWhatNativeContractsChange) {
    sent = led::make_transaction({.from = 2,
                                  .to = ledger::validators_address(),
                                  .data = ledger::encode_remove_member(NodeId(3)),
                                  .gas_limit = 1'000'000});
    backend.submit(sent, {});
    backend.mine();
    const json::value changed = trace(R"({"diffMode":true})");
    EXPECT_FALSE(
        changed.at("post").at(hex(ledger::proposals_address())).at("storage").as_object().empty());
}

}  // namespace
}  // namespace holdfast::api::testing
