// A bounded cache whose entries know the block that used them last. It consists of many small
// tables, so that none takes long to grow or to drop its oldest quarter. Entries of blocks that the
// store lacks are never dropped: for them, a table grows beyond its size.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>

#include "base/number.h"

namespace holdfast::ledger {

template <class Key, class Value, class Hasher>
class AgingCache {
  public:
    AgingCache(size_t bytes_max, const Hasher& hasher) : hasher_(hasher) {
        // A table has 15 places times a power of two, and doubles if over seven eighths are used.
        constexpr size_t places_max = 15 << 9;
        const size_t all_places = bytes_max / (sizeof(std::pair<Key, Entry>) + 1);
        size_t places = 15;
        while (2 * places <= std::min(all_places, places_max)) places *= 2;
        entries_max_ = (places - 1) / 8 * 7;
        shards_.resize(std::max<size_t>(all_places / places, 1), {Table(0, hasher), entries_max_});
    }

    /// Block `now` uses the cache from here on, and the store has those up to `stored`.
    void set_heights(Height stored, Height now) {
        stored_ = stored;
        now_ = now;
    }
    /// Null if not cached; valid until the next call.
    const Value* find(const Key& key) {
        Table& table = shard_of(key).table;
        const auto found = table.find(key);
        if (found == table.end()) return nullptr;
        found->second.used = now_;
        return &found->second.value;
    }
    void put(const Key& key, const Value& value) {
        Shard& shard = shard_of(key);
        if (shard.table.size() >= shard.full_at) drop_oldest(shard);
        shard.table.insert_or_assign(key, Entry{value, now_});
    }
    void erase(const Key& key) { shard_of(key).table.erase(key); }
    [[nodiscard]] bool was_full() const { return was_full_; }

  private:
    struct Entry {
        Value value;
        Height used;
    };
    using Table = boost::unordered_flat_map<Key, Entry, Hasher>;
    struct Shard {
        Table table;
        size_t full_at;
    };

    Shard& shard_of(const Key& key) {
        return shards_[static_cast<uint32_t>(hasher_(key)) * shards_.size() >> 32];
    }
    void drop_oldest(Shard& shard) {
        was_full_ = true;
        std::vector<Height> uses;
        uses.reserve(shard.table.size());
        for (const auto& [key, entry] : shard.table)  // Any order: sorted below.
            uses.push_back(entry.used);
        const auto last = uses.end() - static_cast<ptrdiff_t>(entries_max_ / 4 * 3);
        std::ranges::nth_element(uses, last);
        const Height upto = std::min(*last, stored_);
        Table kept(entries_max_, hasher_);
        for (const auto& one : shard.table)  // Any order: into another table.
            if (one.second.used > upto) kept.insert(one);
        shard.full_at = std::max(entries_max_, kept.size() + kept.size() / 4);
        shard.table = std::move(kept);
    }

    Hasher hasher_;
    size_t entries_max_;  ///< of one table
    std::vector<Shard> shards_;
    Height stored_, now_;
    bool was_full_ = false;
};

}  // namespace holdfast::ledger
