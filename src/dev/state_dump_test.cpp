// A state that moves to another ledger.
#include "dev/state_dump.h"

#include "dev/gzip.h"
#include "dev/testing/test_chain.h"

namespace holdfast::dev::testing {
namespace {

const Address contract = led::plain_address(7), payee = led::plain_address(8);
/// Stores the first word of the input in slot 1.
const Bytes keeps_a_word = from_hex("5f3560015500").value();

TEST(DevStateDump, AllAccountsComeAlong) {
    TestChain test;
    EXPECT_TRUE(test.chain->give({.address = contract, .code = keeps_a_word}));
    EXPECT_TRUE(test.send({.from = 0, .to = payee, .value = U256(5)}));
    EXPECT_TRUE(test.send({.from = 1,
                           .to = contract,
                           .data = to_bytes(ByteView(U256(9).to_big_endian())),
                           .gas_limit = 100'000}));
    test.chain->mine();
    EXPECT_TRUE(test.chain->give({.address = contract, .slots = {{Hash32{}, U256(3)}}}));

    const auto dump = read_dump(dump_state(*test.chain));
    ASSERT_TRUE(dump) << dump.error();
    EXPECT_EQ(dump->timestamp, test.clock.seconds.load());
    TestChain other;
    for (const ledger::AccountOverride& account : dump->accounts)
        EXPECT_TRUE(other.chain->give(account, Nonce::any));
    const ledger::LedgerView reader = other.chain->reader();
    const Height head = reader.head();
    EXPECT_EQ(reader.account(payee, head)->balance, U256(5));
    EXPECT_EQ(reader.account(led::account_address(0), head)->nonce, 1U);
    EXPECT_EQ(reader.code(contract, head).value(), keeps_a_word);
    Hash32 first;
    first.bytes.back() = 1;
    EXPECT_EQ(reader.slot(contract, first, head).value(), U256(9));
    EXPECT_EQ(reader.slot(contract, Hash32{}, head).value(), U256(3));
}

TEST(DevStateDump, WhatIsNoDumpIsNamed) {
    for (const auto* text : {"", "{", "{}", "{\"accounts\":[]}", "{\"accounts\":{\"x\":{}}}",
                             "{\"accounts\":{\"0x00\":{}}}"})
        EXPECT_FALSE(read_dump(view_of(text))) << text;
    const auto wrong = read_dump(
        view_of(R"({"accounts":{"0x0000000000000000000000000000000000000007":{"nonce":"x"}}})"));
    ASSERT_FALSE(wrong);
    EXPECT_TRUE(wrong.error().contains("0x0000000000000000000000000000000000000007: nonce"));
}

TEST(DevGzip, WhatWasPackedComesBack) {
    for (const size_t size : {0U, 1U, 5'000'000U}) {
        Bytes data(size);
        for (size_t i = 0; i < size; ++i) data[i] = static_cast<uint8_t>(i % 251);
        const Bytes packed = gzip(data);
        EXPECT_EQ(gunzip(packed, size), data);
        if (size > 0) {
            EXPECT_EQ(gunzip(packed, size - 1), std::nullopt) << "it is too long";
        }
        Bytes damaged = packed;
        damaged[damaged.size() - 5] ^= 1;  // of the checksum
        EXPECT_EQ(gunzip(damaged, size), std::nullopt);
        EXPECT_EQ(gunzip(ByteView(packed).first(packed.size() - 9), size), std::nullopt);
    }
    EXPECT_EQ(gunzip({}, 10), std::nullopt);
}

}  // namespace
}  // namespace holdfast::dev::testing
