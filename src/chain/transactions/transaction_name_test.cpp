// Which data has a name, and which only looks like it.
#include "chain/transactions/transaction_name.h"

#include <gtest/gtest.h>

namespace holdfast::chain {
namespace {

const Address shop{{0x51}};

Bytes ending_with_tag(size_t bytes_before) {
    Bytes data(bytes_before, 7);
    append(data, with_name({}, name_of_reference("invoice-17")));
    return data;
}

TEST(TransactionName, IsTheKeccakHashOfTheReference) {
    EXPECT_EQ(to_hex(name_of_reference("abc").view()),
              "4e03657aea45a94fc7d47ba826c8d667c0d1e6e33a64a036ec44f58fa12d6c45");
}

TEST(TransactionName, FollowsOnlyEmptyDataOrAnAbiCall) {
    for (size_t before = 0; before < 200; ++before) {
        const Bytes data = ending_with_tag(before);
        const auto named = named_call(shop, data);
        ASSERT_EQ(named.has_value(), before == 0 || before % 32 == 4) << before;
        if (!named) continue;
        EXPECT_EQ(named->name, name_of_reference("invoice-17"));
        EXPECT_EQ(to_bytes(named->call), Bytes(before, 7));
        EXPECT_FALSE(can_have_name(data)) << "the last argument of a call could be this tag";
    }
}

TEST(TransactionName, NeedsAReceiverAndTheWholeTag) {
    Bytes data = ending_with_tag(0);
    EXPECT_FALSE(named_call(std::nullopt, data));
    EXPECT_FALSE(named_call(shop, ByteView(data).subspan(1)));
    data.back() = '2';
    EXPECT_FALSE(named_call(shop, data));
}

TEST(TransactionName, ContentIsReceiverValueAndCall) {
    const Bytes call{1, 2, 3, 4};
    const ContentHash content = content_hash(shop, U256(5), call);
    EXPECT_NE(content, content_hash(Address{{0x52}}, U256(5), call));
    EXPECT_NE(content, content_hash(shop, U256(6), call));
    EXPECT_NE(content, content_hash(shop, U256(5), {}));
}

}  // namespace
}  // namespace holdfast::chain
