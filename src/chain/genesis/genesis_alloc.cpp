// An account as in geth's files: balance, nonce, code and storage, each of which may be absent.
#include "chain/genesis/genesis_alloc.h"

#include <algorithm>

#include "chain/errors.h"
#include "chain/genesis/genesis_fields.h"

namespace holdfast::chain {
namespace {

/// geth's form of a storage word: hex of at most 32 bytes, with or without 0x.
std::optional<Hash32> parse_word(std::string_view text) {
    if (text.starts_with("0x") || text.starts_with("0X")) text.remove_prefix(2);
    std::string digits(text.size() % 2, '0');
    digits.append(text);
    const auto bytes = from_hex(digits);
    if (!bytes || bytes->empty() || bytes->size() > Hash32::size_bytes) return std::nullopt;
    Hash32 word;
    std::ranges::copy_backward(*bytes, word.bytes.end());
    return word;
}

void parse_storage(GenesisFields& account, GenesisAccount& out) {
    const Json* json = account.take("storage", Json::Kind::object);
    if (json == nullptr) return;
    std::set<Hash32> zeros;
    for (const auto& [name, value] : json->fields) {
        const std::string field = "storage." + name;
        const auto key = parse_word(name);
        if (!key) account.refuse(field, "is not a storage key");
        const auto word = value.kind == Json::Kind::string ? parse_word(value.text) : std::nullopt;
        if (!word) account.refuse(field, "is not a word of at most 32 bytes in hex");
        if (!key || !word) continue;
        if (out.storage.contains(*key))
            account.refuse(field, "is the same key as another", errc::genesis_invalid);
        // Only a warning: ledgers with such a genesis may be running.
        if (zeros.contains(*key))
            account.warn(field, "is the same key as another, and replaces it");
        // Zero is the value of an absent slot, so a trie does not store it.
        if (word->is_zero())
            zeros.insert(*key);
        else
            out.storage.emplace(*key, *word);
    }
}

}  // namespace

void AllocBuilder::add(const JsonField& field) {
    if (diagnostics_.is_full()) return;
    const std::string place = "alloc." + field.name;
    const auto address = fixed_from_hex<Address>(field.name);
    if (!address) return diagnostics_.refuse(errc::genesis_malformed, place, "is not an address");
    check_address(diagnostics_, place, field.name);
    GenesisFields fields(diagnostics_, field.value, place);
    GenesisAccount account;
    fields.number("balance", account.balance);
    fields.number("nonce", account.nonce);
    fields.bytes("code", account.code);
    parse_storage(fields, account);
    fields.finish();
    if (account.code.empty() && account.storage.empty())
        plain_.push_back({*address, account.nonce, account.balance});
    else if (!alloc_.emplace(*address, std::move(account)).second)
        refuse_duplicate(*address);
}

std::map<Address, GenesisAccount> AllocBuilder::finish(GenesisDiagnostics& diagnostics) {
    std::ranges::sort(plain_, {}, &CompactAccount::address);
    auto at = alloc_.begin();
    for (const CompactAccount& one : plain_) {
        const size_t before = alloc_.size();
        at = alloc_.emplace_hint(at, one.address, GenesisAccount{one.balance, one.nonce});
        if (alloc_.size() == before) refuse_duplicate(one.address);
        ++at;
    }
    diagnostics.take(std::move(diagnostics_));
    return std::move(alloc_);
}

void AllocBuilder::refuse_duplicate(const Address& address) {
    has_duplicate_ = true;
    diagnostics_.refuse(errc::genesis_invalid, "alloc." + to_hex0x(address.view()),
                        "is the same account as another");
}

}  // namespace holdfast::chain
