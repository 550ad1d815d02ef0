// Connects a running node with the API: calls of other threads become events of the core loop, and
// the node's events reach the listeners.
#pragma once

#include <atomic>

#include "api/service/backend.h"
#include "api/service/counters.h"
#include "app/client/bootstrap.h"
#include "app/links/link_service.h"
#include "app/node/backup_source.h"
#include "app/node/core_loop.h"
#include "app/node/miner.h"
#include "base/mutex.h"
#include "node/node.h"
#include "node/shared/slowness.h"

namespace holdfast::app {

class NodeAdapter final : public api::Backend, public node::Events {
  public:
    NodeAdapter(const chain::Genesis& genesis, const Config& config, env::StateStore& store,
                CoreLoop& core, api::ReceiptTimes& receipts, Logger logger);

    /// Before the loop runs. Events of the node's start come earlier, and reach no listener.
    void attach(node::Node& node, net::Network& network, const ThreadMiner* miner);

    /// Before the API starts. From then on, `reader` also has the previous network's blocks.
    void set_history(std::shared_ptr<const ledger::History> history) {
        history_ = std::move(history);
    }

    // api::Backend
    [[nodiscard]] const chain::Genesis& genesis() const override { return *genesis_; }
    [[nodiscard]] Result<chain::Genesis> whole_genesis() const override;
    [[nodiscard]] Hash32 genesis_hash() const override { return genesis_hash_; }
    [[nodiscard]] Hash32 instance() const override { return instance_; }
    [[nodiscard]] Status check_current() const override;
    [[nodiscard]] ledger::LedgerView reader() const override;
    void submit(ledger::TransactionPtr transaction, std::function<void(Status)> done) override;
    void submit_ready(ledger::TransactionPtr transaction,
                      std::function<void(Status)> done) override;
    void together(const std::function<void()>& calls) override;
    Together prepare(const std::vector<ledger::TransactionPtr>& transactions) override;
    void next_nonce(const Address& account, std::function<void(Result<uint64_t>)> done) override;
    void find_pending(const Hash32& hash,
                      std::function<void(Result<api::PendingTransaction>)> done) override;
    void pooled_of(const Address& sender,
                   std::function<void(Result<mempool::Mempool::SenderQueue>)> done) override;
    void pooled(std::function<void(Result<mempool::BySender>)> done) override;
    void linearizable(std::function<void(Result<Height>)> done) override;
    void linearizable_if_offered(std::function<void(Result<Height>)> done) override;
    void fetch_range(Height height, std::function<void(Result<Buffer>)> done) override;
    void status(std::function<void(node::NodeStatus)> done) override;
    [[nodiscard]] std::vector<api::PeerStatus> peers() const override;
    [[nodiscard]] std::optional<std::vector<links::Difference>> link_differences() const override;
    void subscribe(api::BlockListener listener) override;
    void subscribe_rolled_back(api::RolledBackListener listener) override;
    void subscribe_jumps(api::JumpListener listener) override;
    void set_mining(bool on, std::function<void(Status)> done) override;
    void transfer_leadership(NodeId to, std::function<void(Status)> done) override;
    void copy_store(uint64_t copy, const Bytes& cursor, const BackupSource::Done& done) override {
        backups_.piece(copy, cursor, done);
    }
    void old_blocks(Height height, uint64_t at, const BackupSource::PartDone& done) override {
        backups_.old_blocks(height, at, done);
    }
    /// On the core thread.
    [[nodiscard]] node::NodeStatus status_now();
    /// For `check_current`, on the core thread. Time makes a node outdated, and any event may end
    /// that.
    void on_tick() { is_outdated_ = has_stopped_ || node_->may_be_outdated(); }
    void on_idle() {
        if (is_outdated_) on_tick();
    }
    BackupSource& backups() { return backups_; }
    /// For relayers. Lives as long as this adapter.
    [[nodiscard]] OwnLedger own_ledger();
    /// From any thread.
    void set_free_space(const node::FreeSpace& space);

