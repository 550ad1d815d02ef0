// A rehearsal of the loss of all sites: the steps of docs/operate/recover.md, with the real keys,
// in a temporary folder. A real node that heard of this restart would follow it or stop. So the
// nodes run in a network of their own, and the approved restart is deleted with the folder.
#pragma once

#include <chrono>

#include "app/backup/backup.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc drill_failed{"drill.failed"};
}  // namespace errc

struct DrillOptions {
    std::string backup, name;
    std::vector<std::string> identities;
    std::vector<std::string> members;  ///< folders with config.toml and keys
    std::string rpc;                   ///< of a node of the real ledger; empty: none
    std::string key;                   ///< of the payer; empty: the first member's operator
    uint64_t wait_ms = 600'000;
};

struct DrillReport {
    using Seconds = std::chrono::duration<double>;
    /// What the real ledger has after the backup's last block.
    struct DataLoss {
        uint64_t blocks = 0, transactions = 0;
    };
    Manifest backup;
    uint64_t age_s = 0;  ///< of its last block, when the drill began
    std::optional<DataLoss> lost;
    Seconds restore{}, approve{}, start{}, payment{};
};

/// Afterwards, this process has no network. Call it before any thread starts. Errors:
/// errc::drill_failed, errc::no_own_network, and those of keys, settings and `init --refound`.
Result<DrillReport> run_drill(const DrillOptions& options);

}  // namespace holdfast::app
