// Takes the place of the network in a node of a private ledger: the members have no connections. A
// thread reads and writes their posts on the shared ledger. What counts is decided by
// group::GroupClient.
#pragma once

#include <atomic>
#include <condition_variable>
#include <thread>

#include "app/config/config.h"
#include "app/config/node_keys.h"
#include "base/mutex.h"
#include "ledger/ledger_view.h"
#include "net/network.h"
#include "private/group/group_client.h"

namespace holdfast::app {

class PrivateNetwork final : public net::Network {
  public:
    /// What the network needs from the node that it serves.
    struct Hooks {
        std::function<ledger::LedgerView()> reader;
        std::function<void()> flush;  ///< writes the store to the disk
        std::function<void(NodeId from, Buffer message)> received;
        std::function<void(Error reason)> stop;          ///< ends the node
        std::function<void(chain::Recoveries)> restart;  ///< starts it again, with these
        std::function<void(bool)> on_reads_offered;      ///< see SharedNode
    };
    struct Setup {
        group::GroupClient::Setup client;
        std::unique_ptr<group::Host> shared;
        /// Ends the requests of an auditor without a seat. Null for other nodes.
        std::shared_ptr<std::atomic<bool>> is_audit_cancelled;
        Hooks node;
        bool needs_restart = false;  ///< see Loss
        std::filesystem::path plan_file, approval_file;
    };
    PrivateNetwork(Setup setup, Logger logger);
    ~PrivateNetwork() override;

    void send(NodeId to, env::Priority priority, Buffer message) override;
    void flush() override {}
    void set_peers(std::vector<net::Peer> /*peers*/) override {}
    [[nodiscard]] std::vector<net::PeerInfo> peers() const override { return {}; }
    [[nodiscard]] uint16_t port() const override { return 0; }
    void stop() override;

  private:
    /// What the node's thread has handed over since the last round of `work`.
    struct QueuedInput {
        std::vector<private_engine::ToShared> from_engine;
        std::vector<Buffer> messages;
    };
    void work();
    void offer_plan(Instant now);
    void pass_approval();
    void log_problem(const private_engine::Condition& condition);
    void log_key(const sealing::KeyRecord& key);

    Setup setup_;
    std::shared_ptr<const group::Approvals> approvals_;
    group::GroupClient client_;
    Logger logger_;
    std::string logged_problem_;  ///< the last problem in the log, which is not logged again
    /// The restart that `plan_file` offers to the operator. It is computed again at
    /// `plan_again_at_`, because each new block changes it.
    std::optional<chain::Recovery> plan_;
    Instant plan_again_at_;

    Mutex mutex_;
    std::condition_variable wake_;
    QueuedInput waiting_ GUARDED_BY(mutex_);
    bool is_ending_ GUARDED_BY(mutex_) = false;
    std::thread thread_;
};

/// Errors: errc::config_invalid, those of the key that pays.
Result<std::unique_ptr<net::Network>> start_private_network(
    const Config& config, const chain::Genesis& genesis, const NodeKeys& keys, bool needs_restart,
    PrivateNetwork::Hooks node, const Logger& logger);

}  // namespace holdfast::app
