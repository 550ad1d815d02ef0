// The log: its levels, the sink that the application provides, and a limit on frequent lines.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/time.h"

namespace holdfast {

enum class LogLevel { debug, info, warn, error };

/// A cheap, copyable handle. A line at `warn` or above says what happened, what it means and what
/// to do.
class Logger {
  public:
    using Sink = std::function<void(LogLevel, std::string_view component, std::string_view line)>;

    Logger() = default;
    Logger(Sink sink, LogLevel least) : sink_(std::move(sink)), least_(least) {}

    template <class... Args>
    void debug(std::string_view component, fmt::format_string<Args...> format,
               Args&&... args) const {
        write(LogLevel::debug, component, format, std::forward<Args>(args)...);
    }
    template <class... Args>
    void info(std::string_view component, fmt::format_string<Args...> format,
              Args&&... args) const {
        write(LogLevel::info, component, format, std::forward<Args>(args)...);
    }
    template <class... Args>
    void warn(std::string_view component, fmt::format_string<Args...> format,
              Args&&... args) const {
        write(LogLevel::warn, component, format, std::forward<Args>(args)...);
    }
    template <class... Args>
    void error(std::string_view component, fmt::format_string<Args...> format,
               Args&&... args) const {
        write(LogLevel::error, component, format, std::forward<Args>(args)...);
    }

  private:
    template <class... Args>
    void write(LogLevel level, std::string_view component, fmt::format_string<Args...> format,
               Args&&... args) const {
        if (!sink_ || level < least_) return;
        sink_(level, component, fmt::format(format, std::forward<Args>(args)...));
    }

    Sink sink_;
    LogLevel least_ = LogLevel::info;
};

/// Limits the log lines about frequent events. Each line has the number of those left out.
/// At most `lines_max` lines per `interval`, and only one if events were left out in the last one.
class LogGate {
  public:
    explicit LogGate(Duration interval, uint64_t lines_max = 1)
        : interval_(interval), lines_max_(lines_max) {}

    /// Null: write no line. Otherwise the number of events left out since the last line.
    std::optional<uint64_t> pass(Instant now) {
        if (!next_ || now >= *next_) {
            next_ = now + interval_;
            lines_left_ = silent_ > 0 ? 1 : lines_max_;
        }
        if (lines_left_ == 0) {
            ++silent_;
            return std::nullopt;
        }
        --lines_left_;
        return std::exchange(silent_, 0);
    }

    /// For something with a state, which `changed` or not. Call it regularly as well, so that the
    /// last line shows the final state. Null: write no line. Otherwise the number of changes since
    /// the last line.
    std::optional<uint64_t> admit(Instant now, bool changed) {
        if (changed) {
            const auto silent = pass(now);
            return silent ? std::optional(*silent + 1) : std::nullopt;
        }
        if (silent_ == 0 || now < *next_) return std::nullopt;
        next_ = now + interval_;
        lines_left_ = 0;
        return std::exchange(silent_, 0);
    }

  private:
    Duration interval_;
    uint64_t lines_max_;
    uint64_t lines_left_ = 0;
    std::optional<Instant> next_;  ///< when the next interval may start
    uint64_t silent_ = 0;
};

}  // namespace holdfast
