// Which keys and URLs are trusted, and when the keys are fetched.
#include "oidc/issuer.h"

#include <gtest/gtest.h>

#include "oidc/testing/test_tokens.h"

namespace holdfast::oidc::testing {
namespace {

/// `digits`: the length of its modulus, in Base64.
std::string rsa_jwk(size_t digits) {
    return fmt::format(R"({{"kty":"RSA","e":"AQAB","n":"{}w"}})", std::string(digits - 1, '_'));
}

TEST(Issuer, OnlyStrongKeysForSignaturesAreUsed) {
    if (!can_check_signatures()) GTEST_SKIP() << "built without cjose";
    EXPECT_EQ(keys_of(rsa_jwk(342)).at(0).algorithm(), "RS256");
    EXPECT_EQ(keys_of(example_jwk(R"("use":"sig","key_ops":["verify"],"x5c":["?"])")).size(), 1U);
    for (const char* change : {R"("use":"enc")", R"("key_ops":["encrypt"])", R"("alg":"ES384")",
                               R"("crv":"P-384")", R"("y":"")", R"("kty":"oct","k":"AAAA")",
                               R"("y":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA")"})
        EXPECT_EQ(keys_of(example_jwk(change) + ",7," + example_jwk()).size(), 1U) << change;
    EXPECT_TRUE(keys_of(rsa_jwk(340)).empty());
    EXPECT_TRUE(keys_of(rsa_jwk(2000)).empty());
}

TEST(Issuer, ASavedKeySetIsReadOrRefusedWithTheCause) {
    EXPECT_TRUE(parse_key_set("\xef\xbb\xbf{\r\n\"keys\": []\r\n}\r\n"));
    EXPECT_TRUE(parse_key_set({"\xff\xfe{\0}\0", 6}).error().detail.contains("UTF-16"));
    for (const char* bad : {"", "<html>", R"({"keys":{}})", R"({"keys":[)"})
        EXPECT_FALSE(parse_key_set(bad)) << bad;
    std::string many = R"({"keys":[0)";
    for (size_t i = 0; i < keys_max; ++i) many += ",0";
    EXPECT_FALSE(parse_key_set(many + "]}"));
}

TEST(Issuer, KeysComeByHttpsOrFromThisMachine) {
    for (const char* url : {"https://id.example/a?b", "http://localhost:80/a", "http://[::1]"})
        EXPECT_TRUE(is_safe_url(url)) << url;
    for (const char* url : {"http://id.example", "http://localhost:80@id.example", "https:///a",
                            "http://127.0.0.1.example", "file:///keys", "https://id.example/\n"})
        EXPECT_FALSE(is_safe_url(url)) << url;
}

TEST(Issuer, ItsMetadataMustNameIt) {
    const char* issuer = "https://id.example/a/";
    EXPECT_EQ(metadata_url(issuer), "https://id.example/a/.well-known/openid-configuration");
    const auto found = [issuer](const char* named, const char* url) {
        return keys_url_in(fmt::format(R"({{"issuer":"{}","jwks_uri":"{}"}})", named, url), issuer);
    };
    EXPECT_EQ(found(issuer, "https://keys.example").value(), "https://keys.example");
    EXPECT_FALSE(found("https://id.example/a", "https://keys.example"));
    EXPECT_FALSE(found(issuer, "http://localhost"));
}

/// In ten minutes, with a look each second.
int count_fetches(const Result<KeySet>& fetched, bool has_unknown_keys) {
    KeyCache cache({.regular = 5min, .pause = 10s});
    int fetches = 0;
    for (Instant now; now < Instant(10min); now += 1s) {
        if (has_unknown_keys) cache.on_unknown_key();
        if (cache.next_fetch() > now) continue;
        ++fetches;
        cache.start_fetch(now);
        cache.end_fetch(now, fetched);
    }
    return fetches;
}

TEST(KeyCache, LimitsFetches) {
    EXPECT_EQ(count_fetches(KeySet{}, false), 2);
    EXPECT_EQ(count_fetches(KeySet{}, true), 60);
    EXPECT_EQ(count_fetches(fail(errc::keys_unusable), false), 60);
    EXPECT_EQ(count_fetches(fail(errc::keys_unusable), true), 60);
}

TEST(KeyCache, KeepsKeysForADayWithoutTheIssuer) {
    KeyCache cache(FetchTimes{});
    const Instant start(1h);
    EXPECT_EQ(cache.keys(start), nullptr);
    EXPECT_TRUE(cache.end_fetch(start, keys_of(example_jwk())));
    cache.end_fetch(start + 23h, fail(errc::keys_unusable));
    EXPECT_NE(cache.keys(start + 23h), nullptr);
    EXPECT_EQ(cache.keys(start + 24h), nullptr);
    EXPECT_FALSE(cache.end_fetch(start + 25h, keys_of(example_jwk()))) << "the same keys";
    EXPECT_NE(cache.keys(start + 25h), nullptr);
}

}  // namespace
}  // namespace holdfast::oidc::testing
