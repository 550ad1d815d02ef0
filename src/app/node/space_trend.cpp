// Draws a line through the first and the last sample of a day. Compactions make a store grow and
// shrink, but over a day that is little compared with its growth.
#include "app/node/space_trend.h"

namespace holdfast::app {
namespace {

constexpr Duration between = 5min, known_least = 10min, known_most = 24h;

}  // namespace

std::optional<uint64_t> SpaceTrend::note(Instant now, uint64_t free_bytes, uint64_t reserve) {
    if (samples_.empty() || now >= samples_.back().at + between)
        samples_.push_back({.at = now, .free_bytes = free_bytes});
    while (samples_.front().at + known_most < now) samples_.pop_front();
    const Sample& first = samples_.front();
    if (now - first.at < known_least || free_bytes >= first.free_bytes) return std::nullopt;
    if (free_bytes <= reserve) return 0;
    const double gone = static_cast<double>(first.free_bytes - free_bytes);
    const double seconds = std::chrono::duration<double>(now - first.at).count();
    return static_cast<uint64_t>(static_cast<double>(free_bytes - reserve) / gone * seconds);
}

}  // namespace holdfast::app
