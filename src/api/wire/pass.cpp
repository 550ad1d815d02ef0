// A pass as text and as a token.
#include "api/wire/pass.h"

#include <charconv>

#include <fmt/format.h>

#include "chain/members/approval.h"

namespace holdfast::api {

namespace {

/// Wallets write the parity as Bitcoin did: 27 or 28. Some devices write 0 or 1.
constexpr uint8_t parity_offset = 27;

std::string_view without_blanks(std::string_view text) {
    constexpr std::string_view blanks = " \t\r\n";
    constexpr std::string_view in_a_url = "%20";
    while (text.starts_with(in_a_url)) text.remove_prefix(in_a_url.size());
    while (text.ends_with(in_a_url)) text.remove_suffix(in_a_url.size());
    const size_t first = std::min(text.find_first_not_of(blanks), text.size());
    return text.substr(first, text.find_last_not_of(blanks) + 1 - first);
}

}  // namespace

std::string pass_text(const Hash32& ledger, uint64_t until) {
    return fmt::format("Whoever shows this may read ledger {} for me until {}.",
                       to_hex0x(ledger.view()), until);
}

Result<Pass> sign_pass(const Hash32& ledger, uint64_t until, const crypto::AccountKey& key) {
    const auto signature = TRY(key.sign(chain::digest_of_text(pass_text(ledger, until))));
    return Pass{.until = until, .signature = signature};
}

std::optional<Address> signer_of(const Pass& pass, const Hash32& ledger) {
    const auto key =
        crypto::recover(chain::digest_of_text(pass_text(ledger, pass.until)), pass.signature);
    return key ? std::optional(crypto::address_of(*key)) : std::nullopt;
}

std::string_view token_in(std::string_view query) {
    constexpr std::string_view name = "pass=";
    while (!query.empty()) {
        const std::string_view one = query.substr(0, query.find('&'));
        if (one.starts_with(name)) return one.substr(name.size());
        query.remove_prefix(std::min(one.size() + 1, query.size()));
    }
    return {};
}

std::string to_token(const Pass& pass) {
    Bytes signature = chain::encode_approval(pass.signature);
    signature.back() += parity_offset;
    return fmt::format("{}.{}", pass.until, to_hex(signature));
}

std::optional<Pass> pass_from(std::string_view token) {
    const std::string_view text = without_blanks(token);
    const std::string_view time = text.substr(0, text.find('.'));
    Pass pass;
    const auto [end, problem] = std::from_chars(time.data(), time.data() + time.size(), pass.until);
    if (problem != std::errc{} || end != time.data() + time.size() || time == text)
        return std::nullopt;
    auto bytes = from_hex(text.substr(time.size() + 1));
    if (!bytes || bytes->size() != chain::approval_bytes) return std::nullopt;
    if (bytes->back() >= parity_offset) bytes->back() -= parity_offset;
    pass.signature = *chain::decode_approval(*bytes);
    return pass;
}

}  // namespace holdfast::api
