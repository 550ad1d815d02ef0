// Two caches: accounts that differ in nonce and balance only, and all others.
#include "ledger/state/account_cache.h"

#include <utility>

namespace holdfast::ledger {

AccountCache::AccountCache(size_t bytes_max, uint64_t seed)
    : plain_(entries_in(bytes_max / 16 * 15, sizeof(std::pair<Hash32, CompactAccount>)),
             KeyHasher{seed}),
      others_(entries_in(bytes_max / 16, sizeof(std::pair<Hash32, chain::Account>)),
              KeyHasher{seed}) {}

std::optional<chain::Account> AccountCache::find(const Hash32& key) {
    if (const CompactAccount* plain = plain_.find(key)) {
        chain::Account account = chain::new_account();
        account.nonce = plain->nonce;
        account.balance = {0, 0, plain->balance[1], plain->balance[0]};
        return account;
    }
    if (const chain::Account* other = others_.find(key)) return *other;
    return std::nullopt;
}

void AccountCache::put(const Hash32& key, const chain::Account& account) {
    const auto& limbs = account.balance.limbs;
    chain::Account plain = chain::new_account();
    plain.nonce = account.nonce;
    plain.balance = {0, 0, limbs[1], limbs[0]};
    if (account == plain) {
        others_.erase(key);
        plain_.put(key, {.nonce = account.nonce, .balance = {limbs[0], limbs[1]}});
    } else {
        plain_.erase(key);
        others_.put(key, account);
    }
}

bool AccountCache::contains(const Hash32& key) const {
    return plain_.contains(key) || others_.contains(key);
}

void AccountCache::clear() {
    plain_.clear();
    others_.clear();
}

}  // namespace holdfast::ledger
