// `holdfast recover`: the one command for every loss. It finds the newest copy on this machine,
// takes part in the exchange with the other members (node/recover/README.md), and applies its
// outcome. It deletes no copy, and can be repeated after any interruption.
#pragma once

#include <string>
#include <vector>

#include "app/config/config.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc recovery_not_confirmed{"recovery.not_confirmed"};
}  // namespace errc

struct RecoverOptions {
    std::string config_file;
    std::vector<std::string> keys;  ///< of operators; none: keys/operator.key, if it is there
    std::vector<std::string> approvals;
    std::vector<std::string> backups;  ///< in addition to the setting `backup.to`
    bool without_backup = false;
    std::vector<std::string> identities;
    std::vector<std::string> journals;  ///< of members that cannot take part
    std::string state;                  ///< the accounts of block 0, if genesis does not list them
    std::string address;
    std::vector<std::string> peers;
    std::vector<uint64_t> lost, without;
    bool accept_loss = false;
    bool is_confirmed = false;  ///< in advance, unless the plan drops transactions
};

/// Returns when the node can be started, and prints what it does and who must act. Errors:
/// errc::recovery_not_confirmed, node::errc::recovery_impossible, those of keys, backups and disks.
Status recover_member(const Config& config, const RecoverOptions& options);

/// Deletes the plan that this member has stored, unless enough operators have approved it.
Status abandon_recovery(const Config& config);

}  // namespace holdfast::app
