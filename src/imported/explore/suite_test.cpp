// Every request of the public suite of execution-apis, on the chain that it was made for, with the
// answers compared.
#include "api/testing/test_suite.h"
#include "imported/explore/testing/test_public_chain.h"

namespace holdfast::imported {
namespace {

using api::testing::Exchange;

/// The first difference; empty if they are the same.
// NOLINTNEXTLINE(misc-no-recursion)
std::string difference(const json::value& ours, const json::value& wanted,
                       const std::string& where) {
    if (wanted.is_object() && ours.is_object()) {
        for (const auto& [name, value] : wanted.as_object()) {
            const json::value* field = ours.as_object().if_contains(name);
            if (field == nullptr) return fmt::format("{} lacks {}", where, std::string(name));
            if (auto found = difference(*field, value, where + "." + std::string(name));
                !found.empty())
                return found;
        }
        for (const auto& [name, value] : ours.as_object())
            if (!wanted.as_object().contains(name))
                return fmt::format("{} has {}", where, std::string(name));
        return {};
    }
    if (wanted.is_array() && ours.is_array()) {
        if (ours.as_array().size() != wanted.as_array().size())
            return fmt::format("{} has {} items, not {}", where, ours.as_array().size(),
                               wanted.as_array().size());
        for (size_t i = 0; i < wanted.as_array().size(); ++i)
            if (auto found =
                    difference(ours.at(i), wanted.at(i), where + "[" + std::to_string(i) + "]");
                !found.empty())
                return found;
        return {};
    }
    if (ours == wanted) return {};
    return fmt::format("{} is {}, not {}", where, json::serialize(ours).substr(0, 300),
                       json::serialize(wanted).substr(0, 300));
}

/// Only the code of an error counts: each program has its own messages.
std::string problem_of(const json::object& response, const Exchange& exchange) {
    const json::value* error = response.if_contains("error");
    if (const json::value* wanted = exchange.response.if_contains("error")) {
        if (error == nullptr) return "is answered, not refused: " + json::serialize(*wanted);
        return difference(error->at("code"), wanted->at("code"), "the error's code");
    }
    if (error != nullptr) return "is refused: " + json::serialize(*error);
    const json::value &ours = response.at("result"), &wanted = exchange.response.at("result");
    if (!exchange.is_about_form) return difference(ours, wanted, "the result");
    return ours.kind() == wanted.kind() ? "" : "has another form";
}

TEST_F(PublicChain, IsServedAsByOthers) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    ASSERT_NO_FATAL_FAILURE(begin(*folder));
    size_t held = 0;
    for (const Exchange& exchange : api::testing::read_suite(*folder)) {
        const std::string problem = problem_of(send_request(exchange.request), exchange);
        if (exchange.request.at("method") == "eth_sendRawTransaction") {
            EXPECT_TRUE(problem.starts_with("is refused")) << "no block comes: " << exchange.name;
        } else {
            EXPECT_EQ(problem, "") << exchange.name;
            held += problem.empty() ? 1U : 0U;
        }
    }
    EXPECT_GE(held, 150U);
}

uint64_t number_in(const json::value& object, std::string_view name) {
    return U256::parse(object.at(name).as_string()).value_or(U256{}).low64();
}

TEST_F(PublicChain, HasAChainThatRunsOnceMoreBlockByBlock) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    ASSERT_NO_FATAL_FAILURE(begin(*folder));
    for (uint64_t number = 1; number <= 54; ++number) {
        const json::value block =
            result("eth_getBlockByNumber", fmt::format("[\"0x{:x}\",false]", number));
        const json::value traces =
            result("debug_traceBlockByNumber",
                   fmt::format(R"(["0x{:x}",{{"tracer":"callTracer"}}])", number));
        uint64_t gas_used = 0;
        for (const json::value& one : traces.as_array())
            gas_used += number_in(one.at("result"), "gasUsed");
        EXPECT_EQ(gas_used, number_in(block, "gasUsed")) << "block " << number;
        const json::value steps =
            result("debug_traceBlockByNumber", fmt::format(R"(["0x{:x}",{{"limit":9}}])", number));
        EXPECT_EQ(steps.as_array().size(), traces.as_array().size());
    }
}

TEST_F(PublicChain, ShowsWhatBlocksOfOursHaveNot) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    ASSERT_NO_FATAL_FAILURE(begin(*folder));
    const json::value block = result("eth_getBlockByNumber", R"(["0x3",false])");
    EXPECT_EQ(result("eth_getUncleCountByBlockNumber", R"(["0x3"])"), "0x1");
    const json::value ommer = result("eth_getUncleByBlockNumberAndIndex", R"(["0x3","0x0"])");
    EXPECT_EQ(ommer.at("hash"), block.at("uncles").at(0));
    EXPECT_FALSE(ommer.as_object().contains("baseFeePerGas"));
    EXPECT_TRUE(result("eth_getUncleByBlockNumberAndIndex", R"(["0x3","0x1"])").is_null());
    const json::value paid = result("eth_getBlockByNumber", R"(["0x27",false])");
    EXPECT_EQ(paid.at("withdrawals").as_array().size(), 1U);
    // One blob of the six that are possible.
    const json::value fees = result("eth_feeHistory", R"(["0x2","0x2a",[]])");
    EXPECT_EQ(fees.at("baseFeePerBlobGas").as_array().size(), 3U);
    EXPECT_EQ(fees.at("blobGasUsedRatio").at(0), 0);
    EXPECT_NEAR(fees.at("blobGasUsedRatio").at(1).as_double(), 1.0 / 6, 1e-9);
}

// The hash and the size are those that another client gives for the same request.
TEST_F(PublicChain, ShowsSimulatedBlocksInTheFormOfTheirFork) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    ASSERT_NO_FATAL_FAILURE(begin(*folder));
    const json::value blocks = result("eth_simulateV1", R"([{"blockStateCalls":[{}]},"0x1"])");
    const json::object& block = blocks.at(0).as_object();
    EXPECT_EQ(block.at("hash"),
              "0x12440c5fd94e6727dcfaaeb119e10f7f09877697ff623b91e6250a7adbf3db88");
    EXPECT_EQ(block.at("size"), "0x1fc");
    for (const std::string_view later : {"baseFeePerGas", "withdrawals", "requestsHash"})
        EXPECT_FALSE(block.contains(later)) << later;

    const std::string sender = "0x" + std::string(40, 'c');
    json::object requested{{"calls", json::array{json::object{{"from", sender}}}}};
    requested["stateOverrides"] =
        json::object{{sender, json::object{{"nonce", "0xffffffffffffffff"}}}};
    const json::object wish{{"validation", true}, {"blockStateCalls", json::array{requested}}};
    const json::object refused = send_request({{"jsonrpc", "2.0"},
                                               {"id", 1},
                                               {"method", "eth_simulateV1"},
                                               {"params", json::array{wish}}});
    EXPECT_EQ(refused.at("error").at("code"), -32603) << refused;
}

}  // namespace
}  // namespace holdfast::imported
