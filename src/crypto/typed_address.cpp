// The checksum is in the case of the letters: a letter is a capital if the hash of the digits in
// small letters has 8 or more at its place. [EIP-55]
#include "crypto/typed_address.h"

#include <algorithm>

#include <fmt/format.h>

#include "crypto/hash.h"

namespace holdfast::crypto {

std::string with_checksum(const Address& address) {
    std::string text = to_hex0x(address.view());
    const Hash32 hash = keccak256(view_of(std::string_view(text).substr(2)));
    for (size_t i = 0; i < 40; ++i) {
        const unsigned digit = i % 2 == 0 ? hash.bytes[i / 2] >> 4 : hash.bytes[i / 2] & 15U;
        char& letter = text[i + 2];
        if (digit >= 8 && letter >= 'a') letter = static_cast<char>(letter - 'a' + 'A');
    }
    return text;
}

Result<Address> typed_address(std::string_view text) {
    const auto address = fixed_from_hex<Address>(text);
    if (!address)
        return fail(errc::address_malformed,
                    fmt::format("\"{}\" is not an address: 0x and 40 hexadecimal digits", text));
    const std::string_view digits = text.substr(text.size() - 40);
    const auto is_small = [](char c) { return c >= 'a' && c <= 'f'; };
    const auto is_capital = [](char c) { return c >= 'A' && c <= 'F'; };
    const bool has_checksum =
        std::ranges::any_of(digits, is_small) && std::ranges::any_of(digits, is_capital);
    if (has_checksum && std::string_view(with_checksum(*address)).substr(2) != digits)
        return fail(
            errc::address_checksum,
            fmt::format("{} has a wrong checksum: a digit is mistyped, so copy it again", text));
    return *address;
}

bool has_wrong_checksum(std::string_view text) {
    const auto address = typed_address(text);
    return !address && address.error().code == errc::address_checksum;
}

}  // namespace holdfast::crypto
