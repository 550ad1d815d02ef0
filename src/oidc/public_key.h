// One key of an issuer, bound to one algorithm [RFC 8725 §3.1]. cjose reads it and checks
// signatures. There are no shared secrets: with HS256, each node could forge tokens.
#pragma once

#include <array>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

namespace holdfast::oidc {

/// False in a build without cjose, where no key is usable.
bool can_check_signatures();
/// RS, PS or ES, with 256, 384 or 512. [RFC 7518 §3.1]
bool is_known_algorithm(std::string_view name);

/// The members that name a key, in a token's header and in the key. The first that a token has
/// counts. AD FS writes only a thumbprint. [RFC 7515 §6]
inline constexpr std::array<std::string_view, 3> key_name_members{"kid", "x5t#S256", "x5t"};

class PublicKey {
  public:
    /// Null: it is not for signatures, is of an unknown kind, or is too weak. [RFC 7517 §4]
    static std::optional<PublicKey> from_jwk(const boost::json::object& jwk);

    [[nodiscard]] const std::string& id() const { return names_.front(); }  ///< empty: none
    /// Its value for one of `key_name_members`; empty: none.
    [[nodiscard]] const std::string& name(std::string_view member) const;
    [[nodiscard]] std::string_view algorithm() const { return algorithm_; }
    /// `token`: one that read_token has accepted.
    [[nodiscard]] bool has_signed(std::string_view token) const { return verify_(token); }

    bool operator==(const PublicKey& other) const {
        return names_ == other.names_ && algorithm_ == other.algorithm_ &&
               numbers_ == other.numbers_;
    }

  private:
    PublicKey() = default;

    std::array<std::string, key_name_members.size()> names_;
    std::string_view algorithm_;  ///< static storage
    std::string numbers_;         ///< a JWK with only the public members
    std::function<bool(std::string_view token)> verify_;
};

}  // namespace holdfast::oidc
