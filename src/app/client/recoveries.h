// Asks a node of any release for the recoveries and restarts of its ledger. Nothing is verified but
// their form.
#pragma once

#include <vector>

#include "app/client/rpc_client.h"
#include "chain/members/recovery.h"

namespace holdfast::app {

/// For GenesisResponse::recoveries. Errors: those of the encoding.
Result<chain::Recoveries> recoveries_in(ByteView encoded);
/// Nodes of other clients have none. Errors: rpc.*, those of the encoding.
Result<chain::Recoveries> fetch_recoveries(const CallNode& call_node);

struct RecoveryNames {
    struct NamedRecovery {
        Hash32 name;
        uint64_t height = 0;
        bool is_restart = false;
        void read(Fields& json);
    };
    std::vector<NamedRecovery> all;
    bool is_of_older_node = false;  ///< which had to send its whole genesis for them
};
/// A short answer, for callers that ask often. Errors: as fetch_recoveries.
Result<RecoveryNames> fetch_recovery_names(const CallNode& call_node);

}  // namespace holdfast::app
