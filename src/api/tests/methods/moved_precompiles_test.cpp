// Precompiled contracts in simulated calls: moved, replaced, and unchanged.
#include "api/testing/test_server.h"
#include "ledger/contracts/contract.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {
namespace {

class MovedPrecompiles : public ServerTest {
  protected:
    MovedPrecompiles() : ServerTest(led::genesis_with_contracts()) {}

    static std::string moving(const std::string& from, const std::string& to) {
        return fmt::format(R"("{}":{{"movePrecompileToAddress":"{}"}})", from, to);
    }
    static std::string params(const std::string& to, const std::string& overrides,
                              std::string_view data = "0x1234") {
        return fmt::format(R"([{{"to":"{}","data":"{}"}},"latest",{{{}}}])", to, data, overrides);
    }
    std::string call(const std::string& to, const std::string& overrides) {
        return std::string(result("eth_call", params(to, overrides)).as_string());
    }
    std::string refusal(const std::string& overrides) {
        return error("eth_call", params(sha256, overrides));
    }

    const std::string sha256 = "0x" + std::string(39, '0') + "2";
    const std::string identity = sha256.substr(0, 41) + "4";
    const std::string elsewhere = "0x" + std::string(34, '0') + "123456";
    const std::string digest = "0x3a103a4e5729ad68c02a678ae39accfbc0ae208096437401b7ceab63cca0622f";
};

TEST_F(MovedPrecompiles, AreWhereTheyWentAndNoLongerWhereTheyWere) {
    const std::string moved = moving(sha256, elsewhere);
    EXPECT_EQ(call(elsewhere, moved), digest);
    EXPECT_EQ(call(sha256, moved), "0x");
    EXPECT_EQ(call(sha256, ""), digest);
    EXPECT_EQ(call(identity, moving(sha256, identity)), digest);
    const json::value trace = result(
        "debug_traceCall", fmt::format(R"([{{"to":"{}","data":"0x1234"}},"latest",)"
                                       R"({{"tracer":"callTracer","stateOverrides":{{{}}}}}])",
                                       elsewhere, moved));
    EXPECT_EQ(trace.at("output"), json::value(digest));
}

TEST_F(MovedPrecompiles, GiveWayToCodeAlone) {
    const std::string code =
        to_hex0x(led::assemble({7, 0, led::Opcode::mstore, 32, 0, led::Opcode::return_output}));
    EXPECT_EQ(call(sha256, fmt::format(R"("{}":{{"code":"{}"}})", sha256, code)),
              hex(Hash32{U256(7).to_big_endian()}));
    EXPECT_EQ(call(sha256, fmt::format(R"("{}":{{"balance":"0x1"}})", sha256)), digest);
}

// The order does not matter.
TEST_F(MovedPrecompiles, LeaveTheHigherOfTwoThatGoToOnePlace) {
    const std::string one = moving(sha256, elsewhere), other = moving(identity, elsewhere);
    EXPECT_EQ(call(elsewhere, one + "," + other), "0x1234");
    EXPECT_EQ(call(elsewhere, other + "," + one), "0x1234");
}

TEST_F(MovedPrecompiles, CostWhatTheyDoAnywhere) {
    const auto estimate = [&](const std::string& overrides) {
        return result("eth_estimateGas", params(elsewhere, overrides, "0x"));
    };
    EXPECT_EQ(estimate(""), "0x5208");
    EXPECT_EQ(estimate(moving(sha256, elsewhere)), "0x5244");
    // A call of code from an override does not count as a plain payment either.
    const std::string code = to_hex0x(led::assemble({1, 0, evm::Opcode::mstore}));
    EXPECT_EQ(estimate(fmt::format(R"("{}":{{"code":"{}"}})", elsewhere, code)), "0x5213");
}

TEST_F(MovedPrecompiles, AreRefusedWithAReason) {
    EXPECT_EQ(refusal(moving(elsewhere, sha256)),
              "-32000 account " + elsewhere + " is not a precompile ledger.not_a_precompile");
    EXPECT_EQ(refusal(moving(sha256, elsewhere) + "," +
                      fmt::format(R"("{}":{{"balance":"0x1"}})", elsewhere)),
              "-32000 account " + elsewhere + " is already overridden ledger.moved_onto_override");
    EXPECT_EQ(refusal(moving(sha256, sha256)),
              "-32000 account " + sha256 + " is to move where it is ledger.moved_onto_itself");
    EXPECT_EQ(error("eth_simulateV1", fmt::format(R"([{{"blockStateCalls":[{{)"
                                                  R"("stateOverrides":{{{}}}}}]}}])",
                                                  moving(sha256, sha256)))
                  .substr(0, 6),
              "-38022");
    EXPECT_EQ(
        refusal(fmt::format(R"("{}":{{"movePrecompileToAddress":"0x12"}})", sha256)),
        "-32602 invalid argument 2: movePrecompileToAddress: hex string has length 2, want 40");
}

// Native contracts are part of the ledger, and rely on their state.
TEST_F(MovedPrecompiles, AreNotThoseOfTheLedgerItself) {
    const std::string members = hex(ledger::validators_address());
    const std::string expected_text = "-32000 ledger.override_native: the ledger runs " + members +
                                      " itself: leave it as it is ledger.override_native";
    EXPECT_EQ(refusal(moving(members, elsewhere)), expected_text);
    EXPECT_EQ(refusal(moving(sha256, members)), expected_text);
}

}  // namespace
}  // namespace holdfast::api::testing
