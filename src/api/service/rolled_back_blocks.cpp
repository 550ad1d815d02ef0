// Only pages search here, so a list is fast enough.
#include "api/service/rolled_back_blocks.h"

namespace holdfast::api {

void RolledBackBlocks::add(const ledger::RolledBack& taken) {
    const MutexLock lock(mutex_);
    for (const chain::Block& block : taken.blocks) {
        for (const auto& transaction : block.transactions)
            entries_.emplace_front(transaction->hash, block.header.number);
        entries_.emplace_front(block.hash, block.header.number);
        if (entries_.size() > hashes_max) entries_.resize(hashes_max);
    }
}

std::optional<Height> RolledBackBlocks::find(const Hash32& hash) const {
    const MutexLock lock(mutex_);
    const auto found = std::ranges::find(entries_, hash, &Entry::first);
    return found == entries_.end() ? std::nullopt : std::optional(found->second);
}

bool RolledBackBlocks::has(Height height) const {
    const MutexLock lock(mutex_);
    return std::ranges::find(entries_, height, &Entry::second) != entries_.end();
}

}  // namespace holdfast::api
