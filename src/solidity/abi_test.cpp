// Decoding gives the encoded values, and malformed or huge data costs little.
#include "solidity/abi.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/u256.h"

namespace holdfast::solidity {
namespace {

Bytes words(std::initializer_list<U256> all) {
    Bytes bytes;
    for (const U256& one : all) append(bytes, one.to_big_endian());
    return bytes;
}
Bytes call_of(const Entry& entry, const Bytes& arguments) {
    Bytes data = to_bytes(entry.id.view().first(4));
    append(data, arguments);
    return data;
}
Abi declare(std::string_view text) {
    return Abi::declared({&text, 1});
}
std::string shown(const std::optional<Decoded>& decoded) {
    if (!decoded) return "none";
    std::string text = decoded->name;
    for (const Value& value : decoded->values)
        text += " " + value.name + "=" +
                (value.kind == Kind::string ? std::string(text_of(value.bytes))
                                            : U256::from_big_endian(value.bytes)->to_decimal());
    return text;
}
const U256 letters_hi = U256(0x6869) << 240;

constexpr std::string_view nested = R"([{"type":"constructor","inputs":[]},
  {"type":"function","name":"order","stateMutability":"nonpayable","inputs":[
    {"name":"items","type":"tuple[]","components":[
      {"name":"note","type":"string"},{"name":"sizes","type":"uint8[2]"}]},
    {"name":"","type":"bool"}]}])";
Bytes nested_arguments() {
    return words({0x40, 1, 1, 0x20, 0x60, 7, 8, 2, letters_hi});
}

TEST(Abi, ComputesTheSelectorsThatAllToolsKnow) {
    const Abi abi = declare("function transfer(address to, uint256 amount)");
    EXPECT_EQ(to_hex(abi.entries()[0].id.view().first(4)), "a9059cbb");
    EXPECT_EQ(abi.entries()[0].parameters(), "address to, uint256 amount");
    EXPECT_EQ(shown(abi.call(call_of(abi.entries()[0], words({5, 9})))), "transfer to=5 amount=9");
    EXPECT_EQ(shown(abi.error(call_of(abi.entries()[0], words({5, 9})))), "none");
}

TEST(Abi, FlattensListsAndTuples) {
    const Abi abi = Abi::parse(nested).value();
    ASSERT_EQ(abi.entries().size(), 1U);
    EXPECT_EQ(abi.entries()[0].signature(), "order((string,uint8[2])[],bool)");
    EXPECT_EQ(shown(abi.call(call_of(abi.entries()[0], nested_arguments()))),
              "order items[0].note=hi items[0].sizes[0]=7 items[0].sizes[1]=8 #2=1");
}

TEST(Abi, RefusesWhatAContractWouldRefuse) {
    const Abi abi = declare("function f(address a, bool b, int8 c)");
    const auto decodes = [&](const Bytes& arguments) {
        return abi.call(call_of(abi.entries()[0], arguments)).has_value();
    };
    EXPECT_TRUE(decodes(words({1, 1, U256{} - U256(128)})));
    EXPECT_FALSE(decodes(words({1, 1})));
    EXPECT_FALSE(decodes(words({U256(1) << 160, 1, 0})));
    EXPECT_FALSE(decodes(words({1, 2, 0})));
    EXPECT_FALSE(decodes(words({1, 1, 128})));
}

TEST(Abi, DistinguishesEventsByWhatIsIndexed) {
    constexpr auto both =
        std::to_array<std::string_view>({"event Moved(address indexed to, uint256 amount)",
                                         "event Moved(address indexed to, uint256 indexed item)"});
    const Abi abi = Abi::declared(both);
    const Hash32 id = abi.entries()[0].id, three{U256(3).to_big_endian()};
    EXPECT_EQ(shown(abi.event(std::array{id, three}, words({4}))), "Moved to=3 amount=4");
    EXPECT_EQ(shown(abi.event(std::array{id, three, three}, {})), "Moved to=3 item=3");
    EXPECT_EQ(shown(abi.event(std::array{id}, words({3, 4}))), "none");
}

TEST(Abi, StopsAtOffsetsThatPointAtTheSameListAgain) {
    const Abi abi = declare("function f(uint256[][][][][][] all)");
    Bytes arguments;
    for (int i = 0; i < 1000; ++i) append(arguments, words({32}));
    const auto decoded = abi.call(call_of(abi.entries()[0], arguments));
    ASSERT_TRUE(decoded);
    EXPECT_EQ(decoded->values.size(), values_max);
    EXPECT_TRUE(decoded->has_more);
}

TEST(Abi, BearsAnyChangeOfTheData) {
    const Abi abi = Abi::parse(nested).value();
    Random random(1);
    size_t refused = 0;
    for (int round = 0; round < 2000; ++round) {
        Bytes arguments = nested_arguments();
        arguments[random.below(arguments.size())] = static_cast<uint8_t>(random.below(256));
        if (round % 4 == 0) arguments.resize(random.below(arguments.size()));
        if (!abi.call(call_of(abi.entries()[0], arguments))) ++refused;
    }
    EXPECT_GT(refused, 1000U);
    EXPECT_LT(refused, 2000U);
}

TEST(Abi, RefusesMalformedInterfaces) {
    std::string deep = "uint8";
    for (size_t i = 0; i < type_depth_max; ++i) deep += "[]";
    for (const std::string& type :
         std::vector<std::string>{"uint512", "uint8[0]", "]", "", "tuple", deep})
        EXPECT_FALSE(
            Abi::parse(R"([{"type":"error","name":"E","inputs":[{"type":")" + type + "\"}]}]"))
            << type;
    EXPECT_EQ(Abi::parse("{}").error().code, errc::bad_abi);
}

}  // namespace
}  // namespace holdfast::solidity
