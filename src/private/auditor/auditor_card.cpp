// The file is a title, then the card and its signature in hex, in lines that mail does not break.
#include "private/auditor/auditor_card.h"

#include <fmt/format.h>

#include "base/saved_text.h"
#include "crypto/hash.h"
#include "private/auditor/errors.h"

namespace holdfast::auditor {
namespace {

constexpr std::string_view card_title = "holdfast/auditor-card/v1";
constexpr size_t line_digits = 56, group_digits = 4, fingerprint_digits = 32;
/// Far above the ids of members, also of those that have returned.
constexpr uint64_t first_auditor_id = 9'000'000'000, auditor_ids = 1'000'000'000;

using SignedCard = std::pair<AuditorCard, crypto::NodeSignature>;

Bytes message_of(const AuditorCard& card) {
    return crypto::signing_bytes("auditor card", Hash32{}, 0, encoded(card));
}

std::string in_groups(std::string_view digits, size_t size, char separator) {
    std::string text;
    for (size_t at = 0; at < digits.size(); at += size) {
        if (at > 0) text += separator;
        text += digits.substr(at, size);
    }
    return text;
}

std::string without_any_of(std::string_view text, std::string_view characters) {
    std::string rest(text);
    std::erase_if(rest, [characters](char c) { return characters.contains(c); });
    return rest;
}

}  // namespace

std::string card_file(const AuditorCard& card, const crypto::NodeKey& voting_key) {
    const Bytes bytes = encoded(SignedCard(card, voting_key.sign(message_of(card))));
    return fmt::format("{}\n{}\n", card_title, in_groups(to_hex(bytes), line_digits, '\n'));
}

Result<AuditorCard> parse_card_file(std::string_view file) {
    const std::string text = without_any_of(TRY(saved_text(file, errc::bad_card)), " \t\r\n");
    if (!text.starts_with(card_title))
        return fail(errc::bad_card, fmt::format("it does not begin with {}", card_title));
    const auto bytes = from_hex(std::string_view(text).substr(card_title.size()));
    const auto read = decoded<SignedCard>(bytes.value_or(Bytes{}));
    if (!read) return fail(errc::bad_card, "digits are missing, or other text was added");
    const auto& [card, signature] = *read;
    if (!crypto::verify(card.voting_key, message_of(card), signature))
        return fail(errc::bad_card, "it was changed after it was signed");
    return card;
}

std::string fingerprint_of(const AuditorCard& card) {
    const std::string digits = to_hex(crypto::sha256(message_of(card)).view());
    return in_groups(digits.substr(0, fingerprint_digits), group_digits, '-');
}

// The error does not show the right fingerprint, since an operator could copy it without comparing.
Status check_fingerprint(const AuditorCard& card, std::string_view typed) {
    const std::string digits = without_any_of(typed, " -:");
    if (digits.size() != fingerprint_digits || !from_hex(digits))
        return fail(errc::other_fingerprint, "a fingerprint has 32 hexadecimal digits");
    if (from_hex(digits) == from_hex(without_any_of(fingerprint_of(card), "-"))) return {};
    return fail(errc::other_fingerprint, "a digit is mistyped, or the file was replaced");
}

// An endpoint must be unique, but nodes of private ledgers do not connect to it.
chain::Member member_of(const AuditorCard& card) {
    const NodeId id(first_auditor_id +
                    ByteReader(card.operator_account.view()).u64() % auditor_ids);
    return {.id = id,
            .voting_key = card.voting_key,
            .transport_key = card.sealing_key,
            .operator_account = card.operator_account,
            .endpoint = fmt::format("auditor-{}.invalid:1", id),
            .weight = 0};
}

}  // namespace holdfast::auditor
