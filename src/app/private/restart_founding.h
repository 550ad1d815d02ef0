// The shared ledger may be back at a block before the private one was created. Then a founder
// creates it again, with the same genesis, and the other members follow it: inbox_claims.h.
#pragma once

#include <span>
#include <string>

#include "app/config/config.h"
#include "app/private/private_restart.h"
#include "chain/genesis/genesis.h"
#include "private/group/host.h"

namespace holdfast::app {

struct RecreatedLedger {
    Address inbox;
    bool is_new = false;  ///< this call has posted the first group key
};
/// For a member that has no block left. Changes no file. `shared_node`: an address. `recoveries`:
/// all of the shared ledger. Errors: errc::private_no_inbox, errc::private_pending,
/// errc::private_pruned, rpc.*.
Result<RecreatedLedger> recreate_ledger(const Config& config, const chain::Genesis& genesis,
                                        const std::string& shared_node,
                                        std::span<const group::SharedRecovery> recoveries,
                                        const PrivateRestartOptions& options);

}  // namespace holdfast::app
