// One list of heights, in memory.
#include "dev/log_blocks.h"

#include <algorithm>

namespace holdfast::dev {

void LogBlocks::add(const chain::Header& header) {
    const MutexLock lock(mutex_);
    newest_ = header.number;
    if (header.logs_bloom != decltype(header.logs_bloom){}) blocks_.push_back(header.number);
}

void LogBlocks::roll_back(Height newest) {
    const MutexLock lock(mutex_);
    newest_ = newest;
    std::erase_if(blocks_, [newest](Height height) { return height > newest; });
}

// A range that ends with the newest block known here: a block made meanwhile is looked at itself.
std::optional<api::LogLocator::Found> LogBlocks::find(const api::LogFilter& /*filter*/,
                                                      Height from) const {
    constexpr size_t at_once_max = 1024;
    const MutexLock lock(mutex_);
    if (from > newest_) return std::nullopt;
    Found found{.upto = newest_, .blocks = {}};
    auto next = std::ranges::lower_bound(blocks_, from);
    for (; next != blocks_.end() && found.blocks.size() < at_once_max; ++next)
        found.blocks.push_back(*next);
    if (next != blocks_.end()) found.upto = found.blocks.back();
    return found;
}

}  // namespace holdfast::dev
