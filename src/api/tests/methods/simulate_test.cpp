// eth_simulateV1, compared with all its cases in the public tests of execution-apis.
#include <set>

#include "api/testing/test_server.h"
#include "api/testing/test_suite.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {
namespace {

constexpr uint64_t base_height = 54, base_time = 540, base_fee_after = 23'985'819;

/// The fee from which an empty block comes down to `next`.
U256 fee_before(const U256& next) {
    U256 fee = next + next / 7;
    while (fee - fee / 8 < next) fee += 1;
    return fee;
}

/// A ledger whose block 54 equals that of the public tests, as far as a simulation can see.
chain::Genesis genesis_of_suite() {
    chain::Genesis genesis = led::genesis_with_contracts();
    genesis.chain_id = 3503995874084926;
    genesis.gas_limit = 200'000'000;
    genesis.timestamp = base_time - base_height / 2;  // two blocks a second
    genesis.alloc[Address{}].balance = 1;             // the miner's balance there
    genesis.fees.base_fee_min = {};
    genesis.fees.base_fee_initial = base_fee_after;
    for (uint64_t i = 0; i <= base_height; ++i)
        genesis.fees.base_fee_initial = fee_before(genesis.fees.base_fee_initial);
    return genesis;
}

class SimulatedBlocks : public ServerTest {
  protected:
    SimulatedBlocks() : ServerTest(genesis_of_suite()) {}
    void SetUp() override {
        ServerTest::SetUp();
        for (uint64_t i = 0; i < base_height; ++i) backend.mine();
    }
    json::value simulate(const std::string& requested) {
        return rpc("eth_simulateV1", fmt::format(R"([{},"latest"])", requested));
    }
};

/// Values that depend on missing state and blocks, and a root that is not computed.
const std::set<std::string_view> of_another_chain{"hash", "parentHash", "blockHash", "stateRoot",
                                                  "miner"};

// NOLINTNEXTLINE(misc-no-recursion)
void expect_like(const json::value& ours, const json::value& wanted, const std::string& where) {
    if (wanted.is_object() && ours.is_object()) {
        const bool is_transaction =
            wanted.as_object().contains("nonce") && wanted.as_object().contains("from");
        for (const auto& [name, value] : wanted.as_object()) {
            const json::value* const field = ours.as_object().if_contains(name);
            if (field == nullptr) {
                ADD_FAILURE() << where << " lacks " << name;
            } else if ((!of_another_chain.contains(name) || (is_transaction && name == "hash")) &&
                       (name != "returnData" || !where.starts_with("of a block"))) {
                expect_like(*field, value, where + "." + std::string(name));
            }
        }
        EXPECT_EQ(ours.as_object().size(), wanted.as_object().size()) << where;
    } else if (wanted.is_array() && ours.is_array()) {
        ASSERT_EQ(ours.as_array().size(), wanted.as_array().size()) << where;
        for (size_t i = 0; i < wanted.as_array().size(); ++i)
            expect_like(ours.at(i), wanted.at(i), where + "[" + std::to_string(i) + "]");
    } else {
        EXPECT_EQ(ours, wanted) << where;
    }
}

/// Cases whose contracts return hashes and the beneficiary of that chain's blocks.
const std::set<std::string> block_queries{
    "blockhash-simple",
    "blockhash-complex",
    "get-block-properties",
    "overwrite-existing-contract",
    "use-as-many-features-as-possible",
    "blockhash-start-before-head",
    "contract-calls-itself",
    "add-more-non-defined-BlockStateCalls-than-fit-but-now-with-fit"};
/// Cases that need an earlier block of that chain, or pay its beneficiary. Only the imported chain
/// can answer them: imported/explore/suite_test.cpp. And no ledger of ours takes blobs.
const std::set<std::string> only_for_that_chain{
    "blobs", "empty-with-block-num-set-firstblock", "empty-with-block-num-set-minusone",
    "self-destructing-state-override", "self-destructive-contract-produces-logs"};

TEST_F(SimulatedBlocks, AreThoseOfThePublicSuite) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    size_t compared = 0;
    for (const Exchange& exchange : read_suite(*folder)) {
        const std::string_view prefix = "eth_simulateV1/ethSimulate-";
        if (!exchange.name.starts_with(prefix)) continue;
        const std::string name =
            exchange.name.substr(prefix.size(), exchange.name.size() - 3 - prefix.size());
        if (only_for_that_chain.contains(name)) continue;
        SCOPED_TRACE(name);
        const std::string params = json::serialize(exchange.request.at("params"));
        const json::value response = rpc("eth_simulateV1", params);
        ++compared;
        if (const json::value* wanted = exchange.response.if_contains("error")) {
            ASSERT_TRUE(response.as_object().contains("error")) << response;
            EXPECT_EQ(response.at("error").at("code"), wanted->at("code")) << response;
            EXPECT_EQ(response.at("error").at("message"), wanted->at("message"));
            continue;
        }
        ASSERT_TRUE(response.as_object().contains("result")) << response;
        expect_like(response.at("result"), exchange.response.at("result"),
                    block_queries.contains(name) ? "of a block" : "");
    }
    EXPECT_GE(compared, 50U);
}

