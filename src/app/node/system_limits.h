// Compares the machine's limits with what the configuration may use: at the start, when settings
// can still be lowered or refused, not in the middle of the night.
#pragma once

#include "app/config/config.h"
#include "app/node/memory_budget.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc machine_files{"machine.files"};      ///< too few open files are allowed
inline constexpr Errc machine_threads{"machine.threads"};  ///< too few threads are allowed
}  // namespace errc

struct SystemLimits {
    uint64_t open_files = UINT64_MAX;
    uint64_t memory_bytes = UINT64_MAX;  ///< of the machine, or the limit of a control group
    uint64_t threads = UINT64_MAX;       ///< that may run in addition to this one
};

/// Raises the limit of open files as far as this process may, then reads the limits. For a moment,
/// it starts up to `threads_wanted` threads: only that reveals all limits for them.
SystemLimits probe_system_limits(uint64_t threads_wanted);

/// Limits that are not settings.
struct ResourceBudget {
    uint64_t store_files = 512;
    uint64_t handshake_files = 64;  ///< for peers that have not yet proven who they are
    uint64_t hash_threads = 0;      ///< that help a lane with a split job
    uint64_t store_threads = 2;     ///< that flush and merge tables
    MemoryShares memory;
    std::string note;  ///< for the log: what is less than configured; or empty
};
/// Threads of a node with this configuration.
uint64_t threads_of(const Config& config);
/// Lowers the limits for clients, caches and helpers, so that store, journal and `peers` always
/// have enough. Errors: errc::machine_*, if a node cannot work at all.
Result<ResourceBudget> fit_to_machine(const SystemLimits& machine, size_t peers, Config& config);

}  // namespace holdfast::app
