// Requests as bytes, and the responses of Holdfast, of other programs and of proxies.
#include "rpc_client/codec.h"

#include <gtest/gtest.h>

#include "api/wire/rpc_error.h"
#include "mempool/mempool.h"
#include "rpc_client/batch_size.h"

namespace holdfast::rpc_client {
namespace {

namespace json = boost::json;

CallError decoded(const std::string& error) {
    return decode_response(json::parse(R"({"id":1,"error":)" + error + "}")).error();
}
CallError named(Errc code, const std::string& detail = {}) {
    return decoded(api::to_json(api::to_rpc_error({code, detail})));
}
CallError unnamed(int code, const std::string& message) {
    return decoded(api::to_json(api::rpc_fail(code, message).error()));
}

TEST(Codec, EncodesRequestsAndBatches) {
    EXPECT_EQ(encode_request({"a\"b", "[1]"}, 7),
              R"({"jsonrpc":"2.0","id":7,"method":"a\"b","params":[1]})");
    const std::vector<Request> two{{.method = "a"}, {.method = "b"}};
    EXPECT_EQ(encode_batch(two), R"([{"jsonrpc":"2.0","id":0,"method":"a","params":[]},)"
                                 R"({"jsonrpc":"2.0","id":1,"method":"b","params":[]}])");
}

TEST(Codec, NullIsAResultButNoError) {
    EXPECT_TRUE(decode_response(json::parse(R"({"result":null,"error":null})")).value().is_null());
    for (const char* text : {"[]", "7", "{}", R"({"error":null})"})
        EXPECT_EQ(decode_response(json::parse(text)).error().code, errc::rpc_malformed) << text;
}

TEST(Codec, OrdersABatchAndSkipsUnknownIds) {
    const auto body = json::parse(R"([{"id":2,"result":5}, {"id":1,"error":{"code":3}}, 7,
        {"id":null,"result":1}, {"id":-1,"result":1}, {"id":3,"result":1}])");
    const auto all = decode_batch(body, 3);
    ASSERT_EQ(all.size(), 3U);
    EXPECT_EQ(all[0].error().code, errc::rpc_malformed);
    EXPECT_EQ(all[1].error().rpc_code, 3);
    EXPECT_EQ(all[2].value().as_int64(), 5);
    EXPECT_TRUE(decode_batch(json::parse(R"({"id":0,"result":1})"), 1).at(0).has_value());
    EXPECT_FALSE(decode_batch(nullptr, 1).at(0).has_value());
}

TEST(Codec, KeepsTheFieldsOfAnError) {
    const CallError error = named(mempool::errc::nonce_too_low);
    EXPECT_EQ(describe(error), "rpc.refused: nonce too low (transaction.nonce_too_low)");
    EXPECT_EQ(error.rpc_code, -32000);
    EXPECT_EQ(error.message, "nonce too low");
    EXPECT_EQ(error.data_json, R"({"code":"transaction.nonce_too_low"})");
    EXPECT_TRUE(error.is(mempool::errc::nonce_too_low));
}

TEST(Codec, DescribesErrorsOfAnyForm) {
    EXPECT_EQ(unnamed(3, "execution reverted: too early").detail, "too early");
    EXPECT_EQ(unnamed(-32601, "no method").detail, "no method (-32601)");
    EXPECT_EQ(named(api::errc::too_old, "x").detail, "api.too_old: x");
    EXPECT_EQ(decoded(R"("busy")").message, "busy");
    for (const char* text : {"7", R"({"message":7})", R"({"message":"a","data":{"code":7}})"})
        EXPECT_EQ(decoded(text).detail, text);
}

TEST(Codec, ReadsTheBodyOfAnHttpError) {
    const CallError plain = decode_http_error("a:1", 401, "no token");
    EXPECT_EQ(describe(plain), "rpc.refused: a:1: HTTP 401: no token");
    EXPECT_EQ(plain.http_status, 401U);
    EXPECT_EQ(decode_http_error("", 404, R"({"error":{"code":-32601}})").rpc_code, -32601);
    EXPECT_EQ(decode_http_error("", 503, R"({"error":{"code":"a.b"}})").name, "a.b");
}

TEST(CallFailures, NamesAndCodesDecide) {
    EXPECT_TRUE(named(mempool::errc::already_known).is(Failure::already_known));
    EXPECT_TRUE(named(mempool::errc::nonce_too_low).is(Failure::nonce_too_low));
    EXPECT_TRUE(named(api::errc::timeout).is(Failure::timeout));
    EXPECT_TRUE(named(api::errc::too_old).is(Failure::range_too_large));
    EXPECT_TRUE(unnamed(4, "x").is(Failure::timeout));
    EXPECT_TRUE(unnamed(4444, "x").is(Failure::pruned_history));
    const CallError other = named(mempool::errc::pool_full, "limit timeout nonce too low -32601");
    for (const Failure failure : {Failure::range_too_large, Failure::timeout,
                                  Failure::nonce_too_low, Failure::unknown_method})
        EXPECT_FALSE(other.is(failure));
}

TEST(CallFailures, TextDecidesWithoutAName) {
    EXPECT_TRUE(unnamed(-32000, "already known").is(Failure::already_known));
    EXPECT_TRUE(unnamed(-32000, "pruned history unavailable").is(Failure::pruned_history));
    EXPECT_TRUE(unnamed(-32000, "response too large").is(Failure::range_too_large));
    EXPECT_TRUE(unnamed(-32005, "limit exceeded").is(Failure::range_too_large));
    EXPECT_FALSE(unnamed(-32005, "rate limit exceeded").is(Failure::range_too_large));
    EXPECT_TRUE(decode_http_error("", 504, "upstream request timeout").is(Failure::timeout));
    EXPECT_TRUE(
        decoded(R"({"message":"nonce too low","data":{"code":"BAD"}})").is(Failure::nonce_too_low));
}

TEST(CallFailures, AContractCannotChooseOne) {
    const CallError reverted = unnamed(3, "execution reverted: timeout, nonce too low");
    EXPECT_EQ(reverted.revert_reason(), "timeout, nonce too low");
    EXPECT_FALSE(reverted.is(Failure::timeout) || reverted.is(Failure::nonce_too_low));
    EXPECT_EQ(unnamed(3, "execution reverted").revert_reason(), "");
    EXPECT_EQ(unnamed(-32000, "timeout").revert_reason(), std::nullopt);
}

TEST(CallFailures, AConversionKeepsValueAndError) {
    const Result<json::value> value = Response(json::value(7));
    EXPECT_EQ(Response(value).value().as_int64(), 7);
    const Result<json::value> error = Response(std::unexpected(unnamed(1, "x")));
    EXPECT_EQ(describe(Response(error).error()), "rpc.refused: x");
}

TEST(BatchSize, IsLimitedByCallsAndByBytes) {
    const auto size_of = [](size_t calls, size_t bytes) {
        return batch_size(std::vector<Request>(calls, {"eth_call", std::string(bytes, ' ')}));
    };
    EXPECT_EQ(size_of(3, 2), 3U);
    EXPECT_EQ(size_of(batch_calls_max + 1, 2), batch_calls_max);
    EXPECT_EQ(size_of(batch_calls_max, batch_bytes_max / 128), 128U) << "as with proofs";
    EXPECT_EQ(size_of(2, batch_bytes_max + 1), 1U);
}

}  // namespace
}  // namespace holdfast::rpc_client
