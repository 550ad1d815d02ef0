// [proc(5)]: locks, net/tcp, and for each process its state, threads and open files.
#include "app/commands/other_process.h"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <chrono>
#include <fstream>
#include <map>
#include <sstream>
#include <thread>

#include <fmt/format.h>
#include <sys/stat.h>

#include "sockets/endpoint.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;
namespace ip = boost::asio::ip;

OtherProcess look_at(int pid) {
    OtherProcess process{.pid = pid, .name = {}, .is_suspended = false};
    std::getline(std::ifstream(fmt::format("/proc/{}/comm", pid)), process.name);
    std::ifstream status(fmt::format("/proc/{}/status", pid));
    for (std::string line; std::getline(status, line);)
        if (line.starts_with("State:")) process.is_suspended = line.find_first_of("Tt", 6) == 7;
    return process;
}

/// The kernel prints each four bytes as a number, in the byte order of the processor.
ip::address address_in(std::string_view hex) {
    constexpr size_t digits = 8;
    std::array<uint32_t, 4> words{};
    for (size_t i = 0; i < std::min(words.size(), hex.size() / digits); ++i)
        std::from_chars(&hex[i * digits], &hex[i * digits] + digits, words[i], 16);
    if (hex.size() == digits) return ip::address_v4(ntohl(words[0]));
    const ip::address_v6 address(std::bit_cast<ip::address_v6::bytes_type>(words));
    if (address.is_v4_mapped()) return ip::make_address_v4(ip::v4_mapped, address);
    return address;
}

bool covers(const ip::address& wide, const ip::address& narrow) {
    return wide == narrow || (wide.is_unspecified() && (wide.is_v6() || narrow.is_v4()));
}

struct ListeningSocket {
    ip::address address;
    std::string file;  ///< as the list of a process's open files names it
};

/// IPv4 first: the table does not show whether a socket at `::` takes that too.
std::vector<ListeningSocket> listening(uint16_t port) {
    constexpr std::string_view listens = "0A";
    std::vector<ListeningSocket> found;
    for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
        std::ifstream in(table);
        std::string line;
        std::getline(in, line);  // the heading
        while (std::getline(in, line)) {
            std::istringstream columns(line);
            std::string number, local, remote, state, skipped, inode;
            columns >> number >> local >> remote >> state;
            for (int i = 0; i < 5; ++i) columns >> skipped;
            columns >> inode;
            if (state == listens && local.ends_with(fmt::format(":{:04X}", port)))
                found.push_back({.address = address_in(local.substr(0, local.find(':'))),
                                 .file = fmt::format("socket:[{}]", inode)});
        }
    }
    return found;
}

std::optional<int> pid_of(const std::string& name) {
    int pid = 0;
    const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), pid);
    if (error != std::errc{} || end != name.data() + name.size()) return std::nullopt;
    return pid;
}

std::optional<OtherProcess> owner_of(const ListeningSocket& socket) {
    std::error_code error;
    for (const auto& process : fs::directory_iterator("/proc", error)) {
        const auto pid = pid_of(process.path().filename());
        if (!pid) continue;
        std::error_code closed;
        for (const auto& file : fs::directory_iterator(process.path() / "fd", closed)) {
            std::error_code gone;
            if (fs::read_symlink(file.path(), gone) == socket.file) return look_at(*pid);
        }
    }
    return std::nullopt;
}

/// For each thread: how long it has run or waited for a processor.
std::map<fs::path, std::chrono::nanoseconds> runnable_times(int pid) {
    std::map<fs::path, std::chrono::nanoseconds> times;
    std::error_code error;
    for (fs::directory_iterator thread(fmt::format("/proc/{}/task", pid), error), end;
         !error && thread != end; thread.increment(error)) {
        int64_t ran_ns = 0, waited_ns = 0;
        std::ifstream(thread->path() / "schedstat") >> ran_ns >> waited_ns;
        if (ran_ns > 0) times.emplace(thread->path(), ran_ns + waited_ns);
    }
    return times;
}

}  // namespace

std::optional<OtherProcess> find_lock_holder(const fs::path& lock_file) {
    struct stat file{};
    if (::stat(lock_file.c_str(), &file) != 0) return std::nullopt;
    std::ifstream locks("/proc/locks");
    for (std::string line; std::getline(locks, line);) {
        std::istringstream columns(line);
        std::string number, kind, how, access, pid, place;
        columns >> number >> kind >> how >> access >> pid >> place;
        // Compare only the inode: on some file systems, the kernel's device number differs from
        // that of stat.
        if (!place.ends_with(fmt::format(":{}", file.st_ino))) continue;
        if (const auto holder = pid_of(pid); holder && *holder > 0) return look_at(*holder);
    }
    return std::nullopt;
}

bool is_port_in_use(uint16_t port) {
    return !listening(port).empty();
}

std::optional<OtherProcess> find_port_owner(const sockets::Endpoint& endpoint) {
    const auto wanted = endpoint.host.empty()
                            ? sockets::Addresses{{ip::tcp::v4(), endpoint.port}}
                            : sockets::resolve_name(endpoint).value_or(sockets::Addresses{});
    for (const ListeningSocket& socket : listening(endpoint.port))
        for (const ip::tcp::endpoint& one : wanted)
            if (covers(socket.address, one.address()) || covers(one.address(), socket.address))
                return owner_of(socket);
    return std::nullopt;
}

std::optional<uint64_t> busiest_thread_percent(int pid) {
    const auto start = std::chrono::steady_clock::now();
    auto before = runnable_times(pid);
    if (before.empty()) return std::nullopt;
    std::this_thread::sleep_for(std::chrono::seconds(1));
    std::chrono::nanoseconds longest{};
    for (const auto& [thread, time] : runnable_times(pid))
        longest = std::max(longest, time - before[thread]);
    return static_cast<uint64_t>(100 * longest / (std::chrono::steady_clock::now() - start));
}

}  // namespace holdfast::app
