// A bounded cache of two generations. When the young one is full, it becomes the old one, and
// entries that were not used since the last such change are dropped. Cheaper than an LRU list, and
// as good when the hot set fits half of the cache. Values that the store lacks are never dropped.
#pragma once

#include <utility>

#include <boost/unordered/unordered_flat_map.hpp>

#include "base/number.h"

namespace holdfast::ledger {

/// As many entries as two tables of this size hold. With one more, a table would double.
inline size_t entries_in(size_t bytes_max, size_t entry_bytes) {
    size_t places = 15;
    while (2 * (2 * places) * (entry_bytes + 1) <= bytes_max) places *= 2;
    return 2 * (places / 8 * 7);
}

template <class Key, class Value, class Hasher>
class GenerationCache {
  public:
    GenerationCache(size_t entries_max, const Hasher& hasher)
        : half_(entries_max / 2), young_(64, hasher), old_(64, hasher) {}

    /// Values now come from blocks up to `newest`, and the store has those up to `stored`. While
    /// the old generation may have later ones, the young one grows beyond its size.
    void set_heights(Height stored, Height newest) {
        stored_ = stored;
        newest_ = newest;
    }
    /// Null if not cached; valid until the next call.
    Value* find(const Key& key) {
        if (const auto young = young_.find(key); young != young_.end()) return &young->second;
        const auto old = old_.find(key);
        if (old == old_.end()) return nullptr;
        Value value = std::move(old->second);
        old_.erase(old);
        return &put(key, std::move(value));
    }
    Value& put(const Key& key, Value value) {
        const auto young = young_.find(key);
        if (young != young_.end()) return young->second = std::move(value);
        if (young_.size() >= half_ && newest_in_old_ <= stored_) {
            newest_in_old_ = newest_;
            old_ = std::move(young_);
            young_.clear();
        } else if (!old_.empty()) {
            old_.erase(key);
        }
        return young_.emplace(key, std::move(value)).first->second;
    }
    void erase(const Key& key) {
        young_.erase(key);
        old_.erase(key);
    }
    /// Half of the cache is empty: another entry would evict none.
    [[nodiscard]] bool has_capacity() const { return young_.size() + old_.size() < half_; }

  private:
    size_t half_;
    Height stored_, newest_, newest_in_old_;
    boost::unordered_flat_map<Key, Value, Hasher> young_, old_;
};

}  // namespace holdfast::ledger
