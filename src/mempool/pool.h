// The tables behind Mempool, private to this folder. An operation on one transaction changes
// ordered sets only, so it costs O(log n).
//
// The pool has to find the best transaction to propose, and the worst one to evict. The best is
// among the senders' lowest executable nonces (heads), the worst among their highest nonces
// (tails), so neither choice ever makes a gap.
//
// The order of heads must not depend on the base fee, or each block would sort the pool again. A
// head pays its whole tip while base fee <= cap - tip (its threshold), and otherwise cap - base
// fee. The first kind is ordered by tip and the second by cap, which holds at every base fee. A
// change of it only moves the heads whose threshold it passed from one kind to the other.
#pragma once

#include <map>
#include <set>
#include <unordered_map>

#include <boost/unordered/unordered_flat_map.hpp>

#include "base/seeded_hasher.h"
#include "mempool/mempool.h"

namespace holdfast::mempool {

/// The number of removed transactions whose reasons are remembered.
inline constexpr size_t dropped_max = 65'536;

struct Entry {
    TransactionPtr transaction;
    U256 cost;  ///< gas limit * fee cap + value: the most it may take
    uint64_t sequence = 0;
    uint64_t counted_gas = 0;
    [[nodiscard]] const U256& tip() const {
        return transaction->transaction.max_priority_fee_per_gas;
    }
    [[nodiscard]] const U256& cap() const { return transaction->transaction.max_fee_per_gas; }
    [[nodiscard]] size_t bytes() const {
        return transaction->raw.size() + chain::payload_transaction_overhead_bytes;
    }
};

struct Sender;

/// A price and its sender. The older one wins a tie.
struct PriceKey {
    U256 price;
    uint64_t sequence = 0;
    Sender* sender = nullptr;
};
struct HighestFirst {
    bool operator()(const PriceKey& a, const PriceKey& b) const {
        if (const auto order = a.price <=> b.price; order != 0) return order > 0;
        return a.sequence < b.sequence;
    }
};
struct LowestFirst {
    bool operator()(const PriceKey& a, const PriceKey& b) const {
        if (const auto order = a.price <=> b.price; order != 0) return order < 0;
        return a.sequence < b.sequence;
    }
};

/// How much a tail is worth. The least is evicted first.
struct EvictionRank {
    bool ready = false;  ///< no gap before it
    U256 tip;
    U256 cap;
    size_t senders_count = 0;  ///< of its sender: at equal prices, the largest loses one
    uint64_t sequence = 0;
    Sender* sender = nullptr;

    [[nodiscard]] bool below(const EvictionRank& other) const;
};
struct LeastFirst {
    bool operator()(const EvictionRank& a, const EvictionRank& b) const {
        if (a.below(b)) return true;
        if (b.below(a)) return false;
        return a.sequence > b.sequence;
    }
};

struct Sender {
    Address address;
    uint64_t nonce = 0;  ///< of the account
    U256 balance;
    std::map<uint64_t, Entry> entries;  ///< by nonce
    U256 total_cost;
    uint64_t counted_gas = 0;
    uint64_t ready = 0;  ///< entries in sequence from `nonce`

    // What the indexes have for this sender now.
    std::optional<uint64_t> head;  ///< sequence of the indexed head
    std::set<PriceKey, HighestFirst>::const_iterator head_place;
    std::set<PriceKey, LowestFirst>::const_iterator threshold_place;
    bool head_limited = false;  ///< by its cap
    std::optional<EvictionRank> tail;
};

/// Hashes and compares the keys of a table, so that it finds a hash by its prefix too. Two hashes
/// with one prefix take 2^32 tries, but enough of them to slow a table take nearly 2^64.
struct ByPrefix {
    using is_transparent = void;  // NOLINT(readability-identifier-naming)
    uint64_t seed = 0;
    size_t operator()(uint64_t prefix) const { return prefix ^ seed; }  // the table mixes the bits
    size_t operator()(const Hash32& hash) const { return (*this)(prefix_of(hash)); }
    bool operator()(uint64_t prefix, const Hash32& hash) const { return prefix == prefix_of(hash); }
    bool operator()(const Hash32& a, const Hash32& b) const { return a == b; }
};

/// The reason for a transaction whose nonce `successor` has taken.
Error replaced_by(const TransactionPtr& successor);

struct Mempool::Impl {
    Impl(const Limits& given, uint64_t gas, AccountSource source)
        : limits(given),
          block_gas_limit(gas),
          accounts(std::move(source)),
          senders(0, SeededHasher{given.table_seed}),
          by_hash(0, ByPrefix{given.table_seed}),
          dropped(0, SeededHasher{given.table_seed}) {}

