// The interface for the node, and which transactions to propose next.
#include "mempool/mempool.h"

#include <bit>
#include <cstring>
#include <queue>

#include <boost/unordered/unordered_flat_set.hpp>

#include "mempool/pool.h"

namespace holdfast::mempool {
namespace {

/// No transaction is cheaper or shorter.
constexpr uint64_t gas_least = 21'000;
constexpr size_t bytes_least = 64;
/// A selection that has skipped more than this many oversized transactions counts as full.
constexpr size_t oversized_max = 128;

}  // namespace

uint64_t prefix_of(const Hash32& hash) {
    uint64_t prefix = 0;
    std::memcpy(&prefix, hash.bytes.data(), sizeof prefix);
    return std::endian::native == std::endian::little ? prefix : std::byteswap(prefix);
}

Mempool::Mempool(const Limits& limits, uint64_t block_gas_limit, AccountSource accounts)
    : impl_(std::make_shared<Impl>(limits, block_gas_limit, std::move(accounts))) {}

Status Mempool::add(TransactionPtr transaction, const U256& base_fee, Admit admit,
                    const chain::AccountFunds* sender) {
    impl_->set_base_fee(base_fee);
    return impl_->add(std::move(transaction), admit, sender);
}

Mempool::Selection Mempool::select(std::span<const Hash32> excluded, size_t bytes_max,
                                   uint64_t gas_max, const U256& base_fee) const {
    impl_->set_base_fee(base_fee);
    Selection selection;
    uint64_t gas_left = gas_max;
    size_t misfits = 0;
    impl_->walk(excluded, [&](const Entry& entry) {
        if (gas_left < gas_least || selection.bytes + bytes_least > bytes_max ||
            selection.transactions.size() == chain::payload_transactions_max)
            return Impl::Step::stop;
        const uint64_t gas = entry.transaction->transaction.gas_limit;
        if (gas > gas_left || selection.bytes + entry.bytes() > bytes_max)
            return ++misfits > oversized_max ? Impl::Step::stop : Impl::Step::skip_sender;
        gas_left -= gas;
        selection.bytes += entry.bytes();
        selection.transactions.push_back(entry.transaction);
        return Impl::Step::take;
    });
    return selection;
}

TransactionPtr Mempool::best(const U256& base_fee) const {
    impl_->set_base_fee(base_fee);
    TransactionPtr first;
    impl_->walk({}, [&](const Entry& entry) {
        first = entry.transaction;
        return Impl::Step::stop;
    });
    return first;
}

bool Mempool::has_ready(std::span<const Hash32> excluded) const {
    bool found = false;
    impl_->walk(excluded, [&](const Entry&) {
        found = true;
        return Impl::Step::stop;
    });
    return found;
}

void Mempool::executed(const std::vector<TransactionPtr>& transactions, const U256& base_fee,
                       std::span<const chain::AccountFunds> changed) {
    impl_->set_base_fee(base_fee);
    std::vector<const chain::RecoveredTransaction*> followed;  // by others of their senders
    for (const TransactionPtr& transaction : transactions) {
        impl_->forget(transaction->hash);
        Sender* const sender = impl_->find_sender(transaction->sender);
        if (sender == nullptr) continue;
        const uint64_t nonce = transaction->transaction.nonce;
        if (const auto pooled = sender->entries.find(nonce); pooled != sender->entries.end()) {
            // The pooled transaction itself succeeded, so it must not be reported as dropped. Or
            // another one with its nonce was executed.
            const bool is_it = pooled->second.transaction->hash == transaction->hash;
            impl_->remove(*sender, nonce,
                          is_it ? std::nullopt : std::optional(replaced_by(transaction)));
        }
        if (!sender->entries.empty()) followed.push_back(transaction.get());
        impl_->reindex(*sender);
    }
    for (const chain::AccountFunds& known : changed) {
        Sender* const sender = impl_->find_sender(known.address);
        if (sender == nullptr) continue;
        const chain::AccountFunds account = impl_->funds_of(known.address, sender, &known);
        impl_->refresh(*sender, account.nonce, account.balance);
        impl_->reindex(*sender);
    }
    for (const chain::RecoveredTransaction* one : followed) {
        Sender* const sender = impl_->find_sender(one->sender);
        const uint64_t next_nonce = one->transaction.nonce + 1;
        if (sender == nullptr || sender->nonce >= next_nonce) continue;
        const chain::Account account = impl_->accounts(one->sender);
        impl_->refresh(*sender, std::max(account.nonce, next_nonce), account.balance);
        impl_->reindex(*sender);
    }
}

void Mempool::read_again(const Address& address) {
    Sender* const sender = impl_->find_sender(address);
    if (sender == nullptr) return;
    const chain::Account account = impl_->accounts(address);
    impl_->refresh(*sender, account.nonce, account.balance);
    impl_->reindex(*sender);
}

void Mempool::rolled_back(const std::vector<chain::Block>& blocks, const U256& base_fee) {
    impl_->set_base_fee(base_fee);
    // First all senders get their earlier state, then their transactions return in nonce order.
    // All, since blocks do not list which accounts contracts have paid or charged.
    for (const Address& address : impl_->all_senders()) read_again(address);
    for (const chain::Block& block : blocks)
        for (const TransactionPtr& transaction : block.transactions) impl_->add_back(transaction);
}

// The blocks between are unknown here, so a transaction whose nonce has passed may have been
// executed itself.
void Mempool::jumped(const U256& base_fee) {
    impl_->set_base_fee(base_fee);
    for (const Address& address : impl_->all_senders()) {
        Sender& sender = *impl_->senders.at(address);
        const chain::Account account = impl_->accounts(address);
        impl_->refresh(sender, account.nonce, account.balance,
                       "this one or another with its nonce was executed in a block that this "
                       "node never saw: ask another node");
        impl_->reindex(sender);
    }
}

void Mempool::set_block_gas_limit(uint64_t gas) {
    const bool is_lower = gas < impl_->block_gas_limit;
    impl_->block_gas_limit = gas;
    if (!is_lower) return;
    for (const TransactionPtr& one : all())
        if (one->transaction.gas_limit > gas)
            drop(one->hash, {.code = errc::gas_above_block,
                             .detail = fmt::format("wants {}, a block has {}",
                                                   one->transaction.gas_limit, gas)});
}

void Mempool::drop(const Hash32& hash, const Error& reason) {
    const auto place = impl_->by_hash.find(hash);
    if (place == impl_->by_hash.end()) {
        impl_->remember(hash, reason);
        return;
    }
    const TransactionPtr pooled = place->second->transaction;
    Sender& sender = *impl_->senders.at(pooled->sender);
    impl_->remove(sender, pooled->transaction.nonce, reason);
    impl_->reindex(sender);
}

TransactionPtr Mempool::find(const Hash32& hash) const {
    const auto place = impl_->by_hash.find(hash);
    if (place == impl_->by_hash.end()) return nullptr;
    return place->second->transaction;
}

TransactionPtr Mempool::find_by_prefix(uint64_t prefix) const {
    const auto place = impl_->by_hash.find(prefix);
    return place == impl_->by_hash.end() ? nullptr : place->second->transaction;
}

bool Mempool::contains(const Hash32& hash) const {
    return impl_->by_hash.contains(hash);
}

Mempool::SenderQueue Mempool::of(const Address& sender) const {
    const auto place = impl_->senders.find(sender);
    if (place == impl_->senders.end()) return {};
    SenderQueue result{.transactions = {}, .ready = place->second->ready};
    for (const auto& [nonce, entry] : place->second->entries)
        result.transactions.push_back(entry.transaction);
    return result;
}

void Mempool::count_gas(GasCount count) {
    impl_->gas_count = std::move(count);
    // Any order: each sender is counted alone.
    for (auto& [address, sender] : impl_->senders) {
        sender->counted_gas = 0;
        for (auto& [nonce, entry] : sender->entries) {
            entry.counted_gas = impl_->gas_count ? impl_->gas_count(*entry.transaction) : 0;
            sender->counted_gas += entry.counted_gas;
        }
    }
}

uint64_t Mempool::gas_waiting(const Address& sender, uint64_t except_nonce) const {
    const auto found = impl_->senders.find(sender);
    if (found == impl_->senders.end()) return 0;
    const auto same = found->second->entries.find(except_nonce);
    return found->second->counted_gas -
           (same == found->second->entries.end() ? 0 : same->second.counted_gas);
}

std::vector<TransactionPtr> Mempool::all() const {
    std::vector<TransactionPtr> result;
    for (const Address& address : impl_->all_senders())
        for (const auto& [nonce, entry] : impl_->senders.at(address)->entries)
            result.push_back(entry.transaction);
    return result;
}

std::vector<TransactionPtr> Mempool::behind_gaps() const {
    std::vector<TransactionPtr> waiting;
    if (ready() == size()) return waiting;
    for (const Address& address : impl_->all_senders()) {
        const Sender& sender = *impl_->find_sender(address);
        for (auto at = sender.entries.lower_bound(sender.nonce + sender.ready);
             at != sender.entries.end(); ++at)
            waiting.push_back(at->second.transaction);
    }
    return waiting;
}

uint64_t Mempool::next_nonce(const Address& sender) const {
    const auto place = impl_->senders.find(sender);
    if (place == impl_->senders.end()) return impl_->accounts(sender).nonce;
    return place->second->nonce + place->second->ready;
}

std::optional<Error> Mempool::dropped_because(const Hash32& hash) const {
    const auto place = impl_->dropped.find(hash);
    return place == impl_->dropped.end() ? std::nullopt : std::optional(place->second.reason);
}

size_t Mempool::size() const {
    return impl_->by_hash.size();
}

size_t Mempool::size_bytes() const {
    return impl_->bytes;
}

size_t Mempool::ready() const {
    return impl_->ready;
}

// Which transactions are ready follows from each sender's next nonce, which the pool knows.

BySender by_sender(const Mempool& pool) {
    BySender result;
    uint64_t next_nonce = 0;
    for (TransactionPtr& transaction : pool.all()) {
        const Address& sender = transaction->sender;
        if (result.empty() || result.back().transactions.front()->sender != sender) {
            result.emplace_back();
            next_nonce = pool.next_nonce(sender);
        }
        // The next nonce is that after everything in sequence.
        if (transaction->transaction.nonce < next_nonce) ++result.back().ready;
        result.back().transactions.push_back(std::move(transaction));
    }
    return result;
}

// Which transactions to propose next.

namespace {

/// A sender's next executable entry in the queue.
struct Candidate {
    U256 pays;           ///< tip at this base fee
    uint64_t taken = 0;  ///< entries of its sender before it: at equal tips, senders take turns
    uint64_t sequence = 0;
    const Sender* sender = nullptr;
    std::map<uint64_t, Entry>::const_iterator entry;
};

bool better(const Candidate& a, const Candidate& b) {
    if (const auto order = a.pays <=> b.pays; order != 0) return order > 0;
    if (a.taken != b.taken) return a.taken < b.taken;
    return a.sequence < b.sequence;
}
struct BestOnTop {
    bool operator()(const Candidate& a, const Candidate& b) const { return better(b, a); }
};

/// Null if the cap does not cover the base fee.
std::optional<Candidate> candidate(const Sender& sender,
                                   std::map<uint64_t, Entry>::const_iterator at, uint64_t taken,
                                   const U256& base_fee) {
    const Entry& entry = at->second;
    const auto above = checked_sub(entry.cap(), base_fee);
    if (!above) return std::nullopt;
    return Candidate{.pays = std::min(*above, entry.tip()),
                     .taken = taken,
                     .sequence = entry.sequence,
                     .sender = &sender,
                     .entry = at};
}

}  // namespace

void Mempool::Impl::walk(std::span<const Hash32> excluded,
                         const std::function<Step(const Entry&)>& visit) const {
    const boost::unordered_flat_set<Hash32, SeededHasher> left_out(
        excluded.begin(), excluded.end(), 2 * excluded.size(), SeededHasher{limits.table_seed});
    std::priority_queue<Candidate, std::vector<Candidate>, BestOnTop> queue;
    auto full = full_tip_heads.begin();
    auto limited = limited_heads.begin();
    // The queue always has the best unvisited head of each kind, and the successors of the visited
    // ones. So its top is the best of all.
    const auto push_head = [&](auto& next, const auto& heads) {
        if (next == heads.end()) return;
        const Sender& sender = *next->sender;
        ++next;
        if (auto head = candidate(sender, sender.entries.begin(), 0, base_fee)) queue.push(*head);
    };
    push_head(full, full_tip_heads);
    push_head(limited, limited_heads);
    while (!queue.empty()) {
        const Candidate top = queue.top();
        queue.pop();
        if (top.entry == top.sender->entries.begin()) {
            if (top.sender->head_limited) {
                push_head(limited, limited_heads);
            } else {
                push_head(full, full_tip_heads);
            }
        }
        uint64_t taken = top.taken;
        if (!left_out.contains(top.entry->second.transaction->hash)) {
            const Step step = visit(top.entry->second);
            if (step == Step::stop) return;
            if (step == Step::skip_sender) continue;
            ++taken;
        }
        const auto next = std::next(top.entry);
        if (next == top.sender->entries.end() || next->first != top.entry->first + 1) continue;
        if (auto successor = candidate(*top.sender, next, taken, base_fee)) queue.push(*successor);
    }
}

}  // namespace holdfast::mempool
