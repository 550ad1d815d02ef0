// The shared ledger has lost blocks. The private one keeps the blocks that are still there,
// restarts under a new name, follows the shared ledger's restart, and gets its lost transactions
// again.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "app/config/config.h"
#include "base/bytes.h"
#include "base/number.h"

namespace holdfast::app {

namespace errc {
/// Too few operators have approved the restart so far.
inline constexpr Errc private_unapproved{"private.unapproved"};
/// A transaction that creates the private ledger again is not final on the shared ledger yet.
inline constexpr Errc private_pending{"private.pending"};
inline constexpr Errc auditor_all_lost{"auditor.all_lost"};
}  // namespace errc

struct PrivateRestartOptions {
    std::optional<Address> inbox;          ///< see choose_inbox
    bool wants_new_inbox = false;          ///< unless the ledger is in one already
    std::function<Status()> publish_card;  ///< is called before the ledger is founded again
};
struct RestartResult {
    Height kept;              ///< the newest private block that the shared ledger still has
    size_t lost = 0;          ///< transactions in later blocks
    bool is_founded = false;  ///< the shared ledger had lost all of it
    bool is_auditor = false;  ///< which signs and sends nothing
    bool may_lack_transactions = false;    ///< see group::LossReport
    std::optional<Address> moved_to = {};  ///< the inbox, if it is another one than before
};
/// `config`: of a private ledger whose node has stopped. Data with lost blocks is set aside.
/// Errors: errc::private_no_inbox, errc::private_pending, errc::private_pruned, with no file
/// changed.
Result<RestartResult> restart_private(const Config& config, const PrivateRestartOptions& options);
/// The same for an auditor without a seat. Returns the newest block that is kept. Errors: shared.*,
/// errc::private_no_data, errc::auditor_all_lost.
Result<Height> restart_auditor(const Config& config);

struct SendOptions {
    std::filesystem::path config;  ///< of the private ledger
    std::string operator_key;
    bool is_alone = false;  ///< without the restart: the node still signs no block
};
struct ResendResult {
    bool has_restarted = false;
    bool were_clients_waiting = false;
    size_t executed = 0;
    std::vector<std::string> reverted;  ///< hashes of those among them that failed
    std::vector<std::string> refused;   ///< hash and reason of each other one
    bool are_some_left = false;         ///< for a later call: see left_transactions_file
};
/// With the running node. After its next start, clients are let in again. Errors:
/// errc::private_unapproved with nothing sent, errc::shared_refused if the payer has no money.
Result<ResendResult> resend_lost(const SendOptions& options);

}  // namespace holdfast::app
