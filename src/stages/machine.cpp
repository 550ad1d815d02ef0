// Reads the limits of both versions of control groups. A file without a number sets no limit.
#include "stages/machine.h"

#include <algorithm>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

#include <sched.h>
#include <unistd.h>

namespace holdfast::stages {
namespace {

/// The folders of all groups whose `controller` applies to this process.
std::vector<std::filesystem::path> control_groups(const std::filesystem::path& root,
                                                  const std::string& controller) {
    std::vector<std::filesystem::path> folders;
    // "0::/path" with cgroups v2, "4:cpu,cpuacct:/path" with v1.
    std::ifstream groups(root / "proc/self/cgroup");
    for (std::string line; std::getline(groups, line);) {
        const size_t first = line.find(':'), second = line.find(':', first + 1);
        if (second == std::string::npos) continue;
        const auto kind = line.substr(first + 1, second - first - 1);
        if (!kind.empty() && !("," + kind + ",").contains("," + controller + ",")) continue;
        // The limits of all groups above apply too. A container may show only the top one.
        std::filesystem::path group = line.substr(std::min(second + 2, line.size()));
        for (bool more = true; more; group = group.parent_path()) {
            more = !group.empty();
            folders.push_back(root / "sys/fs/cgroup" / kind / group);
        }
    }
    return folders;
}

}  // namespace

size_t usable_cores(const std::filesystem::path& root) {
    cpu_set_t allowed;
    int64_t least = std::thread::hardware_concurrency();
    if (::sched_getaffinity(0, sizeof allowed, &allowed) == 0) least = CPU_COUNT(&allowed);
    for (const auto& group : control_groups(root, "cpu")) {
        int64_t quota = 0, period = 0;
        std::ifstream(group / "cpu.max") >> quota >> period;
        std::ifstream(group / "cpu.cfs_quota_us") >> quota;
        std::ifstream(group / "cpu.cfs_period_us") >> period;
        if (quota > 0 && period > 0) least = std::min(least, (quota - 1) / period + 1);
    }
    return static_cast<size_t>(std::max<int64_t>(least, 1));
}

uint64_t usable_memory_bytes(const std::filesystem::path& root) {
    uint64_t least = UINT64_MAX;
    const long pages = ::sysconf(_SC_PHYS_PAGES), page_bytes = ::sysconf(_SC_PAGESIZE);
    if (pages > 0 && page_bytes > 0)
        least = static_cast<uint64_t>(pages) * static_cast<uint64_t>(page_bytes);
    for (const auto& group : control_groups(root, "memory"))
        // Above memory.high, the kernel slows a process down until it hardly runs.
        for (const char* name : {"memory.max", "memory.high", "memory.limit_in_bytes"})
            if (uint64_t bytes = 0; std::ifstream(group / name) >> bytes)
                least = std::min(least, bytes);
    return least;
}

}  // namespace holdfast::stages
