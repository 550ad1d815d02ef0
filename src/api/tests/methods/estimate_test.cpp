// What a payment needs besides its transfer: eth_estimateGas with lists, and the prices that code
// sees in calls.
#include "api/testing/test_server.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {
namespace {

using enum evm::Opcode;

class Estimates : public ServerTest {
  protected:
    Estimates() : ServerTest(make_priced_genesis()) {}

    static constexpr uint64_t base_fee = 1'000;
    static chain::Genesis make_priced_genesis() {
        chain::Genesis genesis = led::genesis_with_contracts();
        genesis.fees.base_fee_initial = U256(base_fee);
        genesis.fees.base_fee_fixed = true;
        genesis.alloc[probe_contract()] = {
            .balance = {},
            .nonce = 1,
            .code = led::assemble({basefee, 0, mstore, gasprice, 32, mstore, 64, 0, return_output}),
            .storage = {}};
        genesis.alloc[diary()] = {
            .balance = {},
            .nonce = 1,
            .code = led::assemble({timestamp, 0, sstore}),
            .storage = {{Hash32{}, {U256(genesis.timestamp).to_big_endian()}}}};
        genesis.alloc[cashier()] = {
            .balance = {}, .nonce = 1, .code = led::assemble({gasprice, 0, sstore}), .storage = {}};
        genesis.alloc[inspector()] = {
            .balance = {},
            .nonce = 1,
            .code = led::assemble({0, 0, log0, 0, calldataload, extcodesize}),
            .storage = {}};
        return genesis;
    }
    /// Asks for the code of the account in its input. Its log lifts the gas above the floor.
    static Address inspector() { return led::plain_address(0x1e5); }
    /// Keeps the price of the newest call.
    static Address cashier() { return led::plain_address(0xca5); }
    /// Keeps the time of the newest call.
    static Address diary() { return led::plain_address(0xd1a); }
    /// Returns the base fee and the gas price.
    static Address probe_contract() { return led::plain_address(0x7e11e5); }

