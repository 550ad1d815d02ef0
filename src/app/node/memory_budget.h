// Divides a node's memory among all that fills without any overload: the table of
// docs/reference/memory.md.
#pragma once

#include "app/config/config.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc machine_memory{"machine.memory"};  ///< too little memory is allowed
}  // namespace errc

/// The parts that have no setting.
struct MemoryShares {
    uint64_t block_cache_bytes = 288 << 20;  ///< of the API
    uint64_t payload_bytes = 64 << 20;       ///< that the engine keeps for slow members
    uint64_t log_index_bytes = 64 << 20;     ///< for building one file
};

/// What a node may take under full load.
uint64_t memory_bytes_of(const Config& config, const MemoryShares& shares);
/// Lowers shares and settings until they fit. Returns a note if it has lowered a setting. Errors:
/// errc::machine_memory.
Result<std::string> fit_memory(uint64_t limit_bytes, Config& config, MemoryShares& shares);

}  // namespace holdfast::app
