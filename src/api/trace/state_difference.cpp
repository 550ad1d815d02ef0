// The format is that of OpenEthereum and its successors.
#include "api/trace/state_difference.h"

#include "api/wire/trace_options.h"
#include "crypto/hash.h"

namespace holdfast::api {
namespace {

enum class ChangeKind : uint8_t { changed, created, removed };

/// "=", or what was added or removed, or both values. `write` writes one of them.
template <class Value>
void write_change(JsonOut& out, std::string_view name, ChangeKind kind, const Value& before,
                  const Value& now, const auto& write) {
    out.key(name);
    if (kind == ChangeKind::changed && before == now) {
        out.text("=");
        return;
    }
    out.object();
    if (kind == ChangeKind::created) write(out.key("+"), now);
    if (kind == ChangeKind::removed) write(out.key("-"), before);
    if (kind == ChangeKind::changed) {
        write(out.key("*").object().key("from"), before);
        write(out.key("to"), now);
        out.end_object();
    }
    out.end_object();
}

}  // namespace

void write_state_difference(JsonOut& out, const ledger::JournaledState& state,
                            ledger::StateSource& before) {
    // Any order: into a map.
    std::map<Address, std::map<Hash32, std::pair<U256, U256>>> changed;
    for (const auto& [address, entry] : state.accounts())
        if (entry.now != entry.before) changed[address];
    for (const auto& [address, slots] : state.slots())
        for (const auto& [key, slot] : slots)
            if (slot.now != slot.before) changed[address][key] = {slot.before, slot.now};

    const auto code_of = [&](const Hash32& hash) {
        const auto fresh = state.new_code().find(hash);
        return fresh != state.new_code().end() ? fresh->second : before.code(hash);
    };
    // Native contracts write into their slots without a look at their account.
    const auto accounts_of = [&](const Address& address) {
        const auto found = state.accounts().find(address);
        if (found != state.accounts().end())
            return std::pair(found->second.before, found->second.now);
        const chain::Account same = before.account(crypto::keccak256(address.view()));
        return std::pair(same, same);
    };
    const auto write_number = [](JsonOut& into, const U256& value) { into.quantity(value); };
    const auto write_code = [&](JsonOut& into, const Hash32& hash) { into.data(code_of(hash)); };
    const auto write_word = [](JsonOut& into, const U256& value) {
        into.data(value.to_big_endian());
    };
    out.object();
    for (const auto& [address, slots] : changed) {
        const auto [old, now] = accounts_of(address);
        if (old.is_empty() && now.is_empty()) continue;
        const ChangeKind kind = old.is_empty()   ? ChangeKind::created
                                : now.is_empty() ? ChangeKind::removed
                                                 : ChangeKind::changed;
        out.key(to_hex0x(address.view())).object();
        write_change(out, "balance", kind, old.balance, now.balance, write_number);
        write_change(out, "code", kind, old.code_hash, now.code_hash, write_code);
        write_change(out, "nonce", kind, U256(old.nonce), U256(now.nonce), write_number);
        out.key("storage").object();
        for (const auto& [key, values] : slots)
            write_change(out, to_hex0x(key.view()), kind, values.first, values.second, write_word);
        out.end_object().end_object();
        if (out.size() > trace_bytes_max) break;
    }
    out.end_object();
}

}  // namespace holdfast::api
