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
    void add(BlockPtr block);
    /// This block and all after it were rolled back.
    void roll_back(Height from);

    [[nodiscard]] BlockPtr recent(Height height) const;
    /// The cached blocks of the range, without gaps.
    [[nodiscard]] std::vector<BlockPtr> recent(Height from, Height to) const;
    [[nodiscard]] std::optional<IncludedTransaction> recent_transaction(const Hash32& hash) const;

    /// From memory, or read through `reader`. Null: unknown, or pruned. A block that was read has
    /// neither `left_out` nor `members`.
    BlockPtr load(const ledger::LedgerView& reader, Height height);
    std::optional<IncludedTransaction> load_transaction(const ledger::LedgerView& reader,
                                                        const Hash32& hash);

  private:
    void forget_oldest() REQUIRES(mutex_);
    void forget_newest() REQUIRES(mutex_);

    mutable Mutex mutex_;
    std::deque<BlockPtr> recent_ GUARDED_BY(mutex_);  ///< consecutive heights
    size_t recent_transactions_ GUARDED_BY(mutex_) = 0;
    boost::unordered_flat_map<Hash32, std::pair<Height, uint32_t>, std::hash<Hash32>> index_
        GUARDED_BY(mutex_);
    OlderBlocks older_ GUARDED_BY(mutex_);
};

}  // namespace holdfast::api
