// Recipients and identities as text. The pair is the example of the specification. [age]
#include "age/keys.h"

#include <gtest/gtest.h>

namespace holdfast::age {
namespace {

constexpr std::string_view example_identity =
    "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX";
constexpr std::string_view example_recipient =
    "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj";

TEST(AgeKeys, AreWrittenAsTheyWereRead) {
    const auto identities =
        parse_identities("# created: today\n\n" + std::string(example_identity) + "\r\n");
    ASSERT_TRUE(identities) << describe(identities.error());
    ASSERT_EQ(identities->size(), 1U);
    EXPECT_EQ(to_text(identities->front()), example_identity);
    EXPECT_EQ(to_text(identities->front().recipient()), example_recipient);
    EXPECT_EQ(parse_recipient(example_recipient), identities->front().recipient());
}

TEST(AgeKeys, AreRefusedAfterAnyTypingError) {
    for (size_t i = 0; i < example_recipient.size(); ++i) {
        std::string text(example_recipient);
        text[i] = text[i] == 'q' ? 'p' : 'q';
        EXPECT_FALSE(parse_recipient(text)) << text;
        EXPECT_FALSE(parse_recipient(example_recipient.substr(0, i)));
    }
    EXPECT_FALSE(parse_recipient("AGE1ZVKYG2LQZRAA2LNJVQEJ32NKUU0UES2S82HZRYE869XEEXVN73EQUNUJWJ"));
    EXPECT_FALSE(
        parse_identities("age-secret-key-1gfpyysjzgfpyysjzgfpyysjzgfpyysjzgfpyysjzgfpyys"
                         "jzgfpq4egaex"));
    // With a point of small order, the secret is the same for everybody.
    EXPECT_FALSE(parse_recipient(to_bech32("age", Hash32{}.view())));
    EXPECT_FALSE(parse_recipient(to_bech32("age", Bytes(31, 9))));
}

TEST(AgeKeys, NameTheMistakeAndShowNoSecret) {
    const auto recipient_error = [](std::string_view text) {
        return parse_recipient(text).error().detail;
    };
    EXPECT_TRUE(recipient_error(example_identity).contains("is secret"));
    EXPECT_FALSE(recipient_error(example_identity).contains("GFPYY"));
    EXPECT_TRUE(recipient_error("ssh-ed25519 AAAA").contains("SSH"));
    EXPECT_TRUE(recipient_error("age1yubikey1qqqq").contains("plugins"));
    EXPECT_TRUE(recipient_error("age1pq1qqqq").contains("-pq=false"));
    const auto identity_error = [](std::string_view text) {
        const auto parsed = parse_identities(text);
        EXPECT_EQ(parsed.error().code, errc::bad_identity);
        return parsed.error().detail;
    };
    EXPECT_TRUE(identity_error(example_recipient).contains("is a recipient"));
    EXPECT_TRUE(identity_error("\nage-encryption.org/v1\n").starts_with("line 2"));
    EXPECT_TRUE(identity_error("# nothing\n").contains("no key"));
    const std::string cut(example_identity.substr(0, 40));
    EXPECT_FALSE(identity_error(cut).contains("GFPYY"));
    std::string many;
    for (int i = 0; i < 101; ++i) many.append(example_recipient).append("\n");
    EXPECT_EQ(parse_recipients(many).error().code, errc::bad_recipient);
}

TEST(Bech32, IsReadOnlyInItsOneForm) {
    for (size_t size = 0; size < 40; ++size) {
        const Bytes bytes(size, 0xa5);
        EXPECT_EQ(from_bech32("name", to_bech32("name", bytes)), bytes);
    }
    // Valid, from the definition: no data, and all characters. [BIP-173]
    EXPECT_EQ(from_bech32("a", "a12uel5l"), Bytes{});
    EXPECT_TRUE(from_bech32("abcdef", "abcdef1qpzry9x8gf2tvdw0s3jn54khce6mua7lmqqqxw"));
    EXPECT_FALSE(from_bech32("a", "a12uel5m"));
    EXPECT_FALSE(from_bech32("a", "a12uel"));
}

}  // namespace
}  // namespace holdfast::age
