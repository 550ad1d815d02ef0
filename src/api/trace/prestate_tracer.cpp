// The state that a transaction touched: as it was before, and how it changed.
#include "api/trace/prestate_tracer.h"

#include "chain/account.h"
#include "crypto/hash.h"
#include "evm/arithmetic.h"
#include "evm/opcode.h"

namespace holdfast::api {
namespace {

// [geth eth/tracers/native/prestate.go]

using evm::Opcode;

}  // namespace

/// The state after a transaction. It may lack accounts that were only named.
class PrestateTracer::View {
  public:
    View(const ledger::JournaledState& state, ledger::StateSource& source)
        : state_(state), source_(source) {}

    AccountDiff look_at(const Address& address, const std::set<Hash32>& keys) {
        AccountDiff seen;
        const auto found = state_.accounts().find(address);
        if (found == state_.accounts().end()) {
            source_.prepare_account(address);
            seen.before = seen.now = source_.account(crypto::keccak256(address.view()));
        } else {
            seen.before = found->second.before;
            seen.now = found->second.now;
        }
        const auto slots = state_.slots().find(address);
        for (const Hash32& key : keys) {
            if (slots == state_.slots().end()) break;
            if (const auto slot = slots->second.find(key); slot != slots->second.end())
                seen.slots[key] = {slot->second.before, slot->second.now};
        }
        return seen;
    }
    Bytes code(const Hash32& hash) {
        const auto fresh = state_.new_code().find(hash);
        return fresh != state_.new_code().end() ? fresh->second : source_.code(hash);
    }
    [[nodiscard]] const ledger::JournaledState& state() const { return state_; }

