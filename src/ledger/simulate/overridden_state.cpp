// All that is not overridden is read from the state below.
#include "ledger/simulate/overridden_state.h"

#include "crypto/hash.h"
#include "ledger/contracts/contract.h"
#include "ledger/ledger.h"
#include "ledger/state/undo.h"

namespace holdfast::ledger {

void OverriddenState::lay(const std::vector<AccountOverride>& overrides) {
    for (const AccountOverride& change : overrides) {
        const Hash32 key = crypto::keccak256(change.address.view());
        prepare_account(change.address);
        chain::Account account = this->account(key);
        account.balance = change.balance.value_or(account.balance);
        account.nonce = change.nonce.value_or(account.nonce);
        if (change.code) {
            account.code_hash = crypto::keccak256(*change.code);
            codes_[account.code_hash] = *change.code;
        }
        if (change.clears_storage) {
            account.storage_root = chain::new_account().storage_root;
            clear_storage(key);
        }
        accounts_[key] = account;
        for (const auto& [slot, value] : change.slots)
            slots_[{key, crypto::keccak256(slot.view())}] = value;
    }
}

void OverriddenState::lay(const JournaledState& changed) {
    // Any order: they go into maps.
    for (const auto& [address, entry] : changed.accounts()) {
        if (entry.now == entry.before) continue;
        accounts_[entry.key] = entry.now;
        // Before Cancun, a contract could be destroyed together with what it had stored in earlier
        // blocks.
        if (entry.now.is_empty()) clear_storage(entry.key);
    }
    // Any order: as above. They come last, because a contract without code can have storage.
    for (const auto& [address, slots] : changed.slots())
        for (const auto& [key, slot] : slots)
            if (slot.now != slot.before)
                slots_[{changed.accounts().at(address).key, crypto::keccak256(key.view())}] =
                    slot.now;
    for (const auto& [hash, code] : changed.new_code()) codes_[hash] = code;
}

void OverriddenState::clear_storage(const Hash32& key) {
    cleared_.insert(key);
    const auto from = slots_.lower_bound({key, Hash32{}});
    auto end = from;
    while (end != slots_.end() && end->first.first == key) ++end;
    slots_.erase(from, end);
}

void OverriddenState::touch(const Address& address, bool creates_account) {
    const Hash32 key = crypto::keccak256(address.view());
    prepare_account(address);
    const chain::Account now = account(key);
    if (!now.is_empty()) return;
    accounts_[key] = now;
    if (creates_account) {
        bare_.insert(key);
    } else {
        bare_.erase(key);
        clear_storage(key);
    }
}

bool OverriddenState::exists(const Address& address) const {
    const Hash32 key = crypto::keccak256(address.view());
    if (bare_.contains(key)) return true;
    if (const auto found = accounts_.find(key); found != accounts_.end())
        return !found->second.is_empty();
    return stored_ && value_after(stored_->view, env::Column::accounts, key.view(), stored_->height,
                                  stored_->head);
}

chain::Account OverriddenState::account(const Hash32& key) {
    const auto found = accounts_.find(key);
    return found != accounts_.end() ? found->second : underlying_.account(key);
}

U256 OverriddenState::slot(const Hash32& account_key, const Hash32& slot_key) {
    if (const auto found = slots_.find({account_key, slot_key}); found != slots_.end())
        return found->second;
    return cleared_.contains(account_key) ? U256{} : underlying_.slot(account_key, slot_key);
}

Bytes OverriddenState::code(const Hash32& code_hash) {
    const auto found = codes_.find(code_hash);
    return found != codes_.end() ? found->second : underlying_.code(code_hash);
}

Status check_overrides(const std::vector<AccountOverride>& overrides, const Rules& rules) {
    for (const AccountOverride& change : overrides)
        for (const Address& touched :
             {change.address, change.precompile_to.value_or(change.address)})
            if (find_native(touched, rules) != nullptr)
                return fail(errc::override_native,
                            fmt::format("the ledger runs {} itself: leave it as it is",
                                        to_hex0x(touched.view())));
    return {};
}

Status check_payer(const Address& from, const U256& cost, const Rules& rules) {
    if (cost.is_zero() || find_native(from, rules) == nullptr) return {};
    return fail(errc::override_native,
                fmt::format("only the ledger itself spends what {} has", to_hex0x(from.view())));
}

MoneySupply::MoneySupply(const chain::Genesis& genesis) : most_(genesis.supply()) {
    // What was or can be issued in addition to the genesis supply.
    if (most_ && (genesis.has_stakes() || genesis.traits().is_mined))
        most_ = checked_add(*most_, U256(1) << chain::stake_bits_max);
    // Developers set balances, and forks fetch them: room for millions of the largest.
    constexpr unsigned dev_supply_bits = 250;
    if (most_ && genesis.dev) most_ = checked_add(*most_, U256(1) << dev_supply_bits);
}

Status MoneySupply::add(const std::vector<AccountOverride>& overrides) {
    if (overrides.empty()) return {};
    for (const AccountOverride& change : overrides)
        if (most_ && change.balance) most_ = checked_add(*most_, *change.balance);
    if (!most_) return fail(errc::override_too_large, "all balances together exceed 256 bits");
    return {};
}

}  // namespace holdfast::ledger
