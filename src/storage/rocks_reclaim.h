// Frees the disk space of erased ranges. RocksDB keeps their bytes until it happens to merge the
// tables that have them. If nothing more is written, it never does. Nor does it merge tables that
// do not overlap, so a column whose keys only ascend would keep a small file for each flush.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <rocksdb/db.h>

#include "base/mutex.h"
#include "storage/rocks_store.h"

namespace holdfast::storage {

/// Merges tables on its own thread, once that frees a fair part of the bytes to be rewritten.
class Reclaimer {
  public:
    /// `database` and `columns` outlive it.
    Reclaimer(rocksdb::DB& database, const std::vector<rocksdb::ColumnFamilyHandle*>& columns,
              const ReclaimPace& pace)
        : database_(database), columns_(columns), pace_(pace) {}
    ~Reclaimer();
    Reclaimer(const Reclaimer&) = delete;
    Reclaimer& operator=(const Reclaimer&) = delete;

    /// Call it after the range was deleted.
    void erased(rocksdb::ColumnFamilyHandle* column, const rocksdb::Slice& from,
                const rocksdb::Slice& to);
    /// Soon joins adjacent small tables of this column, if there are many.
    void tidy(rocksdb::ColumnFamilyHandle* column);

  private:
    using Clock = std::chrono::steady_clock;
    struct Range {
        rocksdb::ColumnFamilyHandle* column;
        std::string from, to;
        rocksdb::SequenceNumber erased_at;
        Clock::time_point since;
    };

    void wake() REQUIRES(mutex_);
    void run(const std::stop_token& stop);
    void take(Range range);
    bool reclaim(const Range& range);
    void join_small_tables(rocksdb::ColumnFamilyHandle* column);
    void merge(rocksdb::ColumnFamilyHandle* column, const rocksdb::Slice& from,
               const rocksdb::Slice& to);
    void free_logs();
    [[nodiscard]] uint64_t bytes_in(const Range& range) const;
    [[nodiscard]] uint64_t bytes_to_merge(const Range& range) const;

    rocksdb::DB& database_;
    const std::vector<rocksdb::ColumnFamilyHandle*>& columns_;
    const ReclaimPace pace_;

    Mutex mutex_;
    std::condition_variable_any changed_;
    std::vector<Range> new_ GUARDED_BY(mutex_);
    rocksdb::ColumnFamilyHandle* untidy_ GUARDED_BY(mutex_) = nullptr;

    std::vector<Range> waiting_;  ///< this and the next two: used only by the thread
    bool logs_hold_erased_ = false;
    std::optional<Clock::time_point> logs_freed_;
    std::atomic<bool> canceled_ = false;
    std::jthread thread_;  ///< started by the first request
};

}  // namespace holdfast::storage
