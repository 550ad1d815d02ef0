// From /proc/self/stat [proc(5)]. Its second field may have any characters in its brackets.
#include "api/rest/process_metrics.h"

#include <chrono>
#include <fstream>
#include <iterator>
#include <sstream>
#include <vector>

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

namespace holdfast::api {
namespace {

namespace fs = std::filesystem;

/// Positions after the brackets.
constexpr size_t user_ticks = 11, system_ticks = 12, start_ticks = 19, memory_bytes = 20,
                 resident_pages = 21;

std::vector<uint64_t> numbers_of(const fs::path& stat) {
    std::ifstream file(stat);
    const std::string text{std::istreambuf_iterator<char>(file), {}};
    const size_t bracket = text.rfind(')');
    if (bracket == std::string::npos) return {};
    std::istringstream rest(text.substr(bracket + 1));
    std::vector<uint64_t> numbers;
    // The first is a letter, and some may be negative: they are not used here.
    for (std::string field; rest >> field;)
        numbers.push_back(std::strtoull(field.c_str(), nullptr, 10));
    return numbers;
}

double seconds_since_boot() {
    std::ifstream file("/proc/uptime");
    double seconds = 0;
    file >> seconds;
    return seconds;
}

void add(std::string& text, std::string_view name, std::string_view type, std::string_view help,
         const std::string& value) {
    fmt::format_to(std::back_inserter(text),
                   "# HELP process_{0} {1}\n# TYPE process_{0} {2}\nprocess_{0} {3}\n", name, help,
                   type, value);
}

}  // namespace

std::string process_metrics(const fs::path& folder) {
    std::string text;
    const auto numbers = numbers_of(folder / "stat");
    if (numbers.size() > resident_pages) {
        const auto ticks = static_cast<double>(sysconf(_SC_CLK_TCK));
        const double now =
            std::chrono::duration<double>(std::chrono::system_clock::now().time_since_epoch())
                .count();
        add(text, "cpu_seconds_total", "counter", "processor time of this process",
            fmt::format("{:.2f}",
                        static_cast<double>(numbers[user_ticks] + numbers[system_ticks]) / ticks));
        add(text, "start_time_seconds", "gauge", "when this process began, since 1970",
            fmt::format("{:.0f}", now - seconds_since_boot() +
                                      static_cast<double>(numbers[start_ticks]) / ticks));
        add(text, "virtual_memory_bytes", "gauge", "address space",
            std::to_string(numbers[memory_bytes]));
        add(text, "resident_memory_bytes", "gauge", "memory in use",
            std::to_string(numbers[resident_pages] * static_cast<uint64_t>(sysconf(_SC_PAGESIZE))));
    }
    std::error_code error;
    const auto files = fs::directory_iterator(folder / "fd", error);
    if (!error)
        add(text, "open_fds", "gauge", "open files and connections",
            std::to_string(std::distance(files, fs::directory_iterator())));
    rlimit limit{};
    if (getrlimit(RLIMIT_NOFILE, &limit) == 0)
        add(text, "max_fds", "gauge", "as many may be open", std::to_string(limit.rlim_cur));
    return text;
}

}  // namespace holdfast::api
