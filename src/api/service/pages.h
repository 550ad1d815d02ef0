// Reads a range of blocks page by page, for clients that follow the ledger. A page has whole
// blocks, at least one, and a limit on its size and work. It ends before a block that is missing,
// so only the next page fails, or waits for the archive.
#pragma once

#include "api/service/loop.h"
#include "api/wire/selection.h"
#include "ledger/ledger_view.h"

namespace holdfast::api {

class BloomQuery;
class Service;

/// Of the JSON text, unless the logs of one block alone are larger.
inline constexpr size_t page_bytes_max = size_t{4} << 20;
/// Blocks that the index of logs rules out do not count.
inline constexpr size_t page_blocks_max = 10'000;
/// Of the transactions and logs that are searched. In a private ledger, no bloom rules out any.
inline constexpr size_t page_searched_bytes_max = size_t{32} << 20;
inline constexpr size_t page_hashes_max = 1000;

struct BlockPage {
    std::string items = "[]";  ///< a JSON array
    Height last;               ///< the last block that it covers
    Hash32 last_hash;

    [[nodiscard]] bool is_empty() const { return items == "[]"; }
};

/// A client that catches up must not delay short reads, nor wait for long ones once it is done.
Work work_for_page(Height from, Height to);

/// The error for a block that this node has deleted or skipped.
std::unexpected<Error> block_is_missing(Height height);

// Both cover the first blocks of [from, to], which is not empty and ends at or below the head.
// Errors: errc::pruned.
Result<BlockPage> page_of_logs(Service& service, const ledger::LedgerView& reader,
                               const LogFilter& filter, const BloomQuery& blooms, Height from,
                               Height to);
Result<BlockPage> page_of_hashes(const ledger::LedgerView& reader, Height from, Height to);

}  // namespace holdfast::api
