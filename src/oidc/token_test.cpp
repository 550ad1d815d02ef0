// Each rule for a token. tests/functional/oidc.test.mjs has signatures of all algorithms.
#include "oidc/token.h"

#include <gtest/gtest.h>
#include <openssl/err.h>

#include "oidc/testing/test_tokens.h"

namespace holdfast::oidc::testing {
namespace {

template <class T>
std::string_view outcome(const Result<T>& result) {
    return result ? "ok" : result.error().code.name;
}
std::string_view reading(const std::string& text) {
    return outcome(read_token(text, example_rules()));
}
/// Of two members with one name, the last counts. [RFC 7519 §4]
std::string extended(std::string_view object, std::string_view more) {
    return fmt::format("{},{}}}", object.substr(0, object.size() - 1), more);
}
std::string with_header(std::string_view more) {
    return jwt_of(extended(named_header, more), signed_claims);
}
std::string with_claims(std::string_view more) {
    return jwt_of(named_header, extended(signed_claims, more));
}
std::string_view verifying(const std::string& text, const std::string& jwks = example_jwk()) {
    return outcome(check_signature(read_token(text, example_rules()).value(), keys_of(jwks)));
}
using Names = std::vector<std::string>;
Names names(const std::string& claim, std::string_view claims) {
    return read_token(with_claims(claims), example_rules(claim)).value().names;
}

TEST(Token, HasOneForm) {
    const std::string good = jwt_of(named_header, signed_claims);
    EXPECT_EQ(reading(good), "ok");
    for (const std::string& bad :
         Names{"", "..", good + "==", good + ".a.b", " " + good,
               good.substr(0, good.size() - 1) + "B", jwt_of("[]", signed_claims),
               jwt_of(named_header, "null"), with_claims("\"sub\":\"\xff\""),
               with_claims("\"a\":" + std::string(40, '[') + std::string(40, ']')),
               with_claims("\"a\":1" + std::string(token_bytes_max, ' ')),
               with_header(R"("crit":["b64"])")})
        EXPECT_EQ(reading(bad), "token.malformed") << bad;
}

TEST(Token, NeedsAPublicKeyAlgorithm) {
    EXPECT_EQ(reading(jwt_of(named_header, signed_claims, "")), "token.unsigned");
    EXPECT_EQ(reading(with_header(R"("alg":"none")")), "token.unsigned");
    for (const char* algorithm : {R"("nOnE")", R"("HS256")", R"("es256")", R"("ES256\u0000")", "7"})
        EXPECT_EQ(reading(with_header(fmt::format(R"("alg":{})", algorithm))),
                  "token.wrong_algorithm");
}

TEST(Token, MustBeABearersAccessToken) {
    for (const char* type : {"JWT", "at+jwt", "application/AT+JWT"})
        EXPECT_EQ(reading(with_header(fmt::format(R"("typ" : "{}")", type))), "ok");
    EXPECT_EQ(reading(with_claims(R"("typ":"Bearer")")), "ok");
    EXPECT_EQ(reading(with_header(R"("typ":"logout+jwt")")), "token.wrong_type");
    EXPECT_EQ(reading(with_claims(R"("typ":"ID")")), "token.wrong_type");
    EXPECT_EQ(reading(with_claims(R"("cnf":{"jkt":"x"})")), "token.wrong_type");
}

TEST(Token, NamesIssuerAndAudienceExactly) {
    EXPECT_EQ(reading(with_claims(R"("iss":"https:\/\/id.example","aud":["x",1,"ledger"])")), "ok");
    for (const char* issuer : {R"("iss":"https://id.example/")", R"("iss":["https://id.example"])"})
        EXPECT_EQ(reading(with_claims(issuer)), "token.wrong_issuer");
    for (const char* audience : {R"("aud":"Ledger")", R"("aud":"x ledger")", R"("aud":[])"})
        EXPECT_EQ(reading(with_claims(audience)), "token.wrong_audience");
    const auto hostile = read_token(with_claims(R"("iss":"\u001b[2J\n")"), example_rules());
    EXPECT_TRUE(hostile.error().detail.contains(R"("?[2J?")"));
}

TEST(Token, IsValidForATime) {
    const Validity validity =
        read_token(with_claims(R"("nbf":1000,"exp":2000.5)"), example_rules()).value().validity;
    EXPECT_EQ(outcome(check_time(validity, 939'999)), "token.not_yet_valid");
    EXPECT_EQ(outcome(check_time(validity, 940'000)), "ok");
    EXPECT_EQ(outcome(check_time(validity, 2'000'499)), "ok");
    EXPECT_EQ(outcome(check_time(validity, 2'000'500)), "token.expired");
    for (const char* time : {R"("exp":"2000")", R"("exp":-1)", R"("exp":1e300)", R"("nbf":null)"})
        EXPECT_EQ(reading(with_claims(time)), "token.malformed") << time;
    const char* endless = R"({"iss":"https://id.example","aud":"ledger"})";
    EXPECT_EQ(reading(jwt_of(named_header, endless)), "token.malformed");
}

TEST(Token, HasTheValuesOfOneClaim) {
    EXPECT_EQ(names("sub", R"("sub":"a b")"), Names{"a b"});
    EXPECT_EQ(names("scp", R"("scp":"a b")"), (Names{"a", "b"}));
    EXPECT_EQ(names("realm_access.roles", R"("realm_access":{"roles":["a",1,"b"]})"),
              (Names{"a", "b"}));
    EXPECT_EQ(
        names("access.app.example.roles", R"("access":{"app":{},"app.example":{"roles":["a"]}})"),
        Names{"a"});
    EXPECT_EQ(names("https://app.example/roles", R"("https://app.example/roles":"a")"), Names{"a"});
    EXPECT_EQ(names("sub.roles", R"("sub":"a")"), Names{});
    EXPECT_EQ(names("groups", R"("_claim_names":{"groups":"src1"})"), Names{});
    EXPECT_EQ(names("email", R"("email":"a","email_verified":true)"), Names{"a"});
    EXPECT_EQ(names("email", R"("email":"a","email_verified":false)"), Names{});
    EXPECT_EQ(names("email", R"("email":"a")"), Names{});
}

TEST(Token, HasTheRolesThatZitadelWritesAsKeys) {
    EXPECT_EQ(
        names("roles", R"("roles":{"a":{"1":"bank.example"},"b":false,"c":{},"d":{"roles":[]}})"),
        Names{"a"});
}

TEST(Token, OfCognitoNamesItsClientAsItsAudience) {
    const auto without_audience = [](std::string_view more) {
        return reading(
            jwt_of(named_header, extended(R"({"iss":"https://id.example","exp":2000})", more)));
    };
    EXPECT_EQ(without_audience(R"("client_id":"ledger","token_use":"access")"), "ok");
    EXPECT_EQ(without_audience(R"("client_id":"shop","token_use":"access")"),
              "token.wrong_audience");
    EXPECT_EQ(without_audience(R"("client_id":"ledger")"), "token.wrong_audience");
    EXPECT_EQ(without_audience(R"("aud":"shop","client_id":"ledger","token_use":"access")"),
              "token.wrong_audience");
}

TEST(Token, MayNameItsKeyByAThumbprint) {
    if (!can_check_signatures()) GTEST_SKIP() << "built without cjose";
    // The signature is that of another header, so the token only gets the thumbprint afterwards.
    const std::string text = jwt_of(unnamed_header, signed_claims, unnamed_signature);
    for (const std::string_view member : {"x5t", "x5t#S256"}) {
        const std::string named =
            jwt_of(extended(unnamed_header, fmt::format(R"("{}":"new")", member)), signed_claims);
        Token token = read_token(named, example_rules()).value();
        token.text = text;
        const auto key = [&](std::string_view name) {
            return example_jwk(fmt::format(R"("kid":"id {1}","{0}":"{1}")", member, name));
        };
        EXPECT_EQ(outcome(check_signature(token, keys_of(key("old") + "," + key("new")))), "ok");
        EXPECT_EQ(outcome(check_signature(token, keys_of(key("old")))), "token.unknown_key");
        EXPECT_EQ(outcome(check_signature(token, keys_of(example_jwk()))), "ok") << "the only key";
    }
}

TEST(Token, IsSignedByTheKeyThatItNames) {
    if (!can_check_signatures()) GTEST_SKIP() << "built without cjose";
    const std::string good = jwt_of(named_header, signed_claims);
    const std::string other = example_jwk(R"("kid":"b")"), both = other + "," + example_jwk();
    EXPECT_EQ(verifying(good, both), "ok");
    EXPECT_EQ(verifying(good, other), "token.unknown_key");
    EXPECT_EQ(verifying(good + "A"), "token.bad_signature");
    EXPECT_EQ(verifying(with_claims(R"("sub":"root")")), "token.bad_signature");
    EXPECT_EQ(verifying(with_header(R"("alg":"ES384")")), "token.wrong_algorithm");
    const std::string zeros(named_signature.size(), 'A');
    EXPECT_EQ(verifying(jwt_of(named_header, signed_claims, zeros)), "token.bad_signature");
    EXPECT_EQ(ERR_peek_error(), 0U) << "TLS runs on the same thread";

    const std::string unnamed = jwt_of(unnamed_header, signed_claims, unnamed_signature);
    EXPECT_EQ(verifying(unnamed), "ok");
    EXPECT_EQ(verifying(unnamed, both), "token.unknown_key");
}

}  // namespace
}  // namespace holdfast::oidc::testing
