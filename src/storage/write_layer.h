// Recent writes in memory, with all their versions: a view reads those up to its own moment. For
// many readers and one writer.
#pragma once

#include <array>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include <boost/container_hash/hash.hpp>
#include <boost/unordered/unordered_flat_map.hpp>

#include "base/mutex.h"
#include "env/state_store.h"

namespace holdfast::storage {

class WriteLayer {
  public:
    struct Found {
        Bytes key;
        std::optional<Bytes> value;  ///< null: deleted
    };

    /// Clients can influence keys. Without the seed, they could choose keys that collide.
    explicit WriteLayer(uint64_t seed);

    /// The next layer will have about as many keys, and saves the time to grow its tables.
    [[nodiscard]] std::shared_ptr<WriteLayer> make_next() const;

    void put(uint64_t sequence, env::Batch batch);
    /// Null if the key was not written up to `at`.
    [[nodiscard]] std::optional<std::optional<Bytes>> find(env::Column column, ByteView key,
                                                           uint64_t at) const;
    /// The first entry at `key` or later; with `after`, the first one later.
    [[nodiscard]] std::optional<Found> next(env::Column column, ByteView key, bool after,
                                            uint64_t at) const;
    /// The last version of each entry, in order.
    [[nodiscard]] env::Batch newest() const;
    /// The approximate memory use.
    [[nodiscard]] size_t bytes() const { return bytes_; }

  private:
    struct Version {
        uint64_t sequence = 0;
        std::optional<Bytes> value;
        std::unique_ptr<Version> older;

        Version(uint64_t at, std::optional<Bytes> written);
        Version(Version&&) = default;
        Version& operator=(Version&&) = default;
        ~Version();
    };
    struct Entry {
        Bytes key;
        Version newest;
    };
    struct Hasher {
        uint64_t seed;
        size_t operator()(ByteView key) const {
            size_t hash = seed;
            boost::hash_range(hash, key.begin(), key.end());
            return hash;
        }
    };
    struct Equal {
        bool operator()(ByteView a, ByteView b) const { return equal(a, b); }
    };
    struct SortedEntry {
        uint64_t first_bytes;  ///< of the key: enough to distinguish most keys
        const Entry* entry;
        bool operator<(const SortedEntry& other) const;
    };
    /// Nearly all reads are for one key, so entries are sorted only when a caller needs the next.
    struct Table {
        std::deque<Entry> entries;  ///< never moved
        boost::unordered_flat_map<ByteView, Entry*, Hasher, Equal> by_key;
        std::vector<SortedEntry> in_order;  ///< complete if it has as many, since none is removed
    };

    static const Version* upto(const Version& newest, uint64_t at);
    static void sort(Table& table);
    /// May release the lock meanwhile. Afterwards the table is sorted while the lock is held.
    void put_in_order(Table& table, ReadLock& lock) const REQUIRES_SHARED(mutex_);
    [[nodiscard]] Table& table(env::Column column) const REQUIRES_SHARED(mutex_) {
        return tables_[static_cast<size_t>(column)];
    }

    mutable SharedMutex mutex_;
    mutable std::array<Table, env::column_count> tables_ GUARDED_BY(mutex_);
    size_t bytes_ = 0;  ///< used only by the writer
};

}  // namespace holdfast::storage
