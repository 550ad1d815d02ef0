// Signed Ethereum transactions of type 0 to 4, and every rule about them that needs no state.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "base/u256.h"
#include "chain/revision.h"
#include "crypto/secp256k1.h"

namespace holdfast::chain {

enum class TxType : uint8_t {
    legacy = 0,       ///< [YP §4.2], with [EIP-155] replay protection
    access_list = 1,  ///< [EIP-2930]
    dynamic_fee = 2,  ///< [EIP-1559]
    blob = 3,         ///< [EIP-4844]
    set_code = 4,     ///< [EIP-7702]
};
inline constexpr TxType newest_tx_type = TxType::set_code;

struct AccessListEntry {
    Address address;
    std::vector<Hash32> storage_keys;
    bool operator==(const AccessListEntry&) const = default;
};

/// With it, the owner of an account sets the code that the account runs. [EIP-7702]
struct Authorization {
    U256 chain_id;         ///< zero: valid on any ledger
    Address code_address;  ///< zero: removes the code
    uint64_t nonce = 0;
    crypto::RecoverableSignature signature;
    bool operator==(const Authorization&) const = default;
};
/// The account that signed it; null if the signature is invalid.
std::optional<Address> authority_of(const Authorization& authorization);

struct Transaction {
    TxType type = TxType::dynamic_fee;
    std::optional<uint64_t>
        chain_id;  ///< absent only in a legacy transaction without replay protection
    uint64_t nonce = 0;
    U256 max_priority_fee_per_gas;  ///< gas price, for types 0 and 1
    U256 max_fee_per_gas;           ///< gas price, for types 0 and 1
    uint64_t gas_limit = 0;
    std::optional<Address> to;  ///< absent: creates a contract
    U256 value;
    Bytes data;
    std::vector<AccessListEntry> access_list;
    U256 max_fee_per_blob_gas;                  ///< type 3
    std::vector<Hash32> blob_hashes;            ///< type 3
    std::vector<Authorization> authorizations;  ///< type 4
    crypto::RecoverableSignature signature;

    bool operator==(const Transaction&) const = default;
};

/// A transaction that was decoded and checked, with its sender: the form inside a node. Immutable
/// and shared.
struct RecoveredTransaction {
    Transaction transaction;
    Address sender;
    Hash32 hash;  ///< Keccak-256 of `raw`
    Bytes raw;    ///< as it was received: the canonical encoding [EIP-2718]
};

/// Largest accepted encoding of a transaction, in bytes. [geth txMaxSize]
inline constexpr size_t transaction_bytes_max = 128 * 1024;

/// On a private ledger: each payload is the data of one transaction on another ledger.
inline constexpr size_t private_transaction_bytes_max = 130'000;

/// The rules by which a transaction is checked.
struct TxRules {
    uint64_t chain_id = 0;
    bool require_chain_id = true;  ///< refuse legacy transactions without [EIP-155] protection
    uint64_t gas_limit_max = 16'777'216;  ///< [EIP-7825]
    uint64_t code_bytes_max = code_bytes_usual;
    size_t bytes_max = transaction_bytes_max;
    /// Ledgers store no blobs: only imported chains and tests accept transactions with them.
    bool allow_blobs = false;
    Revision revision = Revision::osaka;
    /// If set, chain ids and the types up to this one are valid, however old the revision is.
    std::optional<TxType> newest_type = {};
};

/// Accepts only what `encode_transaction` writes. Does not recover the sender.
Result<Transaction> decode_transaction(ByteView raw, size_t bytes_max = transaction_bytes_max);
Bytes encode_transaction(const Transaction& transaction);

/// What the sender signed, and its digest.
Bytes signing_bytes(const Transaction& transaction);
Hash32 signing_hash(const Transaction& transaction);
/// Fills in the signature. Errors: crypto::errc::bad_secret_key.
Status sign_transaction(Transaction& transaction, const crypto::SecretKey& key);

/// Every stateless rule: chain id, fee order, gas limit against intrinsic gas and cap, init code
/// size, nonce below 2^64-1, r and s in range, low s [EIP-2].
Status check_transaction(const Transaction& transaction, const TxRules& rules);
/// Gas charged before execution: 21000, data, lists, creation. [YP §6.2]
uint64_t intrinsic_gas(const Transaction& transaction, Revision revision = Revision::osaka);
/// The least gas for the data, however little is executed. [EIP-7623]
uint64_t floor_gas(const Transaction& transaction, Revision revision = Revision::osaka);
/// The lowest valid gas limit: it covers both.
uint64_t least_gas(const Transaction& transaction, Revision revision = Revision::osaka);

/// Decodes, checks, recovers. All bytes from outside come through here. To save time, the signature
/// is recovered last, if all cheaper rules hold.
Result<RecoveredTransaction> recover_transaction(ByteView raw, const TxRules& rules);

/// What the sender pays per gas at this base fee; null if it does not even cover the base fee.
/// [EIP-1559]
std::optional<U256> effective_gas_price(const Transaction& transaction, const U256& base_fee);

// A transaction without a signature, for a sender whose key is not here: where contracts are tried
// out, any account may be the sender. It replaces the signature, and s is zero, which
// check_transaction refuses: so no ledger with several members accepts one.

RecoveredTransaction unsigned_transaction(Transaction transaction, const Address& sender);
bool is_unsigned(const Transaction& transaction);

// Lists of transactions from outside: to recover their senders together costs a fraction of
// recovering them one by one.

/// The results of `recover_transaction`, in the same order.
std::vector<Result<RecoveredTransaction>> recover_transactions(std::span<const ByteView> raw,
                                                               const TxRules& rules);
/// The same, as pointers for pools and blocks.
std::vector<Result<std::shared_ptr<const RecoveredTransaction>>> recover_shared(
    std::span<const ByteView> raw, const TxRules& rules);

}  // namespace holdfast::chain
