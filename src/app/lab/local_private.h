// A private ledger of some members of a local cluster, to try one.
#pragma once

#include <memory>

#include "app/lab/local_cluster.h"

namespace holdfast::app {

/// The nodes of one member's private ledgers.
using PrivateNodes = std::unique_ptr<LocalCluster>;

struct PrivateStart {
    uint16_t port_base = 0;  ///< of a new ledger, with ten ports for each member; 0: free ones
    ProcessOptions processes = {};
};

/// Creates the ledger at the first call, and starts its nodes. `members` are ids of the running
/// `cluster`. Errors: those of PrivateMember, errc::not_ready.
Result<std::vector<PrivateNodes>> start_private(const LocalCluster& cluster,
                                                const std::vector<uint64_t>& members,
                                                const PrivateStart& how = {});

}  // namespace holdfast::app
