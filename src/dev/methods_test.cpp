// The calls of test suites, over a real socket.
#include "dev/testing/test_methods.h"

namespace holdfast::dev::testing {
namespace {

TEST_F(DevMethods, ATransactionIsInABlockWhenItsHashIsReturned) {
    const std::string hash =
        rpc("eth_sendTransaction", fmt::format(R"({{"to":{},"value":"0x5"}})", someone));
    EXPECT_EQ(hash.size(), 68U) << hash;
    const auto receipt = json::parse(rpc("eth_getTransactionReceipt", hash));
    EXPECT_EQ(receipt.at("status").as_string(), "0x1");
    EXPECT_EQ(receipt.at("blockNumber").as_string(), "0x1");
    EXPECT_EQ(json::serialize(receipt.at("from")), first);
    EXPECT_EQ(rpc("eth_getBalance", someone), "\"0x5\"");
    const std::string raw =
        to_hex0x(led::make_transaction({.from = 2, .to = led::plain_address(7)})->raw);
    EXPECT_EQ(rpc("eth_sendRawTransaction", "\"" + raw + "\"").size(), 68U);
    EXPECT_EQ(head(), 2U);
}

TEST_F(DevMethods, APaymentWithAnAccessListGetsTheGasForIt) {
    const std::string hash =
        rpc("eth_sendTransaction",
            fmt::format(
                R"({{"to":{0},"value":"0x5","accessList":[{{"address":{0},"storageKeys":[]}}]}})",
                someone));
    EXPECT_EQ(json::parse(rpc("eth_getTransactionReceipt", hash)).at("gasUsed"), "0x5b68") << hash;
}

TEST_F(DevMethods, AnEstimateNeedsNoMoney) {
    const std::string call = fmt::format(R"({{"from":{0},"to":{0},"value":"0x5"}})", someone);
    EXPECT_EQ(rpc("eth_estimateGas", call), "\"0x5208\"");
    EXPECT_EQ(rpc("eth_getBalance", someone), "\"0x0\"");
    EXPECT_TRUE(rpc("eth_call", call).starts_with("error")) << "as with anvil";
}

TEST_F(DevMethods, CallsMoveWhatIsPrecompiled) {
    const std::string moved = R"("0x0000000000000000000000000000000000123456")";
    EXPECT_EQ(rpc("eth_call", fmt::format(R"({{"to":{0},"data":"0x1234"}},"latest",)"
                                          R"({{"0x0000000000000000000000000000000000000002":)"
                                          R"({{"movePrecompileToAddress":{0}}}}})",
                                          moved)),
              R"("0x3a103a4e5729ad68c02a678ae39accfbc0ae208096437401b7ceab63cca0622f")");
}

TEST_F(DevMethods, AnUnknownAccountIsRefusedUntilItIsImpersonated) {
    rpc("hardhat_setBalance", someone + R"(,"0xde0b6b3a7640000")");
    const std::string payment =
        fmt::format(R"({{"from":{},"to":{},"value":"0x1"}})", someone, first);
    EXPECT_TRUE(rpc("eth_sendTransaction", payment).contains("Unknown account"));
    EXPECT_EQ(rpc("hardhat_impersonateAccount", someone), "true");
    EXPECT_TRUE(rpc("eth_accounts").contains(someone));
    EXPECT_EQ(rpc("eth_sendTransaction", payment).size(), 68U);
    EXPECT_EQ(rpc("hardhat_stopImpersonatingAccount", someone), "true");
    EXPECT_EQ(rpc("hardhat_stopImpersonatingAccount", someone), "false");
    EXPECT_EQ(rpc("anvil_stopImpersonatingAccount", someone), "null");
    EXPECT_TRUE(rpc("eth_sendTransaction", payment).starts_with("error"));
    EXPECT_EQ(rpc("eth_sendUnsignedTransaction", payment).size(), 68U);
    rpc("anvil_autoImpersonateAccount", "true");
    EXPECT_EQ(rpc("eth_sendTransaction", payment).size(), 68U);
}

// Reverts with the word "no" as its reason.
TEST_F(DevMethods, AFailureIsReportedWithItsReason) {
    const std::string error_no = "08c379a0" + std::string(62, '0') + "20" + std::string(63, '0') +
                                 "2" + "6e6f" + std::string(60, '0');
    rpc("hardhat_setCode", someone + ",\"0x6064600c60003960646000fd" + error_no + "\"");
    const std::string call = fmt::format(R"({{"to":{},"gas":"0x186a0"}})", someone);
    EXPECT_EQ(rpc("eth_sendTransaction", call), "error 3: execution reverted: no");
    EXPECT_EQ(head(), 1U) << "it is in a block all the same";
    rpc("hardhat_setCode", someone + ",\"0xfe\"");
    EXPECT_EQ(rpc("eth_sendTransaction", call), "error -32000: invalid opcode");
}

TEST_F(DevMethods, ACallThatHaltsReturnsNothing) {
    const std::string call = given_code("fe");
    for (const std::string_view method : {"eth_call", "eth_estimateGas"}) {
        const std::string body =
            fmt::format(R"({{"jsonrpc":"2.0","id":1,"method":"{}","params":[{}]}})", method, call);
        const json::value error = json::parse(http->request("POST", "/", body).body).at("error");
        EXPECT_EQ(error.at("message").as_string(), "invalid opcode");
        EXPECT_EQ(error.at("data").as_string(), "0x") << method;
    }
}

TEST_F(DevMethods, AFailureNamesItsTransaction) {
    const std::string call = given_code("fe");
    const auto response = json::parse(
        http->request("POST", "/",
                      R"({"jsonrpc":"2.0","id":1,"method":"eth_sendTransaction","params":[)" +
                          call + "]}")
            .body);
    const json::value& data = response.at("error").at("data");
    EXPECT_EQ(data.at("data").as_string(), "0x");
    const std::string receipt =
        rpc("eth_getTransactionReceipt", json::serialize(data.at("txHash")));
    EXPECT_TRUE(receipt.contains(R"("status":"0x0")")) << receipt;
}

// PUSH11 "console.log", and a call of that address with the selector of log(uint256) and a word.
TEST_F(DevMethods, TheTerminalShowsWhatContractsLog) {
    const std::string logs_7 = "63f82c50f15f5260076020525f5f6024601c6a636f6e736f6c652e6c6f675afa00";
    const std::string call = given_code(logs_7);
    shown();
    rpc("eth_sendTransaction", call);
    std::string text = shown();
    EXPECT_TRUE(text.starts_with("eth_sendTransaction\n  0x")) << text;
    EXPECT_TRUE(text.contains(" in block 1, ")) << text;
    EXPECT_TRUE(text.ends_with("  console.log:\n    7\n")) << text;
    rpc("eth_call", call);
    EXPECT_EQ(shown(), "eth_call\n  console.log:\n    7\n");
    rpc("eth_estimateGas", call);
    EXPECT_EQ(shown(), "eth_estimateGas\n");
    rpc("hardhat_setLoggingEnabled", "false");
    shown();
    rpc("eth_call", call);
    EXPECT_EQ(shown(), "");
}

TEST_F(DevMethods, TheTerminalCanShowOnlyWhatContractsLog) {
    network->report().has_only_logs = true;
    const std::string logs_7 = "63f82c50f15f5260076020525f5f6024601c6a636f6e736f6c652e6c6f675afa";
    for (const std::string_view end : {"00", "5f5ffd"}) {
        const std::string call = given_code(logs_7 + std::string(end));
        rpc("eth_call", call);
        EXPECT_EQ(shown(), "7\n");
        rpc("eth_sendTransaction", call);
        EXPECT_EQ(shown(), "7\n");
    }
    rpc("eth_estimateGas", given_code(logs_7 + "5f5ffd"));
    EXPECT_EQ(shown(), "7\n") << "no transaction follows a failed estimate";
    rpc("eth_sendTransaction", given_code("5f5ffd"));
    EXPECT_EQ(shown(), "");
}

TEST_F(DevMethods, TheTerminalShowsWhyAndWhere) {
    rpc("eth_call", given_code("5f5ffd"));
    EXPECT_TRUE(shown().ends_with("eth_call\n  Reverted without a reason\n"));
    rpc("eth_sendTransaction", R"({"data":"0x00"})");
    EXPECT_TRUE(shown().contains("  Contract created: 0x"));
    rpc("eth_blockNumber");
    rpc("eth_blockNumber");
    EXPECT_EQ(shown(), "eth_blockNumber\n") << "a client that asks again and again is one line";
}

// The compiler's output is deep, and names in it can contain what controls a terminal.
TEST_F(DevMethods, TheTerminalNamesTheLineOfAFailure) {
    const std::string deep = std::string(100, '[') + std::string(100, ']');
    const std::string input =
        R"("0.8.30",{"language":"Solidity","sources":{"\u001bA.sol":{"content":"\n\n{}"}}})";
    const std::string code = R"({"object":"5f5ffd","sourceMap":"2:2:0"})";
    const std::string output = fmt::format(
        R"({{"sources":{{"\u001bA.sol":{{"id":0,"ast":{{"nodes":[)"
        R"({{"nodeType":"ContractDefinition","src":"2:2:0","nodes":[{{"body":{}}}]}}]}}}}}},)"
        R"("contracts":{{"\u001bA.sol":{{"A":{{"evm":{{"methodIdentifiers":{{}},"bytecode":{},)"
        R"("deployedBytecode":{}}}}}}}}}}})",
        deep, code, code);
    EXPECT_EQ(rpc("hardhat_addCompilationResult", input + "," + output), "true");
    const std::string call = given_code("5f5ffd");
    const std::string lines =
        "  Reverted without a reason\n    at A.<unrecognized-selector> (\\u001bA.sol:3)\n";
    shown();
    rpc("eth_call", call);
    EXPECT_EQ(shown(), "eth_call\n" + lines);
    rpc("eth_estimateGas", call);
    EXPECT_EQ(shown(), "eth_estimateGas\n" + lines);
    rpc("eth_sendTransaction", call);
    EXPECT_TRUE(shown().ends_with(" gas\n" + lines));
    EXPECT_EQ(rpc("holdfast_failingLines", call),
              R"j(["A.<unrecognized-selector> (\u001bA.sol:3)"])j");
    EXPECT_EQ(rpc("holdfast_failingLines", fmt::format(R"({{"to":{}}})", first)), "[]");
    EXPECT_TRUE(rpc("hardhat_addCompilationResult", input + ",{}").contains("dev.bad_compilation"));
    EXPECT_TRUE(rpc("hardhat_addCompilationResult", input).contains("invalid argument 2"));
}

TEST_F(DevMethods, FailingLinesOfAnEndlessLoopRunOutOfGas) {
    EXPECT_EQ(rpc("holdfast_failingLines", R"({"data":"0x5b600056","gas":"0x7fffffffffffffff"})"),
              R"(["<UnrecognizedContract>.constructor"])");
}

TEST_F(DevMethods, AnOverrideLeavesSpaceForBalancesThatWereSet) {
    const U256 large = U256(1) << 223, rest = U256{} - large;
    rpc("hardhat_setBalance", fmt::format(R"({},"{}")", first, large.to_hex_quantity()));
    const std::string payment =
        fmt::format(R"({{"from":{0},"to":{1},"value":"{2}"}},"latest",{{{1}:{{"balance":"{3}"}}}})",
                    first, someone, large.to_hex_quantity(), rest.to_hex_quantity());
    EXPECT_TRUE(rpc("eth_call", payment).contains("ledger.override_too_large"));
}

TEST_F(DevMethods, ATransactionThatCannotBeMinedIsNamedAtOnce) {
    const std::string hash =
        rpc("eth_sendTransaction", fmt::format(R"({{"to":{},"nonce":"0x5"}})", someone));
    EXPECT_EQ(hash.size(), 68U);
    EXPECT_TRUE(shown().contains("waits: its nonce is 5, and the next one of"));
    EXPECT_EQ(head(), 0U);
}

TEST_F(DevMethods, PendingIncludesThePool) {
    rpc("evm_setAutomine", "false");
    const std::string hash =
        rpc("eth_sendTransaction", fmt::format(R"({{"to":{},"value":"0x7"}})", someone));
    EXPECT_EQ(rpc("eth_getBalance", someone + ",\"pending\""), "\"0x7\"");
    EXPECT_EQ(rpc("eth_getBalance", someone + ",\"latest\""), "\"0x0\"");
    const std::string block = rpc("eth_getBlockByNumber", "\"pending\",false");
    EXPECT_TRUE(block.contains(hash)) << block;
    EXPECT_TRUE(block.contains(R"("number":"0x1")")) << block;
    EXPECT_EQ(rpc("eth_getBlockTransactionCountByNumber", "\"pending\""), "\"0x1\"");
    EXPECT_EQ(head(), 0U);
}

TEST_F(DevMethods, NumbersMayBeWrittenInAnyForm) {
    EXPECT_EQ(rpc("hardhat_setBalance", someone + R"(,"0x056bc75e2d63100000")"), "true");
    EXPECT_EQ(rpc("eth_getBalance", someone + R"(,"0x00")"), "\"0x56bc75e2d63100000\"");
    EXPECT_EQ(rpc("evm_increaseTime", "\"100\""), "\"100\"");
    EXPECT_TRUE(rpc("evm_increaseTime", "\"1x\"").starts_with("error -32602"));
}

TEST_F(DevMethods, LogsAreFoundInAnyRange) {
    const std::string call = given_code("5f5fa000");  // an empty log
    rpc("eth_sendTransaction", call);
    rpc("hardhat_mine", "\"0x2af8\"");
    rpc("eth_sendTransaction", call);
    for (const std::string& filter : {std::string(), "\"address\":" + someone + ","}) {
        const auto logs = json::parse(
            rpc("eth_getLogs", "{" + filter + R"("fromBlock":"0x0","toBlock":"latest"})"));
        ASSERT_TRUE(logs.is_array()) << logs;
        EXPECT_EQ(logs.as_array().size(), 2U);
    }
}

TEST_F(DevMethods, AnvilsNamesCountAsAnvilDoes) {
    EXPECT_EQ(rpc("anvil_mine", "3,60"), "null");
    EXPECT_TRUE(rpc("eth_getBlockByNumber", R"("latest",false)")
                    .contains(fmt::format(R"("timestamp":"{:#x}")", clock.seconds + 180)));
    EXPECT_EQ(rpc("anvil_getIntervalMining"), "null");
    rpc("anvil_setIntervalMining", "3600");
    EXPECT_EQ(rpc("anvil_getAutomine"), "false");
    EXPECT_EQ(rpc("anvil_getIntervalMining"), "3600");
    rpc("anvil_setAutomine", "true");
    EXPECT_EQ(rpc("anvil_getIntervalMining"), "null");
    rpc("anvil_setNonce", someone + ",5");
    EXPECT_EQ(rpc("anvil_setNonce", someone + ",3"), "null");
    EXPECT_TRUE(rpc("hardhat_setNonce", someone + ",2").starts_with("error"));
    EXPECT_EQ(rpc("anvil_addBalance", someone + ",5"), "null");
    EXPECT_EQ(rpc("anvil_addBalance", someone + ",6"), "null");
    EXPECT_EQ(rpc("eth_getBalance", someone), "\"0xb\"");
    const uint64_t later = clock.seconds + 10'000;
    EXPECT_TRUE(rpc("anvil_setTime", std::to_string(later)).starts_with("98"));
    const auto blocks = json::parse(rpc("anvil_mine_detailed", R"({"blocks":2})"));
    ASSERT_EQ(blocks.as_array().size(), 2U);
    EXPECT_EQ(blocks.at(0).at("timestamp").as_string(), fmt::format("{:#x}", later));
    EXPECT_EQ(head(), 5U);
}

TEST_F(DevMethods, TransactionsAreFoundAsAnvilFindsThem) {
    const std::string hash = rpc("eth_sendTransaction", fmt::format(R"({{"to":{}}})", someone));
    EXPECT_TRUE(rpc("eth_getTransactionBySenderAndNonce", first + ",\"0x0\"").contains(hash));
    EXPECT_EQ(rpc("eth_getTransactionBySenderAndNonce", first + ",\"0x1\""), "null");
    EXPECT_EQ(rpc("eth_getRawTransactionByBlockNumberAndIndex", R"("0x1","0x0")"),
              rpc("eth_getRawTransactionByHash", hash));
    EXPECT_EQ(rpc("eth_getRawTransactionByBlockNumberAndIndex", R"("0x1","0x1")"), "null");
    EXPECT_TRUE(rpc("eth_getAccount", first).contains(R"("nonce":"0x1")"));
}

TEST_F(DevMethods, ThePoolCanBeEmptied) {
    rpc("evm_setAutomine", "false");
    const auto pay = [&](size_t from) {
        rpc("eth_sendTransaction",
            fmt::format(R"({{"from":{},"to":{}}})", quoted(led::account_address(from)), someone));
    };
    const auto pooled = [&] { return rpc("txpool_status"); };
    pay(0);
    pay(1);
    EXPECT_EQ(rpc("anvil_removePoolTransactions", first), "null");
    EXPECT_TRUE(pooled().contains(R"("pending":"0x1")"));
    pay(0);
    EXPECT_EQ(rpc("anvil_dropAllTransactions"), "null");
    EXPECT_TRUE(pooled().contains(R"("pending":"0x0")"));
}

TEST_F(DevMethods, BlocksCanBeReplaced) {
    rpc("hardhat_mine", "\"0x5\"");
    EXPECT_EQ(rpc("anvil_rollback"), "null");
    EXPECT_EQ(head(), 4U);
    const std::string payment = fmt::format(R"({{"to":{},"value":"0x5"}})", someone);
    EXPECT_EQ(rpc("anvil_reorg", fmt::format("3,[[{},1]]", payment)), "null");
    EXPECT_EQ(head(), 4U);
    EXPECT_EQ(rpc("eth_getBalance", someone + ",\"0x2\""), "\"0x0\"");
    EXPECT_EQ(rpc("eth_getBalance", someone + ",\"0x3\""), "\"0x5\"");
    EXPECT_TRUE(rpc("anvil_rollback", "5").starts_with("error -32602"));
    for (const std::string& list : {fmt::format("[[{},2]]", payment), std::string("[1]")})
        EXPECT_TRUE(rpc("anvil_reorg", "2," + list).starts_with("error -32602"));
    EXPECT_EQ(head(), 4U);
}

// Returns the slot with the number of the account that balanceOf names.
TEST_F(DevMethods, ATokenHasTheBalancesThatAreSet) {
    given_code("6004355460005260206000f3");
    const std::string owner = quoted(led::plain_address(9));
    EXPECT_EQ(rpc("anvil_dealERC20", owner + "," + someone + ",\"0x2a\""), "null");
    const std::string balance_of =
        "0x70a08231" + std::string(24, '0') + to_hex(led::plain_address(9).view());
    EXPECT_TRUE(rpc("eth_call", fmt::format(R"({{"to":{},"data":"{}"}})", someone, balance_of))
                    .ends_with("2a\""));
    EXPECT_TRUE(rpc("anvil_dealERC20", owner + "," + first + ",5").contains("slot of its own"));
}

TEST_F(DevMethods, WhatIsRefusedHasAReason) {
    EXPECT_TRUE(rpc("anvil_setMinGasPrice", "\"0x1\"").contains("no gas price is too low"));
    EXPECT_TRUE(rpc("anvil_setRpcUrl", "\"http://x\"").contains("hardhat_reset"));
}

// Both lists cost more than the payment alone.
TEST_F(DevMethods, APaymentWithAnAccessListHasEnoughGas) {
    const std::string payment =
        fmt::format(R"({{"to":{0},"accessList":[{{"address":{0},"storageKeys":[]}}]}})", someone);
    EXPECT_EQ(rpc("eth_sendTransaction", payment).size(), 68U);
}

TEST_F(DevMethods, BlocksComeWhenTheyAreRequested) {
    EXPECT_EQ(rpc("evm_setAutomine", "false"), "true");
    EXPECT_EQ(rpc("hardhat_getAutomine"), "false");
    const std::string hash =
        rpc("eth_sendTransaction", fmt::format(R"({{"to":{},"value":"0x5"}})", someone));
    EXPECT_EQ(rpc("eth_getTransactionReceipt", hash), "null");
    EXPECT_TRUE(rpc("txpool_content").contains(hash));
    EXPECT_TRUE(rpc("txpool_inspect").contains("5 wei + 21000 gas"));
    EXPECT_EQ(rpc("evm_mine"), "\"0x0\"");
    EXPECT_EQ(rpc("hardhat_mine", R"("0x3","0x64")"), "true");
    EXPECT_EQ(head(), 4U);
    EXPECT_EQ(rpc("eth_getBlockByNumber", R"("latest",false)")
                  .contains(fmt::format("\"timestamp\":\"{:#x}\"", clock.seconds + 201)),
              true);
    EXPECT_EQ(rpc("evm_mine", R"({"blocks":2})"), "\"0x0\"");
    const std::string now = json::serialize(
        json::parse(rpc("eth_getBlockByNumber", R"("latest",false)")).at("timestamp"));
    EXPECT_EQ(rpc("evm_mine", now), "\"0x0\"");
    EXPECT_TRUE(rpc("evm_mine", "5").starts_with("error"));
    EXPECT_EQ(rpc("anvil_mine"), "null");
    EXPECT_EQ(head(), 8U);
    EXPECT_TRUE(rpc("hardhat_mine", "\"0xffffffff\"").starts_with("error -32602"));
}

TEST_F(DevMethods, WhatPaysTooLittleDoesNotWaitForEver) {
    rpc("hardhat_setNextBlockBaseFeePerGas", "\"0x64\"");
    EXPECT_EQ(rpc("eth_baseFee"), "\"0x64\"");
    const std::string cheap = fmt::format(R"({{"to":{},"gasPrice":"0x63"}})", someone);
    EXPECT_TRUE(rpc("eth_sendTransaction", cheap).contains("less than block base fee"));
    EXPECT_EQ(head(), 0U);
}

// A call that names no gas gets that of a whole block, so it fits only as the first of one.
TEST_F(DevMethods, ACallBehindAWaitingPaymentGetsTheNextBlock) {
    rpc("evm_setAutomine", "false");
    rpc("eth_sendTransaction", fmt::format(R"({{"to":{},"value":"0x5"}})", someone));
    rpc("evm_setAutomine", "true");
    const std::string hash =
        rpc("eth_sendTransaction", fmt::format(R"({{"to":{},"data":"0x01"}})", someone));
    ASSERT_EQ(hash.size(), 68U) << hash;
    EXPECT_EQ(json::parse(rpc("eth_getTransactionReceipt", hash)).at("blockNumber"), "0x2");
}

TEST_F(DevMethods, AllCallsBehindAMissingNonceFollowIt) {
    for (const int nonce : {2, 1, 0})
        rpc("eth_sendTransaction",
            fmt::format(R"({{"to":{},"data":"0x01","nonce":"{:#x}"}})", someone, nonce));
    EXPECT_EQ(rpc("eth_getTransactionCount", first), "\"0x3\"");
    EXPECT_EQ(head(), 3U);
}

TEST_F(DevMethods, WhatWaitsCanBeDropped) {
    rpc("evm_setAutomine", "false");
    const std::string payment = fmt::format(R"({{"to":{},"value":"0x5"}})", someone);
    const std::string hash = rpc("eth_sendTransaction", payment);
    EXPECT_EQ(rpc("hardhat_dropTransaction", hash), "true");
    EXPECT_EQ(rpc("hardhat_dropTransaction", hash), "false");
    rpc("evm_setAutomine", "true");
    const std::string mined = rpc("eth_sendTransaction", payment);
    EXPECT_TRUE(rpc("hardhat_dropTransaction", mined).contains("already mined"));
}

// A test fixture restores a snapshot before each test, and with it the time.
TEST_F(DevMethods, SnapshotsAreUsedUp) {
    const std::string snapshot = rpc("evm_snapshot");
    EXPECT_EQ(snapshot, "\"0x1\"");
    const std::string payment = fmt::format(R"({{"to":{},"value":"0x5"}})", someone);
    const std::string hash = rpc("eth_sendTransaction", payment);
    EXPECT_EQ(rpc("evm_revert", snapshot), "true");
    EXPECT_EQ(rpc("evm_revert", snapshot), "false");
    EXPECT_EQ(rpc("eth_getTransactionReceipt", hash), "null");
    EXPECT_EQ(rpc("eth_getBalance", someone), "\"0x0\"");
    EXPECT_EQ(rpc("eth_sendTransaction", payment), hash);
    const std::string before = rpc("hardhat_metadata");
    EXPECT_EQ(rpc("hardhat_reset", R"({"forking":{"blockNumber":null}})"), "true");
    EXPECT_NE(rpc("hardhat_metadata"), before);
    EXPECT_EQ(head(), 0U);
    EXPECT_TRUE(
        rpc("hardhat_reset", R"({"forking":{"jsonRpcUrl":"http://x"}})").contains("not supported"));
}

TEST_F(DevMethods, CallsOnPendingSeeTheNextBlock) {
    rpc("hardhat_setCode", someone + R"(,"0x425f5260205ff3")");  // the time
    rpc("evm_setNextBlockTimestamp", "2000000000");
    const std::string call = fmt::format(R"({{"to":{}}})", someone);
    EXPECT_TRUE(rpc("eth_call", call + ",\"pending\"").ends_with("77359400\""));
    EXPECT_FALSE(rpc("eth_call", call + ",\"latest\"").ends_with("77359400\""));
    EXPECT_TRUE(rpc("evm_setNextBlockTimestamp", "5").starts_with("error -32000"));
}

TEST_F(DevMethods, TimeHasAnEnd) {
    const std::string too_late =
        "error -32000: dev.time_too_late: timestamps must not exceed 2^53 - 1";
    for (const auto* seconds : {"9007199254740991", R"("0x7fffffffffffffff")",
                                R"("0x8000000000000000")", R"("0xffffffffffffffff")"}) {
        SCOPED_TRACE(seconds);
        EXPECT_EQ(rpc("evm_increaseTime", seconds), too_late);
        EXPECT_EQ(rpc("hardhat_mine", fmt::format(R"("0x3",{})", seconds)), too_late);
        EXPECT_EQ(rpc("anvil_setBlockTimestampInterval", seconds), too_late);
    }
    for (const auto* timestamp : {R"("0x20000000000000")", R"("0xffffffffffffffff")"}) {
        SCOPED_TRACE(timestamp);
        EXPECT_EQ(rpc("evm_setNextBlockTimestamp", timestamp), too_late);
        EXPECT_EQ(rpc("evm_mine", timestamp), too_late);
    }
    EXPECT_EQ(head(), 0U) << "what is refused makes no block";
    // Blocks can still be made after the last time that can be set.
    EXPECT_EQ(rpc("anvil_setBlockTimestampInterval", "1000"), "null");
    EXPECT_EQ(rpc("evm_mine", "9007199254740991"), "\"0x0\"");
    EXPECT_EQ(rpc("hardhat_mine", "\"0x2\""), "true");
    EXPECT_TRUE(rpc("eth_getBlockByNumber", R"("latest",false)")
                    .contains(R"("timestamp":"0x20000000000001")"));
    EXPECT_EQ(rpc("evm_increaseTime", "1"), too_late);
}

// The same method counts milliseconds with Hardhat, and seconds with anvil.
TEST_F(DevMethods, BlocksComeByTheClock) {
    rpc("evm_setIntervalMining", "100");
    while (head() < 2) std::this_thread::yield();
    EXPECT_EQ(rpc("evm_setIntervalMining", "0"), "true");
}

TEST_F(DevMethods, ItSignsAsWalletsDo) {
    const std::string message = R"("0xdeadbeef")";
    const std::string signature = rpc("eth_sign", first + "," + message);
    EXPECT_EQ(signature.size(), 134U) << signature;
    EXPECT_EQ(rpc("personal_sign", message + "," + first), signature);
    EXPECT_TRUE(rpc("eth_sign", someone + "," + message).starts_with("error"));
    const std::string raw = rpc("eth_signTransaction", fmt::format(R"({{"to":{}}})", someone));
    EXPECT_EQ(rpc("eth_sendRawTransaction", raw).size(), 68U) << raw;
}

TEST_F(DevMethods, HardhatsHelpersKnowItByItsName) {
    EXPECT_TRUE(rpc("web3_clientVersion").starts_with("\"HardhatNetwork/"));
}

}  // namespace
}  // namespace holdfast::dev::testing
