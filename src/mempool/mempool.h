// Pending transactions: bounded, fair between senders, replaced by price. The pool guarantees
// nothing about what it holds, and each refusal has a named error.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "base/time.h"
#include "chain/account.h"
#include "chain/block.h"

namespace holdfast::mempool {

namespace errc {
inline constexpr Errc already_known{"transaction.already_known"};
inline constexpr Errc nonce_too_low{"transaction.nonce_too_low"};
inline constexpr Errc nonce_too_far{
    "transaction.nonce_too_far"};  ///< beyond a sender's share of the pool
inline constexpr Errc insufficient_funds{
    "transaction.insufficient_funds"};  ///< counts the sender's pooled transactions too
inline constexpr Errc underpriced{
    "transaction.underpriced"};  ///< below the minimum, or the base fee with Admit::ready
inline constexpr Errc replacement_underpriced{"transaction.replacement_underpriced"};
inline constexpr Errc replaced{
    "transaction.replaced"};  ///< while it was pending; the detail is the new one's hash
inline constexpr Errc gas_above_block{"transaction.gas_above_block_limit"};
inline constexpr Errc pool_full{"transaction.pool_full"};  ///< worth no more than the others
inline constexpr Errc nonce_gap{
    "transaction.nonce_gap"};  ///< with Admit::ready; the detail is the next nonce
inline constexpr Errc expired{"transaction.expired"};  ///< see Limits::lifetime
}  // namespace errc

struct Limits {
    size_t transactions_max = 65'536;
    size_t bytes_max = 64 << 20;
    size_t per_sender_max = 4096;     ///< transactions of one sender, also those after a gap
    uint64_t nonce_ahead_max = 4096;  ///< beyond the account's nonce
    uint64_t replace_percent = 10;    ///< both fees must rise by this much [geth]
    bool replaces_free = true;        ///< a transaction without fees may replace another such one
    /// Of a transaction behind a missing nonce. The pool has no clock, so its owner drops those.
    Duration lifetime = std::chrono::hours(1);
    uint64_t table_seed = 0;  ///< secret: colliding keys would slow the tables
};

/// `ready`: only if it could be executed next, for a client that waits for the receipt.
enum class Admit : uint8_t { any, ready };

using TransactionPtr = std::shared_ptr<const chain::RecoveredTransaction>;
/// Nonce and balance in the latest executed state.
using AccountSource = std::function<chain::Account(const Address&)>;
/// How much of its sender's quota a transaction uses.
using GasCount = std::function<uint64_t(const chain::RecoveredTransaction&)>;

/// The first eight bytes, as a little-endian number.
uint64_t prefix_of(const Hash32& hash);

class Mempool {
  public:
    Mempool(const Limits& limits, uint64_t block_gas_limit, AccountSource accounts);

    /// Errors: errc above. `base_fee` is that of the next block. If the sender's later transactions
    /// leave it no room or funds, those with the highest nonces are removed: they wait for it.
    /// `sender` saves a read of the account. It must not be older than the last `executed`.
    Status add(TransactionPtr transaction, const U256& base_fee, Admit admit = Admit::any,
               const chain::AccountFunds* sender = nullptr);

    struct Selection {
        std::vector<TransactionPtr> transactions;
        size_t bytes = 0;  ///< encoded, with per-transaction overhead
    };
    /// The best executable transactions, in nonce order for each sender and by tip between senders.
    /// Leaves out `excluded`, which are in pending payloads; later nonces of their senders may
    /// follow. The result depends only on the order of calls.
    [[nodiscard]] Selection select(std::span<const Hash32> excluded, size_t bytes_max,
                                   uint64_t gas_max, const U256& base_fee) const;
    /// The first that `select` would return without limits; null if there is none.
    [[nodiscard]] TransactionPtr best(const U256& base_fee) const;
    /// Whether `select` would return anything besides `excluded`. Cheap.
    [[nodiscard]] bool has_ready(std::span<const Hash32> excluded) const;

    /// A block was executed: removes its transactions and all with lower nonces. `changed` has
    /// accounts after this block. Senders that it lacks are read.
    void executed(const std::vector<TransactionPtr>& transactions, const U256& base_fee,
                  std::span<const chain::AccountFunds> changed = {});
    /// Reads the account again if it has transactions here, and removes those that no longer fit.
    void read_again(const Address& address);
    /// Blocks were rolled back, the lowest first, and the state is that before them. Call it before
    /// another block is executed. Their transactions are pending again, as if newly sent [geth].
    /// One that is not admitted again is remembered as dropped.
    void rolled_back(const std::vector<chain::Block>& blocks, const U256& base_fee);
    /// The state was replaced by that of a later block: checks every sender again.
    void jumped(const U256& base_fee);
    /// Removes transactions that fit no block any more.
    void set_block_gas_limit(uint64_t gas);
    /// A delivered payload left the transaction out, and it can never be valid.
    void drop(const Hash32& hash, const Error& reason);

    [[nodiscard]] TransactionPtr find(const Hash32& hash) const;
    /// Any transaction with this `prefix_of`: a sender can make two that share it.
    [[nodiscard]] TransactionPtr find_by_prefix(uint64_t prefix) const;
    [[nodiscard]] bool contains(const Hash32& hash) const;
    /// In nonce order; the first `ready` of them have no gap before them.
    struct SenderQueue {
        std::vector<TransactionPtr> transactions;
        size_t ready = 0;
    };
    [[nodiscard]] SenderQueue of(const Address& sender) const;
    /// Sets how `gas_waiting` counts, also for pooled transactions. Without it, nothing counts.
    void count_gas(GasCount count);
    /// Of this sender, except for this nonce. Cheap, whatever the number of transactions.
    [[nodiscard]] uint64_t gas_waiting(const Address& sender, uint64_t except_nonce) const;
    /// Of all senders, in nonce order for each.
    [[nodiscard]] std::vector<TransactionPtr> all() const;
    /// Those that wait for a missing nonce, in the same order.
    [[nodiscard]] std::vector<TransactionPtr> behind_gaps() const;
    /// The next nonce to use after everything pooled in sequence: eth_getTransactionCount(pending).
    [[nodiscard]] uint64_t next_nonce(const Address& sender) const;
    /// Why a transaction left the pool; null if unknown. Bounded memory.
    [[nodiscard]] std::optional<Error> dropped_because(const Hash32& hash) const;

    [[nodiscard]] size_t size() const;
    [[nodiscard]] size_t size_bytes() const;
    [[nodiscard]] size_t ready() const;  ///< executable now, without a nonce gap

  private:
    struct Impl;
    std::shared_ptr<Impl> impl_;
};

// The whole pool, grouped by sender, for display.

/// All senders with pooled transactions, in the order of their addresses.
using BySender = std::vector<Mempool::SenderQueue>;
BySender by_sender(const Mempool& pool);

}  // namespace holdfast::mempool
