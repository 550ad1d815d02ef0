// A hash table whose entries never move and are never removed, so a journal can point to them. A
// search reads one flat index, where std::unordered_map would follow pointers.
#pragma once

#include <list>
#include <utility>

#include <boost/unordered/unordered_flat_map.hpp>

#include "base/check.h"
#include "base/seeded_hasher.h"

namespace holdfast::ledger {

template <class Key, class Value>
class StableMap {
  public:
    using Entries = std::list<std::pair<const Key, Value>>;

    explicit StableMap(const SeededHasher& hasher) : index_(0, hasher) {}
    StableMap(StableMap&&) noexcept = default;
    StableMap& operator=(StableMap&&) noexcept = default;

    /// In the order of `add`.
    [[nodiscard]] auto begin() const { return entries_.begin(); }
    [[nodiscard]] auto end() const { return entries_.end(); }
    [[nodiscard]] size_t size() const { return entries_.size(); }
    [[nodiscard]] bool contains(const Key& key) const { return index_.contains(key); }
    [[nodiscard]] typename Entries::const_iterator find(const Key& key) const {
        const auto found = index_.find(key);
        if (found == index_.end()) return end();
        return found->second;
    }
    [[nodiscard]] const Value& at(const Key& key) const {
        const auto found = find(key);
        CHECK(found != end(), "the key was added");
        return found->second;
    }
    /// Null if the key was not added.
    Value* writable(const Key& key) {
        const auto found = index_.find(key);
        return found == index_.end() ? nullptr : &found->second->second;
    }
    Value& add(const Key& key, Value value) {
        const auto added = entries_.emplace(entries_.end(), key, std::move(value));
        const bool is_new = index_.emplace(key, added).second;
        CHECK(is_new, "a key is added once");
        return added->second;
    }
    void reserve(size_t count) { index_.reserve(count); }
    [[nodiscard]] SeededHasher hasher() const { return index_.hash_function(); }

  private:
    Entries entries_;
    boost::unordered_flat_map<Key, typename Entries::iterator, SeededHasher> index_;
};

}  // namespace holdfast::ledger
