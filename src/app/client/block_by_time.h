// From a date to a block. It reads only headers, which nodes keep when they delete blocks.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "base/number.h"
#include "base/result.h"

namespace holdfast::app {

class RpcClient;

namespace errc {
inline constexpr Errc no_block_at_time{"ledger.no_block_at_time"};
}

/// Seconds since 1970 of "2026-10-01" (midnight UTC), "2026-10-01T08:30:00Z" or
/// "2026-10-01T08:30:00+02:00". Null for all else: a time without a zone would be a guess.
std::optional<uint64_t> parse_time(std::string_view text);

/// The timestamp of a block. Null: the node lacks its header.
using TimeOfBlock = std::function<Result<std::optional<uint64_t>>(Height)>;

/// The last block whose timestamp is below `time_s`. The next one must exist, or the result could
/// still change. Errors: errc::no_block_at_time, and those of reading.
Result<Height> last_block_before(uint64_t time_s, Height head, const TimeOfBlock& time_of,
                                 Height first = {});
Result<Height> last_block_before(uint64_t time_s, RpcClient& client);

}  // namespace holdfast::app
