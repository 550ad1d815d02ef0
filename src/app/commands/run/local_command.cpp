// holdfast local: runs a cluster on this machine until Ctrl-C. ./run starts it.
#include <csignal>

#include <fmt/format.h>
#include <pthread.h>

#include "app/commands/verbs.h"
#include "app/config/development.h"
#include "app/config/genesis_file.h"
#include "app/lab/lab.h"
#include "app/lab/local_cluster.h"
#include "app/lab/local_private.h"
#include "app/links/link_arguments.h"
#include "app/setup/init.h"
#include "app/setup/new_node.h"

namespace holdfast::app {
namespace {

constexpr uint64_t cluster_ready_timeout_ms = 60'000;
constexpr size_t local_ledgers_max = 16;

namespace fs = std::filesystem;

std::string part_name(size_t number) {
    return fmt::format("ledger{}", number + 1);
}

/// Creates "ledger1" and so on in the folder, unless they exist, each with the addresses of all
/// others.
Result<std::vector<fs::path>> make_parts(const InitOptions& options, size_t count) {
    std::vector<fs::path> folders;
    const size_t ports = std::max<size_t>(100, options.node_count() * ports_per_node);
    TRY(check_ports(options.port_base, count * ports / ports_per_node));
    const auto port_of = [&](size_t part) {
        return static_cast<uint16_t>(options.port_base + part * ports);
    };
    std::string first;
    for (size_t part = 0; part < count; ++part) {
        InitOptions one = options;
        one.out = options.out / part_name(part);
        one.port_base = port_of(part);
        one.rules = chain::newest_rules.number;
        one.part = part;
        one.family = first;
        one.is_gas_free = true;
        for (size_t other = 0; other < count; ++other)
            if (other != part)
                one.links.push_back(
                    fmt::format("{}={}:{}", part_name(other), options.host, port_of(other)));
        if (!fs::exists(one.out / "genesis.json")) TRY(init_ledger(one));
        if (part == 0) {
            const auto genesis = TRY(read_genesis(one.out / "genesis.json"));
            first = to_hex0x(chain::genesis_hash(genesis).view());
        }
        folders.push_back(one.out);
    }
    return folders;
}

/// Links the running ledgers and spreads the accounts over them, unless that was done before. These
/// are the steps that docs/develop/linked-ledgers.md describes for operators.
Status join_parts(const std::vector<std::unique_ptr<LocalCluster>>& clusters) {
    LinkArguments options;
    for (size_t i = 0; i < clusters.size(); ++i)
        options.ledgers.push_back(
            fmt::format("{}={}", part_name(i), clusters[i]->nodes().front().api));
    const auto nodes = TRY(connect_all(options));
    const auto parts = TRY(nodes.back()->client().call("holdfast_parts"));
    if (!parts.is_null()) return {};
    // The operators of a development ledger have the public development keys.
    for (const DevelopmentAccount& account : development_accounts())
        options.keys.push_back(to_hex0x(account.key.view()));
    options.key = options.keys.front();
    Action linking;
    TRY(register_ledgers(options, nodes, linking));
    return decide_parts(options, nodes, linking);
}

struct LocalArguments {
    InitOptions init;
    std::string data = "data";
    size_t ledgers = 1;
    std::vector<uint64_t> private_members;
};

using Clusters = std::vector<std::unique_ptr<LocalCluster>>;

/// Creates the clusters at the first start, and uses them again later.
Result<Clusters> make_once(LocalArguments options) {
    options.init.out = options.data;
    options.init.dev = true;
    std::vector<std::filesystem::path> folders{options.data};
    if (options.ledgers > 1) {
        folders = TRY(make_parts(options.init, options.ledgers));
    } else if (!std::filesystem::exists(options.init.out / "genesis.json")) {
        TRY(init_ledger(options.init));
    }
    Clusters clusters;
    for (const auto& folder : folders) {
        clusters.push_back(std::make_unique<LocalCluster>(folder));
        if (clusters.back()->nodes().empty())
            return fail(errc::not_ready, folder.string() + " contains no nodes");
    }
    return clusters;
}

Status start(const Clusters& clusters) {
    for (const auto& cluster : clusters) TRY(cluster->start_all());
    for (const auto& cluster : clusters) TRY(cluster->wait_ready(cluster_ready_timeout_ms));
    return clusters.size() > 1 ? join_parts(clusters) : Status{};
}

void print_overview(const LocalArguments& options, const Clusters& clusters) {
    for (const auto& cluster : clusters) {
        if (clusters.size() > 1) print_out("{}\n", cluster->folder().filename().string());
        print_endpoints(*cluster);
    }
    print_accounts(*clusters.front());
    if (clusters.size() == 1)
        print_out("\nholdfast status --cluster {}   shows their state. Ctrl-C stops all.\n",
                  options.data);
    else
        print_out("\nWallets see one ledger at http://{}. Ctrl-C stops all.\n",
                  gateway_of(*clusters.front()));
    std::fflush(stdout);
}

void print_group(const std::vector<PrivateNodes>& group) {
    if (group.empty()) return;
    print_out("\nThe private ledger, which only these members can read:\n");
    for (const auto& member : group) print_endpoints(*member);
    std::fflush(stdout);
}

/// Null if the ledger cannot have one: it runs all the same.
std::unique_ptr<Lab> open_lab(const Clusters& clusters, std::string& why_not) {
    std::vector<LocalCluster*> all;
    all.reserve(clusters.size());
    for (const auto& cluster : clusters) all.push_back(cluster.get());
    auto lab = Lab::open(all, [main = pthread_self()] { pthread_kill(main, SIGUSR1); });
    if (!lab) why_not = lab.error().detail;
    return lab ? std::move(*lab) : nullptr;
}

/// Prints which nodes have ended, and returns how many of the clusters still run.
size_t report_ended(const Clusters& clusters, const std::vector<PrivateNodes>& group) {
    size_t running = 0;
    for (const auto& cluster : clusters) {
        for (const auto& [id, how] : cluster->take_ended())
            print_err("node {} ended with {}: {}\n", id, how, cluster->log_tail(id));
        running += cluster->running();
    }
    for (const auto& member : group)
        for (const auto& [id, how] : member->take_ended())
            print_err("the private ledger's node {} ended with {}: {}\n", id, how,
                      member->log_tail(id));
    return running;
}

Result<ExitCode> run_local(const LocalArguments& options) {
    // Only the loop below waits for these signals. So block them before any child or thread starts.
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGINT);
    sigaddset(&signals, SIGTERM);
    sigaddset(&signals, SIGUSR1);  // the lab has work for this thread
    sigprocmask(SIG_BLOCK, &signals, nullptr);

