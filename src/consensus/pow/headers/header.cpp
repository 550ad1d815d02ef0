// Headers and checkpoints: their only encoding, and the rules that bind a header to its ancestors.
#include "consensus/pow/headers/header.h"

#include "consensus/pow/headers/difficulty.h"

namespace holdfast::pow {

Hash32 hash_of(const Header& header) {
    return consensus::seal_hash(encoded(header));
}

bool is_sealed(const Header& header) {
    return consensus::meets(hash_of(header), header.target.to_big_endian());
}

WallMillis median_of(std::vector<WallMillis> times) {
    const auto middle = times.begin() + static_cast<std::ptrdiff_t>(times.size() / 2);
    std::ranges::nth_element(times, middle);
    return *middle;
}

HeaderError validate_header(const Rules& rules, const Header& parent,
                            const std::vector<WallMillis>& times, const Header& header) {
    // The seal first: it is the cheapest proof of work.
    if (header.target > rules.target_max || !is_sealed(header)) return HeaderError::seal;
    if (header.height != parent.height.next()) return HeaderError::height;
    if (header.target != next_target(rules, parent.height.value, parent.time_ms))
        return HeaderError::target;
    if (header.time_ms <= median_of(times)) return HeaderError::time;
    return HeaderError::none;
}

bool follows(const Rules& rules, const std::optional<Checkpoint>& parent,
             const Checkpoint& checkpoint) {
    const Header before = parent ? parent->header : genesis_header(rules);
    std::vector<WallMillis> times = parent ? parent->times : std::vector<WallMillis>{};
    times.push_back(before.time_ms);
    const Hash32 name = parent ? hash_of(before) : rules.genesis;
    if (checkpoint.header.parent != name) return false;
    if (validate_header(rules, before, times, checkpoint.header) != HeaderError::none) return false;
    if (times.size() > median_blocks - 1) times.erase(times.begin());
    const auto work =
        checked_add(parent ? parent->work : U256{}, work_of(checkpoint.header.target));
    return work && checkpoint.work == *work && checkpoint.times == times;
}

Header genesis_header(const Rules& rules) {
    return {.parent = {},
            .height = {},
            .payload = {},
            .miner = {},
            .time_ms = rules.genesis_time_ms,
            .target = rules.genesis_target};
}

}  // namespace holdfast::pow
