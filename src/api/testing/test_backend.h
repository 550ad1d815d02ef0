// For tests: a backend with a real ledger in memory and a real pool. It makes blocks when the test
// calls for them.
#pragma once

#include <mutex>

#include "api/service/backend.h"
#include "api/testing/test_locked_view.h"
#include "ledger/history/certificates.h"
#include "ledger/testing/test_chain.h"
#include "mempool/mempool.h"
#include "node/shared/config.h"

namespace holdfast::api::testing {

namespace led = ledger::testing;

class TestBackend : public Backend {
  public:
    explicit TestBackend(chain::Genesis genesis = led::make_genesis())
        : chain_(std::move(genesis)),
          pool_({}, chain_.genesis().gas_limit,
                [this](const Address& address) { return chain_.account(address); }) {}

    [[nodiscard]] const chain::Genesis& genesis() const override { return chain_.genesis(); }
    [[nodiscard]] Hash32 genesis_hash() const override {
        return chain::genesis_hash(chain_.genesis());
    }
    [[nodiscard]] ledger::LedgerView reader() const override {
        const std::scoped_lock lock(mutex_);
        return ledger::LedgerView(std::make_shared<LockedView>(mutex_, chain_.store->snapshot()));
    }
    void submit(ledger::TransactionPtr transaction, std::function<void(Status)> done) override {
        admit(transaction, mempool::Admit::any, done);
    }
    void submit_ready(ledger::TransactionPtr transaction,
                      std::function<void(Status)> done) override {
        admit(transaction, mempool::Admit::ready, done);
    }
    void admit(const ledger::TransactionPtr& transaction, mempool::Admit how,
               const std::function<void(Status)>& done) {
        Status status;
        {
            const std::scoped_lock lock(mutex_);
            ++submitted;
            status = pool_.add(transaction, next_base_fee(), how);
        }
        if (done) done(status);
        if (mines_at_once && status) mine();
    }
    void next_nonce(const Address& account, std::function<void(Result<uint64_t>)> done) override {
        look_at_pool(done, [&] { return pool_.next_nonce(account); });
    }
    void find_pending(const Hash32& hash,
                      std::function<void(Result<PendingTransaction>)> done) override {
        if (overloaded) return done(fail(node::errc::overloaded));
        if (before_finding) before_finding();
        PendingTransaction pending;
        {
            const std::scoped_lock lock(mutex_);
            pending = {pool_.find(hash), pool_.dropped_because(hash)};
        }
        done(pending);
    }
    void pooled_of(const Address& sender,
                   std::function<void(Result<mempool::Mempool::SenderQueue>)> done) override {
        look_at_pool(done, [&] { return pool_.of(sender); });
    }
    void pooled(std::function<void(Result<mempool::BySender>)> done) override {
        look_at_pool(done, [&] { return mempool::by_sender(pool_); });
    }
    void linearizable(std::function<void(Result<Height>)> done) override {
        ++linearizable_calls;
        if (linearizable_error) return done(std::unexpected(*linearizable_error));
        done(reader().head());
    }
    void status(std::function<void(node::NodeStatus)> done) override {
        if (mute) {
            const std::scoped_lock lock(mutex_);
            pending_replies_.push_back(std::move(done));
            return;
        }
        node::NodeStatus status;
        status.self = NodeId(1);
        status.engine = "raft";
        status.state = state;
        status.problem = problem;
        status.stop_error = stop_error;
        status.is_ready = status.has_quorum = (status.missing = missing).empty();
        status.agreement.role = "leader";
        status.agreement.leader = NodeId(1);
        const std::scoped_lock lock(mutex_);
        status.head = chain_.ledger().head();
        status.head_hash = chain_.ledger().head_block().hash;
        status.sync_target = status.head + 7;
        status.pending_transactions = pool_.size() + queued;
        status.ready_transactions = pool_.size();
        status.members = chain_.ledger().members();
        status.queues = {{"execute", 3}, {"core_calls_dropped", 2}};
        status.work = node::WorkStatus{.mines = mining, .hashes_per_second = 1000};
        status.work->final_depth = 6;
        done(status);
    }
    [[nodiscard]] std::vector<PeerStatus> peers() const override {
        PeerStatus peer{.id = NodeId(2),
                        .endpoint = "node2.example:7000",
                        .connected = true,
                        .last_error = "reset \"by\" peer"};
        peer.messages_sent = 5;
        return {peer, {.id = NodeId(3), .endpoint = "node3.example:7000", .last_error = ""}};
    }
    void subscribe(BlockListener listener) override { listener_ = std::move(listener); }
    void subscribe_rolled_back(RolledBackListener listener) override {
        rolled_back_listener_ = std::move(listener);
    }
    void set_mining(bool on, std::function<void(Status)> done) override {
        mining = on;
        done({});
    }
    void transfer_leadership(NodeId to, std::function<void(Status)> done) override {
        transferred_to = to;
        done({});
    }

