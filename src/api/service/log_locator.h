// Finds the blocks that have certain logs. An index of logs implements it.
#pragma once

#include "api/wire/selection.h"

namespace holdfast::ledger {
class AccountIndex;
}

namespace holdfast::api {

/// Thread-safe.
class LogLocator {
  public:
    virtual ~LogLocator() = default;

    /// The blocks up to `upto` that may have matching logs; no others there have any.
    struct Found {
        Height upto;
        std::vector<Height> blocks;  ///< ascending
    };
    /// Null: the block is not indexed, or the filter matches every log.
    [[nodiscard]] virtual std::optional<Found> find(const LogFilter& filter, Height from) const = 0;
    /// The number of blocks in [from, to] that are not indexed.
    [[nodiscard]] virtual uint64_t count_unknown(Height from, Height to) const = 0;
    /// The same index, asked for accounts. Null: it has none.
    [[nodiscard]] virtual const ledger::AccountIndex* accounts() const { return nullptr; }
};

}  // namespace holdfast::api
