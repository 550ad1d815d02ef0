// The accounts and slots that were used last. Nearly all fit into three words: an account without
// code or storage, an amount, an address. These share one table, so that a ledger of payments and
// one of tokens can each use all of the memory.
#pragma once

#include <optional>

#include "base/seeded_hasher.h"
#include "chain/account.h"
#include "ledger/state/aging_cache.h"

namespace holdfast::ledger {

/// All keys are hashed, as in the store.
class ValueCache {
  public:
    /// `seed`: see SeededHasher.
    ValueCache(size_t bytes_max, uint64_t seed);

    /// See AgingCache.
    void set_heights(Height stored, Height newest);
    /// Optimization: call these for many keys before they are used, so that the waits overlap.
    void prefetch(const Hash32& account_key);
    void prefetch(const Hash32& account_key, const Hash32& slot_key);
    std::optional<chain::Account> find(const Hash32& account_key);
    std::optional<U256> find(const Hash32& account_key, const Hash32& slot_key);
    void put(const Hash32& account_key, const chain::Account& account);
    void put(const Hash32& account_key, const Hash32& slot_key, const U256& value);
    static bool is_narrow(const chain::Account& account);
    static bool is_narrow(const U256& value) { return value.limbs[3] == 0; }
    [[nodiscard]] bool was_full() const { return narrow_.was_full(); }

  private:
    struct Place {
        Hash32 key;
        uint64_t contract = 0;  ///< its number; 0 if the key is that of an account
        bool operator==(const Place&) const = default;
    };
    struct PlaceHasher {
        SeededHasher of_key;
        size_t operator()(const Place& place) const noexcept {
            return of_key(place.key) + place.contract * 0x9e3779b97f4a7c15;
        }
    };
    using Words = std::array<uint64_t, 3>;  ///< the lowest first; of an account, the nonce last

    Place place_of(const Hash32& account_key, const Hash32& slot_key);

    AgingCache<Place, Words, PlaceHasher> narrow_;
    AgingCache<Place, U256, PlaceHasher> wide_slots_;
    AgingCache<Hash32, chain::Account, SeededHasher> wide_accounts_;
    /// No number is given twice. So the slots of a dropped contract are not found again.
    AgingCache<Hash32, uint64_t, SeededHasher> contracts_;
    uint64_t contracts_numbered_ = 0;
    /// The last contract that this block has used, with its number. Most slots follow one of the
    /// same contract.
    std::optional<Place> last_contract_;
};

}  // namespace holdfast::ledger
