// Old values of accounts and slots for the last minutes. Undo records reach back a fixed number of
// blocks, which can be less than a second. But clients choose a block, and read its state for much
// longer. So the values in undo records are moved here before those are deleted, in *spans* of
// blocks. Such blocks are never rolled back. There are no tries here, and so no proofs.
//
// The records are in the column of the undo records, after those and the ones of past.h:
//   {2, 0}                the reach: which states the spans give, and their size
//   {2, 1, first}         the span that begins with this block: its end, time and size
//   {2, 2, shard, last}   four bytes of each key that the span has changed, to skip it quickly
//   {2, 3, last, shard}   those keys with their blocks and old values, in the order of the blocks
#pragma once

#include <array>
#include <memory>
#include <optional>

#include "base/codec.h"
#include "base/number.h"
#include "env/state_store.h"

namespace holdfast::ledger {

/// A span is deleted once it is older, or once all spans together are larger.
struct RecentPastLimits {
    uint64_t seconds = 0, bytes = 0;
};

/// Consecutive blocks whose undo records are about to be deleted.
class RecentSpan {
  public:
    static constexpr size_t shards = 16;
    /// A span waits for this many blocks, because a read looks at each later span.
    static uint64_t blocks_max();

    explicit RecentSpan(Height first) : first_(first) {}

    /// Adds the next block, from its undo records.
    void add_next(const env::StateView& view);
    [[nodiscard]] bool is_full() const;
    /// Appends its records, if it has blocks, and the deletes of some old spans. `now_s` is the
    /// time of the newest block, and `time_s` that of the span's last.
    void finish(env::StateStore& store, const RecentPastLimits& limits, uint64_t now_s,
                uint64_t time_s, env::Batch& batch);

  private:
    Height first_;
    uint64_t blocks_ = 0, bytes_ = 0;
    std::array<ByteWriter, shards> fingerprints_, values_;
};

/// The oldest state that the spans and the undo records give together. Null: the spans do not end
/// where those begin, because a program without them has executed blocks, or they were never kept.
std::optional<Height> recent_past_from(const env::StateView& view);

/// What the first block above `height` overwrote at this key, among the blocks below `undo_from`.
/// Empty: the key did not exist. Null: none of them has changed it.
std::optional<Bytes> overwritten_in_spans(const env::StateView& view, ByteView key, Height height,
                                          Height undo_from);

void erase_recent_past(env::StateStore& store);
/// For backups, which would otherwise store all spans each time.
std::shared_ptr<const env::StateView> without_recent_past(
    std::shared_ptr<const env::StateView> view);

}  // namespace holdfast::ledger
