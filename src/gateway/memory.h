// A cache with a limited number of entries, which drops the oldest first.
#pragma once

#include <deque>
#include <unordered_map>

#include "base/bytes.h"

namespace holdfast::gateway {

template <class Key, class Value>
class FifoCache {
  public:
    static constexpr size_t entries_max = 65'536;

    void put(const Key& key, Value value) {
        if (!known_.insert_or_assign(key, std::move(value)).second) return;
        order_.push_back(key);
        if (order_.size() <= entries_max) return;
        known_.erase(order_.front());
        order_.pop_front();
    }
    /// Null: unknown or dropped. Valid until the next `put`.
    [[nodiscard]] const Value* find(const Key& key) const {
        const auto found = known_.find(key);
        return found == known_.end() ? nullptr : &found->second;
    }

  private:
    std::unordered_map<Key, Value> known_;
    std::deque<Key> order_;
};

}  // namespace holdfast::gateway
