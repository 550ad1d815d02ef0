// What a seed decides before its run starts: the features, and the genesis of each ledger.
#pragma once

#include "chain/genesis/genesis.h"
#include "sim/combined/aspects.h"
#include "sim/plan/plan.h"

namespace holdfast::sim {

/// Numbers of accounts. Users pay between ledgers, the treasury repays debts, and other accounts
/// pay for the calls of relayers.
inline constexpr uint64_t first_user = 0, user_count = 3, treasury = 3;
inline constexpr uint64_t first_relayer_account = 10, relayer_account_count = 12;
/// Installs the token link.
inline constexpr uint64_t installer = first_relayer_account;
/// All of these, and those that pay for the reports and posts of nodes.
std::vector<uint64_t> sending_accounts(const Plan& plan);

/// Observers run on the last spare machines of a plan.
inline constexpr uint64_t observer_count = 3;
/// From here on, a million seeds all have proposals and observers.
inline constexpr uint64_t first_governed_seed = 1'000'000;
/// From here on, all nodes but private ones have continuous backups.
inline constexpr uint64_t first_backed_up_seed = 2'000'000;

struct LedgerSpec {
    std::string name;
    Plan plan;
    chain::Genesis genesis;
    RunCoverage features;  ///< that its operators use
    enum class Backups : uint8_t { occasional, continuous, before_signing };
    Backups backups = Backups::occasional;
};

/// Each second seed has a private ledger, and each third one the same engine. Two of five have
/// tokens.
LedgerSpec found_bank(uint64_t seed);
/// Another part of the bank, or a ledger with its own money. Null: there is only the private one.
std::optional<LedgerSpec> found_second(const LedgerSpec& bank);
/// `first_block`: of the bank.
LedgerSpec found_private(const LedgerSpec& bank, const Hash32& first_block);

}  // namespace holdfast::sim
