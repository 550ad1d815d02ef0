// `holdfast init --refound`: all disks are lost, and every member restarts from the same store. The
// operators approve that as a recovery (chain/members/recovery.h).
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "app/setup/init.h"
#include "app/setup/other_copies.h"
#include "journal/journal.h"

namespace holdfast::app {

struct RefoundOptions {
    Discard discard = Discard::nothing;
    std::string key;  ///< of this member's operator; empty: keys/operator.key, if it is there
    std::vector<std::string> addresses;      ///< "ID=HOST:PORT" of members that have moved
    std::vector<std::string> journals = {};  ///< copies of other members' journals
    ObserverOptions observers = {};
    bool accept_loss = false;  ///< also if a copy has transactions that the restart cannot keep
};
struct Refounded {
    Height head;                 ///< the last block that stays
    std::filesystem::path file;  ///< empty with proof of work, which needs no approval
    std::string endpoint;        ///< where the other members will reach this one
    std::string missing;         ///< which approvals are missing; empty: none
};
/// Restarts from the store, with a newborn's journal. The first member's plan keeps the blocks of
/// the store and of the journals that it reads. Each member compares its own copies with that plan.
/// Errors: journal.exists if the journal still has its promises and is not to be discarded;
/// ledger.missing without a store; init_invalid, recovery.impossible, recovery.no_operator, and
/// those of other_copies.h.
Result<Refounded> refound(const Config& config, const RefoundOptions& options);

// What `init` finds in a data folder.
Result<bool> store_exists(const std::filesystem::path& data);
/// Whether this node's journal still has its promises.
Result<bool> is_journal_intact(const std::filesystem::path& data,
                               const journal::Identity& identity);
/// Deletes the description of the backup: with a journal, the store is a node's again.
void remove_manifest(const std::filesystem::path& data);

}  // namespace holdfast::app
