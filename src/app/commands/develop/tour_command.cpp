// holdfast tour: starts the smallest ledger that survives the loss of a node, kills its leader
// under load, restarts it, and audits every disk.
#include <chrono>
#include <thread>

#include <fmt/format.h>

#include "app/backup/verify.h"
#include "app/commands/verbs.h"
#include "app/config/data_folder.h"
#include "app/config/development.h"
#include "app/lab/load.h"
#include "app/lab/local_cluster.h"
#include "app/lab/scratch.h"
#include "app/setup/init.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr Errc tour_failed{"tour.failed"};

constexpr uint16_t ports_needed = 4 * 10;  // up to four nodes, with ten ports each
constexpr uint64_t ready_timeout_ms = 30'000;
constexpr uint64_t catch_up_timeout_ms = 60'000;
constexpr size_t window = 2;  // transfers in flight of each account: a load to watch

class Tour {
  public:
    explicit Tour(InitOptions ledger) : ledger_(std::move(ledger)) {}

    Status run() {
        print_line("Starting a new ledger with the engine {}.", ledger_.engine);
        TRY(begin());
        TRY(under_load());
        TRY(kill_leader());
        TRY(bring_back());
        TRY(is_pow_ ? wait_final() : Status{});
        TRY(count());
        return audit();
    }

  private:
    template <class... Args>
    void print_line(fmt::format_string<Args...> format, Args&&... args) {
        const double seconds = std::chrono::duration<double>(Clock::now() - started_).count();
        print_out("{:6.1f} s  {}\n", seconds, fmt::format(format, std::forward<Args>(args)...));
        std::fflush(stdout);
    }
    template <class... Args>
    static Status failed(fmt::format_string<Args...> format, Args&&... args) {
        return fail(tour_failed, fmt::format(format, std::forward<Args>(args)...));
    }

    Status begin() {
        folder_ = TRY(TemporaryFolder::create("holdfast-tour"));
        const fs::path home = folder_->path() / "ledger";
        ledger_.out = home;
        ledger_.dev = true;
        ledger_.port_base = free_port_base(ports_needed);
        TRY(init_ledger(ledger_));
        cluster_.emplace(home);
        TRY(cluster_->start_all());
        TRY(cluster_->wait_ready(ready_timeout_ms));
        is_pow_ = cluster_->is_pow();
        if (is_pow_)
            print_line("All {} nodes answer, and mine.", cluster_->nodes().size());
        else
            print_line("All {} nodes answer; node {} leads.", cluster_->nodes().size(),
                       wait_for_leader().value_or(0));
        return {};
    }

    Status under_load() {
        LoadOptions options{.endpoints = cluster_->endpoints(), .keys = {}, .window = window};
        for (const DevelopmentAccount& account : development_accounts())
            options.keys.push_back(account.key);
        load_.emplace(std::move(options));
        load_->start();
        std::this_thread::sleep_for(3s);
        wait_for_luck(0);
        if (load_->acknowledged() == 0) return failed("nothing was acknowledged within 3 s");
        print_line("Ten accounts send transfers: {} acknowledged in 3 s.", load_->acknowledged());
        return {};
    }

    /// There is none during an election, or between two epochs.
    std::optional<uint64_t> wait_for_leader() {
        const auto end = Clock::now() + std::chrono::milliseconds(ready_timeout_ms);
        for (; Clock::now() < end; std::this_thread::sleep_for(20ms))
            if (const auto leader = cluster_->leader()) return leader;
        return std::nullopt;
    }

    Status kill_leader() {
        const auto leader = is_pow_ ? cluster_->nodes().front().id : wait_for_leader();
        if (!leader) return failed("there is no leader");
        killed_ = *leader;
        const uint64_t before = load_->acknowledged();
        load_->reset_silence();
        cluster_->kill(killed_);
        print_line("kill -9 of node {}, {}, under this load.", killed_,
                   is_pow_ ? "a third of all computing power" : "the leader");
        std::this_thread::sleep_for(5s);
        wait_for_luck(before);
        const uint64_t after = load_->acknowledged() - before;
        if (after == 0) return failed("the other nodes acknowledged nothing within 5 s");
        print_line("The ledger keeps working: {} more acknowledged in 5 s; longest silence {} ms.",
                   after, load_->silence_max_ms());
        return {};
    }

    /// Mining times are random: about one block in a hundred takes longer than the tour waits.
    void wait_for_luck(uint64_t acknowledged) const {
        for (int i = 0; is_pow_ && load_->acknowledged() == acknowledged && i < 200; ++i)
            std::this_thread::sleep_for(100ms);
    }

    /// Waits until all transfers with a receipt are final.
    Status wait_final() {
        const uint64_t upto = cluster_->highest();
        const auto end = Clock::now() + std::chrono::milliseconds(catch_up_timeout_ms);
        for (const ClusterNode& node : cluster_->nodes())
            while (cluster_->final(node.id).value_or(0) < upto) {
                if (Clock::now() > end) return failed("block {} does not become final", upto);
                std::this_thread::sleep_for(100ms);
            }
        print_line("Block {}, the last with transfers, is final on all nodes.", upto);
        return {};
    }

