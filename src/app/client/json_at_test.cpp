// A missing field is no error. A field of another type is one, also for callers that do not ask.
#include "app/client/json_at.h"

#include <boost/json/parse.hpp>
#include <gtest/gtest.h>

#include "app/client/rpc_client.h"

namespace holdfast::app {
namespace {

boost::json::value fields_of_each_type() {
    return boost::json::parse(R"({"number": 7, "negative": -7, "half": 0.5, "quantity": "0x1f",
        "long": "0x10000000000000000", "text": "a", "null": null, "list": [], "flag": true})");
}

TEST(JsonAt, ReadsRightAndMissingFieldsWithoutAnError) {
    const auto value = fields_of_each_type();
    EXPECT_EQ(number_at(value, "/number"), 7U);
    EXPECT_EQ(signed_number_at(value, "/negative"), -7);
    EXPECT_EQ(quantity_at(value, "/quantity"), 31U);
    EXPECT_EQ(text_at(value, "/text"), "a");
    EXPECT_EQ(number_at(value, "/null") + quantity_at(value, "/missing/too"), 0U);
    EXPECT_EQ(text_at(value, "/null"), "");
    EXPECT_TRUE(check_json_types());
}

TEST(JsonAt, ReportsTheFirstWrongTypeOnce) {
    const auto value = fields_of_each_type();
    quantity_at(value, "/number");
    text_at(value, "/flag");
    EXPECT_EQ(describe(check_json_types().error()),
              R"(rpc.malformed: the JSON field "/number" must be a number of 64 bits in a string, )"
              "and is 7");
    EXPECT_TRUE(check_json_types());
    for (const char* path : {"/negative", "/half", "/quantity", "/list", "/flag"}) {
        number_at(value, path);
        EXPECT_FALSE(check_json_types()) << path;
    }
    for (const char* path : {"/long", "/text"}) {
        quantity_at(value, path);
        EXPECT_FALSE(check_json_types()) << path;
    }
    text_at(value, "/number");
    EXPECT_FALSE(check_json_types());
}

TEST(JsonAt, NoRequestFollowsAWrongType) {
    number_at(fields_of_each_type(), "/quantity");
    RpcClient client("");  // no address: any request would fail with another error
    const auto response = client.call("eth_blockNumber");
    ASSERT_FALSE(response);
    EXPECT_TRUE(response.error().detail.contains("/quantity")) << describe(response.error());
}

}  // namespace
}  // namespace holdfast::app
