// Readable times, always in UTC: the machine's time zone does not matter.
#include "base/time.h"

#include <fmt/format.h>

namespace holdfast {

std::string utc_text(WallMillis time) {
    const std::chrono::sys_time<std::chrono::milliseconds> since(
        std::chrono::milliseconds(static_cast<int64_t>(time)));
    const auto day = std::chrono::floor<std::chrono::days>(since);
    const std::chrono::year_month_day date(day);
    const std::chrono::hh_mm_ss clock(std::chrono::floor<std::chrono::seconds>(since - day));
    return fmt::format("{}-{:02}-{:02} {:02}:{:02}:{:02} UTC", static_cast<int>(date.year()),
                       static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                       clock.hours().count(), clock.minutes().count(), clock.seconds().count());
}

}  // namespace holdfast
