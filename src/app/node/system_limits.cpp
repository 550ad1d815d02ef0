// Divides the machine's resources: first what a node needs to work, then what its clients get.
#include "app/node/system_limits.h"

#include <algorithm>
#include <fstream>
#include <future>
#include <system_error>
#include <thread>
#include <vector>

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

namespace holdfast::app {
namespace {

// Open files.
constexpr uint64_t open_files_max = 1 << 20;  ///< the kernel's default limit
constexpr uint64_t own_files = 48;            ///< logs, journal, locks, listening sockets
constexpr uint64_t store_files_min = 32;
constexpr uint64_t store_files_max = 512;
constexpr uint64_t handshake_files_min = 4;
constexpr uint64_t handshake_files_max = 64;
constexpr uint64_t client_files_min = 8;

// Threads of the node, its network, its API, and its store with background work.
constexpr uint64_t own_threads = 20;

// Memory that no setting covers: code, queues, blocks in flight.
constexpr uint64_t own_memory_bytes = 64 << 20;
constexpr uint64_t cache_bytes_min = 8 << 20;  ///< of the store, and the same for the state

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

uint64_t processors() {
    return std::max(1U, std::thread::hardware_concurrency());
}

std::string mebibytes(uint64_t bytes) {
    return fmt::format("{} MiB", bytes >> 20);
}

/// Returns a note if it had to lower something.
Result<std::string> fit_files(uint64_t files, size_t peers, Config& config,
                              ResourceBudget& shares) {
    shares.store_files = std::clamp(files / 4, store_files_min, store_files_max);
    shares.handshake_files = std::clamp(files / 16, handshake_files_min, handshake_files_max);
    // A peer has one connection for votes and one for blocks, and each of two peers may call the
    // other at the same time. There may also be more peers later.
    const uint64_t peer_files = std::max<uint64_t>(3 * peers + 8, files / 8);
    const uint64_t taken = own_files + shares.store_files + shares.handshake_files + peer_files;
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

Result<std::string> fit_threads(uint64_t threads, Config& config) {
    if (config.threads.verify == 0) config.threads.verify = processors();
    if (config.mining.threads == 0) config.mining.threads = processors();
    if (threads >= threads_of(config)) return {};
    if (threads < own_threads + 2)
        return fail(errc::machine_threads,
                    fmt::format("{} threads are allowed, and a node needs {}; allow more (ulimit "
                                "-u, TasksMax=)",
                                threads, own_threads + 2));
    const uint64_t helpers = threads - own_threads;
    config.mining.threads = std::min(config.mining.threads, helpers / 2);
    config.threads.verify = std::min(config.threads.verify, helpers - config.mining.threads);
    return fmt::format("{} threads are allowed (ulimit -u, TasksMax=): {} check signatures",
                       threads, config.threads.verify);
}

std::string fit_memory(uint64_t memory, Config& config) {
    const uint64_t others =
        own_memory_bytes + 2 * config.store.write_buffer_bytes + config.mempool.bytes_max;
    uint64_t& store = config.store.cache_bytes;
    uint64_t& state = config.store.state_cache_bytes;
    const uint64_t wanted = store + state;
    if (others + wanted <= memory) return {};
    const uint64_t left = memory > others ? memory - others : 0;
    store = std::min(store, std::max(left / 2, cache_bytes_min));
    state = std::min(state, std::max(left - std::min(left, store), cache_bytes_min));
    return fmt::format(
        "the machine has {} of memory, and the settings may use {}: the store's cache has {}, and "
        "that of the state {}",
        mebibytes(memory), mebibytes(others + wanted), mebibytes(store), mebibytes(state));
}

}  // namespace

SystemLimits probe_system_limits(uint64_t threads_wanted) {
    return {.open_files = raise_open_files(),
            .memory_bytes = memory_limit(),
            .threads = count_threads(threads_wanted)};
}

uint64_t memory_limit(const std::filesystem::path& root) {
    uint64_t least = UINT64_MAX;
    const long pages = ::sysconf(_SC_PHYS_PAGES), page_bytes = ::sysconf(_SC_PAGESIZE);
    if (pages > 0 && page_bytes > 0)
        least = static_cast<uint64_t>(pages) * static_cast<uint64_t>(page_bytes);
    // "0::/path" with cgroups v2, "4:memory:/path" with v1.
    std::ifstream groups(root / "proc/self/cgroup");
    for (std::string line; std::getline(groups, line);) {
        const size_t first = line.find(':'), second = line.find(':', first + 1);
        if (second == std::string::npos) continue;
        const auto kind = line.substr(first + 1, second - first - 1);
        if (!kind.empty() && kind != "memory") continue;
        const auto top = root / "sys/fs/cgroup" / kind;
        const auto* name = kind.empty() ? "memory.max" : "memory.limit_in_bytes";
        // The limits of all groups above apply too. A container may show only the top one.
        std::filesystem::path group = line.substr(std::min(second + 2, line.size()));
        for (bool more = true; more; group = group.parent_path()) {
            more = !group.empty();
            uint64_t bytes = 0;
            if (std::ifstream(top / group / name) >> bytes) least = std::min(least, bytes);
        }
    }
    return least;
}

uint64_t threads_of(const Config& config) {
    const auto count = [](uint64_t configured) {
        return configured == 0 ? processors() : configured;
    };
    return own_threads + count(config.threads.verify) + count(config.mining.threads);
}

Result<ResourceBudget> fit_to_machine(const SystemLimits& machine, size_t peers, Config& config) {
    ResourceBudget shares;
    auto files = TRY(fit_files(machine.open_files, peers, config, shares));
    auto threads = TRY(fit_threads(machine.threads, config));
    for (const std::string& note : {files, threads, fit_memory(machine.memory_bytes, config)})
        if (!note.empty()) shares.note += (shares.note.empty() ? "" : "; ") + note;
    return shares;
}

}  // namespace holdfast::app
