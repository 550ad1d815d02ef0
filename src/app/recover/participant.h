// Gives one exchange its store, its journals and its sockets, and runs it to its outcome.
#pragma once

#include "app/recover/recover.h"
#include "crypto/account_key.h"
#include "node/recover/progress.h"
#include "node/recover/report.h"

namespace holdfast::app {

struct Participant {
    const Config& config;
    const chain::Genesis& genesis;
    const RecoverOptions& options;
    std::vector<crypto::AccountKey> operator_keys;
    bool has_damaged_copy = false;  ///< a store or a backup
    bool may_take_snapshot = false;
};

/// The caller has locked the data folder, which has a store. The outcome is never an Error. Errors:
/// those of the exchange, of the dialogue, of keys and of disks; net.cannot_listen.
Result<node::RecoveryOutcome> take_part(const Participant& participant,
                                        node::RecoveryRecord record);

}  // namespace holdfast::app
