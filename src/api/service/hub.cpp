// How clients follow the ledger: subscriptions, and filters that they poll.
#include "api/service/hub.h"

#include <algorithm>
#include <utility>

#include "api/wire/eth_values.h"
#include "api/wire/json.h"
#include "crypto/ed25519.h"

namespace holdfast::api {
namespace {

// Subscriptions, their limits and their notices.

size_t terms_in(const SubscriptionSpec& subject) {
    size_t terms = subject.logs.addresses.size() + subject.transactions.size();
    for (const auto& any_of : subject.logs.topics) terms += any_of.size();
    return terms;
}

bool wants_all_receipts(const SubscriptionSpec& subject) {
    return subject.topic == Topic::receipts && subject.transactions.empty();
}

std::unexpected<RpcError> connection_closed() {
    return rpc_fail(rpc_code::server_error, "the connection is closed");
}

/// Unpredictable: over HTTP, only the id separates one client's filter from another's. It is a
/// quantity: a client that stores it as a number returns it without leading zeros, so it has none.
std::string new_id() {
    std::array<uint8_t, 16> bytes{};
    crypto::random_bytes(bytes);
    bytes.front() |= 0x80;
    return to_hex0x(bytes);
}

std::unexpected<RpcError> too_many(std::string_view what, size_t limit) {
    return rpc_fail(rpc_code::limit_exceeded, fmt::format("too many {} (limit {})", what, limit));
}

}  // namespace

RpcResult Hub::subscribe(SubscriptionSpec subject, const std::shared_ptr<Subscriber>& subscriber) {
    if (subscriber->is_dropped_) return connection_closed();
    if (subscriber->held() >= held_max_) return too_many("subscriptions", held_max_);
    // They are the largest notices, and the same for each subscription.
    if (wants_all_receipts(subject) && subscriber->has_all_receipts_)
        return too_many("subscriptions of one connection to all receipts", 1);
    if (!totals_.filter_terms.take(terms_in(subject)))
        return too_many("addresses and topics in the subscriptions of all clients",
                        filter_terms_max);
    const std::string id = new_id();
    const Topic topic = subject.topic;
    subscriber->ids_.insert(id);
    if (wants_all_receipts(subject)) subscriber->has_all_receipts_ = true;
    if (topic == Topic::pending_transactions) {
        ++pending_listeners_;
        ++totals_.pending;
    }
    if (topic == Topic::syncing) new_to_syncing_.insert(id);
    const BloomQuery blooms(subject.logs);
    of(topic).emplace(id, Subscription{std::move(subject), blooms, subscriber});
    ++subscriptions_;
    ++totals_.all;
    return json_text(id);
}

bool Hub::unsubscribe(const std::string& id, Subscriber& subscriber) {
    if (!subscriber.ids_.contains(id)) return false;
    for (Subscriptions& of_topic : by_topic_) {
        const auto removed = of_topic.extract(id);
        if (removed.empty()) continue;
        const SubscriptionSpec& subject = removed.mapped().subject;
        subscriber.ids_.erase(id);
        if (wants_all_receipts(subject)) subscriber.has_all_receipts_ = false;
        totals_.filter_terms.give_back(terms_in(subject));
        if (subject.topic == Topic::pending_transactions) {
            --pending_listeners_;
            --totals_.pending;
        }
        new_to_syncing_.erase(id);
        --subscriptions_;
        --totals_.all;
        return true;
    }
    return false;
}

void Hub::drop(Subscriber& subscriber) {
    subscriber.is_dropped_ = true;
    const std::vector<std::string> ids(subscriber.ids_.begin(), subscriber.ids_.end());
    for (const std::string& id : ids) unsubscribe(id, subscriber);
    filters_.remove_owned(*subscriber.filters_);
}

RpcResult Hub::add_filter(Filter filter, const std::shared_ptr<Subscriber>& owner) {
    if (owner != nullptr) {
        if (owner->is_dropped_) return connection_closed();
        if (owner->held() >= held_max_) return too_many("filters of one connection", held_max_);
    }
    const std::string id = new_id();
    if (!filters_.add(id, std::move(filter), owner == nullptr ? nullptr : owner->filters_))
        return too_many("filters", filters_.count_max());
    return json_text(id);
}

void Hub::push(const std::string& id, const Subscription& subscription, std::string_view result) {
    const auto subscriber = subscription.subscriber.lock();
    if (subscriber == nullptr) return;
    JsonOut out(result.size() + 128);
    out.object().key("jsonrpc").text("2.0").key("method").text("eth_subscription");
    out.key("params").object().key("subscription").text(id);
    out.key("result").raw(result).end_object().end_object();
    subscriber->push(std::make_shared<const std::string>(out.take()));
}

void Hub::push_logs(const std::string& id, const Subscription& subscription,
                    const chain::Block& block, const std::vector<chain::Receipt>& receipts,
                    bool removed) {
    if (!subscription.blooms.may_match(block.header.logs_bloom)) return;
    const auto number_in = [&](const std::optional<BlockRef>& bound) {
        return bound && bound->kind == BlockRef::Kind::number ? bound->height : block.header.number;
    };
    const LogFilter& wanted = subscription.subject.logs;
    if (block.header.number < number_in(wanted.from) || block.header.number > number_in(wanted.to))
        return;
    size_t log_index = 0;
    for (size_t i = 0; i < receipts.size(); ++i) {
        for (const chain::Log& log : receipts[i].logs) {
            if (subscription.subject.logs.matches(log)) {
                JsonOut out;
                write_log(out, log, block, i, log_index, removed);
                push(id, subscription, out.take());
            }
            ++log_index;
        }
    }
}

/// The wanted receipts of a block together.
void Hub::push_receipts(const std::string& id, const Subscription& subscription,
                        const ledger::Executed& executed) {
    const auto& wanted = subscription.subject.transactions;
    JsonOut out;
    out.array();
    bool has_any = false;
    for (size_t i = 0, logs = 0; i < executed.receipts.size(); ++i) {
        if (wanted.contains(executed.block.transactions[i]->hash)) {
            write_receipt(out, executed, i, logs);
            has_any = true;
        }
        logs += executed.receipts[i].logs.size();
    }
    if (has_any) push(id, subscription, out.end_array().take());
}

void Hub::on_block(const ledger::Executed& executed) {
    if (!executed.receipts.empty()) {
        for (const auto& [id, subscription] : of(Topic::logs))
            push_logs(id, subscription, executed.block, executed.receipts, false);
        std::string receipts;
        for (const auto& [id, subscription] : of(Topic::receipts)) {
            if (wants_all_receipts(subscription.subject)) {
                if (receipts.empty()) receipts = receipts_json(executed);
                push(id, subscription, receipts);
            } else {
                push_receipts(id, subscription, executed);
            }
        }
    }
    if (of(Topic::new_heads).empty()) return;
    JsonOut out(2048);
    out.object();
    write_header_fields(out, executed.block.header, executed.block.hash);
    const std::string head = out.end_object().take();
    for (const auto& [id, subscription] : of(Topic::new_heads)) push(id, subscription, head);
}

void Hub::on_gap(Height from, Height to) {
    const std::string why =
        fmt::format("this node skipped blocks {} to {}: read them from another node", from, to);
    for (const Topic topic : {Topic::new_heads, Topic::logs, Topic::receipts})
        for (const auto& [id, subscription] : of(topic))
            if (const auto subscriber = subscription.subscriber.lock()) subscriber->end_at_gap(why);
}

void Hub::on_cut_off() {
    for (const Subscriptions& of_topic : by_topic_)
        for (const auto& [id, subscription] : of_topic)
            if (const auto subscriber = subscription.subscriber.lock();
                subscriber && subscription.subject.needs_current)
                subscriber->end_at_gap("this node may be cut off from the ledger: use another one");
}

void Hub::on_rolled_back(const ledger::RolledBack& taken) {
    for (size_t i = taken.blocks.size(); i-- > 0;)
        for (const auto& [id, subscription] : of(Topic::logs))
            push_logs(id, subscription, taken.blocks[i], taken.receipts[i], true);
}

void Hub::on_pending(const Hash32& hash) {
    for (const auto& [id, subscription] : of(Topic::pending_transactions))
        push(id, subscription, json_data(hash.view()));
}

bool Hub::has_sync_listeners() const {
    return !by_topic_[static_cast<size_t>(Topic::syncing)].empty();
}

void Hub::on_sync_state(const std::string& state) {
    const auto new_ids = std::exchange(new_to_syncing_, {});
    if (std::exchange(sync_state_, state) == state)
        for (const std::string& id : new_ids) push(id, of(Topic::syncing).at(id), state);
    else
        for (const auto& [id, subscription] : of(Topic::syncing)) push(id, subscription, state);
}

void Hub::abandon() {
    by_topic_ = {};
    new_to_syncing_.clear();
}

// Each call is one step under the lock. The ledger is read between them.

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

void Filters::remove_owned(OwnedFilters& owner) {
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
