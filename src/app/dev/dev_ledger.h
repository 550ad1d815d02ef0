// The ledger of `holdfast dev`: its accounts, its genesis, and where it is stored.
#pragma once

#include <memory>

#include "app/config/development.h"
#include "dev/fork/forking.h"
#include "dev/network.h"

namespace holdfast::app {

inline constexpr std::string_view development_mnemonic =
    "test test test test test test test test test test test junk";

struct DevLedgerOptions {
    uint64_t chain_id = development_chain_id;
    uint64_t gas_limit = 30'000'000;
    uint64_t code_bytes_max = chain::code_bytes_usual;  ///< of a contract
    uint32_t accounts = 20;  ///< Hardhat's number: its suites use the later ones too
    std::string phrase = std::string(development_mnemonic);
    uint64_t balance_ether = development_ether;        ///< of each account
    std::string folder;                                ///< empty: in memory
    bool has_chain_id = false, has_gas_limit = false;  ///< named, so a fork does not take its own
    dev::fork::Options fork;
};

struct DevLedger {
    std::unique_ptr<dev::fork::ForkedStore> store;
    chain::Genesis genesis;
    std::vector<DevelopmentAccount> accounts;
    bool is_new = true;  ///< the folder was empty, or there is none
};

/// Errors: mnemonic::errc, storage::errc, and those of read_genesis and of dev::fork.
Result<DevLedger> open_dev_ledger(const DevLedgerOptions& options);
/// Adds what a ledger in a folder lacks: it can be from an earlier release, or have begun with
/// fewer accounts or another mnemonic.
void complete(dev::Chain& chain, const DevLedger& ledger, const U256& balance);

}  // namespace holdfast::app