    json::value estimate_payment(const std::string& more) {
        return result("eth_estimateGas",
                      fmt::format(R"([{{"from":"{}","to":"{}","value":"0x1"{}}}])",
                                  hex(led::account_address(1)), hex(led::plain_address(5)), more));
    }
    /// "BASEFEE GASPRICE", as the code of a call sees them.
    std::string prices_with(const std::string& fees, const std::string& more = "") {
        const json::value reported = result(
            "eth_call",
            fmt::format(R"([{{"to":"{}"{}}},"latest"{}])", hex(probe_contract()), fees, more));
        const Bytes words = from_hex(reported.as_string().c_str()).value();
        return fmt::format("{} {}", U256::from_big_endian(ByteView(words).first(32))->to_decimal(),
                           U256::from_big_endian(ByteView(words).last(32))->to_decimal());
    }
};

// [EIP-2930, EIP-7702]
TEST_F(Estimates, CountTheListsOfAPayment) {
    EXPECT_EQ(estimate_payment(""), "0x5208");
    const std::string word = hex(Hash32{});
    EXPECT_EQ(
        estimate_payment(fmt::format(R"(,"accessList":[{{"address":"{}","storageKeys":["{}"]}}])",
                                     hex(probe_contract()), word)),
        "0x62d4");
    const std::string signed_by_someone = fmt::format(
        R"(,"authorizationList":[{{"chainId":"0x0","address":"{}","nonce":"0x0","yParity":"0x0",)"
        R"("r":"0x1","s":"0x1"}}])",
        hex(probe_contract()));
    EXPECT_EQ(estimate_payment(signed_by_someone), "0xb3b0");
}

TEST_F(Estimates, AreRefusedAsSendingWouldBe) {
    const std::string rich = hex(led::account_address(1)), other = hex(led::plain_address(5));
    const auto zeros = [](size_t bytes) {
        return fmt::format(R"("data":"0x{}")", std::string(2 * bytes, '0'));
    };
    const std::pair<std::string, std::string_view> cases[] = {
        {zeros(49'153), "init_code_too_large"},
        {fmt::format(R"("to":"{}",{})", other, zeros(140'000)), "transaction.too_large"},
        {fmt::format(R"("from":"{}","to":"{}","maxFeePerGas":"0x1")", rich, other), "underpriced"},
        {fmt::format(R"("to":"{}","maxFeePerGas":"{:#x}")", other, base_fee - 1), "underpriced"},
        {fmt::format(R"("from":"{}","to":"{}","gasPrice":"0x400")", other, rich),
         "insufficient_funds"},
        {fmt::format(R"("to":"{}","chainId":"0x1")", other), "chainId does not match"},
        {R"("data":"0x00","authorizationList":[{}])", "\"to\" field is missing"}};
    for (const auto& [fields, expected_text] : cases)
        for (const auto& [method, gas] : {std::pair{"eth_estimateGas", ""},
                                          {"eth_fillTransaction", ""},
                                          {"eth_fillTransaction", R"(,"gas":"0x200000")"}}) {
            const std::string found = error(method, fmt::format("[{{{}{}}}]", fields, gas));
            EXPECT_TRUE(found.contains(expected_text))
                << method << gas << ": " << found.substr(0, 200);
        }
    EXPECT_TRUE(error("eth_fillTransaction", fmt::format(R"([{{"to":"{}","gas":"0x64"}}])", other))
                    .contains("intrinsic gas too low"));
}

TEST_F(Estimates, NameTheOptionsThatTheyCannotFollow) {
    const std::string call = fmt::format(R"({{"to":"{}"}})", hex(probe_contract()));
    const auto simulated = [this](std::string_view overrides) {
        return error(
            "eth_simulateV1",
            fmt::format(R"([{{"blockStateCalls":[{{"blockOverrides":{{{}}}}}]}}])", overrides));
    };
    EXPECT_TRUE(simulated(R"("withdrawals":[])").starts_with("no error"));
    EXPECT_TRUE(simulated(R"("withdrawals":[{}])").contains("this ledger has none"));
    EXPECT_TRUE(error("debug_traceCall", fmt::format(R"([{},"latest",{{"txIndex":"0x0"}}])", call))
                    .contains("txIndex"));
    EXPECT_TRUE(error("debug_traceCall", fmt::format(R"([{},"latest",{{"limit":"0x2"}}])", call))
                    .contains("limit"));
    EXPECT_TRUE(
        error("eth_estimateGas", fmt::format(R"([{},"latest",{{}},{{"gasLimit":"0x5209"}}])", call))
            .contains("exceeds allowance"));
}

// To write the time that is there already would cost 2,800 less.
TEST_F(Estimates, AreForABlockAfterTheNewest) {
    for (const char* block : {"", R"(,"latest")", R"(,"pending")"})
        EXPECT_EQ(
            result("eth_estimateGas", fmt::format(R"([{{"to":"{}"}}{}])", hex(diary()), block)),
            "0x6594");
}

// To write zero would cost 19,900 less.
TEST_F(Estimates, AreForATransactionThatPays) {
    EXPECT_EQ(result("eth_estimateGas", fmt::format(R"([{{"to":"{}"}}])", hex(cashier()))),
              "0xa860");
}

// Only the proposer of its own block is warm for a transaction, and another member may be next.
// Each mint of an ERC-721 token asks for the receiver's code. [EIP-3651]
TEST_F(Estimates, HoldWhoeverProposesTheBlock) {
    const std::string proposer =
        result("eth_getBlockByNumber", R"(["latest",false])").at("miner").as_string().c_str();
    const std::string call =
        fmt::format(R"({{"from":"{}","to":"{}","data":"0x{:0>64}"}})", hex(led::account_address(1)),
                    hex(inspector()), proposer.substr(2));
    const auto gas = [&](const std::string& beneficiary) {
        const std::string block =
            beneficiary.empty() ? "" : fmt::format(R"("feeRecipient":"{}")", beneficiary);
        const auto params = fmt::format(R"([{},"latest",{{}},{{{}}}])", call, block);
        return std::stoull(result("eth_estimateGas", params).as_string().c_str(), nullptr, 16);
    };
    EXPECT_EQ(gas(""), gas(hex(probe_contract())));
    EXPECT_EQ(gas(""), gas(proposer) + 2'500);
    const json::value list = result("eth_createAccessList", fmt::format("[{}]", call));
    EXPECT_EQ(list.at("accessList").at(0).at("address").as_string(), proposer);
}

// A contract that charges by the tip subtracts one from the other.
TEST_F(Estimates, ShowPricesAsATransactionWouldPay) {
    EXPECT_EQ(prices_with(""), "0 0");
    EXPECT_EQ(prices_with(R"(,"gasPrice":"0x0")"), "0 0");
    EXPECT_EQ(prices_with(R"(,"gasPrice":"0x7d0")"), "1000 2000");
    EXPECT_EQ(prices_with(R"(,"maxFeePerGas":"0x1388","maxPriorityFeePerGas":"0x7")"), "1000 1007");
    EXPECT_EQ(prices_with(R"(,"maxFeePerGas":"0x3ea","maxPriorityFeePerGas":"0x7")"), "1000 1002");
    EXPECT_EQ(prices_with(R"(,"maxFeePerGas":"0x1388")"), "1000 1000");
    EXPECT_EQ(prices_with(R"(,"maxPriorityFeePerGas":"0x7")"), "1000 1007");
    EXPECT_EQ(prices_with("", R"(,{},{"baseFeePerGas":"0x9"})"), "9 0");
}

}  // namespace
}  // namespace holdfast::api::testing
