// Hash tables, sorted on demand.
#include "storage/write_layer.h"

#include <algorithm>
#include <cstring>

namespace holdfast::storage {
namespace {

using env::Batch;
using env::Column;

/// The approximate memory that the containers need for an entry.
constexpr size_t entry_cost_bytes = 128;

uint64_t first_bytes_of(ByteView key) {
    uint64_t number = 0;
    if (!key.empty()) std::memcpy(&number, key.data(), std::min(key.size(), sizeof number));
    return big_endian(number);
}

}  // namespace

WriteLayer::Version::Version(uint64_t at, std::optional<Bytes> written)
    : sequence(at), value(std::move(written)) {}

WriteLayer::Version::~Version() {
    // One by one, without recursion: a key that every block writes has thousands of versions.
    while (older) older = std::move(older->older);
}

WriteLayer::WriteLayer(uint64_t seed) {
    for (Table& table : tables_)
        table.by_key = decltype(table.by_key)(0, Hasher{.seed = seed}, Equal{});
}

// Needs no lock: only the writer calls this and changes `by_key`, and no other thread has `next`.
std::shared_ptr<WriteLayer> WriteLayer::make_next() const NO_THREAD_SAFETY_ANALYSIS {
    auto next = std::make_shared<WriteLayer>(tables_[0].by_key.hash_function().seed);
    for (size_t column = 0; column < tables_.size(); ++column)
        next->tables_[column].by_key.reserve(tables_[column].by_key.size());
    return next;
}

void WriteLayer::put(uint64_t sequence, Batch batch) {
    const WriteLock lock(mutex_);
    for (env::BatchItem& item : batch) {
        Table& table = tables_[static_cast<size_t>(item.column)];
        bytes_ += entry_cost_bytes + item.key.size() + (item.value ? item.value->size() : 0);
        Version version(sequence, std::move(item.value));
        if (const auto at = table.by_key.find(item.key); at != table.by_key.end()) {
            Version& newest = at->second->newest;
            version.older = std::make_unique<Version>(std::move(newest));
            newest = std::move(version);
        } else {
            Entry& entry = table.entries.emplace_back(std::move(item.key), std::move(version));
            table.by_key.emplace(entry.key, &entry);
        }
    }
}

std::optional<std::optional<Bytes>> WriteLayer::find(Column column, ByteView key,
                                                     uint64_t at) const {
    const ReadLock lock(mutex_);
    const auto& by_key = table(column).by_key;
    const auto place = by_key.find(key);
    const Version* version = place == by_key.end() ? nullptr : upto(place->second->newest, at);
    if (version == nullptr) return std::nullopt;
    return version->value;
}

std::optional<WriteLayer::Found> WriteLayer::next(Column column, ByteView key, bool after,
                                                  uint64_t at) const {
    ReadLock lock(mutex_);
    Table& entries = table(column);
    put_in_order(entries, lock);
    const auto key_of = [](const SortedEntry& place) { return ByteView(place.entry->key); };
    auto place = after ? std::ranges::upper_bound(entries.in_order, key, ByteOrder(), key_of)
                       : std::ranges::lower_bound(entries.in_order, key, ByteOrder(), key_of);
    for (; place != entries.in_order.end(); ++place)
        if (const Version* version = upto(place->entry->newest, at))
            return Found{place->entry->key, version->value};
    return std::nullopt;
}

Batch WriteLayer::newest() const {
    Batch batch;
    for (size_t column = 0; column < env::column_count; ++column) {
        ReadLock lock(mutex_);
        put_in_order(tables_[column], lock);
        batch.reserve(batch.size() + tables_[column].in_order.size());
        for (const auto& [first_bytes, entry] : tables_[column].in_order)
            batch.push_back({static_cast<Column>(column), entry->key, entry->newest.value});
    }
    return batch;
}

const WriteLayer::Version* WriteLayer::upto(const Version& newest, uint64_t at) {
    const Version* version = &newest;
    while (version != nullptr && version->sequence > at) version = version->older.get();
    return version;
}

bool WriteLayer::SortedEntry::operator<(const SortedEntry& other) const {
    if (first_bytes != other.first_bytes) return first_bytes < other.first_bytes;
    return ByteOrder()(entry->key, other.entry->key);
}

void WriteLayer::put_in_order(Table& table, ReadLock& lock) const {
    while (table.in_order.size() < table.entries.size()) {
        lock.unlock(mutex_);
        {
            const WriteLock alone(mutex_);
            sort(table);
        }
        lock.lock(mutex_);
    }
}

void WriteLayer::sort(Table& table) {
    const auto known = static_cast<std::ptrdiff_t>(table.in_order.size());
    for (auto entry = table.entries.begin() + known; entry != table.entries.end(); ++entry)
        table.in_order.push_back({first_bytes_of(entry->key), &*entry});
    const auto fresh = table.in_order.begin() + known;
    std::sort(fresh, table.in_order.end());
    std::inplace_merge(table.in_order.begin(), fresh, table.in_order.end());
}

}  // namespace holdfast::storage
