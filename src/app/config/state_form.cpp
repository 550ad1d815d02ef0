// geth and Besu ignore the case of names, so a file with "Balance" has worked for its owner.
#include "app/config/state_form.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <span>

#include <fmt/format.h>

#include "base/saved_text.h"
#include "base/u256.h"

namespace holdfast::app {
namespace {

using JsonKind = chain::Json::Kind;

constexpr size_t shown_name_bytes_max = 80;
constexpr std::array<std::string_view, 3> top_fields{"alloc", "accounts", "root"};
/// The last four do not change the account.
constexpr std::array<std::string_view, 11> account_fields{
    "balance", "nonce", "code",    "codeHash",   "storage",  "address",
    "key",     "root",  "comment", "privateKey", "secretKey"};

/// The known name that differs from `name` at most in the case of letters.
std::optional<std::string_view> meant_field(std::span<const std::string_view> known,
                                            std::string_view name) {
    const auto small = [](char letter) { return std::tolower(static_cast<unsigned char>(letter)); };
    for (const std::string_view one : known)
        if (std::ranges::equal(one, name, {}, small, small)) return one;
    return std::nullopt;
}

std::optional<std::string> problem_with_kind(const chain::JsonField& field, JsonKind wanted) {
    if (field.value.kind == wanted || field.value.kind == JsonKind::null) return std::nullopt;
    return fmt::format("\"{}\" is {}, and must be {}", field.name, to_string(field.value.kind),
                       to_string(wanted));
}

std::optional<std::string> problem_with_slots(const chain::Json& storage) {
    std::vector<U256> keys;
    for (const auto& [slot, value] : storage.fields) {
        // The number 10 would be read as 0x10.
        if (value.kind != JsonKind::string)
            return fmt::format("slot {} is {}: write its value in hex, in quotes",
                               cut_text(slot, shown_name_bytes_max), to_string(value.kind));
        if (const auto key = U256::parse(slot.starts_with("0x") ? slot : "0x" + slot))
            keys.push_back(*key);
    }
    std::ranges::sort(keys);
    const auto twice = std::ranges::adjacent_find(keys);
    if (twice == keys.end()) return std::nullopt;
    return fmt::format("slot {} is there twice", twice->to_hex_quantity());
}

std::optional<std::string> problem_with_field(const chain::JsonField& field) {
    const auto meant = meant_field(account_fields, field.name);
    if (!meant && field.name.starts_with('_')) return std::nullopt;
    if (!meant)
        return fmt::format(
            "the field \"{}\" is unknown: correct it, or put _ before a comment's name",
            cut_text(field.name, shown_name_bytes_max));
    if (*meant != field.name) return fmt::format(R"(write "{}" as "{}")", field.name, *meant);
    if (field.name == "nonce" && !U256::parse(field.value.text).value_or(U256{}).fits_u64())
        return "the nonce has more than 64 bits";
    if (field.name == "code") return problem_with_kind(field, JsonKind::string);
    if (field.name != "storage") return std::nullopt;
    return field.value.kind == JsonKind::object ? problem_with_slots(field.value)
                                                : problem_with_kind(field, JsonKind::object);
}

}  // namespace

std::optional<std::string> problem_with_account(const chain::Json& account) {
    if (account.kind != JsonKind::object)
        return fmt::format(R"(is {}, and must be an object such as {{"balance": "1"}})",
                           to_string(account.kind));
    for (const chain::JsonField& field : account.fields)
        if (auto problem = problem_with_field(field)) return problem;
    return std::nullopt;
}

std::optional<std::string> problem_with_top(const chain::Json& top, bool by_line) {
    for (const chain::JsonField& field : top.fields) {
        const auto meant = meant_field(top_fields, field.name);
        if (meant && *meant != field.name)
            return fmt::format(R"(write "{}" as "{}")", field.name, *meant);
        if (field.name == "root") continue;
        if (by_line)
            return fmt::format(R"(line 1 has "{}", and must have "root" alone, or "balance")",
                               cut_text(field.name, shown_name_bytes_max));
        if (auto problem = meant ? problem_with_kind(field, JsonKind::object) : std::nullopt)
            return *problem + " with the accounts by address";
        if (fixed_from_hex<Address>(field.name))
            return fmt::format(R"({} is outside of "alloc": put all accounts there)", field.name);
        if (field.value.find("alloc") != nullptr || field.value.find("accounts") != nullptr)
            return fmt::format(R"(has accounts inside of "{}": save that object as a file)",
                               cut_text(field.name, shown_name_bytes_max));
    }
    return std::nullopt;
}

}  // namespace holdfast::app