  private:
    const ledger::JournaledState& state_;
    ledger::StateSource& source_;
};

void PrestateTracer::begin_call(const evm::Message& message) {
    touch(message.caller);
    if (evm::is_creation(message.kind)) return;
    touch(message.code_address);
    if (first_called_) {
        called_.insert(message.code_address);
    } else {
        first_called_ = message.code_address;
    }
}

void PrestateTracer::end_call(const evm::Result& result) {
    if (result.created != Address{}) touch(result.created);
}

void PrestateTracer::destroy(const Address& address, const Address& heir, const U256&) {
    touch(heir);
    destroyed_.insert(address);
}

void PrestateTracer::begin_step(const evm::Frame& frame) {
    const evm::Registers& now = frame.registers;
    step_ = {};
    if (now.top == frame.bottom()) return;
    const auto op = static_cast<Opcode>(*now.pc);
    if (op == Opcode::sload || op == Opcode::sstore)
        step_ = {frame.message.recipient, Hash32{now.top[0].to_big_endian()}};
    if (op == Opcode::balance || op == Opcode::extcodesize || op == Opcode::extcodecopy ||
        op == Opcode::extcodehash)
        step_ = {evm::to_address(now.top[0]), std::nullopt};
}

// An instruction without enough gas has read nothing.
void PrestateTracer::end_step(const evm::Frame&, evm::Exit exit) {
    if (!step_.account || exit >= evm::Exit::out_of_gas) return;
    auto& slots = touched_[*step_.account];
    if (step_.slot) slots.insert(*step_.slot);
}

/// No instruction shows the changes of native contracts, and the receivers of payments.
void PrestateTracer::add_changed(const View& view) {
    // Any order: into a map.
    for (const auto& [address, entry] : view.state().accounts())
        if (entry.now != entry.before) touch(address);
    // Any order, as above.
    for (const auto& [address, slots] : view.state().slots())
        for (const auto& [key, slot] : slots)
            if (slot.now != slot.before) touched_[address].insert(key);
}

void PrestateTracer::finish(const ledger::JournaledState& state, ledger::StateSource& source) {
    View view(state, source);
    add_changed(view);
    const auto touch_delegate = [&](const Hash32& code_hash) {
        if (const auto delegate = chain::delegate_of(view.code(code_hash))) touch(*delegate);
    };
    if (first_called_) touch_delegate(view.look_at(*first_called_, {}).before.code_hash);
    for (const Address& address : called_) {
        const AccountDiff seen = view.look_at(address, {});
        touch_delegate(seen.before.code_hash);
        touch_delegate(seen.now.code_hash);
    }
    std::map<Address, AccountDiff> all;
    for (const auto& [address, keys] : touched_) all[address] = view.look_at(address, keys);
    JsonOut out;
    if (options_.only_changes) {
        write_difference(out, all, view);
    } else {
        out.object();
        for (const auto& [address, seen] : all) {
            if (seen.before.is_empty() && !options_.with_empty) continue;
            write_before(out.key(to_hex0x(address.view())), seen, view);
            if (out.size() > trace_bytes_max) break;
        }
        out.end_object();
    }
    is_full_ = out.size() > trace_bytes_max;
    json_ = out.take();
}

void PrestateTracer::write_difference(JsonOut& out, std::map<Address, AccountDiff>& all,
                                      View& view) const {
    // Created and destroyed in the same transaction: all that it had before is shown.
    const auto is_gone = [&](const auto& item) {
        return destroyed_.contains(item.first) && item.second.now.is_empty();
    };
    for (auto& item : all)
        if (!is_gone(item))
            std::erase_if(item.second.slots,
                          [](const auto& slot) { return slot.second.first == slot.second.second; });
    std::erase_if(all, [&](const auto& item) {
        const AccountDiff& seen = item.second;
        return !is_gone(item) && seen.before == seen.now && seen.slots.empty();
    });
    out.object().key("post").object();
    for (const auto& item : all) {
        if (is_gone(item)) continue;
        write_now(out.key(to_hex0x(item.first.view())), item.second, view);
        if (out.size() > trace_bytes_max) break;
    }
    out.end_object().key("pre").object();
    for (auto& item : all) {
        if (item.second.before.is_empty()) continue;
        if (!is_gone(item))
            std::erase_if(item.second.slots,
                          [](const auto& slot) { return slot.second.first.is_zero(); });
        write_before(out.key(to_hex0x(item.first.view())), item.second, view);
        if (out.size() > trace_bytes_max) break;
    }
    out.end_object().end_object();
}

void PrestateTracer::write_before(JsonOut& out, const AccountDiff& seen, View& view) const {
    const chain::Account& account = seen.before;
    out.object().key("balance").quantity(account.balance);
    if (account.code_hash != chain::new_account().code_hash) {
        if (options_.code) out.key("code").data(view.code(account.code_hash));
        out.key("codeHash").data(account.code_hash);
    }
    if (account.nonce != 0) out.key("nonce").number(account.nonce);
    if (options_.storage && !seen.slots.empty()) {
        out.key("storage").object();
        for (const auto& [key, values] : seen.slots)
            out.key(to_hex0x(key.view())).data(Hash32{values.first.to_big_endian()});
        out.end_object();
    }
    out.end_object();
}

void PrestateTracer::write_now(JsonOut& out, const AccountDiff& seen, View& view) const {
    out.object();
    if (seen.now.balance != seen.before.balance) out.key("balance").quantity(seen.now.balance);
    if (seen.now.code_hash != seen.before.code_hash) {
        if (options_.code) out.key("code").data(view.code(seen.now.code_hash));
        out.key("codeHash").data(seen.now.code_hash);
    }
    if (seen.now.nonce != seen.before.nonce && seen.now.nonce != 0)
        out.key("nonce").number(seen.now.nonce);
    Slots slots = seen.slots;
    std::erase_if(slots, [](const auto& slot) { return slot.second.second.is_zero(); });
    if (options_.storage && !slots.empty()) {
        out.key("storage").object();
        for (const auto& [key, values] : slots)
            out.key(to_hex0x(key.view())).data(Hash32{values.second.to_big_endian()});
        out.end_object();
    }
    out.end_object();
}

// The format is that of OpenEthereum and its successors.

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