TEST_F(SimulatedBlocks, RefuseTheHighestNonceAsThePoolDoes) {
    const std::string account = R"("0xc000000000000000000000000000000000000000")";
    const json::value response =
        simulate(R"({"validation":true,"blockStateCalls":[{"stateOverrides":{)" + account +
                 R"(:{"nonce":"0xffffffffffffffff"}},"calls":[{"from":)" + account + "}]}]}");
    EXPECT_EQ(response.at("error").at("data").at("code"), "transaction.nonce_max") << response;
}

TEST_F(SimulatedBlocks, KnowTheHashesOfTheBlocksBefore) {
    const std::string probe_contract = hex(led::plain_address(1));
    // Returns the hash of the block whose number is the call's data.
    const std::string code =
        to_hex0x(led::assemble({0, evm::Opcode::calldataload, evm::Opcode::blockhash, 0,
                                evm::Opcode::mstore, 32, 0, evm::Opcode::return_output}));
    const auto of = [&](uint64_t height) {
        return fmt::format(R"({{"to":"{}","data":"{}"}})", probe_contract,
                           hex(Hash32{U256(height).to_big_endian()}));
    };
    const json::value blocks =
        simulate(fmt::format(R"({{"blockStateCalls":[{{"stateOverrides":{{"{}":{{"code":"{}"}}}},)"
                             R"("calls":[{}]}},{{"calls":[{}]}}]}})",
                             probe_contract, code, of(54), of(55)))
            .at("result");
    EXPECT_EQ(blocks.at(0).at("calls").at(0).at("returnData"), blocks.at(0).at("parentHash"));
    EXPECT_EQ(blocks.at(0).at("parentHash"),
              json::value(hex(backend.reader().block_hash(Height(54)).value())));
    EXPECT_EQ(blocks.at(1).at("calls").at(0).at("returnData"), blocks.at(0).at("hash"));
}

TEST_F(SimulatedBlocks, HaveBounds) {
    const auto repeated = [](std::string_view one, size_t count) {
        std::string all;
        for (size_t i = 0; i < count; ++i) all.append(all.empty() ? "" : ",").append(one);
        return all;
    };
    const auto refusal = [&](const std::string& requested) {
        return error_of(simulate(requested));
    };
    const std::string calls = fmt::format(R"({{"calls":[{}]}})", repeated("{}", 5'000));
    EXPECT_EQ(refusal(R"({"blockStateCalls":[]})"), "-32602 empty input");
    EXPECT_EQ(refusal(fmt::format(R"({{"blockStateCalls":[{}]}})", repeated(calls, 3))),
              "-38026 too many calls: 15000 > 10000");
    EXPECT_EQ(
        refusal(fmt::format(R"({{"blockStateCalls":[{{"calls":[{}]}}]}})", repeated("{}", 5'001))),
        "-38026 too many calls in a block: 5001 > 5000");
    EXPECT_EQ(
        refusal(R"({"blockStateCalls":[{"blockOverrides":{"number":"0xffffffffffffffff"}}]})"),
        "-38026 too many blocks simulation.too_many_blocks");
    EXPECT_EQ(
        refusal(R"({"blockStateCalls":[{"blockOverrides":{"time":"0xffffffffffffffff"}},{}]})"),
        "-38021 block timestamps must be in order: 11 <= 18446744073709551615 "
        "simulation.block_times");
    // Balances from overrides add up over the blocks, but no sum of balances may exceed 256 bits.
    const std::string rich = fmt::format(R"({{"stateOverrides":{{"{}":{{"balance":"0x8{}"}}}}}})",
                                         hex(led::plain_address(1)), std::string(63, '0'));
    EXPECT_TRUE(refusal(fmt::format(R"({{"blockStateCalls":[{}]}})", repeated(rich, 2)))
                    .ends_with("ledger.override_too_large"));
    EXPECT_EQ(refusal(R"({"blockStateCalls":[{"call":[]}]})").substr(0, 6), "-32602");
}

}  // namespace
}  // namespace holdfast::api::testing
