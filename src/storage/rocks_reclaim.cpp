// SuggestCompactRange is not enough: it skips the lowest level, and data that is not in a table
// yet, such as the deletion itself.
#include "storage/rocks_reclaim.h"

#include <algorithm>
#include <system_error>

#include <pthread.h>

namespace holdfast::storage {
namespace {

/// So at most two bytes are rewritten for each byte that is freed.
constexpr uint64_t merged_per_erased_max = 3;
/// Otherwise, small stores would be merged and synced every few blocks.
constexpr uint64_t erased_bytes_min = 1 << 20;
constexpr size_t ranges_max = 64;
constexpr uint64_t small_table_bytes = 8 << 20;
/// Of one merge.
constexpr size_t small_tables_min = 16, small_tables_max = 256;

}  // namespace

Reclaimer::~Reclaimer() {
    canceled_ = true;
}

void Reclaimer::erased(rocksdb::ColumnFamilyHandle* column, const rocksdb::Slice& from,
                       const rocksdb::Slice& to) {
    const MutexLock lock(mutex_);
    if (new_.size() == ranges_max) new_.erase(new_.begin());
    new_.push_back({.column = column,
                    .from = from.ToString(),
                    .to = to.ToString(),
                    .erased_at = database_.GetLatestSequenceNumber(),
                    .since = Clock::now()});
    wake();
}

void Reclaimer::tidy(rocksdb::ColumnFamilyHandle* column) {
    const MutexLock lock(mutex_);
    untidy_ = column;
    wake();
}

void Reclaimer::wake() {
    if (!thread_.joinable()) {
        try {
            thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
        } catch (const std::system_error&) {
            return;  // at a limit of threads; the next request tries again
        }
        ::pthread_setname_np(thread_.native_handle(), "reclaim");
    }
    changed_.notify_all();
}

void Reclaimer::run(const std::stop_token& stop) {
    UniqueLock lock(mutex_);
    while (!stop.stop_requested()) {
        if (waiting_.empty() && !logs_hold_erased_)
            changed_.wait(lock.native(), stop, [this]() REQUIRES(mutex_) {
                return !new_.empty() || untidy_ != nullptr;
            });
        // Ranges that are erased together are handled together.
        changed_.wait_for(lock.native(), stop, pace_.check_every, [] { return false; });
        if (stop.stop_requested()) return;
        const auto taken = std::exchange(new_, {});
        auto* untidy = std::exchange(untidy_, nullptr);
        lock.unlock();
        for (const Range& range : taken) take(range);
        std::erase_if(waiting_, [this](const Range& range) { return reclaim(range); });
        free_logs();
        if (untidy != nullptr) join_small_tables(untidy);
        lock.lock();
    }
}

/// Joins the range with erased data right before it, also from earlier runs.
void Reclaimer::take(Range range) {
    const std::unique_ptr<rocksdb::Iterator> before(
        database_.NewIterator(rocksdb::ReadOptions(), range.column));
    before->SeekForPrev(range.from);
    range.from = before->Valid() ? before->key().ToString() + '\0' : "";
    for (const Range& other : waiting_) {
        if (other.column != range.column || other.from != range.from) continue;
        range.to = std::max(range.to, other.to);
        range.since = other.since;
    }
    std::erase_if(waiting_, [&](const Range& other) {
        return other.column == range.column && other.from == range.from;
    });
    if (waiting_.size() == ranges_max) waiting_.erase(waiting_.begin());
    waiting_.push_back(std::move(range));
}

/// False: check it again later.
bool Reclaimer::reclaim(const Range& range) {
    const uint64_t bytes = bytes_in(range);
    if (bytes == 0) return true;
    const bool is_worth_it =
        bytes >= erased_bytes_min && bytes * merged_per_erased_max >= bytes_to_merge(range);
    if (!is_worth_it && Clock::now() - range.since < pace_.small_erase_delay) return false;
    // The merge would only rewrite data that a snapshot still sees.
    uint64_t oldest_snapshot = 0;
    database_.GetIntProperty(rocksdb::DB::Properties::kOldestSnapshotSequence, &oldest_snapshot);
    if (oldest_snapshot != 0 && oldest_snapshot < range.erased_at) return false;

    merge(range.column, range.from, range.to);
    logs_hold_erased_ = true;
    return true;
}

void Reclaimer::join_small_tables(rocksdb::ColumnFamilyHandle* column) {
    rocksdb::ColumnFamilyMetaData levels;
    database_.GetColumnFamilyMetaData(column, &levels);
    std::vector<const rocksdb::SstFileMetaData*> tables, adjacent;
    for (const rocksdb::LevelMetaData& level : levels.levels)
        for (const rocksdb::SstFileMetaData& table : level.files) tables.push_back(&table);
    std::ranges::sort(tables, {}, &rocksdb::SstFileMetaData::smallestkey);
    for (const auto* table : tables) {
        if (table->size < small_table_bytes && adjacent.size() < small_tables_max)
            adjacent.push_back(table);
        else if (adjacent.size() < small_tables_min)
            adjacent.clear();
        else
            break;
    }
    if (adjacent.size() >= small_tables_min)
        merge(column, adjacent.front()->smallestkey, adjacent.back()->largestkey);
}

void Reclaimer::merge(rocksdb::ColumnFamilyHandle* column, const rocksdb::Slice& from,
                      const rocksdb::Slice& to) {
    rocksdb::CompactRangeOptions options;
    options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
    options.canceled = &canceled_;
    // The store's listener also gets every file error.
    database_.CompactRange(options, column, &from, &to).PermitUncheckedError();
}

/// A merge writes the tables of only one column. So the memory for writes fills later, and the
/// other columns would keep more logs than without the merge.
void Reclaimer::free_logs() {
    if (!logs_hold_erased_ || canceled_) return;
    const auto now = Clock::now();
    rocksdb::VectorLogPtr logs;
    database_.GetSortedWalFiles(logs).PermitUncheckedError();
    uint64_t bytes = 0;
    for (const auto& log : logs) bytes += log->SizeFileBytes();
    if (logs_freed_ && now - *logs_freed_ < pace_.free_logs_every &&
        bytes < database_.GetDBOptions().db_write_buffer_size)
        return;
    database_.Flush(rocksdb::FlushOptions(), columns_).PermitUncheckedError();
    logs_hold_erased_ = false;
    logs_freed_ = now;
}

uint64_t Reclaimer::bytes_in(const Range& range) const {
    rocksdb::SizeApproximationOptions options;
    options.include_memtables = true;
    const rocksdb::Range wanted(range.from, range.to);
    uint64_t bytes = 0;
    database_.GetApproximateSizes(options, range.column, &wanted, 1, &bytes).PermitUncheckedError();
    return bytes;
}

/// The newest tables overlap, and are merged with the whole level below them. On the levels below
/// that, only tables that overlap the range count. Data in no table yet is written in any case, and
/// RocksDB's estimate of its erased part can be wrong by half and more.
uint64_t Reclaimer::bytes_to_merge(const Range& range) const {
    uint64_t bytes = 0;
    rocksdb::ColumnFamilyMetaData tables;
    database_.GetColumnFamilyMetaData(range.column, &tables);
    bool is_whole = true;
    for (const rocksdb::LevelMetaData& level : tables.levels) {
        for (const rocksdb::SstFileMetaData& table : level.files)
            if (is_whole || (table.smallestkey < range.to && table.largestkey >= range.from))
                bytes += table.size;
        if (level.level > 0 && !level.files.empty()) is_whole = false;
    }
    return bytes;
}

}  // namespace holdfast::storage
