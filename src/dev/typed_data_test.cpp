// Structured data from the standard, and some that would cost too much.
#include <boost/json.hpp>
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "dev/wallet.h"

namespace holdfast::dev::testing {
namespace {

namespace json = boost::json;

// [EIP-712]: its example, with the digest that it gives.
TEST(TypedData, TheStandardsExampleHasItsDigest) {
    json::value mail = json::parse(R"({
        "types": {
            "EIP712Domain": [{"name": "name", "type": "string"},
                             {"name": "version", "type": "string"},
                             {"name": "chainId", "type": "uint256"},
                             {"name": "verifyingContract", "type": "address"}],
            "Person": [{"name": "name", "type": "string"}, {"name": "wallet", "type": "address"}],
            "Mail": [{"name": "from", "type": "Person"}, {"name": "to", "type": "Person"},
                     {"name": "contents", "type": "string"}]},
        "primaryType": "Mail",
        "domain": {"name": "Ether Mail", "version": "1", "chainId": 1,
                   "verifyingContract": "0xCcCCccccCCCCcCCCCCCcCcCccCcCCCcCcccccccC"},
        "message": {
            "from": {"name": "Cow", "wallet": "0xCD2a3d9F938E13CD947Ec05AbC7FE734Df8DD826"},
            "to": {"name": "Bob", "wallet": "0xbBbBBBBbbBBBbbbBbbBbbbbBBbBbbbbBbBbbBBbB"},
            "contents": "Hello, Bob!"}})");
    const auto digest = typed_data_digest(mail);
    ASSERT_TRUE(digest) << digest.error();
    EXPECT_EQ(to_hex0x(digest->view()),
              "0xbe609aee343fb3c4b28e1df9e632fca64fcfaede20f02e86244efddf30957bd2");
    mail.at("types").as_object().erase("EIP712Domain");
    EXPECT_EQ(typed_data_digest(mail), digest);
}

TEST(TypedData, ValuesMustFitTheirTypes) {
    const auto fits = [](std::string_view type, std::string_view value) {
        return typed_data_digest(
                   json::parse(fmt::format(
                       R"({{"types":{{"T":[{{"name":"v","type":"{}"}}]}},"primaryType":"T","domain":{{}},"message":{{"v":{}}}}})",
                       type, value)))
            .has_value();
    };
    EXPECT_TRUE(fits("uint8", "255") && fits("int8", "-128") && fits("int8", "127") &&
                fits("uint", R"("-0")"));
    EXPECT_FALSE(fits("uint8", "256") || fits("int8", "-129") || fits("int8", "128") ||
                 fits("uint256", R"("-1")"));
    EXPECT_TRUE(fits("uint8[2]", "[1,2]") && fits("uint8[]", "[1]") &&
                fits("bytes2", R"("0x1234")"));
    EXPECT_FALSE(fits("uint8[2]", "[1]") || fits("bytes1", R"("0x1234")") ||
                 fits("address", R"("0x12")"));
}

/// Each type has a field of the next one.
json::value linked_types(int count) {
    json::object types{{"EIP712Domain", json::array()}};
    for (int i = 1; i < count; ++i)
        types[fmt::format("T{}", i)] =
            json::array{json::object{{"name", "next"}, {"type", fmt::format("T{}", i + 1)}}};
    return json::object{{"types", std::move(types)},
                        {"primaryType", "T1"},
                        {"domain", json::object()},
                        {"message", json::object()}};
}

TEST(TypedData, TypesAreLimitedInNumber) {
    EXPECT_TRUE(typed_data_digest(linked_types(256)));
    for (const int count : {300'000, 257}) {
        const auto digest = typed_data_digest(linked_types(count));
        ASSERT_FALSE(digest);
        EXPECT_EQ(digest.error(), "types: more than 256");
    }
}

// A short request can ask for many fields in each of many values.
TEST(TypedData, ItsEncodingIsLimited) {
    const auto many = [](size_t count) {
        const json::array fields(count, json::object{{"name", "a"}, {"type", "Empty"}});
        const json::array values(count, json::object());
        return json::value{
            {"types",
             {{"EIP712Domain", json::array()},
              {"Empty", json::array()},
              {"Wide", fields},
              {"List", json::array{json::object{{"name", "all"}, {"type", "Wide[]"}}}}}},
            {"primaryType", "List"},
            {"domain", json::object()},
            {"message", {{"all", values}}}};
    };
    EXPECT_TRUE(typed_data_digest(many(100)));
    const auto digest = typed_data_digest(many(2000));
    ASSERT_FALSE(digest);
    EXPECT_TRUE(digest.error().ends_with("more than 67108864 bytes to hash")) << digest.error();
}

}  // namespace
}  // namespace holdfast::dev::testing
