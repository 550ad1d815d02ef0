// Work in place of a quota: an account without gas left in its quota can stamp a transaction, as
// Hashcash did with mail [Hashcash]. The transaction is then valid as if the quota had room.
//
// A stamp is an entry of the transaction's access list: the address of the rights contract, with
// the salt as its only key. All tools with [EIP-2930] can send it, it has no other meaning, and it
// is found before the wallet signs. A salt after the data would disturb the contract that reads
// them. Searching for the transaction's own hash would need a signature for each try, and no wallet
// does that.
//
// The work covers chain id, sender and nonce, so it is valid for one transaction. It grows with the
// gas limit, so a larger one has no advantage.
#pragma once

#include <optional>

#include "chain/transactions/transaction.h"

namespace holdfast::ledger {

struct StampInput {
    uint64_t chain_id = 0;
    Address sender;
    uint64_t nonce = 0;
};
/// Keccak-256 of the three fields and the salt, each as a word of the ABI.
Hash32 stamp_hash(const StampInput& what, const Hash32& salt);
/// True if the hash, times the average number of hashes that are needed, stays below 2^256.
bool has_enough_work(const Hash32& hash, uint64_t gas_limit, uint64_t hashes_per_gas);

/// Only the access list's first entry for the contract counts. False if `hashes_per_gas` is 0.
bool has_stamp(const chain::RecoveredTransaction& recovered, uint64_t hashes_per_gas);

/// Tries `tries` salts from `salt` on. Sets it to the first valid one, or to the next one to try.
bool find_salt(const StampInput& what, uint64_t gas_limit, uint64_t hashes_per_gas, uint64_t tries,
               U256& salt);
/// The intrinsic gas of the entry. [EIP-2930]
inline constexpr uint64_t stamp_gas = 2'400 + 1'900;

}  // namespace holdfast::ledger
