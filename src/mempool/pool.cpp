// Adding and removing entries, and the indexes over them.
#include "mempool/pool.h"

#include <utility>

#include "base/check.h"

namespace holdfast::mempool {

bool EvictionRank::below(const EvictionRank& other) const {
    if (ready != other.ready) return !ready;
    if (const auto order = tip <=> other.tip; order != 0) return order < 0;
    if (const auto order = cap <=> other.cap; order != 0) return order < 0;
    return senders_count > other.senders_count;
}

Error replaced_by(const TransactionPtr& successor) {
    return {errc::replaced, to_hex0x(successor->hash.view())};
}

Sender* Mempool::Impl::find_sender(const Address& address) const {
    const auto place = senders.find(address);
    return place == senders.end() ? nullptr : place->second.get();
}

chain::AccountFunds Mempool::Impl::funds_of(const Address& address, const Sender* sender,
                                            const chain::AccountFunds* known,
                                            const U256& cost) const {
    const auto needed = sender == nullptr ? cost : checked_add(sender->total_cost, cost);
    if (known != nullptr && needed && known->balance >= *needed &&
        (sender == nullptr || known->nonce >= sender->nonce))
        return *known;
    const chain::Account account = accounts(address);
    return {.address = address, .nonce = account.nonce, .balance = account.balance};
}

void Mempool::Impl::remember(const Hash32& hash, const Error& reason) {
    forget(hash);
    dropped.emplace(hash, Dropped{.reason = reason, .sequence = next_dropped});
    dropped_order.emplace(next_dropped++, hash);
    if (dropped.size() > dropped_max) forget(Hash32(dropped_order.begin()->second));
}

void Mempool::Impl::forget(const Hash32& hash) {
    const auto place = dropped.find(hash);
    if (place == dropped.end()) return;
    dropped_order.erase(place->second.sequence);
    dropped.erase(place);
}

void Mempool::Impl::remove(Sender& sender, uint64_t nonce, const std::optional<Error>& reason) {
    const auto place = sender.entries.find(nonce);
    CHECK(place != sender.entries.end(), "only what is pooled is removed");
    const Entry& entry = place->second;
    const Hash32 hash = entry.transaction->hash;
    bytes -= entry.bytes();
    sender.total_cost -= entry.cost;
    sender.counted_gas -= entry.counted_gas;
    by_hash.erase(hash);
    sender.entries.erase(place);
    if (nonce >= sender.nonce && nonce - sender.nonce < sender.ready)
        count_ready(sender, nonce - sender.nonce);
    if (reason) remember(hash, *reason);
}

// The caller knows of `ready_at_least` entries in sequence from the account's nonce. Counts on.
void Mempool::Impl::count_ready(Sender& sender, uint64_t ready_at_least) {
    uint64_t count = ready_at_least;
    for (auto next = sender.entries.find(sender.nonce + count);
         next != sender.entries.end() && next->first == sender.nonce + count; ++next)
        ++count;
    ready = ready - sender.ready + count;
    sender.ready = count;
}

void Mempool::Impl::refresh(Sender& sender, uint64_t nonce, const U256& balance,
                            std::string_view passed_reason) {
    while (!sender.entries.empty() && sender.entries.begin()->first < nonce) {
        const uint64_t passed = sender.entries.begin()->first;
        remove(sender, passed, Error{errc::nonce_too_low, std::string(passed_reason)});
    }
    const uint64_t ready_end = sender.nonce + sender.ready;
    sender.nonce = nonce;
    sender.balance = balance;
    // Entries that had no gap before them still have none after the new nonce.
    count_ready(sender,
                ready_end > nonce && sender.entries.contains(nonce) ? ready_end - nonce : 0);
    while (sender.total_cost > sender.balance) {
        remove(sender, sender.entries.rbegin()->first,
               Error{errc::insufficient_funds, "the balance no longer covers it"});
    }
}

std::set<Address> Mempool::Impl::all_senders() const {
    std::set<Address> addresses;
    for (const auto& [address, sender] : senders) addresses.insert(address);  // Any order: sorted.
    return addresses;
}

void Mempool::Impl::reindex(Sender& sender) {
    index_tail(sender);
    if (sender.ready > 0 && sender.head == sender.entries.begin()->second.sequence) return;
    unindex_head(sender);
    if (sender.entries.empty()) {
        ready -= sender.ready;
        senders.erase(Address(sender.address));
        if (senders.empty()) has_tails = false;
        return;
    }
    index_head(sender);
}

void Mempool::Impl::unindex_head(Sender& sender) {
    if (!sender.head) return;
    thresholds.erase(sender.threshold_place);
    erase_head(sender);
    sender.head.reset();
}

void Mempool::Impl::index_head(Sender& sender) {
    if (sender.ready == 0) return;
    const Entry& entry = sender.entries.begin()->second;
    sender.head = entry.sequence;
    sender.threshold_place =
        thresholds.insert(thresholds.end(), {entry.cap() - entry.tip(), entry.sequence, &sender});
    insert_head(sender);
}

// If all pay the same, the newest belongs at the end, and the hint saves the search.
void Mempool::Impl::insert_head(Sender& sender) {
    const Entry& entry = sender.entries.begin()->second;
    sender.head_limited = sender.threshold_place->price < base_fee;
    auto& heads = sender.head_limited ? limited_heads : full_tip_heads;
    sender.head_place = heads.insert(
        heads.end(), {sender.head_limited ? entry.cap() : entry.tip(), entry.sequence, &sender});
}

void Mempool::Impl::erase_head(const Sender& sender) {
    (sender.head_limited ? limited_heads : full_tip_heads).erase(sender.head_place);
}

void Mempool::Impl::index_all_tails() {
    if (std::exchange(has_tails, true)) return;
    for (auto& [address, sender] : senders) index_tail(*sender);  // Any order: the sets sort them.
}

void Mempool::Impl::index_tail(Sender& sender) {
    if (!has_tails) return;
    if (sender.tail) {
        tails.erase(*sender.tail);
        tail_caps.erase({sender.tail->cap, sender.tail->sequence, &sender});
        sender.tail.reset();
    }
    if (sender.entries.empty()) return;
    const Entry& entry = sender.entries.rbegin()->second;
    sender.tail = EvictionRank{.ready = sender.ready == sender.entries.size(),
                               .tip = entry.tip(),
                               .cap = entry.cap(),
                               .senders_count = sender.entries.size(),
                               .sequence = entry.sequence,
                               .sender = &sender};
    tails.insert(*sender.tail);
    tail_caps.insert({entry.cap(), entry.sequence, &sender});
}

void Mempool::Impl::set_base_fee(const U256& fee) {
    if (fee == base_fee) return;
    // Heads with a threshold in [lower, higher) move to the other set.
    const U256 lower = std::min(fee, base_fee), higher = std::max(fee, base_fee);
    base_fee = fee;
    for (auto next = thresholds.lower_bound({lower, 0, nullptr});
         next != thresholds.end() && next->price < higher; ++next) {
        erase_head(*next->sender);
        insert_head(*next->sender);
    }
}

}  // namespace holdfast::mempool
