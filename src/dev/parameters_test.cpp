// Each parameter counts, or is refused by its name.
#include "dev/testing/test_methods.h"

namespace holdfast::dev::testing {
namespace {

TEST_F(DevMethods, NoFieldOfATransactionIsDropped) {
    const auto type_with = [this](std::string_view fields) {
        const std::string hash =
            rpc("eth_sendTransaction", fmt::format(R"({{"to":{},{}}})", someone, fields));
        if (hash.starts_with("error")) return hash.substr(hash.rfind(": ") + 2);
        return std::string(
            json::parse(rpc("eth_getTransactionByHash", hash)).at("type").as_string());
    };
    const std::string price = R"("gasPrice":"0x77359400")";
    EXPECT_EQ(type_with(price), "0x0");
    EXPECT_EQ(type_with(R"("type":"0x1","accessList":[])"), "0x1");
    EXPECT_EQ(type_with(R"("type":"0x2",)" + price), "0x2");
    EXPECT_EQ(type_with(R"("type":"0x9")"), "9 is not supported");
    EXPECT_EQ(type_with(R"("authorizationList":[{}],)" + price),
              "both gasPrice and authorizationList specified");
    EXPECT_EQ(type_with(R"("blobVersionedHashes":["0x01"])"), "this ledger keeps no blobs");
    EXPECT_EQ(type_with(R"("blobVersionedHashes":[])"), "0x2");
}

TEST_F(DevMethods, AResetToABlockOfNoNetworkChangesNothing) {
    rpc("hardhat_mine");
    for (const char* given : {R"({"blockNumber":2})", R"({"forking":{"blockNumber":2}})"})
        EXPECT_TRUE(rpc("anvil_reset", given).ends_with("blockNumber needs jsonRpcUrl"));
    EXPECT_TRUE(
        rpc("anvil_reset", R"({"jsonRpcUrl":"x"})").ends_with("forking is not supported here"));
    EXPECT_TRUE(rpc("hardhat_reset", R"({"forking":{"httpHeaders":{"a":"b\nc"}}})")
                    .ends_with("line break"));
    EXPECT_EQ(head(), 1U);
}

TEST_F(DevMethods, PendingIsTheSameForAllReadsOfState) {
    rpc("evm_setAutomine", "false");
    rpc("eth_sendTransaction", fmt::format(R"({{"to":{},"value":"0x5"}})", someone));
    EXPECT_TRUE(
        rpc("eth_getAccountInfo", someone + R"(,"pending")").contains(R"("balance":"0x5")"));
    const std::string call = fmt::format(R"({{"from":{},"to":{}}})", first, someone);
    EXPECT_TRUE(rpc("debug_traceCall", call + R"(,"pending",{"tracer":"prestateTracer"})")
                    .contains(R"("balance":"0x5")"));
}

TEST_F(DevMethods, HeaderAndReceiptsOfThePendingBlockIncludeThePool) {
    rpc("evm_setAutomine", "false");
    const std::string hash = rpc("eth_sendTransaction", fmt::format(R"({{"to":{}}})", someone));
    EXPECT_TRUE(rpc("eth_getHeaderByNumber", R"("pending")").contains(R"("gasUsed":"0x5208")"));
    EXPECT_TRUE(rpc("eth_getBlockReceipts", R"("pending")").contains(hash));
}

TEST_F(DevMethods, AParameterThatIsNotUnderstoodChangesNothing) {
    rpc("hardhat_mine");
    for (const char* options : {R"("http://x")", R"({"forking":"http://x"})"})
        EXPECT_TRUE(rpc("hardhat_reset", options).contains("expected {forking"));
    EXPECT_TRUE(rpc("evm_mine", R"({"block":5})").starts_with("error"));
    EXPECT_TRUE(rpc("anvil_dumpState", "true").contains("past states"));
    EXPECT_EQ(head(), 1U);
    EXPECT_FALSE(rpc("hardhat_reset", "null").starts_with("error"));
    EXPECT_EQ(head(), 0U);
}

TEST_F(DevMethods, ATimeInMillisecondsIsRecognized) {
    rpc("evm_setTime", "2000000000000");
    rpc("evm_mine");
    EXPECT_TRUE(
        rpc("eth_getBlockByNumber", R"("latest",false)").contains(R"("timestamp":"0x7735940)"));
}

}  // namespace
}  // namespace holdfast::dev::testing
