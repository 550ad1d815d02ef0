// A bounded cache whose entries know the block that used them last. It consists of many small
// tables, so that none takes long to grow or to drop its oldest quarter. Entries of blocks that the
// store lacks are never dropped: for them, a table grows beyond its size.
//
// A search mostly waits for memory, since the cache is far larger than the processor's. So the
// tables are our own: a key's place follows from its hash alone, and can be loaded in advance.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "base/number.h"

namespace holdfast::ledger {

template <class Key, class Value, class Hasher>
class AgingCache {
  public:
    AgingCache(size_t bytes_max, const Hasher& hasher) : hasher_(hasher) {
        constexpr size_t table_places_max = 8192;
        const size_t all_places = std::max(bytes_max / (sizeof(Entry) + sizeof(Tag)), places_min);
        tables_.resize((all_places + table_places_max - 1) / table_places_max);
        places_max_ = all_places / tables_.size();
    }

    /// Block `now` uses the cache from here on, and the store has those up to `stored`.
    void set_heights(Height stored, Height now) {
        stored_ = stored;
        now_ = now;
    }
    /// Starts to load the key's place into the processor, and does not wait for it.
    void prefetch(const Key& key) {
        const Search search = begin_search(key);
        if (search.table.taken > 0) __builtin_prefetch(&search.table.tags[search.place]);
    }
    /// Null if not cached; valid until the next call.
    const Value* find(const Key& key) {
        Search search = begin_search(key);
        if (!search.reaches(key)) return nullptr;
        search.entry().used = now_;
        return &search.entry().value;
    }
    void put(const Key& key, const Value& value) {
        Search search = begin_search(key);
        if (search.reaches(key)) {
            search.entry() = {key, value, now_};
            return;
        }
        if (search.table.taken >= usable(search.table.tags.size())) make_space(search.table);
        add({key, value, now_});
    }
    void erase(const Key& key) {
        Search search = begin_search(key);
        if (search.reaches(key)) search.table.tags[search.place] = erased;
    }
    [[nodiscard]] bool was_full() const { return was_full_; }

  private:
    struct Entry {
        Key key;
        Value value;
        Height used;
    };
    /// For each place: `unused`, `erased`, or seven bits of the key's hash with the eighth set.
    using Tag = uint8_t;
    static constexpr Tag unused = 0, erased = 1, in_use = 0x80;
    static constexpr size_t places_min = 16;

    /// An entry is at the place of its hash, or at the first later one that was unused.
    struct Table {
        std::vector<Tag> tags;
        std::vector<Entry> entries;
        size_t taken = 0;  ///< places that are not `unused`; never all
    };
    struct Search {
        Table& table;
        size_t place;
        Tag tag;

        Entry& entry() { return table.entries[place]; }
        void advance() { place = place + 1 == table.tags.size() ? 0 : place + 1; }
        bool reaches(const Key& key) {
            if (table.taken == 0) return false;
            for (; table.tags[place] != unused; advance())
                if (table.tags[place] == tag && entry().key == key) return true;
            return false;
        }
    };

    static size_t usable(size_t places) { return places / 8 * 7; }

    Search begin_search(const Key& key) {
        const uint64_t hash = hasher_(key) * 0x9e3779b97f4a7c15;
        Table& table = tables_[(hash >> 40) * tables_.size() >> 24];
        const size_t place = (hash >> 8 & UINT32_MAX) * table.tags.size() >> 32;
        // Its tag and the entry are then loaded at the same time.
        if (table.taken > 0) __builtin_prefetch(&table.entries[place]);
        return {table, place, static_cast<Tag>(hash | in_use)};
    }
    /// The key is not in its table, and the table has space.
    void add(const Entry& entry) {
        Search search = begin_search(entry.key);
        while (search.table.tags[search.place] != unused) search.advance();
        search.table.tags[search.place] = search.tag;
        search.entry() = entry;
        ++search.table.taken;
    }
    void make_space(Table& table) {
        std::vector<Entry> kept;
        kept.reserve(table.taken);
        for (size_t place = 0; place < table.tags.size(); ++place)
            if (table.tags[place] >= in_use) kept.push_back(table.entries[place]);
        size_t places = std::clamp(2 * kept.size(), places_min, places_max_);
        if (table.tags.size() >= places_max_) {
            drop_oldest(kept, usable(places_max_) / 4 * 3);
            places = std::max(places_max_, kept.size() + kept.size() / 2);
        }
        table = {.tags = std::vector<Tag>(places), .entries = std::vector<Entry>(places)};
        for (const Entry& entry : kept) add(entry);
    }
    void drop_oldest(std::vector<Entry>& entries, size_t count_max) {
        if (entries.size() <= count_max) return;
        was_full_ = true;
        std::vector<Height> uses;
        uses.reserve(entries.size());
        for (const Entry& entry : entries) uses.push_back(entry.used);
        const auto last = uses.end() - static_cast<ptrdiff_t>(count_max + 1);
        std::ranges::nth_element(uses, last);
        const Height upto = std::min(*last, stored_);
        std::erase_if(entries, [upto](const Entry& entry) { return entry.used <= upto; });
    }

    Hasher hasher_;
    size_t places_max_;  ///< of one table
    std::vector<Table> tables_;
    Height stored_, now_;
    bool was_full_ = false;
};

}  // namespace holdfast::ledger
