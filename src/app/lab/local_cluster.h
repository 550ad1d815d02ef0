// Runs all nodes in a cluster's folder as child processes: starts, watches, kills and stops them.
#pragma once

#include <map>

#include "app/client/rpc_client.h"
#include "app/config/data_folder.h"
#include "app/lab/process.h"

namespace holdfast::app {

class LocalCluster {
  public:
    explicit LocalCluster(std::filesystem::path folder);

    [[nodiscard]] const std::filesystem::path& folder() const { return folder_; }
    [[nodiscard]] const std::vector<ClusterNode>& nodes() const { return nodes_; }
    [[nodiscard]] std::vector<std::string> endpoints() const;

    /// For the nodes that start from now on.
    void set_options(ProcessOptions options) { options_ = std::move(options); }
    /// Null unless the node runs as a child of this process.
    Process* process(uint64_t id);

    Status start_all();
    Status start(uint64_t id);
    void kill(uint64_t id);  ///< with SIGKILL, like a power cut
    /// Sends SIGTERM to all at once. False if any had to be killed.
    bool stop_all();
    /// Ids of the nodes that have ended since the last call, and how they ended.
    std::vector<std::pair<uint64_t, std::string>> take_ended();
    [[nodiscard]] size_t running() const { return processes_.size(); }

    /// Waits until every running node answers, and there is a leader, if the engine has one.
    /// Errors: errc::not_ready if a node ended, with the end of its log, or after `timeout_ms`.
    Status wait_ready(uint64_t timeout_ms);
    /// Null while there is no leader.
    std::optional<uint64_t> leader();
    /// Null if the node does not answer.
    std::optional<uint64_t> head(uint64_t id);
    /// The newest block of all nodes that answer.
    uint64_t highest();
    /// The newest block that the node reports as final; null if it does not answer.
    std::optional<uint64_t> final(uint64_t id);
    /// With proof of work there is no leader.
    [[nodiscard]] bool is_pow() const;
    /// The end of a node's log.
    [[nodiscard]] std::string log_tail(uint64_t id) const;

  private:
    [[nodiscard]] const ClusterNode& node(uint64_t id) const;
    [[nodiscard]] static std::filesystem::path log_of(const ClusterNode& node) {
        return node.folder / "log";
    }
    std::filesystem::path folder_;
    std::vector<ClusterNode> nodes_;
    ProcessOptions options_;
    std::map<uint64_t, Process> processes_;
};

namespace errc {
inline constexpr Errc not_ready{"local.not_ready"};
}  // namespace errc

/// Prints the addresses of all nodes.
void print_endpoints(const LocalCluster& cluster);
/// Prints the chain id, and the accounts with money.
void print_accounts(const LocalCluster& cluster);
/// Address where the first node shows all parts as one ledger; empty: none.
std::string gateway_of(const LocalCluster& cluster);

}  // namespace holdfast::app
