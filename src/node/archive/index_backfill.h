// Indexes the blocks and transactions below a snapshot, which this node never executed. It reads
// them from the archive, one range after the other, so that this node finds them by hash like any
// other.
#pragma once

#include "node/archive/range_gather.h"

namespace holdfast::node {

class IndexBackfill {
  public:
    IndexBackfill(const Context& context, const ArchiveMap& map, RangeGather& gather)
        : context_(context), map_(map), gather_(gather) {}

    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;
    /// Ranges that are not indexed yet.
    [[nodiscard]] uint64_t left() const { return map_.ranges().size() - known_; }

  private:
    void look_at(const ArchiveMap::Range& range);
    void write(const Buffer& whole);
    void note_known();

    const Context& context_;
    const ArchiveMap& map_;
    RangeGather& gather_;
    std::optional<uint64_t> noted_;  ///< by the store, ranges before this one are indexed
    uint64_t known_ = 0;
    bool is_busy_ = false;
    Instant began_, next_;
};

}  // namespace holdfast::node
