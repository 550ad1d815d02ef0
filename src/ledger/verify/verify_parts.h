// Shared by the parts of `verify`.
#pragma once

#include <fmt/format.h>

#include "base/codec.h"
#include "base/u256.h"
#include "chain/members/recovery.h"
#include "ledger/ledger_view.h"
#include "ledger/verify/verify.h"

namespace holdfast::ledger {

/// No more problems are reported: one lost file can cause millions.
inline constexpr size_t problems_max = 100;

inline bool is_full(const VerifyReport& report) {
    return report.problems.size() >= problems_max;
}

template <class... Args>
void add_problem(VerifyReport& report, fmt::format_string<Args...> format, Args&&... args) {
    if (!is_full(report))
        report.problems.push_back(fmt::format(format, std::forward<Args>(args)...));
}

/// Sums up the entries that find blocks and transactions, in any order. Equal sums mean equal
/// entries.
class HashSum {
  public:
    /// In place of a transaction's index.
    static constexpr uint32_t block_itself = UINT32_MAX;

    /// For the hashes in `view`. Reads them all.
    explicit HashSum(const env::StateView& view);
    /// An empty sum that can be compared with this one.
    [[nodiscard]] HashSum another() const { return HashSum(key_); }

    void add(const Hash32& hash, Height height, uint32_t index);
    U256 take();

  private:
    explicit HashSum(const Hash32& key) : key_(key) {}
    void hash_pending();

    Hash32 key_;
    ByteWriter messages_;  ///< hashed in one batch
    size_t waiting_ = 0;
    U256 sum_;
};

/// What is the same for all blocks.
struct StoreFacts {
    Height head, lowest, certified;
    Hash32 genesis_hash;
    chain::QuorumRule quorum_rule;
    chain::Recoveries recoveries;
    /// Of the newest members. Ranges share them: most are too short to be worth their own.
    std::shared_ptr<const crypto::KnownKeys> voting_keys;
};

/// Checks headers, bodies, receipts, senders and certificates. Adds their hashes to `hashes`.
void verify_blocks(const LedgerView& reader, const StoreFacts& facts, Height from, Height upto,
                   HashSum& hashes, VerifyReport& report);

/// Adds the stored hashes to an empty sum. Null: one of them cannot be read.
std::optional<U256> sum_stored_hashes(const LedgerView& reader, HashSum found);
/// Looks up each hash. For a store whose sum differs from that of the blocks.
void name_wrong_hashes(const LedgerView& reader, VerifyReport& report);

/// Rebuilds the tries from the flat state, and compares them with the stored ones and with the root
/// of `head`. Checks the sum of the balances.
void verify_state(const LedgerView& reader, const chain::Genesis& genesis,
                  const chain::Header& head, VerifyReport& report);

}  // namespace holdfast::ledger
