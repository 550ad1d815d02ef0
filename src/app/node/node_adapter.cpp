// The API's calls as events of the core loop.
#include "app/node/node_adapter.h"

#include "app/client/exit_code.h"
#include "app/config/genesis_file.h"
#include "consensus/pow/work_proof.h"
#include "ledger/recovery/recoveries.h"
#include "sockets/endpoint.h"

namespace holdfast::app {
namespace {

using namespace std::chrono_literals;

Error overloaded() {
    return {.code = node::errc::overloaded, .detail = "too many calls wait for the core thread"};
}

/// If the queue refuses `call`, `done` gets that error.
void post_call(CoreLoop& core, EventPriority priority, const auto& done,
               std::function<void()> call) {
    if (!core.post(Source::call, std::move(call), priority)) done(std::unexpected(overloaded()));
}

}  // namespace

NodeAdapter::NodeAdapter(const chain::Genesis& genesis, const Config& config,
                         env::StateStore& store, CoreLoop& core, api::ReceiptTimes& receipts,
                         Logger logger)
    : genesis_hash_(chain::genesis_hash(genesis)),
      genesis_file_(config.path(config.genesis)),
      bootstrap_(config.bootstrap),
      store_(store),
      core_(core),
      receipts_(receipts),
      logger_(std::move(logger)),
      backups_(store, core, clock_,
               [this](Height height, std::function<void(Result<Buffer>)> done) {
                   fetch_range(height, std::move(done));
               }) {
    NodeAdapter::on_parameters(genesis);
}

void NodeAdapter::on_parameters(const chain::Genesis& genesis) {
    geneses_.push_back(std::make_unique<const chain::Genesis>(genesis));
    genesis_ = geneses_.back().get();
}

void NodeAdapter::attach(node::Node& node, net::Network& network, const ThreadMiner* miner) {
    node_ = &node;
    network_ = &network;
    miner_ = miner;
    on_peers(node.peers());
    // None yet: otherwise, a peer that never connects would count as reachable.
    node.on_neighbours({});
    instance_ = ledger::newest_instance(store_, genesis_hash_);
    on_tick();
}

Status NodeAdapter::check_current() const {
    if (!has_stopped_ && !is_outdated_) return {};
    return fail(has_stopped_ ? node::errc::stopped : node::errc::no_leader,
                "the ledger may have gone on without this node. Ask another member; this one's "
                "/health has the reason");
}

Result<chain::Genesis> NodeAdapter::whole_genesis() const {
    auto genesis = read_genesis(genesis_file_);
    if (genesis && chain::genesis_hash(*genesis) != genesis_hash_)
        return fail(
            ledger::errc::wrong_genesis,
            fmt::format("{} was changed after the node had started", genesis_file_.string()));
    return genesis;
}

ledger::LedgerView NodeAdapter::reader() const {
    return ledger::LedgerView(store_.snapshot(), history_);
}

thread_local std::vector<NodeAdapter::Submission>* NodeAdapter::gathered = nullptr;

void NodeAdapter::submit_all(std::vector<Submission> submissions) {
    if (gathered != nullptr) {
        std::ranges::move(submissions, std::back_inserter(*gathered));
        return;
    }
    const auto all = std::make_shared<const std::vector<Submission>>(std::move(submissions));
    const bool posted = core_.post(Source::call, [this, all] {
        node_->together([&] {
            const Instant now = clock_.now();
            for (const Submission& one : *all) {
                Status admitted =
                    node_->submit(one.transaction, one.admit, one.sender ? &*one.sender : nullptr);
                if (admitted) receipts_.on_admitted(one.transaction->hash, now);
                one.done(std::move(admitted));
            }
        });
    });
    if (posted) return;
    for (const Submission& one : *all) one.done(std::unexpected(overloaded()));
}

void NodeAdapter::submit(ledger::TransactionPtr transaction, std::function<void(Status)> done) {
    submit_all({{std::move(transaction), mempool::Admit::any, std::move(done)}});
}

void NodeAdapter::submit_ready(ledger::TransactionPtr transaction,
                               std::function<void(Status)> done) {
    submit_all({{std::move(transaction), mempool::Admit::ready, std::move(done)}});
}

void NodeAdapter::together(const std::function<void()>& calls) {
    std::vector<Submission> submissions;
    gathered = &submissions;
    calls();
    gathered = nullptr;
    if (!submissions.empty()) submit_all(std::move(submissions));
}

api::Backend::Together NodeAdapter::prepare(
    const std::vector<ledger::TransactionPtr>& transactions) {
    return [this, senders = node::read_senders(store_, transactions)](const auto& calls) {
        together([&] {
            calls();
            auto read = senders.begin();
            for (Submission& one : *gathered) {
                while (read != senders.end() && read->funds.address != one.transaction->sender)
                    ++read;
                if (read != senders.end()) one.sender = *read;
            }
        });
    };
}

void NodeAdapter::next_nonce(const Address& account, std::function<void(Result<uint64_t>)> done) {
    post_call(core_, EventPriority::less, done,
              [this, account, done] { done(node_->pool().next_nonce(account)); });
}

void NodeAdapter::find_pending(const Hash32& hash,
                               std::function<void(Result<api::PendingTransaction>)> done) {
    post_call(core_, EventPriority::less, done, [this, hash, done] {
        done(api::PendingTransaction{.transaction = node_->pool().find(hash),
                                     .dropped_because = node_->pool().dropped_because(hash)});
    });
}

void NodeAdapter::pooled_of(const Address& sender,
                            std::function<void(Result<mempool::Mempool::SenderQueue>)> done) {
    post_call(core_, EventPriority::less, done,
              [this, sender, done] { done(node_->pool().of(sender)); });
}

// It takes the core thread tens of milliseconds to read a full pool, so a client that repeats this
// too soon gets an error.
void NodeAdapter::pooled(std::function<void(Result<mempool::BySender>)> done) {
    static constexpr size_t small_pool = 4096;
    static constexpr Duration pause = 1s;
    const auto read = [this, done] {
        const Instant now = clock_.now();
        const bool is_small = node_->pool().size() <= small_pool;
        if (!is_small && pool_read_at_ && now - *pool_read_at_ < pause)
            return done(fail(node::errc::overloaded, "the whole pool was read a moment ago"));
        if (!is_small) pool_read_at_ = now;
        done(mempool::by_sender(node_->pool()));
    };
    post_call(core_, EventPriority::less, done, read);
}

std::optional<std::vector<links::Difference>> NodeAdapter::link_differences() const {
    const MutexLock lock(differences_mutex_);
    return differences_;
}

OwnLedger NodeAdapter::own_ledger() {
    return {
        .read = [this] { return reader(); },
        .whole_genesis = [this] { return whole_genesis(); },
        .pay =
            [this](std::vector<links::PaidCall> calls, const auto& done) {
                const auto all =
                    std::make_shared<const std::vector<links::PaidCall>>(std::move(calls));
                const bool posted = core_.post(Source::call, [this, all, done] {
                    std::vector<Status> paid;
                    node_->together([&] {
                        for (const links::PaidCall& one : *all)
                            paid.push_back(node_->pay(
                                {.to = ledger::links_address(), .data = one.data, .gas = one.gas}));
                    });
                    done(std::move(paid));
                });
                if (!posted) done(std::vector<Status>(all->size(), std::unexpected(overloaded())));
            },
        .are_sending =
            [this](std::vector<Address> accounts, const auto& done) {
                const size_t count = accounts.size();
                const bool posted = core_.post(
                    Source::call,
                    [this, accounts = std::move(accounts), done] {
                        std::vector<bool> sending;
                        for (const Address& account : accounts)
                            sending.push_back(node_->pool().of(account).ready != 0);
                        done(std::move(sending));
                    },
                    EventPriority::less);
                if (!posted) done(std::vector<bool>(count, true));
            },
        .show =
            [this](std::vector<links::Difference> differences) {
                const MutexLock lock(differences_mutex_);
                differences_ = std::move(differences);
            }};
}

void NodeAdapter::linearizable(std::function<void(Result<Height>)> done) {
    post_call(core_, EventPriority::less, done, [this, done] { node_->read(done); });
}

void NodeAdapter::linearizable_if_offered(std::function<void(Result<Height>)> done) {
    post_call(core_, EventPriority::less, done, [this, done] {
        if (!are_reads_offered_ || !node_->offers_reads()) return done(node_->head());
        node_->read(done);
    });
}

void NodeAdapter::fetch_range(Height height, std::function<void(Result<Buffer>)> done) {
    post_call(core_, EventPriority::less, done,
              [this, height, done] { node_->fetch_range(height, done); });
}

node::NodeStatus NodeAdapter::status_now() {
    on_tick();  // so that /health and the refusals agree
    node::NodeStatus status = node_->status();
    slowness_.describe(clock_.now(), status);
    status.work = work_status(status);
    {
        const MutexLock lock(space_mutex_);
        status.space = space_;
    }
    if (backup_status_) {
        status.backup = backup_status_();
        if (!status.is_member) status.backup->before_signing = false;  // it signs nothing
    }
    status.sheds = core_.sheds();
    if (!status.sheds.empty() && status.phase == node::Phase::serving)
        status.phase = node::Phase::degraded;
    for (const auto& depth : core_.depths()) status.queues.push_back(depth);
    status.queues.emplace_back("core_messages_dropped", core_.dropped(Source::message));
    status.queues.emplace_back("core_calls_dropped", core_.dropped(Source::call));
    return status;
}

void NodeAdapter::status(std::function<void(node::NodeStatus)> done) {
    if (core_.post(Source::call, [this, done] { done(status_now()); })) return;
    node::NodeStatus status;
    status.phase = node::Phase::degraded;
    status.is_ready = false;
    status.sheds = core_.sheds();
    status.problem = describe(overloaded());
    done(std::move(status));
}

void NodeAdapter::set_free_space(const node::FreeSpace& space) {
    const MutexLock lock(space_mutex_);
    space_ = space;
}

std::optional<node::WorkStatus> NodeAdapter::work_status(const node::NodeStatus& status) {
    if (miner_ == nullptr) return std::nullopt;
    constexpr Duration least = 500ms;
    const Instant now = clock_.now();
    if (now - pace_.at >= least) {
        const uint64_t hashes = miner_->hashes();
        const double seconds = std::chrono::duration<double>(now - pace_.at).count();
        pace_ = {.at = now,
                 .hashes = hashes,
                 .per_second =
                     static_cast<uint64_t>(static_cast<double>(hashes - pace_.hashes) / seconds)};
    }
    const uint64_t depth = genesis().pow.final_depth;
    node::WorkStatus work{.mines = status.agreement.role == "miner",
                          .threads = miner_->threads(),
                          .hashes_per_second = pace_.per_second,
                          .final_depth = depth,
                          .reversal = {}};
    for (const uint64_t percent : std::initializer_list<uint64_t>{10, 20, 30, 40})
        work.reversal.emplace_back(
            percent, pow::reversal_probability(static_cast<double>(percent) / 100, depth));
    return work;
}

std::vector<api::PeerStatus> NodeAdapter::peers() const {
    std::vector<api::PeerStatus> result;
    if (network_ == nullptr) return result;
    for (net::PeerInfo& peer : network_->peers())
        result.push_back({.id = peer.id,
                          .endpoint = std::move(peer.endpoint),
                          .connected = peer.connected,
                          .last_error = std::move(peer.last_error),
                          .last_error_code = peer.last_error_code,
                          .has_no_listener = peer.last_error_code == sockets::errc::no_listener,
                          .messages_sent = peer.counters.sent,
                          .messages_received = peer.counters.received,
                          .messages_resent = peer.counters.resent,
                          .messages_dropped = peer.counters.dropped,
                          .queued_bytes = peer.counters.queued_bytes,
                          .in_flight_bytes = peer.counters.in_flight_bytes});
    return result;
}

void NodeAdapter::subscribe(api::BlockListener listener) {
    const MutexLock lock(listeners_mutex_);
    listeners_.push_back(std::move(listener));
}

void NodeAdapter::subscribe_rolled_back(api::RolledBackListener listener) {
    const MutexLock lock(listeners_mutex_);
    rolled_back_listeners_.push_back(std::move(listener));
}

void NodeAdapter::subscribe_jumps(api::JumpListener listener) {
    const MutexLock lock(listeners_mutex_);
    jump_listeners_.push_back(std::move(listener));
}

void NodeAdapter::set_mining(bool on, std::function<void(Status)> done) {
    post_call(core_, EventPriority::usual, done, [this, on, done] { done(node_->set_mining(on)); });
}

void NodeAdapter::transfer_leadership(NodeId to, std::function<void(Status)> done) {
    post_call(core_, EventPriority::usual, done,
              [this, to, done] { done(node_->transfer_leadership(to)); });
}

void NodeAdapter::on_block(const std::shared_ptr<const ledger::Executed>& executed) {
    backups_.on_block();
    const Instant now = clock_.now();
    for (const auto& transaction : executed->block.transactions)
        receipts_.on_executed(transaction->hash, now);
    const MutexLock lock(listeners_mutex_);
    for (const api::BlockListener& listener : listeners_) listener(executed);
}

void NodeAdapter::on_rolled_back(const std::shared_ptr<const ledger::RolledBack>& taken) {
    const MutexLock lock(listeners_mutex_);
    for (const api::RolledBackListener& listener : rolled_back_listeners_) listener(taken);
}

void NodeAdapter::on_jumped(const chain::Header& head) {
    const MutexLock lock(listeners_mutex_);
    for (const api::JumpListener& listener : jump_listeners_) listener(head);
}

void NodeAdapter::on_peers(const node::PeerSet& peers) {
    if (network_ != nullptr) network_->set_peers(peers_of(peers, bootstrap_));
}

void NodeAdapter::on_stopped(const Error& reason) {
    has_stopped_ = true;
    logger_.error("app", "this node no longer takes part: {}", explain(reason));
}

}  // namespace holdfast::app
