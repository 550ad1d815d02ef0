// The folder of an auditor without a seat. It has keys and a card for one private ledger, and after
// joining also the settings and data of its node.
#pragma once

#include <filesystem>
#include <functional>

#include "app/config/config.h"
#include "app/config/keys.h"
#include "chain/genesis/genesis.h"
#include "private/auditor/auditor_card.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc auditor_not_admitted{"auditor.not_admitted"};
inline constexpr Errc auditor_ambiguous{"auditor.ambiguous"};  ///< several ledgers or inboxes fit
inline constexpr Errc auditor_folder_used{"auditor.folder_used"};
}  // namespace errc

inline constexpr std::string_view auditor_card_name = "card.txt";

/// Creates the keys that are missing, and writes the card. Errors: errc::auditor_folder_used,
/// errc::key_*, those of storage.
Result<auditor::AuditorCard> create_auditor(const std::filesystem::path& folder, KeyForm form);

struct AuditorJoining {
    std::filesystem::path folder;
    std::string name;
    std::vector<std::string> servers;
    Hash32 shared_genesis;
    std::optional<Hash32> ledger;  ///< the genesis hash of the private one
    std::optional<Address> inbox;
    uint64_t first_block = 0;                        ///< where the search begins
    uint16_t port = 0;                               ///< 0: a free one
    std::function<void(const std::string&)> report;  ///< warnings and progress
};
struct JoinedAuditor {
    Config config;
    chain::Genesis genesis;
};
/// Finds the private ledger in proven key posts. Errors: errc::auditor_*, errc::key_*, shared.*.
Result<JoinedAuditor> join_as_auditor(const AuditorJoining& joining);

}  // namespace holdfast::app
