// Numbers of scenario files: anything that is not exactly a number is refused, never rounded.
#include "sim/plan/plan_numbers.h"

#include <algorithm>
#include <charconv>

namespace holdfast::sim {
namespace {

/// "12.345" in units of which `scale` make one; digits beyond that are refused, never rounded.
std::optional<uint64_t> decimal(std::string_view word, uint64_t scale) {
    const size_t point = word.find('.');
    const auto whole = whole_number(word.substr(0, point));
    if (!whole || *whole > UINT64_MAX / scale - 1) return std::nullopt;
    uint64_t value = *whole * scale;
    if (point == std::string_view::npos) return value;
    if (point + 1 == word.size()) return std::nullopt;
    for (const char digit : word.substr(point + 1)) {
        if (digit < '0' || digit > '9' || scale % 10 != 0) return std::nullopt;
        scale /= 10;
        value += static_cast<uint64_t>(digit - '0') * scale;
    }
    return value;
}

std::optional<uint64_t> without(std::string_view word, std::string_view suffix, uint64_t scale) {
    if (!word.ends_with(suffix)) return std::nullopt;
    return decimal(word.substr(0, word.size() - suffix.size()), scale);
}

std::optional<uint64_t> milliseconds_of(std::string_view word) {
    const auto us = time_of(word);
    return us && *us % 1000 == 0 ? std::optional(*us / 1000) : std::nullopt;
}

}  // namespace

std::optional<uint64_t> whole_number(std::string_view word) {
    uint64_t value = 0;
    const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), value);
    if (error != std::errc{} || end != word.data() + word.size()) return std::nullopt;
    return value;
}

std::optional<uint64_t> time_of(std::string_view word) {
    if (word.ends_with("us")) return without(word, "us", 1);
    if (word.ends_with("ms")) return without(word, "ms", 1000);
    if (const auto minutes = without(word, "m", us_per_second);
        minutes && *minutes < duration_max_us)
        return *minutes * 60;
    return without(word, "s", us_per_second);
}

std::optional<uint64_t> node_set(std::string_view word) {
    if (word == "none") return 0;
    uint64_t set = 0;
    while (true) {
        const size_t comma = word.find(',');
        const auto node = whole_number(word.substr(0, comma));
        if (!node || *node == 0 || *node > 64) return std::nullopt;
        set |= uint64_t{1} << (*node - 1);
        if (comma == std::string_view::npos) return set;
        word.remove_prefix(comma + 1);
    }
}

std::optional<uint64_t> amount_of(Unit unit, std::string_view word) {
    switch (unit) {
        case Unit::per_mille:
            return without(word, "%", 10);
        case Unit::microseconds:
            return time_of(word);
        case Unit::milliseconds:
            return milliseconds_of(word);
        case Unit::nodes:
            return node_set(word);
        case Unit::bytes_per_ms:
            return without(word, "B/ms", 1);
        case Unit::times:
            return without(word, "x", 1);
        case Unit::offset_ms: {
            const bool minus = word.starts_with('-');
            if (!minus && !word.starts_with('+')) return std::nullopt;
            const auto ms = milliseconds_of(word.substr(1));
            if (!ms || *ms > no_offset) return std::nullopt;
            return minus ? no_offset - *ms : no_offset + *ms;
        }
        case Unit::lane:
            return static_cast<uint64_t>(std::ranges::find(lane_names, word) - lane_names.begin());
        case Unit::none:
        case Unit::count:
            break;
    }
    return whole_number(word);
}

}  // namespace holdfast::sim
