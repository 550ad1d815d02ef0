// Runs nodes as child processes.
#include "app/lab/local_cluster.h"

#include <chrono>
#include <csignal>
#include <fstream>
#include <iterator>
#include <thread>

#include <fmt/format.h>

#include "app/client/rpc_client.h"
#include "app/client/status_response.h"
#include "app/config/development.h"
#include "app/config/genesis_file.h"
#include "app/config/print.h"
#include "base/check.h"

namespace holdfast::app {
namespace {

constexpr uint64_t stop_timeout_ms = 20'000;
constexpr uint64_t request_timeout_ms = 1'000;
constexpr size_t log_tail_bytes = 600;

}  // namespace

LocalCluster::LocalCluster(std::filesystem::path folder)
    : folder_(std::move(folder)), nodes_(cluster_nodes(folder_)) {}

std::vector<std::string> LocalCluster::endpoints() const {
    std::vector<std::string> all;
    all.reserve(nodes_.size());
    for (const ClusterNode& node : nodes_) all.push_back(node.api);
    return all;
}

const ClusterNode& LocalCluster::node(uint64_t id) const {
    const auto found = std::ranges::find(nodes_, id, &ClusterNode::id);
    CHECK(found != nodes_.end(), "only nodes of the folder are named");
    return *found;
}

Process* LocalCluster::process(uint64_t id) {
    const auto found = processes_.find(id);
    return found == processes_.end() || found->second.ended() ? nullptr : &found->second;
}

Status LocalCluster::start(uint64_t id) {
    auto process = TRY(Process::start({"node", "--config", node(id).config_file.string()},
                                      log_of(node(id)), options_));
    processes_.insert_or_assign(id, std::move(process));
    return {};
}

Status LocalCluster::start_all() {
    for (const ClusterNode& node : nodes_) TRY(start(node.id));
    return {};
}

void LocalCluster::kill(uint64_t id) {
    processes_.erase(id);  // its destructor kills it, and waits
}

bool LocalCluster::stop_all() {
    for (const auto& [id, process] : processes_) {
        process.send_signal(SIGTERM);
        process.send_signal(SIGCONT);  // it may be paused
    }
    bool all_clean = true;
    for (auto& [id, process] : processes_) {
        // The signal has been sent. A second one would end the node at once.
        for (uint64_t waited = 0; waited < stop_timeout_ms && !process.ended(); waited += 10)
            std::this_thread::sleep_for(std::chrono::milliseconds(10));
        const auto status = process.ended();
        if (!status || *status != 0) all_clean = false;
        process.kill();
    }
    processes_.clear();
    return all_clean;
}

std::vector<std::pair<uint64_t, std::string>> LocalCluster::take_ended() {
    std::vector<std::pair<uint64_t, std::string>> ended;
    for (auto& [id, process] : processes_)
        if (const auto status = process.ended()) ended.emplace_back(id, describe_end(*status));
    for (const auto& [id, how] : ended) processes_.erase(id);
    return ended;
}

Status LocalCluster::wait_ready(uint64_t timeout_ms) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms);
    while (std::chrono::steady_clock::now() < deadline) {
        if (const auto ended = take_ended(); !ended.empty())
            return fail(errc::not_ready, fmt::format("node {} ended with {}: {}", ended[0].first,
                                                     ended[0].second, log_tail(ended[0].first)));
        bool all = true;
        for (const auto& [id, process] : processes_) all = all && head(id).has_value();
        // With proof of work there is no leader: the ledger runs once there is a block.
        if (all && (is_pow() ? highest() > 0 : leader().has_value())) return {};
        std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
    return fail(errc::not_ready,
                fmt::format("the nodes have no leader after {} ms; their logs are {}/node*/log",
                            timeout_ms, folder_.string()));
}

std::optional<uint64_t> LocalCluster::leader() {
    std::optional<uint64_t> found;
    uint64_t newest = 0;
    for (const auto& [id, process] : processes_) {
        RpcClient client(node(id).api, request_timeout_ms);
        const auto status = client.fetch<StatusResponse>("holdfast_status");
        if (!status || !status->facts) continue;
        // A former leader and its followers may not know the new one yet. So the newest view
        // counts.
        const StatusResponse::Facts::Agreement& seen = status->facts->agreement;
        if (!seen.leader || (found && seen.view <= newest)) continue;
        found = seen.leader->value;
        newest = seen.view;
    }
    return found;
}

bool LocalCluster::is_pow() const {
    const auto genesis = read_genesis(folder_ / "genesis.json");
    return genesis && genesis->is_pow();
}

uint64_t LocalCluster::highest() {
    uint64_t highest = 0;
    for (const auto& [id, process] : processes_) highest = std::max(highest, head(id).value_or(0));
    return highest;
}

std::optional<uint64_t> LocalCluster::final(uint64_t id) {
    RpcClient client(node(id).api, request_timeout_ms);
    const auto block = client.fetch<BlockResponse>("eth_getBlockByNumber", {"finalized", false});
    return block ? std::optional(block->number.value) : std::nullopt;
}

std::optional<uint64_t> LocalCluster::head(uint64_t id) {
    RpcClient client(node(id).api, request_timeout_ms);
    const auto number = fetch_number(client, "eth_blockNumber");
    if (!number) return std::nullopt;
    return *number;
}

std::string LocalCluster::log_tail(uint64_t id) const {
    std::ifstream in(log_of(node(id)), std::ios::binary);
    std::string text((std::istreambuf_iterator<char>(in)), {});
    if (text.size() > log_tail_bytes) text = text.substr(text.size() - log_tail_bytes);
    return text;
}

void print_endpoints(const LocalCluster& cluster) {
    for (const ClusterNode& node : cluster.nodes())
        print_out("  node {:<2} JSON-RPC and WebSocket {}{}   log {}\n", node.id,
                  node.api.starts_with("https://") ? "" : "http://", node.api,
                  (node.folder / "log").string());
}

std::string gateway_of(const LocalCluster& cluster) {
    const auto config = read_config(cluster.nodes().front().config_file);
    return config ? config->listen.gateway : "";
}

void print_accounts(const LocalCluster& cluster) {
    const auto genesis =
        read_genesis(cluster.nodes().front().folder.parent_path() / "genesis.json");
    if (!genesis) return;
    print_out("\nChain id {}. ", genesis->chain_id);
    if (!genesis->dev) {
        print_out("The accounts with money are in genesis.json.\n");
        return;
    }
    print_out("Accounts for development (their keys are public):\n");
    for (const DevelopmentAccount& account : development_accounts())
        print_out("  {}  {}\n", to_hex0x(account.address.view()), to_hex0x(account.key.view()));
}

}  // namespace holdfast::app