    Status bring_back() {
        const auto start = Clock::now();
        TRY(cluster_->start(killed_));
        print_line("Node {} is started again, still under load.", killed_);
        // Ten clients without pauses use all cores. The restarted node fetches blocks from the
        // start, but reaches the others only when it gets some processor time.
        std::this_thread::sleep_for(3s);
        report_ = load_->finish();
        load_.reset();
        print_line("The load ends: {} sent, {} acknowledged, {} without an answer.", report_.sent,
                   report_.acknowledged, report_.unacknowledged);
        // Any node may be a block behind the one that acknowledged the last transfer.
        const uint64_t upto = cluster_->highest();
        for (const ClusterNode& node : cluster_->nodes())
            while (cluster_->head(node.id).value_or(0) < upto) {
                if (Clock::now() - start > std::chrono::milliseconds(catch_up_timeout_ms))
                    return failed("node {} did not catch up: {}", node.id,
                                  cluster_->log_tail(node.id));
                std::this_thread::sleep_for(20ms);
            }
        print_line("It has caught up to block {} in {} ms.", upto, (Clock::now() - start) / 1ms);
        return {};
    }

    /// Every node must have every acknowledged transfer, including the killed node.
    Status count() {
        if (report_.unacknowledged != 0)
            return failed("{} transfers were never acknowledged ({})", report_.unacknowledged,
                          report_.last_error);
        for (const ClusterNode& node : cluster_->nodes()) {
            const auto missing = TRY(missing_at(node, report_.hashes));
            if (missing != 0)
                return failed("node {} lost {} acknowledged transfers", node.id, missing);
        }
        print_line("Each node has a receipt for every acknowledged transfer.");
        return {};
    }

    static Result<size_t> missing_at(const ClusterNode& node, const std::vector<Hash32>& hashes) {
        constexpr size_t batch = 500;
        RpcClient client(node.api);
        size_t missing = 0;
        for (size_t from = 0; from < hashes.size(); from += batch) {
            std::vector<boost::json::array> params;
            for (size_t i = from; i < std::min(from + batch, hashes.size()); ++i)
                params.push_back({to_hex0x(hashes[i].view())});
            auto responses = TRY(client.batch("eth_getTransactionReceipt", params));
            for (const auto& response : responses)
                if (!response || !response->is_object()) ++missing;
        }
        return missing;
    }

    Status audit() {
        if (!cluster_->stop_all()) return failed("a node did not stop cleanly");
        print_line("All nodes are stopped. Now all data on each disk is checked, from genesis on.");
        for (const ClusterNode& node : cluster_->nodes()) {
            const auto config = TRY(read_config(node.config_file));
            auto verified = TRY(verify_data(config));
            if (!verified.is_sound())
                return failed("node {}: {}", node.id,
                              verified.ledger.problems.empty() ? verified.journal_note
                                                               : verified.ledger.problems[0]);
            print_line("Node {}: {} blocks, {} transactions, {} certificates, {} wei: sound.",
                       node.id, verified.ledger.blocks, verified.ledger.transactions,
                       verified.ledger.certificates, verified.ledger.total_balance.to_decimal());
        }
        return compare();
    }

    /// A node may have stopped one block earlier than another. So compare the blocks at the lowest
    /// final height.
    Status compare() {
        std::vector<std::unique_ptr<env::StateStore>> stores;
        std::optional<Height> lowest;
        for (const ClusterNode& node : cluster_->nodes()) {
            const auto config = TRY(read_config(node.config_file));
            auto store = TRY(storage::open_rocks_store(store_folder(config.path(config.data)),
                                                       {.read_only = true}));
            const Height final = ledger::LedgerView(store->snapshot()).finalized();
            lowest = std::min(lowest.value_or(final), final);
            stores.push_back(std::move(store));
        }
        std::optional<Hash32> hash;
        for (size_t i = 0; i < stores.size(); ++i) {
            const auto here = ledger::LedgerView(stores[i]->snapshot()).block_hash(*lowest);
            if (!here || (hash && *hash != *here))
                return failed("node {} has another block {}", cluster_->nodes()[i].id, *lowest);
            hash = here;
        }
        print_line("Block {} is {} on all nodes: nothing lost, nothing different.", *lowest,
                   to_hex0x(hash->view()));
        return {};
    }

    InitOptions ledger_;
    Clock::time_point started_ = Clock::now();
    std::unique_ptr<TemporaryFolder> folder_;
    std::optional<LocalCluster> cluster_;
    std::optional<Load> load_;
    LoadReport report_;
    uint64_t killed_ = 0;
    bool is_pow_ = false;  ///< proof of work
};

}  // namespace

void add_tour_command(CLI::App& app, Run& chosen) {
    auto ledger = std::make_shared<InitOptions>();
    const auto run = [](const InitOptions& options) -> Result<ExitCode> {
        Tour tour(options);
        TRY(tour.run());
        return ExitCode::ok;
    };
    CliCommand(app, "tour", "Show how a ledger survives the loss of its leader")
        .with(add_ledger_options, *ledger)
        .runs(chosen, ledger, run);
}

}  // namespace holdfast::app
