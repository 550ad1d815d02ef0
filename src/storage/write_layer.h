// Recent writes in memory, with all their versions: a view reads those up to its own moment. For
// many readers and one writer. Nothing is removed or moved, so readers and writer never wait for
// each other.
#pragma once

#include <array>
#include <atomic>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "base/mutex.h"
#include "env/state_store.h"

namespace holdfast::storage {

/// Like env::BatchItem, without owning its bytes.
struct ItemView {
    env::Column column;
    ByteView key;
    std::optional<ByteView> value;
};

/// Optimization: a store that is also this gets a layer without a copy of each key and value.
class ViewWriter {
  public:
    virtual ~ViewWriter() = default;
    /// As env::StateStore::write.
    virtual void write_views(std::span<const ItemView> items) = 0;
};

class WriteLayer {
  public:
    using Value = std::optional<Bytes>;  ///< null: deleted
    class Cursor;

    /// With more than `bytes_expected`, reads get slower. Clients can influence keys: without the
    /// seed, they could choose keys that collide.
    WriteLayer(size_t bytes_expected, uint64_t seed);

    void put(env::Batch batch);
    /// The number of batches that are complete. It names the present moment.
    [[nodiscard]] uint64_t batches() const { return batches_.load(std::memory_order_acquire); }
    /// Null if the first `at` batches did not write the key.
    [[nodiscard]] const Value* find(env::Column column, ByteView key, uint64_t at) const;
    /// The last version of each entry, in order. Only after the last `put`.
    [[nodiscard]] std::vector<ItemView> newest() const;
    /// The approximate memory use. Only for the writer.
    [[nodiscard]] size_t bytes() const { return bytes_; }

  private:
    struct Version {
        uint64_t batch;  ///< from 1 on
        Value value;
        const Version* older;
    };
    struct Entry {
        size_t hash;
        env::Column column;
        Bytes key;
        Entry* next_in_bucket;
        const Entry* previous_in_column;
        std::atomic<const Version*> newest;

        [[nodiscard]] const Value* value_at(uint64_t at) const;
    };
    struct SortedEntry {
        uint64_t first_bytes;  ///< of the key: enough to distinguish most keys
        const Entry* entry;
    };
    using Sorted = std::vector<SortedEntry>;
    /// Nearly all reads are for one key, so entries are sorted only when a reader needs the order.
    struct Order {
        std::atomic<const Entry*> last_added = nullptr;
        Mutex mutex;  ///< among readers
        const Entry* last_sorted GUARDED_BY(mutex) = nullptr;
        std::shared_ptr<const Sorted> sorted GUARDED_BY(mutex) = std::make_shared<Sorted>();
    };

    [[nodiscard]] size_t hash_of(ByteView key) const;
    [[nodiscard]] size_t bucket_of(size_t hash) const { return hash & (buckets_.size() - 1); }
    [[nodiscard]] Entry* entry_of(env::Column column, ByteView key, size_t hash) const;
    [[nodiscard]] std::shared_ptr<const Sorted> sorted(env::Column column) const;

    const uint64_t seed_;
    std::vector<std::atomic<Entry*>> buckets_;  ///< a power of two
    std::atomic<uint64_t> batches_ = 0;
    mutable std::array<Order, env::column_count> orders_;
    std::deque<Entry> entries_;  ///< this and the next two: used only by the writer
    std::deque<Version> versions_;
    size_t bytes_ = 0;
};

/// What the first `at` batches wrote to a column, ascending from a key. The layer outlives it.
class WriteLayer::Cursor {
  public:
    /// Has no entries.
    Cursor() = default;
    Cursor(const WriteLayer& layer, env::Column column, ByteView from, uint64_t at);

    [[nodiscard]] bool has_entry() const { return !rest_.empty(); }
    [[nodiscard]] ByteView key() const { return rest_.front().entry->key; }
    [[nodiscard]] const Value& value() const { return *rest_.front().entry->value_at(at_); }
    void advance();

  private:
    void skip_newer();

    std::shared_ptr<const Sorted> sorted_;
    std::span<const SortedEntry> rest_;
    uint64_t at_ = 0;
};

}  // namespace holdfast::storage
