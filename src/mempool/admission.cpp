// Which transactions are admitted, which they replace, and which are evicted for them.
#include <fmt/format.h>

#include "base/sometimes.h"
#include "chain/errors.h"
#include "mempool/fee_floor.h"
#include "mempool/pool.h"

namespace holdfast::mempool {
namespace {

/// One new transaction evicts at most this many, however large it is.
constexpr size_t evictions_max = 256;

/// Null: more than any account can hold.
std::optional<U256> cost_of(const chain::RecoveredTransaction& recovered) {
    const chain::Transaction& transaction = recovered.transaction;
    const auto gas = checked_mul(U256(transaction.gas_limit), transaction.max_fee_per_gas);
    return gas ? checked_add(*gas, transaction.value) : std::nullopt;
}

/// new >= old * (100 + percent) / 100, and new > old.
bool is_raised_enough(const U256& old, const U256& fresh, uint64_t percent) {
    const auto wanted = checked_mul(old, U256(100 + percent));
    const auto offered = checked_mul(fresh, U256(100));
    if (!offered) return true;
    return wanted && *offered >= *wanted && fresh > old;
}

Status lacks_funds(const U256& balance, const U256& cost, const U256& others) {
    return fail(errc::insufficient_funds,
                fmt::format("has {}, needs {} beside {} for what is pooled", balance.to_decimal(),
                            cost.to_decimal(), others.to_decimal()));
}

bool covers(const U256& balance, const U256& cost, const U256& others) {
    const auto total = checked_add(others, cost);
    return total && *total <= balance;
}

}  // namespace

Status Mempool::Impl::check(const chain::RecoveredTransaction& recovered,
                            const chain::AccountFunds& account) const {
    const chain::Transaction& transaction = recovered.transaction;
    if (transaction.max_priority_fee_per_gas > transaction.max_fee_per_gas)
        return fail(chain::errc::tx_fee_order);
    if (transaction.gas_limit > block_gas_limit) {
        return fail(errc::gas_above_block, fmt::format("wants {}, a block has {}",
                                                       transaction.gas_limit, block_gas_limit));
    }
    if (transaction.nonce < account.nonce) {
        return fail(errc::nonce_too_low,
                    fmt::format("{}, the account is at {}", transaction.nonce, account.nonce));
    }
    if (transaction.nonce - account.nonce > limits.nonce_ahead_max) {
        return fail(errc::nonce_too_far,
                    fmt::format("{}, the account is at {} and may be {} ahead", transaction.nonce,
                                account.nonce, limits.nonce_ahead_max));
    }
    return check_fee_cap(transaction.max_fee_per_gas, base_fee);
}

Status Mempool::Impl::check_ready(const chain::Transaction& transaction,
                                  uint64_t next_nonce) const {
    if (transaction.nonce > next_nonce) return fail(errc::nonce_gap, std::to_string(next_nonce));
    if (transaction.max_fee_per_gas >= base_fee) return {};
    return fail(errc::underpriced,
                fmt::format("fee cap {}, the base fee is {}",
                            transaction.max_fee_per_gas.to_decimal(), base_fee.to_decimal()));
}

Status Mempool::Impl::check_replacement(const Entry& old, const Entry& entry) const {
    // A free transaction has no fee to raise, and its sender can fill the ledger for free anyway.
    // But one that was replaced stays out, or two would keep replacing each other among the nodes.
    const auto gone = dropped.find(entry.transaction->hash);
    const bool was_replaced = gone != dropped.end() && gone->second.reason.code == errc::replaced;
    if (limits.replaces_free && old.cap().is_zero() && entry.cap().is_zero() && !was_replaced)
        return {};
    if (is_raised_enough(old.cap(), entry.cap(), limits.replace_percent) &&
        is_raised_enough(old.tip(), entry.tip(), limits.replace_percent))
        return {};
    return fail(
        errc::replacement_underpriced,
        fmt::format("both fees must rise by {} percent over cap {} and tip {}",
                    limits.replace_percent, old.cap().to_decimal(), old.tip().to_decimal()));
}

// Evicts tails that are worth less than the new entry, until it fits. It counts `replaced` as gone.
Status Mempool::Impl::make_space(const Entry& entry, const chain::AccountFunds& account,
                                 const Entry* replaced) {
    const Address& address = entry.transaction->sender;
    const uint64_t nonce = entry.transaction->transaction.nonce;
    const size_t more = replaced == nullptr ? 1 : 0;
    const size_t freed = replaced == nullptr ? 0 : replaced->bytes();
    for (size_t evicted = 0; by_hash.size() + more > limits.transactions_max ||
                             bytes - freed + entry.bytes() > limits.bytes_max;
         ++evicted) {
        index_all_tails();
        if (tails.empty() || evicted == evictions_max)
            return fail(errc::pool_full, "larger than what could make room for it");
        // Transactions that cannot pay the base fee are evicted first, whatever their tip.
        const bool stuck = tail_caps.begin()->price < base_fee && entry.cap() >= base_fee;
        Sender& victim = stuck ? *tail_caps.begin()->sender : *tails.begin()->sender;
        EvictionRank worth{.ready = nonce == account.nonce,
                           .tip = entry.tip(),
                           .cap = entry.cap(),
                           .senders_count = 1};
        bool waits_for_fee = entry.cap() < base_fee;
        if (const Sender* const own = find_sender(address)) {
            const Sender& sender = *own;
            const auto& [first_nonce, first] = *sender.entries.begin();
            waits_for_fee |= first_nonce < nonce && first.cap() < base_fee;
            worth.ready = nonce <= sender.nonce + sender.ready;
            worth.senders_count = sender.entries.size() + more;
            if (&victim == &sender && sender.entries.rbegin()->first <= nonce)
                return fail(errc::pool_full, "only the sender's own transactions are worse");
        }
        const bool pays_less = waits_for_fee && victim.tail->ready && victim.tail->cap >= base_fee;
        if (!stuck && (pays_less || !victim.tail->below(worth)))
            return fail(errc::pool_full, "of those that pay as much or more");
        remove(victim, victim.entries.rbegin()->first,
               Error{errc::pool_full, "made room for a better one"});
        reindex(victim);
    }
    return {};
}

// A sender's later transactions wait for this one: to keep them and refuse it would leave a
// permanent gap. Only those above it are counted, so none of them could have been executed.
Result<size_t> Mempool::Impl::count_later_to_evict(const Sender& sender, const Entry& entry) const {
    const uint64_t nonce = entry.transaction->transaction.nonce;
    U256 others = sender.total_cost;
    size_t freed = 0;
    auto last = sender.entries.rbegin();
    for (size_t count = 0;; ++count, ++last) {
        const bool has_capacity = sender.entries.size() - count < limits.per_sender_max;
        const bool has_funds = covers(sender.balance, entry.cost, others);
        // If no later one has to go, make_space finds space for its bytes.
        const bool fits = count == 0 || bytes - freed + entry.bytes() <= limits.bytes_max;
        if (has_capacity && has_funds && fits) return count;
        if (last == sender.entries.rend() || last->first < nonce) {
            if (!has_capacity)
                return fail(errc::nonce_too_far,
                            fmt::format("the sender has {} in the pool", sender.entries.size()));
            if (!has_funds)
                return std::unexpected(lacks_funds(sender.balance, entry.cost, others).error());
            return fail(errc::pool_full, "larger than what could make room for it");
        }
        others -= last->second.cost;
        freed += last->second.bytes();
    }
}

void Mempool::Impl::evict_later(Sender& sender, const Entry& entry, size_t count) {
    for (; count > 0; --count) {
        const bool has_capacity = sender.entries.size() < limits.per_sender_max;
        const bool has_funds = covers(sender.balance, entry.cost, sender.total_cost);
        const Errc reason = !has_capacity ? errc::nonce_too_far
                            : !has_funds  ? errc::insufficient_funds
                                          : errc::pool_full;
        remove(sender, sender.entries.rbegin()->first,
               Error{reason, "made way for an earlier one of its sender"});
    }
}

void Mempool::Impl::add_back(const TransactionPtr& transaction) {
    if (by_hash.contains(transaction->hash)) return;
    if (auto added = add(transaction); !added) remember(transaction->hash, added.error());
}

// Adds the entry to those of its sender, or replaces the one with its nonce.
Status Mempool::Impl::replace_or_add(Sender& sender, const Entry& entry,
                                     const chain::AccountFunds& account) {
    const uint64_t nonce = entry.transaction->transaction.nonce;
    const auto old = sender.entries.find(nonce);
    if (old == sender.entries.end()) {
        const auto later_to_evict = TRY(count_later_to_evict(sender, entry));
        if (later_to_evict == 0) return make_space(entry, account, nullptr);
        evict_later(sender, entry, later_to_evict);
        return {};
    }
    TRY(check_replacement(old->second, entry));
    const U256 others = sender.total_cost - old->second.cost;
    if (!covers(account.balance, entry.cost, others))
        return lacks_funds(account.balance, entry.cost, others);
    TRY(make_space(entry, account, &old->second));
    HF_SOMETIMES("mempool.replaced");
    remove(sender, nonce, replaced_by(entry.transaction));
    return {};
}

Status Mempool::Impl::add(TransactionPtr transaction, Admit admit,
                          const chain::AccountFunds* known) {
    const bool must_be_ready = admit == Admit::ready;
    if (!must_be_ready && by_hash.contains(transaction->hash)) return fail(errc::already_known);
    const auto cost = cost_of(*transaction);
    Sender* sender = find_sender(transaction->sender);
    const auto account = funds_of(transaction->sender, sender, known, cost.value_or(U256{}));
    if (sender != nullptr &&
        (sender->nonce != account.nonce || sender->balance != account.balance)) {
        refresh(*sender, account.nonce, account.balance);
        reindex(*sender);
        sender = find_sender(transaction->sender);
    }
    // An executed one fails below as nonce_too_low, not here as underpriced.
    if (must_be_ready && transaction->transaction.nonce >= account.nonce) {
        const uint64_t next = sender == nullptr ? account.nonce : sender->nonce + sender->ready;
        TRY(check_ready(transaction->transaction, next));
        if (by_hash.contains(transaction->hash)) return fail(errc::already_known);
    }
    TRY(check(*transaction, account));
    if (!cost) return fail(errc::insufficient_funds, "costs more than any account can hold");
    const uint64_t counted_gas = gas_count ? gas_count(*transaction) : 0;
    const Entry entry{.transaction = std::move(transaction),
                      .cost = *cost,
                      .sequence = next_sequence,
                      .counted_gas = counted_gas};
    if (sender != nullptr) {
        TRY(replace_or_add(*sender, entry, account));
    } else {
        if (entry.cost > account.balance) return lacks_funds(account.balance, entry.cost, {});
        TRY(make_space(entry, account, nullptr));
    }
    insert(entry, account);
    return {};
}

void Mempool::Impl::insert(const Entry& entry, const chain::AccountFunds& account) {
    ++next_sequence;
    const Address& address = entry.transaction->sender;
    const uint64_t nonce = entry.transaction->transaction.nonce;
    std::unique_ptr<Sender>& place = senders[address];
    if (!place) place = std::make_unique<Sender>();
    Sender& sender = *place;
    if (sender.entries.empty()) {
        sender.address = address;
        sender.nonce = account.nonce;
        sender.balance = account.balance;
    }
    bytes += entry.bytes();
    sender.total_cost += entry.cost;
    sender.counted_gas += entry.counted_gas;
    const auto added = sender.entries.emplace_hint(sender.entries.end(), nonce, entry);
    by_hash.emplace(entry.transaction->hash, &added->second);
    if (nonce == sender.nonce + sender.ready) count_ready(sender, sender.ready);
    reindex(sender);
    forget(entry.transaction->hash);
}

}  // namespace holdfast::mempool
