// The accounts that were used last, as they are in the store. Nearly all have neither code nor
// storage: for these, only nonce and balance are kept.
#pragma once

#include <cstring>
#include <optional>

#include "chain/account.h"
#include "ledger/state/generation_cache.h"

namespace holdfast::ledger {

/// Keys are hashes, but with enough work, some with the same beginning can be found.
struct KeyHasher {
    uint64_t seed = 0;
    size_t operator()(const Hash32& key) const noexcept {
        std::array<uint64_t, 2> words{};
        std::memcpy(words.data(), key.bytes.data(), sizeof words);
        const uint64_t mixed = (words[0] ^ seed) * 0x94d049bb133111eb ^ words[1];
        return (mixed ^ mixed >> 32) * 0x9e3779b97f4a7c15;
    }
};

class AccountCache {
  public:
    /// `seed` must be unpredictable: otherwise keys could be chosen that collide in the table.
    AccountCache(size_t bytes_max, uint64_t seed);

    std::optional<chain::Account> find(const Hash32& key);
    void put(const Hash32& key, const chain::Account& account);
    [[nodiscard]] bool contains(const Hash32& key) const;
    /// Another account would evict none.
    [[nodiscard]] bool has_capacity() const { return plain_.has_capacity(); }
    void clear();

  private:
    struct CompactAccount {
        uint64_t nonce = 0;
        std::array<uint64_t, 2> balance{};  ///< lowest first
    };

    GenerationCache<Hash32, CompactAccount, KeyHasher> plain_;
    GenerationCache<Hash32, chain::Account, KeyHasher> others_;
};

}  // namespace holdfast::ledger
