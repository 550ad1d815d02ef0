// Divides the machine's resources: first what a node needs to work, then what its clients get.
#include "app/node/system_limits.h"

#include <algorithm>
#include <atomic>
#include <future>
#include <system_error>
#include <thread>
#include <vector>

#include <fmt/format.h>
#include <sys/resource.h>

#include "api/service/loop.h"
#include "stages/machine.h"

namespace holdfast::app {
namespace {

// Open files.
constexpr uint64_t open_files_max = 1 << 20;  ///< the kernel's default limit
constexpr uint64_t own_files = 48;            ///< logs, journal, locks, listening sockets
constexpr uint64_t loop_files = 3;            ///< of each further thread for sockets
constexpr uint64_t several_loops_files_min = 512;
constexpr uint64_t store_files_min = 32;
constexpr uint64_t store_files_max = 512;
constexpr uint64_t handshake_files_min = 4;
constexpr uint64_t handshake_files_max = 64;
constexpr uint64_t client_files_min = 8;

// Threads of the node, its network, its API, and its store with background work, on two cores.
constexpr uint64_t own_threads = 20;
constexpr uint64_t own_api_workers = 3;
constexpr uint64_t gateway_threads = 2;  ///< its loop and its router, without its workers
constexpr uint64_t store_threads_min = 2, store_threads_max = 8;
constexpr uint64_t peer_threads_max = 4;
/// A large trie is split by its first nibble, so more would find little work.
constexpr uint64_t hash_cores_max = 16;

uint64_t raise_open_files() {
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return UINT64_MAX;
    const rlim_t before = limit.rlim_cur;
    limit.rlim_cur = std::max(before, std::min<rlim_t>(limit.rlim_max, open_files_max));
    return ::setrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : before;
}

uint64_t count_threads(uint64_t wanted) {
    std::promise<void> counted;
    const std::shared_future<void> wait(counted.get_future());
    std::vector<std::thread> threads;
    threads.reserve(wanted);
    try {
        while (threads.size() < wanted) threads.emplace_back([wait] { wait.wait(); });
    } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch)
        // The limit is reached, and the count is the result.
    }
    const uint64_t count = threads.size();
    counted.set_value();
    for (std::thread& thread : threads) thread.join();
    return count;
}

/// The threads whose number follows the cores, unless a setting names it.
struct WantedThreads {
    uint64_t verify, mining, api, peers, hash, store;
};

WantedThreads wanted_threads(const Config& config) {
    const uint64_t cores = stages::usable_cores();
    const auto set_or = [](uint64_t setting, uint64_t usual) {
        return setting == 0 ? usual : setting;
    };
    return {
        .verify = set_or(config.threads.verify, cores),
        .mining = set_or(config.mining.threads, cores),
        .api = set_or(config.threads.api, api::loop_count()),
        .peers = set_or(config.threads.peers, std::clamp<uint64_t>(cores / 4, 1, peer_threads_max)),
        .hash = std::min(cores, hash_cores_max) - 1,
        .store = std::clamp(cores / 2, store_threads_min, store_threads_max)};
}

/// Those that a node cannot do without.
uint64_t fixed_threads(const Config& config) {
    const uint64_t gateway =
        config.listen.gateway.empty() ? 0 : gateway_threads + api::worker_count();
    // One for bases and two for tails. With a folder, each has another one for its calls.
    const uint64_t backup = config.backup.to.empty() ? 0 : 6;
    return own_threads - own_api_workers + api::worker_count() + gateway + backup;
}

/// Returns a note if it had to lower something.
Result<std::string> fit_files(uint64_t files, size_t peers, Config& config,
                              ResourceBudget& shares) {
    shares.store_files = std::clamp(files / 4, store_files_min, store_files_max);
    shares.handshake_files = std::clamp(files / 16, handshake_files_min, handshake_files_max);
    // A peer has one connection for votes and one for blocks, and each of two peers may call the
    // other at the same time. There may also be more peers later.
    const uint64_t peer_files = std::max<uint64_t>(3 * peers + 8, files / 8);
    if (files < several_loops_files_min) config.threads.api = config.threads.peers = 1;
    const uint64_t more_loops = config.threads.api + config.threads.peers - 2;
    const uint64_t taken = own_files + loop_files * more_loops + shares.store_files +
                           shares.handshake_files + peer_files;
    // A gateway has as many clients again, and connections to other ledgers for them.
    const uint64_t users = config.listen.gateway.empty() ? 1 : 3;
    const uint64_t least = users * client_files_min;
    if (files < taken + least)
        return fail(errc::machine_files,
                    fmt::format("{} open files are allowed, and a node with {} peers needs {}; "
                                "allow more (ulimit -n, LimitNOFILE=)",
                                files, peers, taken + least));
    const uint64_t clients = (files - taken) / users;
    if (config.api.connections_max <= clients) return {};
    const uint64_t wanted = std::exchange(config.api.connections_max, clients);
    return fmt::format(
        "{} open files are allowed (ulimit -n, LimitNOFILE=): {} connections of clients at most, "
        "not {}",
        files, clients, wanted);
}

Result<std::string> fit_threads(uint64_t threads, Config& config, ResourceBudget& shares) {
    const WantedThreads wanted = wanted_threads(config);
    if (threads >= threads_of(config)) {
        config.threads = {.verify = wanted.verify, .api = wanted.api, .peers = wanted.peers};
        config.mining.threads = wanted.mining;
        shares.hash_threads = wanted.hash;
        shares.store_threads = wanted.store;
        return {};
    }
    if (threads < fixed_threads(config) + 2)
        return fail(errc::machine_threads,
                    fmt::format("{} threads are allowed, and a node needs {}; allow more (ulimit "
                                "-u, TasksMax=)",
                                threads, fixed_threads(config) + 2));
    const uint64_t helpers = threads - fixed_threads(config);
    config.mining.threads = std::min(wanted.mining, helpers / 2);
    config.threads = {
        .verify = std::min(wanted.verify, helpers - config.mining.threads), .api = 1, .peers = 1};
    return fmt::format("{} threads are allowed (ulimit -u, TasksMax=): {} check signatures",
                       threads, config.threads.verify);
}

}  // namespace

SystemLimits probe_system_limits(uint64_t threads_wanted) {
    // After a recovery, the node starts again in this process, where RocksDB has kept its threads.
    static std::atomic<uint64_t> threads_found = 0;
    threads_found = std::max(threads_found.load(), count_threads(threads_wanted));
    return {.open_files = raise_open_files(),
            .memory_bytes = stages::usable_memory_bytes(),
            .threads = std::min(threads_found.load(), threads_wanted)};
}

uint64_t threads_of(const Config& config) {
    const WantedThreads wanted = wanted_threads(config);
    return fixed_threads(config) + wanted.verify + wanted.mining + wanted.hash + (wanted.api - 1) +
           (wanted.peers - 1) + (wanted.store - store_threads_min);
}

Result<ResourceBudget> fit_to_machine(const SystemLimits& machine, size_t peers, Config& config) {
    ResourceBudget shares;
    auto threads = TRY(fit_threads(machine.threads, config, shares));
    auto files = TRY(fit_files(machine.open_files, peers, config, shares));
    auto memory = TRY(fit_memory(machine.memory_bytes, config, shares.memory));
    for (const std::string& note : {files, threads, memory})
        if (!note.empty()) shares.note += (shares.note.empty() ? "" : "; ") + note;
    return shares;
}

}  // namespace holdfast::app
