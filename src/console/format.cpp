// All numbers are as in English; the words around them are not.
#include "console/format.h"

#include <array>
#include <cmath>

#include <fmt/format.h>

#include "base/time.h"

namespace holdfast::console {

std::string size_text(uint64_t bytes) {
    constexpr std::array units{"B", "kB", "MB", "GB", "TB"};
    auto size = static_cast<double>(bytes);
    size_t unit = 0;
    for (; size >= 1000 && unit + 1 < units.size(); ++unit) size /= 1000;
    return fmt::format("{:.{}f} {}", size, size < 10 && unit > 0 ? 1 : 0, units[unit]);
}

std::string grouped(uint64_t number) {
    std::string digits = std::to_string(number);
    for (size_t at = digits.size(); at > 3;) digits.insert(at -= 3, ",");
    return digits;
}

std::string moment(WallMillis time, WallMillis now) {
    constexpr WallMillis day_ms = 86'400'000;
    constexpr size_t date_length = 11, time_length = 8, minute_length = 16;
    const std::string all = utc_text(time);
    return now < time + day_ms ? all.substr(date_length, time_length)
                               : all.substr(0, minute_length);
}

std::string wait_text(uint64_t microseconds) {
    const double ms = static_cast<double>(microseconds) / 1e3;
    return ms < 999.5 ? rate_text(ms) + " ms" : rate_text(ms / 1e3) + " s";
}

std::string rate_text(double rate) {
    if (rate >= 9.95) return grouped(static_cast<uint64_t>(std::llround(rate)));
    std::string digits = fmt::format("{:.1f}", rate);
    if (digits.ends_with(".0")) digits.resize(digits.size() - 2);
    return digits;
}

}  // namespace holdfast::console