    /// Makes a block of the pool's ready transactions.
    void mine() {
        const std::scoped_lock in_order(mining_);  // as a node reports its blocks
        std::shared_ptr<const ledger::Executed> executed;
        {
            const std::scoped_lock lock(mutex_);
            const auto chosen = pool_.select({}, 1 << 20, genesis().gas_limit, next_base_fee());
            executed = std::make_shared<ledger::Executed>(chain_.execute(chosen.transactions));
            pool_.executed(chosen.transactions, next_base_fee());
            for (const auto& left_out : executed->left_out)
                pool_.drop(left_out.transaction->hash, left_out.reason);
        }
        if (listener_) listener_(executed);
    }
    /// Announces an invented block, to have logs, which plain transfers lack.
    void announce(const std::shared_ptr<const ledger::Executed>& executed) { listener_(executed); }
    void roll_back(const std::shared_ptr<const ledger::RolledBack>& taken) {
        rolled_back_listener_(taken);
    }
    void finalize_upto(Height upto) {
        const std::scoped_lock lock(mutex_);
        ledger::put_final(*chain_.store, upto);
    }
    void prune(Height keep_from) {
        const std::scoped_lock lock(mutex_);
        chain_.ledger().prune(keep_from);
    }
    void certify(Height height) {
        const std::scoped_lock lock(mutex_);
        chain::Certificate certificate{.height = height,
                                       .block_hash = chain_.reader().block_hash(height).value(),
                                       .signatures = {}};
        for (uint64_t id = 1; id <= 2; ++id)
            certificate.signatures.emplace_back(
                NodeId(id), chain::attest(led::member_key(id), NodeId(id), genesis_hash(), 0,
                                          height, certificate.block_hash)
                                .signature);
        ledger::put_certificate(*chain_.store, certificate);
    }
    void drop(const Hash32& hash, const Error& why) {
        const std::scoped_lock lock(mutex_);
        pool_.drop(hash, why);
    }

    std::atomic<bool> mines_at_once = false, mining = false;
    std::function<void()> before_finding;  ///< called at the start of `find_pending`
    std::atomic<uint64_t> queued = 0;      ///< pooled, with a gap before them
    std::atomic<bool> mute = false;        ///< never answers `status`
    std::atomic<bool> overloaded = false;  ///< the pool cannot be read
    std::atomic<int> linearizable_calls = 0, submitted = 0;
    std::optional<Error> linearizable_error;
    std::atomic<node::NodeState> state = node::NodeState::running;
    std::string problem, stop_error;
    std::vector<node::MissingMember> missing;  ///< if any, there is no quorum
    std::optional<NodeId> transferred_to;

  private:
    void look_at_pool(const auto& done, const auto& look) {
        if (overloaded) return done(fail(node::errc::overloaded));
        std::unique_lock lock(mutex_);
        auto found = look();
        lock.unlock();
        done(std::move(found));
    }
    [[nodiscard]] U256 next_base_fee() {
        return chain::next_base_fee(chain_.ledger().head_block().header, genesis().fees);
    }

    mutable std::mutex mining_, mutex_;
    mutable led::TestChain chain_;
    mempool::Mempool pool_;
    BlockListener listener_;
    RolledBackListener rolled_back_listener_;
    std::vector<std::function<void(node::NodeStatus)>> pending_replies_;
};

}  // namespace holdfast::api::testing
