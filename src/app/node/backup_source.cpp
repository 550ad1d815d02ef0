// Keeps snapshots of the store for clients that copy them.
#include "app/node/backup_source.h"

#include "app/config/keys.h"
#include "archive/range.h"
#include "ledger/state/recent_past.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

using namespace std::chrono_literals;

/// Small enough that nothing else on the lane waits for long.
constexpr size_t part_bytes_max = 1 << 20;
/// Each may keep old versions of the whole state on the disk.
constexpr size_t copies_max = 2;
constexpr Duration idle_max = 120s;
/// Records that are not yet in the tables are in memory too, which limits them to about this.
constexpr uint64_t log_bytes_max = 32 << 20;

}  // namespace

Result<std::shared_ptr<const env::StateView>> BackupSource::begin(uint64_t& copy) {
    const MutexLock lock(mutex_);
    std::erase_if(moments_,
                  [this](const auto& one) { return one.second.used + idle_max < clock_.now(); });
    if (moments_.size() >= copies_max)
        return fail(api::errc::copies_busy,
                    "wait until they end, or two minutes if they were interrupted");
    // Hard to guess, so that one client does not end the copy of another.
    while (copy == 0 || moments_.contains(copy)) copy = random_number() >> 11;
    const PinnedView moment{.view = store_.snapshot(), .used = clock_.now()};
    moments_.emplace(copy, moment);
    return moment.view;
}

Result<std::shared_ptr<const env::StateView>> BackupSource::resume(uint64_t copy) {
    const MutexLock lock(mutex_);
    const auto place = moments_.find(copy);
    if (place == moments_.end())
        return fail(api::errc::copy_ended,
                    "start again; a copy without progress is forgotten after two minutes");
    place->second.used = clock_.now();
    return place->second.view;
}

void BackupSource::end(uint64_t copy) {
    const MutexLock lock(mutex_);
    moments_.erase(copy);
}

void BackupSource::piece(uint64_t copy, Bytes cursor, Done done) {
    lanes_.run(
        env::Lane::bulk,
        [this, copy, cursor = std::move(cursor), done = std::move(done)]() mutable {
            api::StorePiece piece{.copy = copy, .store_bytes = 0, .records = {}, .next = {}};
            const auto view = copy == 0 ? begin(piece.copy) : resume(copy);
            if (!view) return done(std::unexpected(view.error()));
            if (copy == 0) piece.store_bytes = storage::store_bytes(folder_, log_bytes_max);
            piece.next = std::move(cursor);
            if (copy == 0 || !piece.next.empty())
                piece.records = storage::read_records(*ledger::without_recent_past(*view),
                                                      piece.next, part_bytes_max);
            if (piece.next.empty()) end(piece.copy);
            done(std::move(piece));
        },
        [] {});
}

std::optional<BackupSource::Range> BackupSource::find_range(Height height) {
    const MutexLock lock(mutex_);
    const auto place = std::ranges::find_if(ranges_, [height](const auto& one) {
        return one.second.from <= height && height <= one.second.upto;
    });
    if (place == ranges_.end()) return std::nullopt;
    place->second.used = clock_.now();
    return place->second;
}

Result<BackupSource::Range> BackupSource::keep_range(const Buffer& whole) {
    const auto blocks = archive::decode_range(*whole);
    if (!blocks || blocks->empty())
        return fail(node::errc::out_of_reach, "the archive's range is damaged");
    Range range{.from = blocks->begin()->first,
                .upto = blocks->rbegin()->first,
                .whole = whole,
                .used = clock_.now()};
    const MutexLock lock(mutex_);
    if (ranges_.size() >= copies_max)
        ranges_.erase(
            std::ranges::min_element(ranges_, {}, [](const auto& one) { return one.second.used; }));
    ranges_.insert_or_assign(range.from, range);
    return range;
}

api::RangePart BackupSource::part_of(const Range& range, uint64_t at) {
    const ByteView whole(*range.whole);
    const ByteView rest = whole.subspan(std::min<uint64_t>(at, whole.size()));
    const ByteView part = rest.first(std::min(rest.size(), part_bytes_max));
    if (part.size() == rest.size()) {
        const MutexLock lock(mutex_);
        ranges_.erase(range.from);
    }
    return {.from = range.from, .upto = range.upto, .bytes = whole.size(), .part = to_bytes(part)};
}

void BackupSource::old_blocks(Height height, uint64_t at, PartDone done) {
    if (const auto range = find_range(height))
        return lanes_.run(
            env::Lane::bulk, [this, range = *range, at, done] { done(part_of(range, at)); }, [] {});
    fetch_range_(height, [this, at, done = std::move(done)](const Result<Buffer>& whole) {
        if (!whole) return done(std::unexpected(whole.error()));
        lanes_.run(
            env::Lane::bulk,
            [this, at, done, whole = *whole] {
                const auto range = keep_range(whole);
                done(range ? Result<api::RangePart>(part_of(*range, at))
                           : std::unexpected(range.error()));
            },
            [] {});
    });
}

// On the lane, not here: it may take a while to release a snapshot.
void BackupSource::on_block() {
    std::vector<PinnedView> old;
    {
        const MutexLock lock(mutex_);
        std::erase_if(ranges_,
                      [&](const auto& one) { return one.second.used + idle_max < clock_.now(); });
        std::erase_if(moments_, [&](auto& one) {
            if (one.second.used + idle_max >= clock_.now()) return false;
            old.push_back(std::move(one.second));
            return true;
        });
    }
    if (!old.empty()) lanes_.run(env::Lane::bulk, [old = std::move(old)] {}, [] {});
}

}  // namespace holdfast::app
