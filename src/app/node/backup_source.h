// A running node's side of `holdfast backup`: sends a snapshot of the store, and the blocks that
// have left it for the archive, in pieces to clients of the operator's listener. It works on the
// bulk lane, writes nothing, and forgets copies that make no progress.
#pragma once

#include <filesystem>
#include <map>
#include <memory>

#include "api/service/backend.h"
#include "base/mutex.h"
#include "env/clock.h"
#include "env/lanes.h"
#include "env/state_store.h"

namespace holdfast::app {

class BackupSource {
  public:
    using Done = std::function<void(Result<api::StorePiece>)>;
    using PartDone = std::function<void(Result<api::RangePart>)>;
    /// As api::Backend::fetch_range.
    using FetchRange = std::function<void(Height, std::function<void(Result<Buffer>)>)>;

    /// All must outlive it.
    BackupSource(const env::StateStore& store, env::Lanes& lanes, const env::Clock& clock,
                 FetchRange fetch_range)
        : store_(store), lanes_(lanes), clock_(clock), fetch_range_(std::move(fetch_range)) {}

    /// Where the store's files are, to estimate the size of a copy. Before the first call.
    void set_folder(std::filesystem::path store) { folder_ = std::move(store); }
    /// Thread-safe. `copy` 0 starts one, and an empty `cursor` gives up any other. Errors:
    /// api::errc::copy_ended, copies_busy.
    void piece(uint64_t copy, Bytes cursor, Done done);
    /// Thread-safe. Of the range with block `height`, the bytes from `at` on. Errors: those of
    /// api::Backend::fetch_range.
    void old_blocks(Height height, uint64_t at, PartDone done);
    /// Thread-safe. Drops old snapshots. Once for each block is enough: without new blocks, a
    /// snapshot keeps no data that the store does not have anyway.
    void on_block();

  private:
    struct PinnedView {
        std::shared_ptr<const env::StateView> view;
        Instant used;
    };
    Result<std::shared_ptr<const env::StateView>> begin(uint64_t& copy);
    Result<std::shared_ptr<const env::StateView>> resume(uint64_t copy);
    void end(uint64_t copy);

    /// Fetched once, and sent in parts.
    struct Range {
        Height from, upto;
        Buffer whole;
        Instant used;
    };
    std::optional<Range> find_range(Height height);
    Result<Range> keep_range(const Buffer& whole);
    api::RangePart part_of(const Range& range, uint64_t at);

    const env::StateStore& store_;
    env::Lanes& lanes_;
    const env::Clock& clock_;
    FetchRange fetch_range_;
    std::filesystem::path folder_;
    Mutex mutex_;
    std::map<uint64_t, PinnedView> moments_ GUARDED_BY(mutex_);
    std::map<Height, Range> ranges_ GUARDED_BY(mutex_);  ///< by their first block
};

}  // namespace holdfast::app
