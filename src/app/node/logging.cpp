// Log lines through spdlog.
#include "app/node/logging.h"

#include <memory>
#include <mutex>

#include <boost/json.hpp>
#include <fcntl.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include "base/check.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

spdlog::level::level_enum level_of(LogLevel level) {
    switch (level) {
        case LogLevel::debug:
            return spdlog::level::debug;
        case LogLevel::info:
            return spdlog::level::info;
        case LogLevel::warn:
            return spdlog::level::warn;
        case LogLevel::error:
            return spdlog::level::err;
    }
    return spdlog::level::err;
}

/// A line may have text from a peer or client, which must not start another line.
std::string one_line(std::string_view text) {
    std::string line(text);
    for (char& c : line)
        if (static_cast<unsigned char>(c) < 0x20) c = ' ';
    return line;
}

void log_last_words(std::string_view message) {
    if (const auto logger = spdlog::default_logger()) {
        logger->critical("{}", one_line(message));
        logger->flush();
    }
}

bool write_whole(int fd, std::string_view text) {
    while (!text.empty()) {
        const ssize_t written = ::write(fd, text.data(), text.size());
        if (written < 0 && errno == EINTR) continue;
        if (written <= 0) return false;
        text.remove_prefix(static_cast<size_t>(written));
    }
    return true;
}

/// Appends to a file. Lines that cannot be written, as on a full disk, go to standard error.
/// spdlog takes the lock, and its library has this base class only for the standard mutex.
class FileSink final : public spdlog::sinks::base_sink<std::mutex> {
  public:
    explicit FileSink(std::filesystem::path file) : file_(std::move(file)) {}
    ~FileSink() override { close_file(); }
    FileSink(const FileSink&) = delete;
    FileSink& operator=(const FileSink&) = delete;

    Status open() {
        const int fd = ::open(file_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0640);
        if (fd < 0)
            return fail(storage::errc::cannot_write,
                        fmt::format("log.file: {}: {}", file_.string(),
                                    std::generic_category().message(errno)));
        const std::lock_guard lock(mutex_);
        close_file();
        fd_ = fd;
        return {};
    }

  protected:
    void sink_it_(const spdlog::details::log_msg& message) override {
        spdlog::memory_buf_t line;
        formatter_->format(message, line);
        const std::string_view text(line.data(), line.size());
        if (!write_whole(fd_, text)) write_whole(STDERR_FILENO, text);
    }
    void flush_() override {}

  private:
    void close_file() const {
        if (fd_ >= 0) ::close(fd_);
    }
    std::filesystem::path file_;
    int fd_ = -1;
};

std::shared_ptr<FileSink> log_file;

}  // namespace

Result<Logger> start_logging(const Config& config) {
    auto out = std::make_shared<spdlog::logger>("holdfast",
                                                std::make_shared<spdlog::sinks::stderr_sink_mt>());
    if (!config.log.file.empty()) {
        log_file = std::make_shared<FileSink>(config.path(config.log.file));
        TRY(log_file->open());
        out->sinks() = {log_file};
    }
    const uint64_t node = config.id;
    const std::string& level = config.log.level;
    const bool json = config.log.format == "json";
    // spdlog fills in time and level; in JSON the rest of the object comes from the sink below.
    if (json)
        out->set_pattern(
            fmt::format(R"({{"time":"%Y-%m-%dT%H:%M:%S.%f%z","level":"%l","node":{},%v}})", node));
    else
        out->set_pattern(fmt::format("%Y-%m-%dT%H:%M:%S.%f%z %-8l node{} %v", node));
    out->set_level(spdlog::level::debug);
    out->flush_on(spdlog::level::info);
    spdlog::set_default_logger(out);
    set_last_words(log_last_words);

    LogLevel least = LogLevel::info;
    if (level == "debug") least = LogLevel::debug;
    if (level == "warn") least = LogLevel::warn;
    if (level == "error") least = LogLevel::error;
    return Logger(
        [out, json](LogLevel at, std::string_view component, std::string_view line) {
            if (json)
                out->log(level_of(at), R"("component":{},"event":{})",
                         boost::json::serialize(boost::json::string(component)),
                         boost::json::serialize(boost::json::string(one_line(line))));
            else
                out->log(level_of(at), "{:<9} {}", component, one_line(line));
        },
        least);
}

Status reopen_log() {
    return log_file ? log_file->open() : Status();
}

void flush_logging() {
    if (const auto logger = spdlog::default_logger()) logger->flush();
}

}  // namespace holdfast::app
