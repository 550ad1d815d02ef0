// How a request selects blocks, and logs in them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "chain/receipt.h"
#include "ledger/ledger_view.h"

namespace holdfast::api {

/// How a request names a block, before it is looked up.
/// `latest` and `pending` mean the same block and state, but `pending` also counts the pool. `safe`
/// and `finalized` are the same, since nothing less is safe. All are the same if executed blocks
/// are final. `earliest` is the lowest block that this node still has.
struct BlockRef {
    enum class Kind : uint8_t { latest, pending, finalized, earliest, number, hash };
    Kind kind = Kind::latest;
    Height height;
    Hash32 hash;

    /// Null: no tag.
    static std::optional<BlockRef> of_tag(std::string_view text);
    /// Null: there is no such block.
    [[nodiscard]] std::optional<Height> resolve(const ledger::LedgerView& reader) const;
};

inline constexpr size_t log_addresses_max = 1000;
inline constexpr size_t log_topics_max = 4;
inline constexpr size_t log_topic_choices_max = 1000;

/// A client's filter for logs.
/// An empty list of addresses or topics matches any.
struct LogFilter {
    std::vector<Address> addresses;
    std::vector<std::vector<Hash32>> topics;
    // The range of blocks. Tags are resolved when the query runs.
    std::optional<Hash32> block_hash;
    std::optional<BlockRef> from;  ///< absent: latest
    std::optional<BlockRef> to;    ///< absent: latest

    [[nodiscard]] bool matches(const chain::Log& log) const;
};

}  // namespace holdfast::api
