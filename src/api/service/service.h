// Everything that the methods on one loop use: the backend, the loop, its waiting clients, and the
// state that it shares with the server's other loops.
#pragma once

#include <atomic>
#include <deque>
#include <list>
#include <map>
#include <memory>

#include "api/service/backend.h"
#include "api/service/block_cache.h"
#include "api/service/counters.h"
#include "api/service/drain.h"
#include "api/service/hub.h"
#include "api/service/loop.h"
#include "api/service/old_blocks.h"
#include "api/service/pool_replies.h"
#include "api/service/reader_auth.h"
#include "api/service/sender_recovery.h"
#include "api/service/server_config.h"
#include "api/service/waiters.h"
#include "api/wire/rpc_error.h"
#include "base/log.h"

namespace holdfast::api {

class Service;

inline constexpr size_t receipt_waiters_max = 65'536;

/// All that the loops of one server share. Each member is thread-safe, or constant once they run.
struct SharedState {
    SharedState(ServerConfig settings, std::shared_ptr<SenderRecovery> recovery)
        : config(std::move(settings)),
          senders(std::move(recovery)),
          blocks(config.block_cache_bytes),
          filters(config.filters_max) {}

    ServerConfig config;
    std::vector<std::weak_ptr<Service>> services;  ///< one for each loop
    std::shared_ptr<SenderRecovery> senders;
    BlockCache blocks;
    OldBlocks old_blocks;
    RolledBackBlocks rolled_back;
    Filters filters;
    Metrics metrics;
    Quota receipt_waiters{receipt_waiters_max};
    Quota log_waiters{log_waiters_max};
    Hub::Totals subscribed;
    Drain drain;
    /// HTTP connections with a request whose response is not completely sent.
    std::atomic<size_t> responses_due = 0;
};

/// Requests in flight, which the service ends at their deadline or when it stops.
class PendingRequests {
  public:
    virtual ~PendingRequests() = default;
    /// Ends all unfinished requests with this error.
    virtual void expire(const Error& why) = 0;
    /// The loop has stopped, and its clients are disconnected: releases the session.
    virtual void abandon() = 0;
};

/// The most time that the loop's thread spends on brief reads between two ticks: a quarter. If one
/// takes longer, the next ones have less.
inline constexpr Duration tick_interval = 20ms, brief_reads_max = tick_interval / 4;

/// Exists until the backend has dropped its last callback. Uses the backend only on the loop's
/// thread and on the workers, and both end with the server.
class Service : public std::enable_shared_from_this<Service> {
  public:
    Service(ServerConfig config, Backend& backend, Logger logger,
            const std::shared_ptr<Loop>& loop);
    /// For another loop of the server that has `shared`.
    Service(std::shared_ptr<SharedState> shared, Backend& backend, Logger logger,
            const std::shared_ptr<Loop>& loop);

    /// The service for another loop. Call it before `start`.
    [[nodiscard]] std::shared_ptr<Service> add_loop(const std::shared_ptr<Loop>& loop);
    /// Subscribes to the backend's blocks, for all loops. Call it once, on the first service.
    void start();
    /// Handles all deadlines. Call it on the loop every tick_interval.
    void tick();
    /// The server ends: answers all pending requests with an error, and closes the WebSockets. Call
    /// it on the loop's thread.
    void finish();
    /// The loop has stopped: drops all pending requests, or they and this service would keep each
    /// other alive.
    void abandon();

    void post(std::function<void()> work) const;
    void dispatch(std::function<void()> work) const;
    [[nodiscard]] bool run(Work kind, std::function<void()> work) const;
    /// Reads the ledger on a worker. `work` returns the function that reports the result. If it
    /// needed archived blocks, it is called again after they were fetched, and the first result is
    /// dropped. On an error, `refuse` is called, on any thread.
    using Completion = std::function<void()>;
    using ReadJob = std::function<Completion(const ledger::LedgerView& reader)>;
    using Refuse = std::function<void(const Error& error)>;
    void read(ReadJob work, const Refuse& refuse, Work length = Work::read);
    /// The same at once, for a few records, since waking a worker takes longer. If such reads take
    /// too much of the loop's time, as with a slow disk, workers do them instead. Call it on the
    /// loop's thread.
    void read_briefly(ReadJob work, const Refuse& refuse);
    /// Runs `work` on the loop's thread, after `pause` and up to one tick more. Call it there too.
    /// False: too much is waiting, and `work` will not run.
    [[nodiscard]] bool later(Duration pause, std::function<void()> work);
    /// Runs `step` on the loop's thread, later. Between two such steps, it does all other work that
    /// is ready. Call it there too.
    void take_turn(std::move_only_function<void()> step);
    /// Reports to subscribers whether the node is catching up, now and as long as there are any.
    /// Call it on the loop's thread.
    void look_at_sync_state();
    /// Fails if the node has been outdated, without a new block, for longer than an election takes.
    /// Call it on the loop's thread. Errors: those of Backend::check_current.
    [[nodiscard]] Status check_fed() const;
    [[nodiscard]] Instant now() const;
    [[nodiscard]] size_t queued(Work kind) const;  ///< transactions, or reads

