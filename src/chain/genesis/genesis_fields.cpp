// How a field is refused: its place, its value, and what is wanted.
#include "chain/genesis/genesis_fields.h"

#include <algorithm>

#include "base/saved_text.h"
#include "chain/errors.h"
#include "crypto/typed_address.h"

namespace holdfast::chain {
namespace {

std::string wanted(std::string_view what, const Json& json) {
    return fmt::format("wants {}, not {}", what, to_string(json.kind));
}

/// Without what people mix up: capitals, and separators between words.
std::string plain(std::string_view name) {
    std::string letters;
    for (const char c : name)
        if (c != '_' && c != '-' && c != ' ') letters += c >= 'A' && c <= 'Z' ? char(c + 32) : c;
    return letters;
}

}  // namespace

GenesisFields::GenesisFields(GenesisDiagnostics& diagnostics, const Json& json, std::string path)
    : diagnostics_(diagnostics), json_(json), path_(std::move(path)) {
    if (json.kind != Json::Kind::object)
        diagnostics_.refuse(errc::genesis_malformed, path_.empty() ? "the file" : path_,
                            wanted("an object", json));
}

const Json* GenesisFields::take(std::string_view name) {
    requested_.insert(name);
    const Json* json = json_.find(name);
    return json != nullptr && json->kind != Json::Kind::null ? json : nullptr;
}

const Json* GenesisFields::take(std::string_view name, Json::Kind kind) {
    const Json* json = take(name);
    if (json == nullptr || json->kind == kind) return json;
    refuse(name, wanted(to_string(kind), *json));
    return nullptr;
}

void GenesisFields::require(std::initializer_list<std::string_view> names) {
    if (json_.kind != Json::Kind::object) return;
    for (const std::string_view name : names)
        if (json_.find(name) == nullptr) refuse(name, "is missing");
}

void GenesisFields::refuse(std::string_view name, std::string_view why, Errc code) {
    diagnostics_.refuse(code, path_of(name), why);
}

void GenesisFields::refuse(std::string_view name, std::string_view why) {
    refuse(name, why, errc::genesis_malformed);
}

void GenesisFields::warn(std::string_view name, std::string_view why) {
    diagnostics_.warn(path_of(name), why);
}

void GenesisFields::number(std::string_view name, U256& out) {
    const Json* json = take(name);
    if (json == nullptr) return warn_of_null(name, out.to_decimal());
    if (json->kind != Json::Kind::number && json->kind != Json::Kind::string)
        return refuse(name, wanted("a number", *json));
    if (const auto value = U256::parse(json->text))
        out = *value;
    else
        refuse(name, quoted(json->text) + " is not an integer below 2^256");
}

void GenesisFields::number(std::string_view name, uint64_t& out) {
    U256 value(out);
    number(name, value);
    if (value.fits_u64())
        out = value.low64();
    else
        refuse(name, value.to_decimal() + " does not fit 64 bits");
}

void GenesisFields::boolean(std::string_view name, bool& out) {
    if (const Json* json = take(name, Json::Kind::boolean)) out = json->flag;
}

void GenesisFields::text(std::string_view name, std::string& out) {
    if (const Json* json = take(name, Json::Kind::string)) out = json->text;
}

void GenesisFields::bytes(std::string_view name, Bytes& out) {
    const Json* json = take(name, Json::Kind::string);
    if (json == nullptr) return;
    auto value = from_hex(json->text);
    if (!value || !json->text.starts_with("0x"))
        refuse(name, quoted(json->text) + " is not bytes in hex behind 0x");
    else
        out = std::move(*value);
}

void GenesisFields::address(std::string_view name, Address& out) {
    fixed(name, out);
    if (const Json* json = json_.find(name); json != nullptr && json->kind == Json::Kind::string)
        check_address(diagnostics_, path_of(name), json->text);
}

void GenesisFields::ignore(std::initializer_list<std::string_view> names) {
    requested_.insert(names);
}

void GenesisFields::must_be_zero(std::string_view name) {
    const Json* json = take(name);
    if (json == nullptr) return;
    U256 value;
    number(name, value);
    if (!value.is_zero()) refuse(name, "must be 0", errc::genesis_invalid);
}

void GenesisFields::must_be_absent(std::string_view name, std::string_view why) {
    requested_.insert(name);
    if (json_.find(name) != nullptr) refuse(name, why, errc::genesis_unknown_field);
}

void GenesisFields::finish() {
    for (const auto& [name, value] : json_.fields) {
        if (requested_.contains(name)) continue;
        const auto meant = std::ranges::find(requested_, plain(name), plain);
        refuse(name,
               meant == requested_.end()
                   ? "is not a field of a genesis"
                   : fmt::format("is not a field of a genesis, but {} is", *meant),
               errc::genesis_unknown_field);
    }
    if (diagnostics_.known_fields != nullptr)
        for (const std::string_view name : requested_)
            diagnostics_.known_fields->insert(path_of(name));
}

std::string GenesisFields::path_of(std::string_view name) const {
    return path_.empty() ? std::string(name) : path_ + "." + std::string(name);
}

void GenesisFields::warn_of_null(std::string_view name, std::string_view instead) {
    if (json_.find(name) != nullptr)
        warn(name, fmt::format("null is no number; {} counts in its place", instead));
}

std::string GenesisFields::quoted(std::string_view text) {
    constexpr size_t shown_max = 80;
    return fmt::format("\"{}{}\"", cut_text(text, shown_max), text.size() > shown_max ? "..." : "");
}

void check_address(GenesisDiagnostics& diagnostics, std::string_view place, std::string_view text) {
    if (!crypto::has_wrong_checksum(text)) return;
    diagnostics.refuse_before_start(
        place,
        "its checksum is wrong, so one of its digits is mistyped; if none "
        "is, write it in small letters");
}

}  // namespace holdfast::chain
