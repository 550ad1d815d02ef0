// An access token as a signed JWT [RFC 7519], checked as in [RFC 9068 §4] and [RFC 8725 §3]. It is
// valid only if read_token, check_time and check_signature all succeed. Keys and URLs in its header
// are never used.
#pragma once

#include "base/time.h"
#include "oidc/issuer.h"

namespace holdfast::oidc {

inline constexpr size_t token_bytes_max = size_t{16} * 1024;
/// How far the issuer's clock may be ahead. A token's end has no such allowance.
inline constexpr WallMillis clock_ahead_ms_max = 60'000;

/// The settings of the same names.
struct TokenRules {
    std::string issuer, audience, claim;
};

struct Validity {
    WallMillis from = 0;
    WallMillis until = UINT64_MAX;
};

struct Token {
    std::string_view text;  ///< what it was read from
    std::string algorithm;
    std::string key_id;                   ///< empty: none
    std::string_view key_member = "kid";  ///< which of `key_name_members` has it
    Validity validity;
    std::vector<std::string> names;  ///< the values of TokenRules::claim
};

/// Whether a client means this as a JWT, valid or not. A pass has one dot, and starts with a digit.
bool is_jwt(std::string_view text);

/// Checks form, type, issuer and audience. So a token for others costs no signature and no fetch.
Result<Token> read_token(std::string_view text, const TokenRules& rules);
Status check_time(const Validity& validity, WallMillis now);
Status check_signature(const Token& token, const KeySet& keys);

}  // namespace holdfast::oidc
