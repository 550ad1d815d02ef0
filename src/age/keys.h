// Who can read an age file: recipients, which anyone may know, and their identities, which are
// secret. `age-keygen` creates both, and writes them in Bech32.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace holdfast::age {

namespace errc {
inline constexpr Errc bad_recipient{"age.bad_recipient"};
inline constexpr Errc bad_identity{"age.bad_identity"};
}  // namespace errc

/// A public key for X25519: "age1...".
struct Recipient {
    Hash32 point;
    auto operator<=>(const Recipient&) const = default;
};
using Recipients = std::vector<Recipient>;

/// A secret key for X25519: "AGE-SECRET-KEY-1...".
struct Identity {
    Hash32 secret;
    [[nodiscard]] Recipient recipient() const;
};
using Identities = std::vector<Identity>;

std::string to_text(const Recipient& recipient);
std::string to_text(const Identity& identity);

/// Errors: errc::bad_recipient.
Result<Recipient> parse_recipient(std::string_view text);
/// One recipient a line. Empty lines do not count, nor do those that start with #. Errors:
/// errc::bad_recipient, also if there is none.
Result<Recipients> parse_recipients(std::string_view lines);
/// The text of an identity file, in the same form. Errors: errc::bad_identity. They never contain
/// a part of the text.
Result<Identities> parse_identities(std::string_view lines);

// Text for keys, with a checksum that finds typing errors. [BIP-173]

/// `prefix` in lower case.
std::string to_bech32(std::string_view prefix, ByteView bytes);
/// Null unless `text` is all in lower case, and has this prefix and a valid checksum. Longer texts
/// than those of Bitcoin are valid.
std::optional<Bytes> from_bech32(std::string_view prefix, std::string_view text);

}  // namespace holdfast::age
