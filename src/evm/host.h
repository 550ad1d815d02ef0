// What code that runs on the ledger can see and do: accounts, storage, logs, the block around it.
// Native contracts and the EVM use the same interface.
#pragma once

#include "base/number.h"
#include "base/time.h"
#include "chain/account.h"
#include "chain/receipt.h"

namespace holdfast::evm {

/// The block that a transaction runs in.
struct BlockContext {
    uint64_t chain_id = 0;
    Height number;
    uint64_t timestamp = 0;  ///< seconds
    WallMillis time_ms = 0;
    Address beneficiary;
    uint64_t gas_limit = 0;
    U256 base_fee;
    Hash32 prev_randao;
    U256 blob_base_fee = 1;  ///< the minimum: this ledger has no blobs [EIP-4844]
};

/// State in the middle of a block. Every change is journaled, so that a failed call can be reverted
/// completely.
class Host {
  public:
    virtual ~Host() = default;

    [[nodiscard]] virtual const BlockContext& block() const = 0;
    /// That of `block`. It follows from the parent's hash, so a host may have to know who reads it.
    virtual Hash32 read_prev_randao() { return block().prev_randao; }
    /// Valid until the next write; chain::new_account() if there is none.
    virtual const chain::Account& account(const Address& address) = 0;
    virtual Bytes code(const Address& address) = 0;
    virtual U256 storage(const Address& address, const Hash32& key) = 0;

    virtual void set_nonce(const Address& address, uint64_t nonce) = 0;
    /// The caller ensures that the sum fits.
    virtual void add_balance(const Address& address, const U256& amount) = 0;
    virtual void take_balance(const Address& address, const U256& amount) = 0;
    virtual void set_storage(const Address& address, const Hash32& key, const U256& value) = 0;
    /// The account then refers to the code by its hash.
    virtual void set_code(const Address& address, Bytes code) = 0;
    virtual void emit(chain::Log log) = 0;

    // About the current transaction:
    /// The slot's value when the transaction began. [EIP-2200]
    virtual U256 original_storage(const Address& address, const Hash32& key) = 0;
    /// Records an access. True if it is the first. [EIP-2929]
    virtual bool access(const Address& address) = 0;
    virtual bool access(const Address& address, const Hash32& key) = 0;
    /// [EIP-1153]
    virtual U256 transient(const Address& address, const Hash32& key) = 0;
    virtual void set_transient(const Address& address, const Hash32& key, const U256& value) = 0;
    /// Gas to refund at the end, unless the transaction is reverted. [EIP-3529]
    [[nodiscard]] virtual uint64_t refund() const = 0;
    virtual void set_refund(uint64_t gas) = 0;
    /// Only a contract created in this transaction can be removed completely. [EIP-6780]
    virtual void note_created(const Address& address) = 0;
    virtual bool is_created(const Address& address) = 0;
    /// Removes the account, and all that it has written. [EIP-6780]
    virtual void remove_created(const Address& address) = 0;

    /// A point that revert_to() can return to. Points nest.
    [[nodiscard]] virtual size_t snapshot() const = 0;
    virtual void revert_to(size_t snapshot) = 0;
};

}  // namespace holdfast::evm