    /// Whether this private node's shared node serves linearizable reads, without which it cannot
    /// serve any itself. From any thread.
    void set_reads_offered(bool are_offered) { are_reads_offered_ = are_offered; }

    // node::Events, on the core thread
    void on_block(const std::shared_ptr<const ledger::Executed>& executed) override;
    void on_rolled_back(const std::shared_ptr<const ledger::RolledBack>& taken) override;
    void on_jumped(const chain::Header& head) override;
    void on_parameters(const chain::Genesis& genesis) override;
    void on_peers(const node::PeerSet& peers) override;
    void on_stopped(const Error& reason) override;
    void on_turn(const chain::Recoveries& all, journal::JoinMode join_mode) override {
        on_turn_(all, join_mode);
    }
    void on_own_keys(const chain::Member& self) override {
        if (on_own_keys_) on_own_keys_(self);
    }
    /// Before the loop runs.
    void set_on_own_keys(std::function<void(const chain::Member& self)> hook) {
        on_own_keys_ = std::move(hook);
    }
    /// Before the loop runs. Only the loop calls it.
    void set_backup_status(std::function<node::BackupStatus()> hook) {
        backup_status_ = std::move(hook);
    }
    using OnTurn = std::function<void(const chain::Recoveries& all, journal::JoinMode join_mode)>;
    /// Before the loop runs.
    void set_on_turn(OnTurn hook) { on_turn_ = std::move(hook); }

  private:
    struct Submission {
        ledger::TransactionPtr transaction;
        mempool::Admit admit;
        std::function<void(Status)> done;
        std::optional<node::SenderRead> sender = {};
    };
    void submit_all(std::vector<Submission> submissions);
    static thread_local std::vector<Submission>* gathered;  ///< while this thread is in `together`

    [[nodiscard]] std::optional<node::WorkStatus> work_status(const node::NodeStatus& status);

    /// The newest is in force. Readers on other threads may still use the others: votes are rare,
    /// so all stay.
    std::vector<std::unique_ptr<const chain::Genesis>> geneses_;
    std::atomic<const chain::Genesis*> genesis_;
    Hash32 genesis_hash_, instance_;
    std::atomic<bool> is_outdated_ = true, has_stopped_ = false, are_reads_offered_ = true;
    std::filesystem::path genesis_file_;
    Config::Bootstrap bootstrap_;
    env::StateStore& store_;
    std::shared_ptr<const ledger::History> history_;
    CoreLoop& core_;
    api::ReceiptTimes& receipts_;
    Logger logger_;
    node::Node* node_ = nullptr;
    net::Network* network_ = nullptr;
    Mutex listeners_mutex_;
    std::vector<api::BlockListener> listeners_ GUARDED_BY(listeners_mutex_);
    std::vector<api::RolledBackListener> rolled_back_listeners_ GUARDED_BY(listeners_mutex_);
    std::vector<api::JumpListener> jump_listeners_ GUARDED_BY(listeners_mutex_);
    SystemClock clock_;
    const ThreadMiner* miner_ = nullptr;
    BackupSource backups_;
    OnTurn on_turn_;
    std::function<void(const chain::Member& self)> on_own_keys_;
    std::function<node::BackupStatus()> backup_status_;
    Mutex space_mutex_;
    std::optional<node::FreeSpace> space_ GUARDED_BY(space_mutex_);
    mutable Mutex differences_mutex_;
    std::optional<std::vector<links::Difference>> differences_ GUARDED_BY(differences_mutex_);
    /// Between two readings of the miner's counter, on the core thread.
    struct HashRateSample {
        Instant at;
        uint64_t hashes = 0;
        uint64_t per_second = 0;
    } pace_;
    node::SlownessWatch slowness_;         ///< on the core thread
    std::optional<Instant> pool_read_at_;  ///< only of a large pool; on the core thread
};

}  // namespace holdfast::app
