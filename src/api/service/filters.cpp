// Each call is one step under the lock. The ledger is read between them.
#include "api/service/filters.h"

#include <algorithm>
#include <utility>

namespace holdfast::api {

bool Filters::add(const std::string& id, Filter filter, std::shared_ptr<OwnedFilters> owner) {
    const MutexLock lock(mutex_);
    if (entries_.size() >= count_max_) return false;
    if (owner != nullptr) {
        owner->ids_.insert(id);
        ++owner->count_;
    }
    if (filter.topic == Topic::pending_transactions) ++pending_filters_;
    entries_.emplace(id, Entry{std::move(filter), pending_end_, std::move(owner)});
    return true;
}

Filters::Entry* Filters::entry_of(std::string_view id) {
    const auto found = entries_.find(std::string(id));
    return found == entries_.end() ? nullptr : &found->second;
}

std::optional<Filter> Filters::find(std::string_view id, Instant now) {
    const MutexLock lock(mutex_);
    Entry* entry = entry_of(id);
    if (entry == nullptr) return std::nullopt;
    entry->filter.used = now;
    return entry->filter;
}

Filters::Entries::iterator Filters::erase(Entries::iterator place) {
    const auto& [id, entry] = *place;
    if (entry.owner != nullptr) {
        entry.owner->ids_.erase(id);
        --entry.owner->count_;
    }
    if (entry.filter.topic == Topic::pending_transactions) --pending_filters_;
    return entries_.erase(place);
}

bool Filters::remove(std::string_view id) {
    const MutexLock lock(mutex_);
    const auto found = entries_.find(std::string(id));
    if (found == entries_.end()) return false;
    erase(found);
    return true;
}

void Filters::remove_all(OwnedFilters& owner) {
    const MutexLock lock(mutex_);
    while (!owner.ids_.empty()) erase(entries_.find(*owner.ids_.begin()));
}

void Filters::tick(Instant now) {
    constexpr Duration sweep_interval = 1s;
    const MutexLock lock(mutex_);
    if (now < next_sweep_) return;
    next_sweep_ = now + sweep_interval;
    for (auto it = entries_.begin(); it != entries_.end();) {
        if (now - it->second.filter.used > filter_idle_max) {
            it = erase(it);
        } else {
            ++it;
        }
    }
}

bool Filters::advance(std::string_view id, Height from, Height to, uint64_t rollbacks) {
    const MutexLock lock(mutex_);
    if (rollbacks != rollbacks_) return false;
    Entry* entry = entry_of(id);
    if (entry == nullptr) return true;  // it was removed during its last poll
    if (entry->filter.next_block != from) return false;
    entry->filter.next_block = to;
    return true;
}

void Filters::move_back(std::string_view id, Height to) {
    const MutexLock lock(mutex_);
    if (Entry* entry = entry_of(id))
        entry->filter.next_block = std::min(entry->filter.next_block, to);
}

void Filters::skip_past(std::string_view id) {
    const MutexLock lock(mutex_);
    if (Entry* entry = entry_of(id))
        entry->filter.next_block = std::max(entry->filter.next_block, entry->filter.first_new);
}

std::optional<std::vector<Hash32>> Filters::take_pending(std::string_view id) {
    const MutexLock lock(mutex_);
    Entry* entry = entry_of(id);
    if (entry == nullptr) return std::vector<Hash32>();
    const uint64_t unreported = pending_end_ - std::exchange(entry->next_pending, pending_end_);
    if (unreported > pending_.size()) return std::nullopt;
    return std::vector(pending_.end() - static_cast<ptrdiff_t>(unreported), pending_.end());
}

void Filters::on_pending(const Hash32& hash) {
    if (pending_filters_ == 0) return;
    const MutexLock lock(mutex_);
    pending_.push_back(hash);
    ++pending_end_;
    if (pending_.size() > pending_ring_max) pending_.pop_front();
}

void Filters::on_rolled_back(Height first) {
    const MutexLock lock(mutex_);
    ++rollbacks_;
    for (auto& [id, entry] : entries_) {
        entry.filter.next_block = std::min(entry.filter.next_block, first);
        entry.filter.first_new = std::min(entry.filter.first_new, first);
    }
}

size_t Filters::count() const {
    const MutexLock lock(mutex_);
    return entries_.size();
}

}  // namespace holdfast::api