    [[nodiscard]] const ServerConfig& config() const { return shared_->config; }
    [[nodiscard]] Backend& backend() const { return backend_; }
    [[nodiscard]] BlockCache& blocks() { return shared_->blocks; }
    [[nodiscard]] const RolledBackBlocks& rolled_back() const { return shared_->rolled_back; }
    [[nodiscard]] Drain& drain() { return shared_->drain; }
    [[nodiscard]] std::atomic<size_t>& responses_due() { return shared_->responses_due; }
    [[nodiscard]] Filters& filters() { return shared_->filters; }
    [[nodiscard]] Quota& awaited_receipts() { return shared_->receipt_waiters; }
    [[nodiscard]] const Hub::Totals& subscribed() const { return shared_->subscribed; }

    [[nodiscard]] Hub& hub() { return hub_; }                         ///< on the loop's thread only
    [[nodiscard]] ReaderAuth& readers() { return readers_; }          ///< likewise
    [[nodiscard]] LogWaiters& log_waiters() { return log_waiters_; }  ///< likewise
    [[nodiscard]] ReceiptWaiters& receipts() { return receipts_; }    ///< likewise
    /// Like SenderRecovery, together with transactions that arrive on other sockets at the same
    /// moment. Call it on the loop's thread.
    void recover(Bytes raw, SenderRecovery::Done done);
    /// Like Backend::submit, but `done` comes on the loop's thread.
    void submit(const ledger::TransactionPtr& transaction, std::function<void(Status)> done);
    [[nodiscard]] Metrics& metrics() { return shared_->metrics; }
    [[nodiscard]] const Logger& logger() const { return logger_; }
    /// For transactions of the next block.
    [[nodiscard]] chain::TxRules tx_rules() const { return backend_.genesis().tx_rules(); }
    [[nodiscard]] const std::string& client_version() const { return client_version_; }
    /// The age of the newest block, and so of the data that is read.
    [[nodiscard]] uint64_t head_age_ms() const;

    /// Reports a transaction to the clients of all loops that follow the pool. On any thread.
    void announce_pending(const Hash32& hash);

    /// For each WebSocket once it is open. Only on the loop's thread.
    void add_websocket(std::weak_ptr<Subscriber> one);

    /// Exchanges in flight, oldest first. Only on the loop's thread.
    using ActiveExchanges = std::list<std::pair<Instant, std::shared_ptr<PendingRequests>>>;
    [[nodiscard]] ActiveExchanges& live() { return live_; }

  private:
    void on_head(const chain::Header& header);
    void on_block(const BlockPtr& executed);
    void on_rolled_back(const std::shared_ptr<const ledger::RolledBack>& taken);
    void post_block(const BlockPtr& executed);
    void look_for_gap();
    void look_at_feeding();
    void deliver_replies();
    void next_turn();
    void recover_arrived(size_t seen);
    void on_sync_state(const std::string& state);
    void read_once(const ReadJob& work, const Refuse& refuse, size_t fetched);

    std::shared_ptr<SharedState> shared_;
    Backend& backend_;
    Logger logger_;
    std::weak_ptr<Loop> loop_;
    Hub hub_;
    LogWaiters log_waiters_;
    ReaderAuth readers_;
    ReceiptWaiters receipts_;
    PoolReplies replies_;
    std::vector<SenderRecovery::Item> arrived_;  ///< not yet given to the workers
    std::string client_version_;
    std::atomic<WallMillis> head_time_ms_;
    std::atomic<uint64_t> next_block_{0};  ///< what the backend should report next; 0: not known
    Instant next_gap_look_;
    /// When the node was last seen to be current, or to have a new block, and its next block then.
    std::optional<Instant> fed_at_;
    uint64_t fed_with_ = 0;
    ActiveExchanges live_;
    std::vector<std::weak_ptr<Subscriber>> websockets_;
    std::deque<std::move_only_function<void()>> turns_;
    std::multimap<Instant, std::function<void()>> delayed_;
    Duration brief_left_ = brief_reads_max;
    bool will_look_at_sync_ = false;
    bool has_finished_ = false;
};

inline constexpr size_t delayed_max = 65'536;

}  // namespace holdfast::api
