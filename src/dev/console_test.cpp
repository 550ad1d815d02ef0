// What contracts log.
#include "dev/console.h"

#include <gtest/gtest.h>

#include "base/u256.h"
#include "crypto/hash.h"

namespace holdfast::dev {
namespace {

Bytes word_of(const U256& value) {
    return to_bytes(ByteView(value.to_big_endian()));
}

/// A call with this signature, and these words behind the selector.
Bytes call_of(std::string_view signature, std::initializer_list<Bytes> words) {
    const Hash32 hash = crypto::keccak256(view_of(signature));
    Bytes call = to_bytes(hash.view().first(4));
    for (const Bytes& word : words) append(call, word);
    return call;
}

/// Up to 32 characters in a word of their own, behind their length.
Bytes text_word(std::string_view text) {
    Bytes word = to_bytes(text);
    word.resize(32);
    return word;
}

TEST(DevConsole, EachTypeHasItsForm) {
    const U256 minus_five = U256{} - U256(5);
    EXPECT_EQ(console_text(call_of("log()", {})), "");
    EXPECT_EQ(console_text(call_of("log(uint256)", {word_of(42)})), "42");
    EXPECT_EQ(console_text(call_of("log(uint)", {word_of(42)})), "42") << "of older libraries";
    EXPECT_EQ(console_text(call_of("logInt(int256)", {word_of(minus_five)})), "-5");
    EXPECT_EQ(console_text(call_of("log(bool)", {word_of(1)})), "true");
    EXPECT_EQ(console_text(call_of("log(address)", {word_of(0xab)})),
              "0x00000000000000000000000000000000000000ab");
    EXPECT_EQ(console_text(call_of("logBytes4(bytes4)", {text_word("abcd")})), "0x61626364");
    EXPECT_EQ(console_text(call_of("logBytes(bytes)", {word_of(32), word_of(2), text_word("ab")})),
              "0x6162");
}

TEST(DevConsole, TheFirstTextDecidesWhereTheOthersGo) {
    const auto logged = [](std::string_view form) {
        return console_text(
            call_of("log(string,uint256,bool)",
                    {word_of(96), word_of(7), word_of(0), word_of(form.size()), text_word(form)}));
    };
    EXPECT_EQ(logged("value"), "value 7 false");
    EXPECT_EQ(logged("%s of %d, 5%%"), "7 of false, 5%");
    EXPECT_EQ(logged("%i"), "7 false");
    EXPECT_EQ(logged("%s%s%s"), "7false%s");
}

TEST(DevConsole, OtherCallsLogNothing) {
    EXPECT_EQ(console_text({}), std::nullopt);
    EXPECT_EQ(console_text(call_of("transfer(address,uint256)", {word_of(1), word_of(2)})),
              std::nullopt);
    EXPECT_EQ(console_text(call_of("log(uint256)", {})), std::nullopt) << "the word is missing";
    // A text that would begin or end beyond the data.
    const U256 far = U256{} - U256(1);
    EXPECT_EQ(console_text(call_of("log(string)", {word_of(far)})), std::nullopt);
    EXPECT_EQ(console_text(call_of("log(string)", {word_of(32), word_of(far)})), std::nullopt);
}

}  // namespace
}  // namespace holdfast::dev
