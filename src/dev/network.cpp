// One lock, and a thread that makes blocks at intervals.
#include "dev/network.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/shown_text.h"
#include "node/shared/config.h"

namespace holdfast::dev {
namespace {

/// Makes blocks until nothing is ready, and returns the one with `hash`, if any. After an error,
/// that transaction is not in the pool: its sender would not expect it to run later.
Result<std::shared_ptr<const ledger::Executed>> mine_all(Chain& chain, const Hash32& hash) {
    std::shared_ptr<const ledger::Executed> found;
    std::optional<Error> refusal;
    for (bool has_more = true; has_more;) {
        const auto executed = chain.mine();
        if (executed == nullptr) {
            refusal = fork::take_failure();
            if (found != nullptr)
                fmt::print(stderr, "No block: {}\n", shown_line(describe(*refusal)));
            break;
        }
        for (const ledger::TransactionPtr& one : executed->block.transactions)
            if (one->hash == hash) found = executed;
        for (const ledger::SkippedTransaction& left_out : executed->left_out)
            if (left_out.transaction->hash == hash) refusal = left_out.reason;
        has_more = !executed->block.transactions.empty() && chain.pool().has_ready({});
    }
    if (found != nullptr || !refusal) return found;
    chain.pool().drop(hash, *refusal);
    return std::unexpected(*refusal);
}

}  // namespace

Network::Network(const chain::Genesis& genesis, Report::Write write)
    : genesis_(genesis), genesis_hash_(chain::genesis_hash(genesis)), report_(std::move(write)) {
    genesis_.allow_unprotected = true;
}

Result<std::unique_ptr<Network>> Network::start(env::StateStore& store,
                                                const chain::Genesis& genesis,
                                                const env::Clock& clock, Report::Write write) {
    std::unique_ptr<Network> network(new Network(genesis, std::move(write)));
    // The chain only works under the lock, so all listeners get the blocks in order.
    auto chain = Chain::open(
        store, genesis, clock,
        {.on_block =
             [network = network.get()](const auto& executed) {
                 network->mutex_.assume_held();
                 network->report_block(*executed);
                 for (const auto& listener : network->listeners_) listener(executed);
             },
         .on_rolled_back =
             [network = network.get()](const auto& taken) {
                 network->mutex_.assume_held();
                 const Height first = taken->blocks.front().header.number;
                 network->log_blocks_.roll_back(Height(std::max<uint64_t>(first.value, 1) - 1));
                 for (const auto& listener : network->rolled_back_listeners_) listener(taken);
             }});
    if (!chain) return std::unexpected(chain.error());
    const MutexLock lock(network->mutex_);
    network->chain_ = std::move(*chain);
    const ledger::LedgerView reader = network->chain_->reader();
    for (Height height = reader.lowest_block(); height <= reader.head(); ++height)
        if (const auto header = reader.header(height)) network->log_blocks_.add(*header);
    network->clock_thread_ =
        std::thread([network = network.get()] { network->mine_at_intervals(); });
    return network;
}

Network::~Network() {
    {
        const MutexLock lock(mutex_);
        is_stopping_ = true;
    }
    wake_.notify_all();
    if (clock_thread_.joinable()) clock_thread_.join();
}

void Network::mine_at_intervals() {
    UniqueLock lock(mutex_);
    while (!is_stopping_) {
        const auto is_woken = [this]() REQUIRES(mutex_) {
            return is_stopping_ || std::exchange(is_changed_, false);
        };
        if (interval_ == Duration{})
            wake_.wait(lock.native(), is_woken);
        else if (!wake_.wait_for(lock.native(), interval_, is_woken) && chain_->mine() == nullptr)
            fmt::print(stderr, "No block: {}\n", shown_line(describe(*fork::take_failure())));
    }
}

Duration Network::interval() const {
    const MutexLock lock(mutex_);
    return interval_;
}

void Network::report_block(const ledger::Executed& executed) {
    log_blocks_.add(executed.block.header);
    if (!executed.block.transactions.empty()) report_.block(chain_->reader(), genesis_, executed);
}

// A wallet that remembers the nonces of an earlier run otherwise waits without a message.
void Network::report_gap(const chain::RecoveredTransaction& transaction) {
    const uint64_t next = chain_->pool().next_nonce(transaction.sender);
    if (next > transaction.transaction.nonce) return;
    report_.notice(fmt::format(
        "  {} waits: its nonce is {}, and the next one of {} is {}.\n"
        "  If your wallet remembers an earlier run, clear its activity data for this network.",
        to_hex0x(transaction.hash.view()), transaction.transaction.nonce,
        to_hex0x(transaction.sender.view()), next));
}

void Network::mine_each(Duration interval) {
    {
        const MutexLock lock(mutex_);
        interval_ = interval;
        is_changed_ = true;
    }
    wake_.notify_all();
}

Result<std::shared_ptr<const ledger::Executed>> Network::send(
    const ledger::TransactionPtr& transaction, mempool::Admit admit) {
    const MutexLock lock(mutex_);
    // The pool remembers what it has read of a sender, so nothing may be missing.
    static_cast<void>(chain_->reader().account_at_head(transaction->sender));
    if (auto failure = fork::take_failure()) return std::unexpected(*failure);
    const U256& cap = transaction->transaction.max_fee_per_gas;
    const U256 base_fee = chain_->next_block().base_fee.value_or(U256{});
    // The pool would keep it until the base fee falls, but no block would be made meanwhile.
    if (mines_at_once && cap < base_fee)
        return fail(ledger::errc::fee_cap_below_base_fee,
                    fmt::format("{} of {}", cap.to_decimal(), base_fee.to_decimal()));
    TRY(chain_->add(transaction, admit));
    if (!mines_at_once) return nullptr;
    report_gap(*transaction);
    if (chain_->pool().ready() == 0) return nullptr;
    return mine_all(*chain_, transaction->hash);
}

// ------------------------------------------------------------------------------------- backend

ledger::LedgerView Network::reader() const {
    const MutexLock lock(mutex_);
    return chain_->reader();
}

ledger::BlockOverride Network::next_block() const {
    const MutexLock lock(mutex_);
    return chain_->next_block();
}

void Network::submit(ledger::TransactionPtr transaction, std::function<void(Status)> done) {
    const auto sent = send(transaction, mempool::Admit::any);
    done(sent ? Status() : std::unexpected(sent.error()));
}

void Network::submit_ready(ledger::TransactionPtr transaction, std::function<void(Status)> done) {
    const auto sent = send(transaction, mempool::Admit::ready);
    done(sent ? Status() : std::unexpected(sent.error()));
}

void Network::next_nonce(const Address& account, std::function<void(Result<uint64_t>)> done) {
    const uint64_t nonce =
        with_chain([&](Chain& chain) { return chain.pool().next_nonce(account); });
    if (auto failure = fork::take_failure()) return done(std::unexpected(*failure));
    done(nonce);
}

void Network::find_pending(const Hash32& hash,
                           std::function<void(Result<api::PendingTransaction>)> done) {
    done(with_chain([&](Chain& chain) {
        return api::PendingTransaction{.transaction = chain.pool().find(hash),
                                       .dropped_because = chain.pool().dropped_because(hash)};
    }));
}

void Network::pooled_of(const Address& sender,
                        std::function<void(Result<mempool::Mempool::SenderQueue>)> done) {
    done(with_chain([&](Chain& chain) { return chain.pool().of(sender); }));
}

void Network::pooled(std::function<void(Result<mempool::BySender>)> done) {
    done(with_chain([](Chain& chain) { return mempool::by_sender(chain.pool()); }));
}

void Network::status(std::function<void(node::NodeStatus)> done) {
    done(with_chain([&](Chain& chain) {
        node::NodeStatus status;
        status.engine = "dev";
        status.phase = node::Phase::serving;
        status.members_in_touch = 1;
        status.head = status.certified = chain.head().header.number;
        status.head_hash = chain.head().hash;
        status.head_time_ms = chain.head().header.timestamp * 1000;
        status.pending_transactions = chain.pool().size();
        status.ready_transactions = chain.pool().ready();
        status.pending_bytes = chain.pool().size_bytes();
        status.members = genesis_.members;
        status.rules = genesis_.rules;
        status.newest_rules = chain::newest_rules;
        return status;
    }));
}

void Network::subscribe(api::BlockListener listener) {
    const MutexLock lock(mutex_);
    listeners_.push_back(std::move(listener));
}

void Network::subscribe_rolled_back(api::RolledBackListener listener) {
    const MutexLock lock(mutex_);
    rolled_back_listeners_.push_back(std::move(listener));
}

void Network::set_mining(bool on, std::function<void(Status)> done) {
    mines_at_once = on;
    done({});
}

// One list of heights, in memory.

void LogBlocks::add(const chain::Header& header) {
    const MutexLock lock(mutex_);
    newest_ = header.number;
    if (header.logs_bloom != decltype(header.logs_bloom){}) blocks_.push_back(header.number);
}

void LogBlocks::roll_back(Height newest) {
    const MutexLock lock(mutex_);
    newest_ = newest;
    std::erase_if(blocks_, [newest](Height height) { return height > newest; });
}

// A range that ends with the newest block known here: a block made meanwhile is looked at itself.
std::optional<api::LogLocator::Found> LogBlocks::find(const api::LogFilter& /*filter*/,
                                                      Height from) const {
    constexpr size_t at_once_max = 1024;
    const MutexLock lock(mutex_);
    if (from > newest_) return std::nullopt;
    Found found{.upto = newest_, .blocks = {}};
    auto next = std::ranges::lower_bound(blocks_, from);
    for (; next != blocks_.end() && found.blocks.size() < at_once_max; ++next)
        found.blocks.push_back(*next);
    if (next != blocks_.end()) found.upto = found.blocks.back();
    return found;
}

}  // namespace holdfast::dev
