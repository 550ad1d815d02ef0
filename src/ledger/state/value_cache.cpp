// A value is in one table only: putting it there removes it from the other.
#include "ledger/state/value_cache.h"

namespace holdfast::ledger {

ValueCache::ValueCache(size_t bytes_max, uint64_t seed)
    : narrow_(bytes_max / 100 * 85, {{seed}}),
      wide_slots_(bytes_max / 100 * 8, {{seed}}),
      wide_accounts_(bytes_max / 100 * 5, {seed}),
      contracts_(bytes_max / 100 * 2, {seed}) {}

bool ValueCache::is_narrow(const chain::Account& account) {
    chain::Account plain = chain::new_account();
    plain.nonce = account.nonce;
    plain.balance = {0, 0, account.balance.limbs[1], account.balance.limbs[0]};
    return account == plain;
}

void ValueCache::set_heights(Height stored, Height newest) {
    narrow_.set_heights(stored, newest);
    wide_slots_.set_heights(stored, newest);
    wide_accounts_.set_heights(stored, newest);
    contracts_.set_heights(stored, newest);
    last_contract_.reset();
}

ValueCache::Place ValueCache::place_of(const Hash32& account_key, const Hash32& slot_key) {
    if (!last_contract_ || last_contract_->key != account_key) {
        const uint64_t* known = contracts_.find(account_key);
        last_contract_ = {account_key, known != nullptr ? *known : ++contracts_numbered_};
        if (known == nullptr) contracts_.put(account_key, contracts_numbered_);
    }
    return {slot_key, last_contract_->contract};
}

void ValueCache::prefetch(const Hash32& account_key) {
    narrow_.prefetch({account_key});
}

void ValueCache::prefetch(const Hash32& account_key, const Hash32& slot_key) {
    const Place place = place_of(account_key, slot_key);
    narrow_.prefetch(place);
    wide_slots_.prefetch(place);
}

std::optional<chain::Account> ValueCache::find(const Hash32& account_key) {
    if (const Words* words = narrow_.find({account_key})) {
        chain::Account account = chain::new_account();
        account.balance = {0, 0, (*words)[1], (*words)[0]};
        account.nonce = (*words)[2];
        return account;
    }
    if (const chain::Account* wide = wide_accounts_.find(account_key)) return *wide;
    return std::nullopt;
}

std::optional<U256> ValueCache::find(const Hash32& account_key, const Hash32& slot_key) {
    const Place place = place_of(account_key, slot_key);
    if (const Words* words = narrow_.find(place))
        return U256{0, (*words)[2], (*words)[1], (*words)[0]};
    if (const U256* wide = wide_slots_.find(place)) return *wide;
    return std::nullopt;
}

void ValueCache::put(const Hash32& account_key, const chain::Account& account) {
    const auto& limbs = account.balance.limbs;
    if (is_narrow(account)) {
        wide_accounts_.erase(account_key);
        narrow_.put({account_key}, {limbs[0], limbs[1], account.nonce});
    } else {
        narrow_.erase({account_key});
        wide_accounts_.put(account_key, account);
    }
}

void ValueCache::put(const Hash32& account_key, const Hash32& slot_key, const U256& value) {
    const Place place = place_of(account_key, slot_key);
    if (is_narrow(value)) {
        wide_slots_.erase(place);
        narrow_.put(place, {value.limbs[0], value.limbs[1], value.limbs[2]});
    } else {
        narrow_.erase(place);
        wide_slots_.put(place, value);
    }
}

}  // namespace holdfast::ledger