    auto clusters = TRY(make_once(options));
    std::string why_no_lab;
    auto lab = open_lab(clusters, why_no_lab);
    TRY(start(clusters));
    const auto group = TRY(start_private(*clusters.front(), options.private_members));
    size_t nodes = 0;
    for (const auto& cluster : clusters) nodes += cluster->nodes().size();
    print_out("Holdfast is running, with {} nodes. See how they are: http://{}\n", nodes,
              clusters.front()->endpoints().front());
    if (lab) {
        lab->serve();
        print_out("Break it, and watch it survive: {}\n", lab->address());
    } else {
        print_out("There is no page to break it: {}.\n", why_no_lab);
    }
    print_overview(options, clusters);
    print_group(group);

    const timespec second{.tv_sec = 1, .tv_nsec = 0};
    for (int signal = 0; signal != SIGINT && signal != SIGTERM;) {
        if (lab) lab->work();
        // The page that has killed all nodes can start them again.
        if (report_ended(clusters, group) == 0 && !(lab && lab->has_killed()))
            return ExitCode::failed;
        signal = sigtimedwait(&signals, nullptr, &second);
    }
    print_out("\nStopping ...\n");
    lab.reset();
    bool is_clean = true;
    for (const auto& member : group) is_clean &= member->stop_all();
    for (const auto& cluster : clusters) is_clean &= cluster->stop_all();
    print_out("{}\n", is_clean ? "All nodes have stopped; everything is on disk."
                               : "A node did not stop cleanly. It recovers at the next start.");
    return is_clean ? ExitCode::ok : ExitCode::failed;
}

}  // namespace

void add_local_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<LocalArguments>();
    CliCommand(app, "local", "Run a development cluster on this machine")
        .option("--data", options->data, "Folder of the cluster; created if it does not exist",
                opt::shows_default)
        .option("--nodes", options->init.nodes,
                "Number of nodes of a new cluster (default: 4 with bft, otherwise 3)")
        .option("--ledgers", options->ledgers, "Number of ledgers that accounts are spread over",
                CLI::Range(size_t{1}, local_ledgers_max), opt::shows_default)
        .option("--private", options->private_members,
                "Also a private ledger of these members, as 1,2", opt::comma_list)
        .with(add_ledger_options, options->init)
        .option("--port-base", options->init.port_base, "First port of a new cluster",
                opt::shows_default)
        .runs(chosen, options, run_local);
}

}  // namespace holdfast::app
