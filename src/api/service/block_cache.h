// What a server remembers of the newest blocks, also of those that were rolled back.
#pragma once

#include <deque>
#include <list>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>

#include "api/service/server_config.h"
#include "api/wire/eth_values.h"
#include "base/mutex.h"
#include "ledger/ledger.h"

namespace holdfast::api {

inline constexpr size_t recent_blocks_max = 1024;
inline constexpr size_t older_blocks_max = 4'096;
/// The most memory that a small transaction takes with its receipt. A large one counts as several.
inline constexpr size_t cached_transaction_bytes = 2048;
/// So many may wait to be indexed, and as many to be freed.
inline constexpr size_t queued_blocks_max = 32;

/// Older blocks that were requested recently.
class OlderBlocks {
  public:
    explicit OlderBlocks(size_t transactions_max) : transactions_max_(transactions_max) {}

    /// Null: it is not cached.
    BlockPtr find(Height height);
    void add(const BlockPtr& block);
    void roll_back(Height from);

  private:
    using LruList = std::list<BlockPtr>;
    void forget(LruList::iterator place);

    LruList blocks_;  ///< most recently used first
    std::unordered_map<Height, LruList::iterator> places_;
    size_t transactions_ = 0, transactions_max_;
};

/// The newest blocks with their receipts, and a few older ones, so that frequent requests need not
/// read and decode them again.
/// Thread-safe.
class BlockCache {
  public:
    /// Older blocks get a ninth of `bytes_max`. Each of the two parts has space for at least one
    /// block, however large it is.
    explicit BlockCache(size_t bytes_max = ServerConfig{}.block_cache_bytes)
        : recent_transactions_max_(bytes_max / cached_transaction_bytes / 9 * 8),
          older_(recent_transactions_max_ / 8) {}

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

    const size_t recent_transactions_max_;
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

/// Remembers the newest blocks that proof of work has rolled back, so that a page can report them.
/// The store keeps no trace of such blocks, and a restart forgets them.
/// Thread-safe.
class RolledBackBlocks {
  public:
    static constexpr size_t hashes_max = 65'536;

    void add(const ledger::RolledBack& taken);
    /// The number of the block with this hash, or of the last one that had this transaction.
    [[nodiscard]] std::optional<Height> find(const Hash32& hash) const;
    /// Whether a block with this number was rolled back.
    [[nodiscard]] bool has(Height height) const;
    /// The highest block below this one that no rollback has removed since. Null: not known.
    [[nodiscard]] std::optional<Height> last_kept_below(const Hash32& block) const;

  private:
    struct Entry {
        Hash32 hash;
        Height height;
        Height first;  ///< of the blocks that were rolled back together
    };
    mutable Mutex mutex_;
    std::deque<Entry> entries_ GUARDED_BY(mutex_);  ///< the newest first
};

}  // namespace holdfast::api
