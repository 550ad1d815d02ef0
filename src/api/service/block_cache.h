// The newest blocks with their receipts, and a few older ones, so that frequent requests need not
// read and decode them again.
#pragma once

#include <deque>
#include <list>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>

#include "api/wire/placed_transaction.h"
#include "base/mutex.h"
#include "ledger/ledger.h"

namespace holdfast::api {

inline constexpr size_t recent_blocks_max = 1024;
inline constexpr size_t recent_transactions_max = 131'072;
inline constexpr size_t older_blocks_max = 4'096;
inline constexpr size_t older_transactions_max = 16'384;
/// So many may wait to be indexed, and as many to be freed.
inline constexpr size_t queued_blocks_max = 32;

/// Older blocks that were requested recently.
class OlderBlocks {
  public:
    /// Null: it is not cached.
    BlockPtr find(Height height);
    void add(const BlockPtr& block);
    void roll_back(Height from);

  private:
    using LruList = std::list<BlockPtr>;
    void forget(LruList::iterator place);

    LruList blocks_;  ///< most recently used first
    std::unordered_map<Height, LruList::iterator> places_;
    size_t transactions_ = 0;
};

/// Thread-safe.
class BlockCache {
  public:
    /// Only queues the block, since the caller is the node's core. The next other call indexes it.
    void add(BlockPtr block);
    /// This block and all after it were rolled back.
    void roll_back(Height from);
    /// Indexes queued blocks, and frees those that have left the cache. Call it regularly.
    void tick();

    [[nodiscard]] BlockPtr recent(Height height);
    /// The cached blocks of the range, without gaps.
    [[nodiscard]] std::vector<BlockPtr> recent(Height from, Height to);
    [[nodiscard]] std::optional<IncludedTransaction> recent_transaction(const Hash32& hash);

    /// From memory, or read through `reader`. Null: unknown, or pruned. A block that was read has
    /// neither `left_out` nor `members`.
    BlockPtr load(const ledger::LedgerView& reader, Height height);
    std::optional<IncludedTransaction> load_transaction(const ledger::LedgerView& reader,
                                                        const Hash32& hash);

  private:
    void index_queued() REQUIRES(mutex_);
    void index_block(BlockPtr block) REQUIRES(mutex_);
    void forget_oldest() REQUIRES(mutex_);
    void forget_newest() REQUIRES(mutex_);

    Mutex queue_mutex_;  ///< taken after `mutex_`
    std::vector<BlockPtr> queued_ GUARDED_BY(queue_mutex_);
    Mutex mutex_;
    std::deque<BlockPtr> recent_ GUARDED_BY(mutex_);  ///< consecutive heights
    size_t recent_transactions_ GUARDED_BY(mutex_) = 0;
    boost::unordered_flat_map<Hash32, std::pair<Height, uint32_t>, std::hash<Hash32>> index_
        GUARDED_BY(mutex_);
    std::vector<BlockPtr> evicted_ GUARDED_BY(mutex_);
    OlderBlocks older_ GUARDED_BY(mutex_);
};

}  // namespace holdfast::api
