// The EVM stops only when its gas ends, so no request may give a simulation unbounded gas.
#include "api/testing/test_server.h"

namespace holdfast::api::testing {
namespace {

struct GasLimits {
    uint64_t block, transaction;
    uint64_t call;  ///< the most that a simulation gets
};

class CallGas : public ServerTest, public ::testing::WithParamInterface<GasLimits> {
  protected:
    CallGas() : ServerTest(genesis_with(GetParam())) {}

    static chain::Genesis genesis_with(const GasLimits& limits) {
        chain::Genesis genesis = led::make_genesis();
        genesis.rules = {7};  // newer ones bound the gas of a block
        genesis.gas_limit = limits.block;
        genesis.transaction_gas_max = limits.transaction;
        return genesis;
    }
    static uint64_t number(const json::value& text) {
        return std::stoull(text.as_string().c_str(), nullptr, 16);
    }
    /// `fields`: more of the call. `block`: its overrides.
    void expect_gas(uint64_t expected, std::string_view fields, std::string_view block) {
        constexpr uint64_t used_before = 21'002;
        const std::string to = hex(led::plain_address(1)),
                          call = fmt::format(R"({{"to":"{}"{}}},"latest")", to, fields),
                          returns_gas =
                              fmt::format(R"({{"{}":{{"code":"0x5a5f5260205ff3"}}}})", to);
        EXPECT_EQ(number(result("eth_call", fmt::format("[{},{},{}]", call, returns_gas, block))),
                  expected - used_before);
        const json::value trace = result(
            "debug_traceCall",
            fmt::format(R"([{},{{"tracer":"callTracer","stateOverrides":{},"blockOverrides":{}}}])",
                        call, returns_gas, block));
        EXPECT_EQ(number(trace.at("gas")), expected);
        EXPECT_EQ(number(trace.at("output")), expected - used_before);
    }
};

TEST_P(CallGas, HasALimitWhereverItComesFrom) {
    const uint64_t most = GetParam().call;
    expect_gas(std::min(most, GetParam().block), "", "{}");
    expect_gas(most, R"(,"gas":"0x7fffffffffffffff")", "{}");
    expect_gas(most, "", R"({"gasLimit":"0x7fffffffffffffff"})");
    expect_gas(most, R"(,"gas":"0x0")", R"({"gasLimit":"0xffffffffffffffff"})");
    expect_gas(0x10000, "", R"({"gasLimit":"0x10000"})");
}

INSTANTIATE_TEST_SUITE_P(Ledgers, CallGas,
                         ::testing::Values(GasLimits{30'000'000, 16'000'000, 50'000'000},
                                           GasLimits{uint64_t{1} << 53, 16'000'000, 50'000'000},
                                           GasLimits{90'000'000, 80'000'000, 80'000'000}));

}  // namespace
}  // namespace holdfast::api::testing
