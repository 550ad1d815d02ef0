// Keys as text. An error explains what the text is instead, since both kinds are easily confused.
#include "age/keys.h"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "age/bech32.h"
#include "age/primitives.h"
#include "base/saved_text.h"

namespace holdfast::age {
namespace {

constexpr std::string_view recipient_prefix = "age", identity_prefix = "age-secret-key-";
/// Each recipient costs a part of the header, and each identity an attempt for each of these.
constexpr size_t keys_max = 100;

std::string in_case(std::string_view text, int (*change)(int)) {
    std::string changed(text);
    for (char& c : changed) c = static_cast<char>(change(static_cast<unsigned char>(c)));
    return changed;
}

Result<Identity> parse_identity(std::string_view text) {
    const bool is_lower = std::ranges::any_of(text, [](char c) { return c >= 'a' && c <= 'z'; });
    const auto bytes = from_bech32(identity_prefix, in_case(text, std::tolower));
    const auto secret = bytes ? Hash32::from(*bytes) : std::nullopt;
    if (secret && !is_lower) return Identity{*secret};
    if (text.starts_with("age-encryption.org/") || text.starts_with("-----BEGIN AGE"))
        return fail(errc::bad_identity, "the file is encrypted itself; decrypt it: age -d");
    if (text.starts_with("age1"))
        return fail(errc::bad_identity, "this is a recipient, and an identity is needed");
    return fail(errc::bad_identity, "expected AGE-SECRET-KEY-1..., complete and in capitals");
}

template <class Key>
Result<std::vector<Key>> parse_lines(std::string_view lines, Result<Key> (*parse)(std::string_view),
                                     Errc code) {
    std::vector<Key> keys;
    for (size_t number = 1; !lines.empty(); ++number) {
        const size_t end = std::min(lines.find('\n'), lines.size());
        std::string_view line = lines.substr(0, end);
        lines.remove_prefix(std::min(end + 1, lines.size()));
        while (!line.empty() && std::isspace(static_cast<unsigned char>(line.back())) != 0)
            line.remove_suffix(1);
        if (line.empty() || line.starts_with('#')) continue;
        const auto key = parse(line);
        if (!key) return fail(code, fmt::format("line {}: {}", number, key.error().detail));
        if (keys.size() == keys_max) return fail(code, fmt::format("more than {} keys", keys_max));
        keys.push_back(*key);
    }
    if (keys.empty()) return fail(code, "there is no key in it");
    return keys;
}

}  // namespace

Recipient Identity::recipient() const {
    return {public_point(secret)};
}

std::string to_text(const Recipient& recipient) {
    return to_bech32(recipient_prefix, recipient.point.view());
}

std::string to_text(const Identity& identity) {
    return in_case(to_bech32(identity_prefix, identity.secret.view()), std::toupper);
}

Result<Recipient> parse_recipient(std::string_view text) {
    const auto bytes = from_bech32(recipient_prefix, text);
    const auto point = bytes ? Hash32::from(*bytes) : std::nullopt;
    // With a point of small order, anyone could read the file.
    if (point && shared_secret(*point, *point)) return Recipient{*point};
    if (text.starts_with("AGE-SECRET-KEY-"))
        return fail(errc::bad_recipient,
                    "this is an identity, which is secret; `age-keygen -y` prints its recipient");
    if (text.starts_with("ssh-") || (text.starts_with("age1") && text.substr(4).contains('1')))
        return fail(errc::bad_recipient,
                    fmt::format("{}: only X25519 recipients are supported, no plugins, SSH keys or "
                                "post-quantum keys; from age 1.3 on: age-keygen -pq=false",
                                cut_text(text, 80)));
    // Anything else may be a secret key.
    const std::string_view shown = text.starts_with("age1") ? cut_text(text, 80) : "no recipient";
    return fail(errc::bad_recipient,
                fmt::format("{}: expected age1..., complete and in lower case; or a file with such "
                            "lines",
                            shown));
}

Result<Recipients> parse_recipients(std::string_view lines) {
    return parse_lines<Recipient>(lines, parse_recipient, errc::bad_recipient);
}

Result<Identities> parse_identities(std::string_view lines) {
    return parse_lines<Identity>(lines, parse_identity, errc::bad_identity);
}

}  // namespace holdfast::age
