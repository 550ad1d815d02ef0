// A hash table of lists that grow only at their heads. The writer completes an entry or a version,
// and then publishes it with one store.
#include "storage/write_layer.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include <boost/container_hash/hash.hpp>

namespace holdfast::storage {
namespace {

using env::Batch;
using env::Column;

/// The approximate memory that the containers need for an entry.
constexpr size_t entry_cost_bytes = 128;
constexpr size_t bytes_per_bucket = 256;
/// One batch can be much larger than a small layer.
constexpr size_t buckets_min = 4096;

uint64_t first_bytes_of(ByteView key) {
    uint64_t number = 0;
    if (!key.empty()) std::memcpy(&number, key.data(), std::min(key.size(), sizeof number));
    return big_endian(number);
}

}  // namespace

WriteLayer::WriteLayer(size_t bytes_expected, uint64_t seed)
    : seed_(seed),
      buckets_(std::bit_ceil(std::max(bytes_expected / bytes_per_bucket, buckets_min))) {}

void WriteLayer::put(Batch batch) {
    const uint64_t number = batches() + 1;
    for (auto& [column, key, value] : batch) {
        bytes_ += entry_cost_bytes + key.size() + (value ? value->size() : 0);
        const size_t hash = hash_of(key);
        Version& version = versions_.emplace_back(number, std::move(value), nullptr);
        if (Entry* known = entry_of(column, key, hash)) {
            version.older = known->newest.load();
            known->newest.store(&version, std::memory_order_release);
            continue;
        }
        auto& bucket = buckets_[bucket_of(hash)];
        auto& last = orders_[static_cast<size_t>(column)].last_added;
        Entry& entry = entries_.emplace_back(hash, column, std::move(key), bucket.load(),
                                             last.load(), &version);
        bucket.store(&entry, std::memory_order_release);
        last.store(&entry, std::memory_order_release);
    }
    batches_.store(number, std::memory_order_release);
}

const WriteLayer::Value* WriteLayer::find(Column column, ByteView key, uint64_t at) const {
    const Entry* entry = entry_of(column, key, hash_of(key));
    return entry == nullptr ? nullptr : entry->value_at(at);
}

std::vector<ItemView> WriteLayer::newest() const {
    std::vector<ItemView> items;
    items.reserve(entries_.size());
    for (size_t column = 0; column < env::column_count; ++column) {
        const auto in_order = sorted(static_cast<Column>(column));
        for (const auto& [first_bytes, entry] : *in_order)
            items.push_back({entry->column, entry->key, entry->newest.load()->value});
    }
    return items;
}

const WriteLayer::Value* WriteLayer::Entry::value_at(uint64_t at) const {
    const Version* version = newest.load(std::memory_order_acquire);
    while (version != nullptr && version->batch > at) version = version->older;
    return version == nullptr ? nullptr : &version->value;
}

size_t WriteLayer::hash_of(ByteView key) const {
    size_t hash = seed_;
    boost::hash_range(hash, key.data(), key.data() + key.size());
    return hash;
}

WriteLayer::Entry* WriteLayer::entry_of(Column column, ByteView key, size_t hash) const {
    Entry* entry = buckets_[bucket_of(hash)].load(std::memory_order_acquire);
    for (; entry != nullptr; entry = entry->next_in_bucket)
        if (entry->hash == hash && entry->column == column && equal(entry->key, key)) break;
    return entry;
}

std::shared_ptr<const WriteLayer::Sorted> WriteLayer::sorted(Column column) const {
    Order& order = orders_[static_cast<size_t>(column)];
    const MutexLock lock(order.mutex);
    const Entry* last = order.last_added.load(std::memory_order_acquire);
    if (last == order.last_sorted) return order.sorted;
    Sorted added;
    for (const Entry* entry = last; entry != order.last_sorted; entry = entry->previous_in_column)
        added.push_back({first_bytes_of(entry->key), entry});
    const auto is_before = [](const SortedEntry& a, const SortedEntry& b) {
        if (a.first_bytes != b.first_bytes) return a.first_bytes < b.first_bytes;
        return ByteOrder()(a.entry->key, b.entry->key);
    };
    // Optimization: most keys of a batch ascend, which suits a merge sort.
    std::ranges::reverse(added);
    std::ranges::stable_sort(added, is_before);
    // A copy, because cursors may still read the old one.
    auto all = std::make_shared<Sorted>(order.sorted->size() + added.size());
    std::ranges::merge(*order.sorted, added, all->begin(), is_before);
    order.last_sorted = last;
    return order.sorted = std::move(all);
}

WriteLayer::Cursor::Cursor(const WriteLayer& layer, Column column, ByteView from, uint64_t at)
    : sorted_(layer.sorted(column)), at_(at) {
    const auto key_of = [](const SortedEntry& place) { return ByteView(place.entry->key); };
    rest_ = {std::ranges::lower_bound(*sorted_, from, ByteOrder(), key_of), sorted_->end()};
    skip_newer();
}

void WriteLayer::Cursor::advance() {
    rest_ = rest_.subspan(1);
    skip_newer();
}

void WriteLayer::Cursor::skip_newer() {
    while (has_entry() && rest_.front().entry->value_at(at_) == nullptr) rest_ = rest_.subspan(1);
}

}  // namespace holdfast::storage
