// The check of a whole store, and its report.
#pragma once

#include "chain/genesis/genesis.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

/// Checks a whole store: parent links, header hashes, transaction and receipt roots, every
/// certificate against the members of its height, the head's state root against a trie that is
/// rebuilt from the flat state, the sum of balances, and that no record belongs to a missing block.
struct VerifyReport {
    uint64_t blocks = 0, transactions = 0, certificates = 0, accounts = 0;
    uint64_t recoveries = 0;  ///< see chain/members/recovery.h
    Height head;
    Hash32 head_hash;
    U256 total_balance;
    std::vector<std::string> problems;  ///< empty: the store is sound
};
/// Calls `job` for each number below `count`, on any threads, and returns when all have ended.
using RunJobs = std::function<void(size_t count, const std::function<void(size_t)>& job)>;
/// Without `run_jobs`, one job follows the other. The report is the same.
VerifyReport verify(const LedgerView& reader, const chain::Genesis& genesis,
                    const RunJobs& run_jobs);

}  // namespace holdfast::ledger
