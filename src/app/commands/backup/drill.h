// A rehearsal of the loss of all sites: the steps of docs/operate/recover.md, in a temporary folder
// and a network of its own. Stand-ins with throw-away keys approve, vote and pay. So one
// organisation can run it, and none of its results is valid on the real ledger.
#pragma once

#include <chrono>

#include "app/backup/backup.h"
#include "chain/members/certificate.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc drill_failed{"drill.failed"};
}  // namespace errc

struct DrillOptions {
    std::string backup;  ///< empty: the continuous backup of the first node
    std::string name;
    std::vector<std::string> identities;
    std::string config;                ///< of one node; may be empty
    std::vector<std::string> members;  ///< folders with config.toml and keys
    std::string rpc;                   ///< of a node of the real ledger; empty: none
    std::string key;                   ///< of an operator, or of a reader for `rpc`; may be empty
    uint64_t wait_ms = 600'000;
};

struct DrillReport {
    using Seconds = std::chrono::duration<double>;
    /// What the real ledger has after the backup's last block.
    struct DataLoss {
        uint64_t blocks = 0, transactions = 0;
    };
    struct Keys {
        chain::MemberSet members;               ///< in the backup
        std::optional<chain::QuorumRule> rule;  ///< null: a restart needs no keys
        std::vector<uint64_t> fitting;          ///< given nodes whose keys the backup names
        std::vector<uint64_t> unknown;          ///< given nodes that are not in the backup
        std::vector<Address> operators;         ///< those whose keys have signed
        std::vector<Address> others;            ///< of the remaining account keys
        bool are_quorum = true;                 ///< a real restart needs no other keys
    };
    Manifest backup;
    Keys keys;
    uint64_t age_s = 0;  ///< of its last block, when the drill began
    std::optional<DataLoss> lost;
    Seconds restore{}, approve{}, start{}, payment{};
};

/// Afterwards, this thread has no network. Call it before any thread starts. Errors:
/// errc::drill_failed, drill.no_network, and those of keys, settings and `init --refound`.
Result<DrillReport> run_drill(const DrillOptions& options);

}  // namespace holdfast::app