    Status add(TransactionPtr transaction, Admit admit = Admit::any,
               const chain::AccountFunds* known = nullptr);
    /// Null: the sender has no pooled transactions.
    [[nodiscard]] Sender* find_sender(const Address& address) const;
    /// `known`, if there is one and it costs `sender` no entry, even next to a new one of `cost`.
    /// Otherwise reads the account: the entries may have been admitted in a newer state.
    [[nodiscard]] chain::AccountFunds funds_of(const Address& address, const Sender* sender,
                                               const chain::AccountFunds* known,
                                               const U256& cost = {}) const;
    void set_base_fee(const U256& fee);
    /// Updates the account's nonce and balance, and removes the entries that no longer fit them.
    void refresh(
        Sender& sender, uint64_t nonce, const U256& balance,
        std::string_view passed_reason = "another transaction with this nonce was executed");
    /// Adds a transaction of a block that was rolled back, before the sender's later ones.
    void add_back(const TransactionPtr& transaction);
    void remove(Sender& sender, uint64_t nonce, const std::optional<Error>& reason);
    /// Remembers why the transaction left, and forgets the oldest reason if there are too many.
    void remember(const Hash32& hash, const Error& reason);
    void forget(const Hash32& hash);
    [[nodiscard]] std::set<Address> all_senders() const;
    /// Updates the indexes to the sender's entries, and removes a sender without any.
    void reindex(Sender& sender);

    enum class Step { take, skip_sender, stop };
    /// Visits executable entries, best first and in nonce order for each sender, without those in
    /// `excluded`.
    void walk(std::span<const Hash32> excluded,
              const std::function<Step(const Entry&)>& visit) const;

    Limits limits;
    uint64_t block_gas_limit;
    AccountSource accounts;
    GasCount gas_count;
    U256 base_fee;
    uint64_t next_sequence = 0;
    size_t bytes = 0;
    size_t ready = 0;

    boost::unordered_flat_map<Address, std::unique_ptr<Sender>, SeededHasher> senders;
    boost::unordered_flat_map<Hash32, const Entry*, ByPrefix, ByPrefix> by_hash;
    std::set<PriceKey, HighestFirst> full_tip_heads, limited_heads;
    std::set<PriceKey, LowestFirst> thresholds;  ///< of all heads
    /// Only a full pool needs the next two. They are dropped again when it is empty.
    bool has_tails = false;
    std::set<EvictionRank, LeastFirst> tails;
    std::set<PriceKey, LowestFirst> tail_caps;
    struct Dropped {
        Error reason;
        uint64_t sequence = 0;
    };
    std::unordered_map<Hash32, Dropped, SeededHasher> dropped;
    std::map<uint64_t, Hash32> dropped_order;  ///< by sequence
    uint64_t next_dropped = 0;

  private:
    Status check(const chain::RecoveredTransaction& recovered,
                 const chain::AccountFunds& account) const;
    Status check_ready(const chain::Transaction& transaction, uint64_t next_nonce) const;
    Status check_replacement(const Entry& old, const Entry& entry) const;
    /// How many of the sender's highest nonces to remove for this one. Errors: it would not fit.
    [[nodiscard]] Result<size_t> count_later_to_evict(const Sender& sender,
                                                      const Entry& entry) const;
    /// Removes the sender's `count` highest nonces for `entry`.
    void evict_later(Sender& sender, const Entry& entry, size_t count);
    Status make_space(const Entry& entry, const chain::AccountFunds& account,
                      const Entry* replaced);
    Status replace_or_add(Sender& sender, const Entry& entry, const chain::AccountFunds& account);
    void insert(const Entry& entry, const chain::AccountFunds& account);
    void index_head(Sender& sender);
    void unindex_head(Sender& sender);
    void index_tail(Sender& sender);
    void index_all_tails();
    void count_ready(Sender& sender, uint64_t ready_at_least);
    void insert_head(Sender& sender);
    void erase_head(const Sender& sender);
};

}  // namespace holdfast::mempool
