// Limits on small and on large machines, and where those of memory are read.
#include "app/node/system_limits.h"

#include <fstream>

#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>

#include "api/service/loop.h"
#include "app/config/testing/test_folder.h"
#include "stages/machine.h"

namespace holdfast::app {
namespace {

TEST(SystemLimits, ALargeOneChangesNothing) {
    Config config;
    const auto shares = fit_to_machine({}, 100, config);
    ASSERT_TRUE(shares);
    EXPECT_EQ(shares->note, "");
    EXPECT_EQ(config.api.connections_max, Config{}.api.connections_max);
    EXPECT_EQ(config.store.cache_bytes, Config{}.store.cache_bytes);
    EXPECT_EQ(config.store.state_cache_bytes, Config{}.store.state_cache_bytes);
    EXPECT_GT(config.threads.verify, 0U) << "as many as there are processors";
}

TEST(SystemLimits, ClientsGetTheFilesThatNothingElseNeeds) {
    for (const uint64_t files : {128U, 256U, 1024U, 4096U, 20'000U}) {
        SCOPED_TRACE(files);
        Config config;
        const auto shares = fit_to_machine({.open_files = files}, 4, config);
        ASSERT_TRUE(shares) << describe(shares.error());
        const uint64_t clients = config.api.connections_max;
        EXPECT_GE(clients, 8U);
        // Four peers that call and are called, and the files that the process needs itself.
        EXPECT_LE(clients + shares->store_files + shares->handshake_files + 8 + 40, files);
        EXPECT_EQ(shares->note.empty(), clients == Config{}.api.connections_max) << shares->note;
    }
}

TEST(SystemLimits, AGatewayNeedsFilesForItsClientsToo) {
    Config alone, gateway;
    gateway.listen.gateway = "127.0.0.1:8600";
    ASSERT_TRUE(fit_to_machine({.open_files = 1024}, 4, alone));
    ASSERT_TRUE(fit_to_machine({.open_files = 1024}, 4, gateway));
    EXPECT_LE(3 * gateway.api.connections_max, alone.api.connections_max);
    EXPECT_GE(gateway.api.connections_max, 8U);
}

TEST(SystemLimits, TooFewFilesOrThreadsAreRefusedWithTheRepair) {
    Config config;
    const auto files = fit_to_machine({.open_files = 64}, 4, config);
    ASSERT_FALSE(files);
    EXPECT_EQ(files.error().code, errc::machine_files);
    EXPECT_NE(files.error().detail.find("LimitNOFILE"), std::string::npos);
    const auto threads = fit_to_machine({.threads = 10}, 4, config);
    ASSERT_FALSE(threads);
    EXPECT_EQ(threads.error().code, errc::machine_threads);
    EXPECT_NE(threads.error().detail.find("TasksMax"), std::string::npos);
}

TEST(SystemLimits, HelpersGetTheThreadsThatAreLeft) {
    Config config;
    config.threads.verify = 64;
    config.mining.threads = 64;
    config.threads.api = 4;
    uint64_t least = 0;  // with one of each
    for (Config copy = config; !fit_to_machine({.threads = least}, 4, copy);) ++least;
    const auto shares = fit_to_machine({.threads = least + 8}, 4, config);
    ASSERT_TRUE(shares);
    EXPECT_EQ(config.threads.verify + config.mining.threads, 10U);
    EXPECT_EQ(config.threads.api + config.threads.peers, 2U);
    EXPECT_EQ(shares->hash_threads, 0U);
    EXPECT_GT(config.threads.verify, 0U);
    EXPECT_GT(config.mining.threads, 0U);
    EXPECT_NE(shares->note, "");
}

TEST(SystemLimits, AGatewayNeedsThreadsOfItsOwn) {
    Config config;
    const uint64_t without = threads_of(config);
    config.listen.gateway = "127.0.0.1:1";
    EXPECT_EQ(threads_of(config), without + api::worker_count() + 2);
}

TEST(SystemLimits, ThreadsOfAnEarlierStartInTheProcessStillCount) {
    const auto probe_twice = [] {
        probe_system_limits(3);
        const rlimit no_more{};
        constexpr uid_t unprivileged = 65534;  // the limit does not apply to root
        if (::getuid() == 0 && ::setuid(unprivileged) != 0) ::_exit(1);
        ::setrlimit(RLIMIT_NPROC, &no_more);
        ::_exit(static_cast<int>(probe_system_limits(3).threads));
    };
    EXPECT_EXIT(probe_twice(), ::testing::ExitedWithCode(3), "");
}

TEST(SystemLimits, TheCacheGivesWayToWhatMustFit) {
    Config config;
    const auto shares = fit_to_machine({.memory_bytes = 224 << 20}, 4, config);
    ASSERT_TRUE(shares);
    EXPECT_LE(memory_bytes_of(config, shares->memory), 224U << 20);
    EXPECT_NE(shares->note.find("224 MiB"), std::string::npos) << shares->note;
}

void write_text(const std::filesystem::path& file, std::string_view text) {
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text;
}

TEST(SystemLimits, MemoryIsWhatTheTightestGroupLeaves) {
    const uint64_t all = stages::usable_memory_bytes("/nowhere");
    EXPECT_GT(all, 1U << 20);
    const TestFolder today, older, contained;
    write_text(today / "proc/self/cgroup", "0::/a/b\n");
    write_text(today / "sys/fs/cgroup/a/b/memory.max", "max\n");
    write_text(today / "sys/fs/cgroup/a/memory.max", "1000000\n");
    EXPECT_EQ(stages::usable_memory_bytes(today / ""), 1'000'000U);
    write_text(today / "sys/fs/cgroup/a/b/memory.high", "900000\n");
    EXPECT_EQ(stages::usable_memory_bytes(today / ""), 900'000U);
    write_text(older / "proc/self/cgroup", "9:name=systemd:/x\n4:memory:/a\n0::/\n");
    write_text(older / "sys/fs/cgroup/memory/a/memory.limit_in_bytes", "2000000\n");
    write_text(older / "sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
    EXPECT_EQ(stages::usable_memory_bytes(older / ""), 2'000'000U);
    write_text(contained / "proc/self/cgroup", "0::/../elsewhere\n");
    write_text(contained / "sys/fs/cgroup/memory.max", "3000000\n");
    EXPECT_EQ(stages::usable_memory_bytes(contained / ""), 3'000'000U);
}

TEST(SystemLimits, AQuotaOfTimeLimitsTheCores) {
    const size_t all = stages::usable_cores("/nowhere");
    const TestFolder today, older;
    write_text(today / "proc/self/cgroup", "0::/a/b\n");
    write_text(today / "sys/fs/cgroup/a/b/cpu.max", "max 100000\n");
    EXPECT_EQ(stages::usable_cores(today / ""), all);
    write_text(today / "sys/fs/cgroup/a/cpu.max", "150000 100000\n");
    EXPECT_EQ(stages::usable_cores(today / ""), std::min<size_t>(all, 2));
    write_text(today / "sys/fs/cgroup/cpu.max", "5000 100000\n");
    EXPECT_EQ(stages::usable_cores(today / ""), 1U);
    write_text(older / "proc/self/cgroup", "3:cpuset:/\n2:cpu,cpuacct:/\n");
    write_text(older / "sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n");
    write_text(older / "sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "-1\n");
    EXPECT_EQ(stages::usable_cores(older / ""), all);
    write_text(older / "sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "100000\n");
    EXPECT_EQ(stages::usable_cores(older / ""), 1U);
}

TEST(SystemLimits, IsLookedAt) {
    const SystemLimits machine = probe_system_limits(3);
    EXPECT_EQ(machine.threads, 3U);
    EXPECT_GT(machine.open_files, 0U);
}

}  // namespace
}  // namespace holdfast::app
