// One running node: all its parts, opened in the order in which they depend on each other.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <set>

#include "api/http/server.h"
#include "app/config/config.h"
#include "app/config/node_keys.h"
#include "app/links/link_service.h"
#include "app/node/api_certificate.h"
#include "app/node/core_loop.h"
#include "app/node/miner.h"
#include "app/node/node_adapter.h"
#include "app/node/planned_stop.h"
#include "app/node/served_history.h"
#include "app/node/space_watch.h"
#include "app/node/system_limits.h"
#include "base/log.h"
#include "chain/genesis/genesis.h"
#include "log_index/log_index.h"
#include "node/members/recovery.h"
#include "solidity/folder/source_folder.h"
#include "storage/files.h"

namespace holdfast::gateway {
class Gateway;
}

namespace holdfast::app {

namespace errc {
inline constexpr Errc engine_missing{"config.engine_missing"};
inline constexpr Errc node_duplicate{"node.duplicate"};
}  // namespace errc

/// Genesis determines the engine. `retained_bytes_max`: for payloads that slow members may need.
/// Errors: errc::engine_missing.
Result<node::EngineFactory> engine_factory(const chain::Genesis& genesis, NodeId self,
                                           const NodeKeys& keys, size_t retained_bytes_max);
/// Replaces `engine_factory` in a program that tests how other members tolerate a bad engine.
using EngineMaker = std::function<Result<node::EngineFactory>(
    const chain::Genesis& genesis, NodeId self, const NodeKeys& keys, size_t retained_bytes_max)>;

struct RestoredNode;
class BackupService;
class Monitor;

class RunningNode {
  public:
    /// Opens everything, listening sockets included. Errors: everything in exit_code.h.
    static Result<std::unique_ptr<RunningNode>> start(Config config, Logger logger,
                                                      const EngineMaker& maker = engine_factory);
    ~RunningNode();
    RunningNode(const RunningNode&) = delete;
    RunningNode& operator=(const RunningNode&) = delete;

    /// Runs the core loop on the calling thread until `stop`. Then closes everything in order, and
    /// flushes the store. Returns the reason if the node stopped by itself, not by the caller.
    std::optional<Error> run();
    /// Thread-safe, and never waits. The node first hands over its turns and finishes its requests.
    void stop() {
        core_->enqueue([this] { begin_stop(); });
    }

    /// Set after `run` if the node must start again, and first apply a recovery of its ledger if
    /// there is one.
    struct PendingRestart {
        node::RecoveryPlan recovery;  ///< without recoveries: only start again
        std::optional<journal::JoinMode> join_mode;
    };
    [[nodiscard]] const std::optional<PendingRestart>& turn() const { return turn_; }

    [[nodiscard]] uint16_t api_port() const { return server_->port(); }

  private:
    RunningNode(Config config, Logger logger, chain::Genesis genesis, NodeKeys keys,
                storage::FolderLock lock);
    void run_as_restored(RestoredNode restored);
    Status open_journal(const std::filesystem::path& data);
    Status fit();
    Status open_storage();
    Status open_network();
    Status open_node(const EngineMaker& maker);
    Status open_api();
    /// Null: the settings have none.
    std::unique_ptr<BackupService> start_backup();

    // private_node.cpp
    static void keep_clients_out(Config& config, const Logger& logger);
    Status open_private_network(std::function<void(NodeId, Buffer)> received);

    void begin_stop();
    /// Thread-safe: ends the node, and `run` returns the reason.
    void stop_for(Error reason);
    /// Disk space that must stay free: for what the node has in memory, and for the next start.
    [[nodiscard]] uint64_t space_needed_bytes() const {
        return 2 * config_.store.write_buffer_bytes;
    }
    /// Thread-safe, and up to a second old. Under load, such a peer's messages are dropped first.
    [[nodiscard]] bool has_no_seat(NodeId peer) const;
    void note_followers();
    /// At the start, and then every few seconds: app/config/store_notes.h.
    void keep_store_notes();
    /// Thread-safe.
    void write_notes(const journal::SyncPoint& ending) const;
    void on_link_changed(NodeId peer, bool connected);
    void on_free_space(const node::FreeSpace& space, const SpaceWatch::SpaceShortage& need);
    /// The ledger has other keys for this node.
    void take_keys(const chain::Member& self);
    void use_keys(const Result<NodeKeys>& keys, const chain::Member& self);
    /// To the service manager, at each change.
    void report_phase();
    /// To the log, when the node starts or stops refusing work.
    void report_load();

    Config config_;
    Logger logger_;
    chain::Genesis genesis_;
    NodeKeys keys_;
    storage::FolderLock lock_;
    ResourceBudget shares_;
    SystemClock clock_;
    std::optional<Error> reason_;
    std::optional<PendingRestart> turn_;
    std::optional<PlannedStop> planned_stop_;
    NodeId self_;               ///< the id that the node itself uses
    bool is_restored_ = false;  ///< started from a backup: app/node/restored.h
    /// A private ledger has lost blocks. Until it restarts, the node gets no key to sign others.
    bool needs_restart_ = false;
    LogGate space_gate_{24h}, load_gate_{60s};
    Instant look_at_load_, write_notes_at_;
    bool is_shedding_ = false;
    Instant report_phase_at_;
    std::optional<node::Phase> notified_phase_;
    mutable Mutex followers_mutex_;
    std::vector<chain::Member> followers_ GUARDED_BY(followers_mutex_);

    std::shared_ptr<api::Telemetry> telemetry_;
    std::unique_ptr<Monitor> monitor_;
    std::unique_ptr<env::StateStore> store_;
    std::unique_ptr<env::ByteDevice> device_;
    std::unique_ptr<env::PieceStore> pieces_;  ///< of the archive; null: this node keeps none
    std::unique_ptr<journal::Journal> journal_;
    std::unique_ptr<CoreLoop> core_;
    std::unique_ptr<ThreadMiner> miner_;  ///< with proof of work
    std::set<NodeId> connected_;          ///< only for the core thread
    std::optional<ServedHistory> history_;
    std::unique_ptr<NodeAdapter> adapter_;
    std::optional<solidity::SourceFolder> sources_;
    std::optional<log_index::LogIndex> log_locator_;
    std::optional<log_index::Follower> log_follower_;
    std::unique_ptr<net::Network> network_;
    std::unique_ptr<node::Node> node_;
    std::unique_ptr<CertificateWatch> certificate_;  ///< null: the API has no TLS
    std::unique_ptr<api::Server> server_;
    std::unique_ptr<LinkService> links_;         ///< null: no other ledgers are configured
    std::unique_ptr<gateway::Gateway> gateway_;  ///< null: not configured
};

}  // namespace holdfast::app
