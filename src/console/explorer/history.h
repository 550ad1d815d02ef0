// Finds transactions, the newest first, with a limit on what one page reads.
#pragma once

#include "chain/proofs/sealed_range.h"
#include "console/explorer/pages.h"

namespace holdfast::console::explorer {

/// Each range of the archive is fetched from other nodes, so a page reads only a few.
class ArchiveBudget {
  public:
    static constexpr size_t ranges_max = 4;

    explicit ArchiveBudget(const Context& context, size_t ranges = ranges_max)
        : context_(context), ranges_left_(ranges) {}
    /// Whether the page may read this block.
    bool allows(Height height);

  private:
    const Context& context_;
    size_t ranges_left_;
    std::optional<chain::SealedRange> last_;
};

struct Executed {
    Height height;
    uint64_t timestamp = 0;
    ledger::TransactionPtr transaction;
    chain::Receipt receipt;
    chain::RuleSet rules;  ///< see ledger::rules_for_tags
};

struct History {
    enum class End : uint8_t {
        genesis,    ///< there are no more
        full,       ///< the page is full
        exhausted,  ///< the page has read as much as it may
        archive,    ///< the next block is in the archive
        deleted,    ///< this node cannot read the next block
    };
    std::vector<Executed> found;
    End end = End::genesis;
    Height next;                    ///< where to continue
    std::optional<uint64_t> index;  ///< and there, before this transaction
};

struct HistorySearch {
    Height from;
    std::optional<uint64_t> index = {};  ///< as in History
    /// Null: all transactions that `is_wanted` accepts, or all, if that is null too.
    std::optional<Address> account = {};
    bool (*is_wanted)(const chain::Receipt& receipt) = nullptr;
    size_t count_max = 25;
    uint64_t blocks_max = 10'000;
    size_t transactions_max = 100'000;
    size_t ranges_max = 0;  ///< of the archive
};
History history(const Context& context, const HistorySearch& search);

}  // namespace holdfast::console::explorer
