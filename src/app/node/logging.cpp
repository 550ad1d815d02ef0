// Formats a line in the thread that logs it, and leaves the writing to another.
#include "app/node/logging.h"

#include <array>
#include <chrono>
#include <ctime>

#include <boost/json.hpp>
#include <poll.h>

#include "base/check.h"
#include "base/shown_text.h"
#include "storage/files.h"
#include "storage/line_writer.h"
#include "storage/posix.h"

namespace holdfast::app {
namespace {

constexpr size_t log_waiting_bytes_max = size_t{4} << 20;
/// How long a process that ends waits for the reader of its log.
constexpr Duration log_timeout = 2s;

std::string_view name_of(LogLevel level) {
    constexpr auto names = std::to_array<std::string_view>({"debug", "info", "warning", "error"});
    return names.at(static_cast<size_t>(level));
}

/// Local time, with microseconds and the offset. [RFC 3339 §5.6]
std::string log_time() {
    const auto since = std::chrono::system_clock::now().time_since_epoch();
    const std::time_t seconds = since / 1s;
    std::tm local{};
    ::localtime_r(&seconds, &local);
    const long minutes = std::abs(local.tm_gmtoff) / 60;
    return fmt::format("{}-{:02}-{:02}T{:02}:{:02}:{:02}.{:06}{}{:02}:{:02}", local.tm_year + 1900,
                       local.tm_mon + 1, local.tm_mday, local.tm_hour, local.tm_min, local.tm_sec,
                       since % 1s / std::chrono::microseconds(1), local.tm_gmtoff < 0 ? '-' : '+',
                       minutes / 60, minutes % 60);
}

struct LogFormat {
    uint64_t node = 0;
    bool is_json = false;

    [[nodiscard]] std::string line(std::string_view level, std::string_view component,
                                   std::string_view event) const {
        // The event may have text from a peer or a client.
        if (!is_json)
            return fmt::format("{} {:<8} node{} {:<9} {}\n", log_time(), level, node, component,
                               shown_line(event));
        const boost::json::object fields{{"time", log_time()},
                                         {"level", level},
                                         {"node", node},
                                         {"component", component},
                                         {"event", event}};
        return shown_line(boost::json::serialize(fields)) + "\n";
    }
};

struct ProcessLog {
    LogFormat format;
    std::filesystem::path file;  ///< empty: standard error
    int fd = STDERR_FILENO;
    storage::LineWriter writer;
};
/// Never destroyed: other threads may log while the process ends.
ProcessLog* process_log = nullptr;

Result<int> open_log(const std::filesystem::path& file) {
    const int fd = ::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0640);
    if (fd >= 0) return fd;
    return storage::fail_at(storage::errc::cannot_write, "log.file: " + file.string());
}

void log_fatal(std::string_view message) {
    process_log->writer.add(process_log->format.line("critical", "app", message));
    flush_logging();
}

}  // namespace

Result<Logger> start_logging(const Config& config) {
    const LogFormat format{.node = config.id, .is_json = config.log.format == "json"};
    const auto file = config.log.file.empty() ? "" : config.path(config.log.file);
    const int fd = file.empty() ? STDERR_FILENO : TRY(open_log(file));
    // Lines that cannot be written, as on a full disk, go to standard error.
    const auto write = [fd](std::string_view line) {
        if (!storage::write_waiting(fd, line) && fd != STDERR_FILENO)
            storage::write_waiting(STDERR_FILENO, line);
    };
    const auto gap = [format](uint64_t dropped) {
        return format.line(name_of(LogLevel::warn), "app",
                           fmt::format("{} lines of this log were dropped, because they could not "
                                       "be written in time: check its reader, or its disk",
                                       dropped));
    };
    ::tzset();
    process_log = new ProcessLog{format, file, fd, {write, gap, log_waiting_bytes_max}};
    set_fatal_handler(log_fatal);

    LogLevel least = LogLevel::info;
    if (config.log.level == "debug") least = LogLevel::debug;
    if (config.log.level == "warn") least = LogLevel::warn;
    if (config.log.level == "error") least = LogLevel::error;
    return Logger(
        [log = process_log](LogLevel level, std::string_view component, std::string_view event) {
            log->writer.add(log->format.line(name_of(level), component, event));
        },
        least);
}

Status reopen_log() {
    if (process_log == nullptr || process_log->file.empty()) return {};
    const storage::FileHandle file(TRY(open_log(process_log->file)));
    process_log->writer.flush(log_timeout);
    // The writer keeps its number, which now names the new file.
    if (::dup3(file.fd(), process_log->fd, O_CLOEXEC) >= 0) return {};
    return storage::fail_at(storage::errc::cannot_write, "log.file");
}

void flush_logging() {
    if (process_log != nullptr) process_log->writer.flush(log_timeout);
    pollfd output{.fd = STDERR_FILENO, .events = POLLOUT, .revents = 0};
    if (::poll(&output, 1, log_timeout / 1ms) != 0) return;
    const storage::FileHandle nowhere(::open("/dev/null", O_WRONLY | O_CLOEXEC));
    if (!nowhere || ::dup2(nowhere.fd(), STDERR_FILENO) < 0) ::close(STDERR_FILENO);
}

}  // namespace holdfast::app
