// A network of one, as the API sees it. Each caller works on the chain itself, under one lock. A
// block is made for each transaction, at intervals, or on request.
#pragma once

#include <condition_variable>
#include <set>
#include <thread>

#include "api/service/backend.h"
#include "api/service/log_locator.h"
#include "base/mutex.h"
#include "dev/chain.h"
#include "dev/fork/failure.h"
#include "dev/report.h"

namespace holdfast::dev {

/// The blocks with logs, so that eth_getLogs takes any range: most blocks of a development network
/// are empty ones that only move its time.
class LogBlocks final : public api::LogLocator {
  public:
    /// Blocks in their order. Empty ones between them may be left out.
    void add(const chain::Header& header);
    /// Forgets all after this one.
    void roll_back(Height newest);

    /// The same for every filter: headers say the rest.
    [[nodiscard]] std::optional<Found> find(const api::LogFilter& filter,
                                            Height from) const override;
    [[nodiscard]] uint64_t count_unknown(Height /*from*/, Height /*to*/) const override {
        return 0;
    }

  private:
    mutable Mutex mutex_;
    Height newest_ GUARDED_BY(mutex_);
    std::vector<Height> blocks_ GUARDED_BY(mutex_);  ///< ascending
};

class Network final : public api::Backend {
  public:
    /// All references must outlive it. `write`: see Report. Errors: as of Chain::open.
    static Result<std::unique_ptr<Network>> start(env::StateStore& store,
                                                  const chain::Genesis& genesis,
                                                  const env::Clock& clock,
                                                  Report::Write write = {});
    ~Network() override;
    Network(const Network&) = delete;
    Network& operator=(const Network&) = delete;

    /// Runs `work` with exclusive access to the chain.
    template <class Work>
    auto with_chain(Work work) {
        const MutexLock lock(mutex_);
        return work(*chain_);
    }
    /// Returns the block with it, if blocks are made at once and it was next. Errors:
    /// mempool::errc, ledger::errc.
    Result<std::shared_ptr<const ledger::Executed>> send(const ledger::TransactionPtr& transaction,
                                                         mempool::Admit admit);
    /// Make a block for each transaction.
    std::atomic<bool> mines_at_once = true;
    /// Makes a block at each interval; zero: none.
    void mine_each(Duration interval);
    [[nodiscard]] Duration interval() const;
    [[nodiscard]] Report& report() { return report_; }
    [[nodiscard]] const api::LogLocator& log_locator() const { return log_blocks_; }

    // api::Backend
    /// As the ledger began, except that transactions need no chain id: a ledger that an earlier
    /// release began says otherwise.
    [[nodiscard]] const chain::Genesis& genesis() const override { return genesis_; }
    [[nodiscard]] Hash32 genesis_hash() const override { return genesis_hash_; }
    [[nodiscard]] ledger::LedgerView reader() const override;
    [[nodiscard]] std::optional<Error> take_read_failure() override { return fork::take_failure(); }
    [[nodiscard]] ledger::BlockOverride next_block() const override;
    void submit(ledger::TransactionPtr transaction, std::function<void(Status)> done) override;
    void submit_ready(ledger::TransactionPtr transaction,
                      std::function<void(Status)> done) override;
    void next_nonce(const Address& account, std::function<void(Result<uint64_t>)> done) override;
    void find_pending(const Hash32& hash,
                      std::function<void(Result<api::PendingTransaction>)> done) override;
    void pooled_of(const Address& sender,
                   std::function<void(Result<mempool::Mempool::SenderQueue>)> done) override;
    void pooled(std::function<void(Result<mempool::BySender>)> done) override;
    void status(std::function<void(node::NodeStatus)> done) override;
    void subscribe(api::BlockListener listener) override;
    [[nodiscard]] bool omits_empty_blocks() const override { return true; }
    void subscribe_rolled_back(api::RolledBackListener listener) override;
    void set_mining(bool on, std::function<void(Status)> done) override;

  private:
    Network(const chain::Genesis& genesis, Report::Write write);
    void mine_at_intervals();
    void report_block(const ledger::Executed& executed) REQUIRES(mutex_);
    void report_gap(const chain::RecoveredTransaction& transaction) REQUIRES(mutex_);

    chain::Genesis genesis_;
    Hash32 genesis_hash_;
    Report report_;
    LogBlocks log_blocks_;
    mutable Mutex mutex_;
    std::unique_ptr<Chain> chain_ GUARDED_BY(mutex_);
    std::vector<api::BlockListener> listeners_ GUARDED_BY(mutex_);
    std::vector<api::RolledBackListener> rolled_back_listeners_ GUARDED_BY(mutex_);

    std::condition_variable wake_;
    Duration interval_ GUARDED_BY(mutex_){};
    bool is_changed_ GUARDED_BY(mutex_) = false, is_stopping_ GUARDED_BY(mutex_) = false;
    std::thread clock_thread_;
};

}  // namespace holdfast::dev
