// No value reads as zero by accident, and an error names the field.
#include "rpc_client/decode.h"

#include <boost/json/parse.hpp>
#include <gtest/gtest.h>

namespace holdfast::rpc_client {
namespace {

struct Sample {
    struct Item {
        NodeId id;
        void read(Fields& json) { json("id", id); }
    };
    struct Extra {
        int64_t skew = 0;
        bool is_on = false;
        void read(Fields& json) { json("skew", skew)("on", is_on); }
    };
    uint64_t count = 0, gas = 0, limit = 9;
    U256 amount;
    Address account;
    Bytes data;
    std::string name;
    char kind = 0;
    std::vector<Item> items;
    std::map<std::string, uint64_t> depths;
    std::optional<Height> head;
    std::optional<Extra> extra;

    void read(Fields& json) {
        json("count", count).quantity("gas", gas).if_present("limit", limit)("amount", amount);
        json("account", account)("data", data)("name", name)("items", items)("depths", depths);
        json("head", head).group_if("skew", extra).parsed("kind", kind, [](std::string_view text) {
            return text == "a" ? std::optional('a') : std::nullopt;
        });
    }
};

boost::json::object whole_sample() {
    return boost::json::parse(R"({"count": 7, "gas": "0x1f", "amount": "0x10000000000000000",
        "account": "0x00000000000000000000000000000000000000ff", "data": "0x0102", "name": "n",
        "kind": "a", "items": [{"id": 1}, {"id": 2}], "depths": {"pool": 3}})")
        .as_object();
}

std::string error_with(std::string_view name, std::string_view json) {
    auto object = whole_sample();
    object[name] = boost::json::parse(json);
    const auto sample = decode<Sample>(object, "the answer");
    return sample ? "none" : describe(sample.error());
}

TEST(Decode, ReadsEachKindOfField) {
    auto object = whole_sample();
    object["fromANewerNode"] = true;
    const Sample sample = decode<Sample>(object, "the answer").value();
    EXPECT_EQ(sample.count, 7U);
    EXPECT_EQ(sample.gas, 31U);
    EXPECT_EQ(sample.amount.to_decimal(), "18446744073709551616");
    EXPECT_EQ(sample.account.bytes.back(), 0xff);
    EXPECT_EQ(sample.data, (Bytes{1, 2}));
    EXPECT_EQ(sample.name, "n");
    EXPECT_EQ(sample.kind, 'a');
    EXPECT_EQ(sample.items.at(1).id, NodeId(2));
    EXPECT_EQ(sample.depths.at("pool"), 3U);
    EXPECT_EQ(sample.limit, 9U);
    EXPECT_FALSE(sample.head || sample.extra);
}

TEST(Decode, RefusesEachRequiredFieldThatIsMissingNullOrOfAnotherType) {
    for (const auto& field : whole_sample()) {
        auto object = whole_sample();
        object.erase(field.key());
        const auto sample = decode<Sample>(object, "the answer");
        ASSERT_FALSE(sample) << field.key();
        EXPECT_TRUE(sample.error().detail.ends_with("and is missing")) << sample.error().detail;
        for (const char* other : {"null", "true", "0.5", "-1"})
            EXPECT_TRUE(error_with(field.key(), other).contains(std::string_view(field.key())))
                << field.key() << " " << other;
    }
}

TEST(Decode, NamesTheFieldAndWhatItMustBe) {
    EXPECT_EQ(error_with("items", R"([{"id": 1}, {"id": "2"}])"),
              R"(rpc.malformed: the answer: the JSON field "/items/1/id" must be a whole number )"
              R"(from 0 on, and is "2")");
    EXPECT_EQ(describe(decode<Sample>(7, "a.json", Errc{"file.bad"}).error()),
              "file.bad: a.json must be an object, and is 7");
    EXPECT_TRUE(error_with("gas", R"("0x10000000000000000")").contains("64 bits"));
    EXPECT_TRUE(error_with("gas", "31").contains("in a string"));
    EXPECT_TRUE(error_with("account", R"("0x00ff")").contains("20 hexadecimal bytes"));
    EXPECT_TRUE(error_with("kind", R"("b")").contains("that this program knows"));
    EXPECT_LT(error_with("count", '"' + std::string(100'000, 'x') + '"').size(), 200U);
}

TEST(Decode, ChecksAnOptionalFieldIfItIsPresent) {
    EXPECT_EQ(error_with("head", "null"), "none");
    EXPECT_EQ(error_with("limit", "null"), "none");
    EXPECT_TRUE(error_with("head", R"("5")").contains("/head"));
    EXPECT_TRUE(error_with("limit", "[]").contains("/limit"));
    EXPECT_TRUE(
        error_with("skew", "-3").contains(R"("/on" must be true or false, and is missing)"));
}

}  // namespace
}  // namespace holdfast::rpc_client
