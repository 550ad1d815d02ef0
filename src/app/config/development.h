// What every development ledger starts with: well-known accounts, and the usual deployer.
#pragma once

#include <span>

#include "base/bytes.h"
#include "chain/genesis/genesis.h"
#include "crypto/ed25519.h"
#include "crypto/secp256k1.h"

namespace holdfast::app {

// The ten accounts that every Ethereum development tool knows, from the mnemonic "test test test
// test test test test test test test test junk". Their keys are public, so they are refused on all
// other ledgers.

inline constexpr uint64_t development_chain_id = 31337;
inline constexpr uint64_t development_ether = 10'000;  ///< of each account

struct DevelopmentAccount {
    Address address;
    crypto::SecretKey key;
};
std::span<const DevelopmentAccount> development_accounts();

bool is_well_known(const Address& account);
/// Whether the seed is one repeated byte: common in examples and tests, and never random.
bool is_well_known(const crypto::NodeSeed& seed);

/// Errors: errc::key_well_known, if a genesis that is not for development funds or trusts one.
Status check_no_well_known(const chain::Genesis& genesis);

/// Whole ether in wei.
U256 ether(uint64_t amount);

/// The contract that most networks have at the same address. It creates others with CREATE2, so
/// that these have the same address everywhere too. Foundry and Hardhat Ignition expect it.
struct Deployer {
    Address address;
    Bytes code;
};
const Deployer& deployer();

}  // namespace holdfast::app
