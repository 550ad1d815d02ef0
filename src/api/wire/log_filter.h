// A client's filter for logs.
#pragma once

#include <optional>
#include <vector>

#include "api/wire/block_ref.h"
#include "chain/receipt.h"

namespace holdfast::api {

inline constexpr size_t log_addresses_max = 1000;
inline constexpr size_t log_topics_max = 4;
inline constexpr size_t log_topic_choices_max = 1000;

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
