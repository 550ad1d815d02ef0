// Keys as text. An error explains what the text is instead, since both kinds are easily confused.
#include "age/keys.h"

#include <algorithm>
#include <array>
#include <cctype>

#include <fmt/format.h>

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

// Five bits a character, and a checksum over prefix and data.

namespace {

constexpr std::string_view alphabet = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
constexpr size_t checksum_size = 6;

/// Takes one more group of five bits into the checksum.
uint32_t step(uint32_t sum, uint8_t five_bits) {
    constexpr std::array<uint32_t, 5> generator{0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd,
                                                0x2a1462b3};
    const uint32_t top = sum >> 25;
    sum = (sum & 0x1ffffff) << 5 ^ five_bits;
    for (size_t i = 0; i < generator.size(); ++i)
        if (((top >> i) & 1) != 0) sum ^= generator[i];
    return sum;
}

uint32_t checksum(std::string_view prefix, ByteView data) {
    uint32_t sum = 1;
    for (const char c : prefix) sum = step(sum, static_cast<uint8_t>(c) >> 5);
    sum = step(sum, 0);
    for (const char c : prefix) sum = step(sum, static_cast<uint8_t>(c) & 31);
    for (const uint8_t five_bits : data) sum = step(sum, five_bits);
    return sum;
}

/// Null if the bits left over at the end are a whole group, or are not zero.
std::optional<Bytes> regroup(ByteView data, unsigned from_bits, unsigned to_bits, bool fill_up) {
    Bytes result;
    uint32_t waiting = 0;
    unsigned bits = 0;
    const uint32_t mask = (1U << to_bits) - 1;
    for (const uint8_t group : data) {
        waiting = (waiting << from_bits | group) & 0xfff;
        bits += from_bits;
        while (bits >= to_bits) {
            bits -= to_bits;
            result.push_back(static_cast<uint8_t>(waiting >> bits & mask));
        }
    }
    const uint32_t rest = waiting << (to_bits - bits) & mask;
    if (fill_up && bits > 0) result.push_back(static_cast<uint8_t>(rest));
    if (!fill_up && (bits >= from_bits || rest != 0)) return std::nullopt;
    return result;
}

}  // namespace

std::string to_bech32(std::string_view prefix, ByteView bytes) {
    Bytes data = regroup(bytes, 8, 5, true).value_or(Bytes{});
    const size_t size = data.size();
    data.resize(size + checksum_size);
    const uint32_t sum = checksum(prefix, data) ^ 1;
    for (size_t i = 0; i < checksum_size; ++i)
        data[size + i] = static_cast<uint8_t>(sum >> 5 * (checksum_size - 1 - i) & 31);
    std::string text = std::string(prefix) + '1';
    for (const uint8_t five_bits : data) text.push_back(alphabet[five_bits]);
    return text;
}

std::optional<Bytes> from_bech32(std::string_view prefix, std::string_view text) {
    if (!text.starts_with(prefix)) return std::nullopt;
    text.remove_prefix(prefix.size());
    if (!text.starts_with('1') || text.size() < 1 + checksum_size) return std::nullopt;
    Bytes data;
    for (const char c : text.substr(1)) {
        const size_t five_bits = alphabet.find(c);
        if (five_bits == std::string_view::npos) return std::nullopt;
        data.push_back(static_cast<uint8_t>(five_bits));
    }
    if (checksum(prefix, data) != 1) return std::nullopt;
    return regroup(ByteView(data).first(data.size() - checksum_size), 5, 8, false);
}

}  // namespace holdfast::age
