// Receipts, subscriptions and filters that clients wait for.
#include "api/service/hub.h"

#include <algorithm>

#include "api/wire/eth_values.h"
#include "api/wire/json.h"
#include "crypto/ed25519.h"

namespace holdfast::api {

namespace {

constexpr Duration filter_sweep_interval = 1s;
/// For all connections together: comparing a block with so many takes about a millisecond.
constexpr size_t filter_terms_max = 100'000;

size_t terms_in(const SubscriptionSpec& subject) {
    size_t terms = subject.logs.addresses.size() + subject.transactions.size();
    for (const auto& any_of : subject.logs.topics) terms += any_of.size();
    return terms;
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

std::optional<uint64_t> Hub::wait_for_receipt(const Hash32& hash, Instant deadline,
                                              ReceiptWaiter waiter) {
    if (waiters_.size() >= receipt_waiters_max) return std::nullopt;
    const auto at = deadlines_.emplace(deadline, hash);
    waiters_.emplace(hash, Waiter{next_waiter_, std::move(waiter), at});
    count_block_listeners();
    return next_waiter_++;
}

void Hub::stop_waiting(const Hash32& hash, uint64_t number) {
    const auto [first, last] = waiters_.equal_range(hash);
    const auto found =
        std::find_if(first, last, [&](const auto& entry) { return entry.second.number == number; });
    if (found == last) return;
    deadlines_.erase(found->second.deadline);
    waiters_.erase(found);
    count_block_listeners();
}

void Hub::notify_waiters(const Hash32& hash, const RpcResult& response) {
    auto [first, last] = waiters_.equal_range(hash);
    std::vector<ReceiptWaiter> notified;
    for (auto it = first; it != last; ++it) {
        deadlines_.erase(it->second.deadline);
        notified.push_back(std::move(it->second.on_receipt));
    }
    waiters_.erase(first, last);
    count_block_listeners();
    for (const ReceiptWaiter& waiter : notified) waiter(response);
}

RpcResult Hub::subscribe(SubscriptionSpec subject, const std::shared_ptr<Subscriber>& subscriber) {
    if (subscriber->held >= held_max_) return too_many("subscriptions", held_max_);
    // They are the largest notices, and the same for each subscription.
    const auto wants_all_receipts = [](const SubscriptionSpec& one) {
        return one.topic == Topic::receipts && one.transactions.empty();
    };
    if (wants_all_receipts(subject) && std::ranges::any_of(subscriptions_, [&](const auto& entry) {
            return entry.second.key == subscriber.get() && wants_all_receipts(entry.second.subject);
        }))
        return too_many("subscriptions of one connection to all receipts", 1);
    if (filter_terms_ + terms_in(subject) > filter_terms_max)
        return too_many("addresses and topics in the subscriptions of all clients",
                        filter_terms_max);
    std::string id = new_id();
    const BloomQuery blooms(subject.logs);
    subscriptions_.emplace(
        id, Subscription{std::move(subject), blooms, subscriber, subscriber.get(), {}});
    ++subscriber->held;
    count_listeners();
    return json_text(id);
}

bool Hub::unsubscribe(const std::string& id, const Subscriber& subscriber) {
    const auto found = subscriptions_.find(id);
    if (found == subscriptions_.end() || found->second.key != &subscriber) return false;
    if (const auto holder = found->second.subscriber.lock()) --holder->held;
    subscriptions_.erase(found);
    count_listeners();
    return true;
}

void Hub::drop(const Subscriber& subscriber) {
    std::erase_if(subscriptions_,
                  [&](const auto& entry) { return entry.second.key == &subscriber; });
    std::erase_if(filters_, [&](const auto& entry) {
        return entry.second.owned && entry.second.owner.lock().get() == &subscriber;
    });
    count_listeners();
}

RpcResult Hub::add_filter(Filter filter, const std::shared_ptr<Subscriber>& owner) {
    if (filters_.size() >= filters_max_) return too_many("filters", filters_max_);
    if (owner != nullptr) {
        if (owner->held >= held_max_) return too_many("filters of one connection", held_max_);
        ++owner->held;
        filter.owner = owner;
        filter.owned = true;
    }
    std::string id = new_id();
    std::string response = json_text(id);
    filters_.emplace(std::move(id), std::move(filter));
    count_listeners();
    return response;
}

Filter* Hub::filter(std::string_view id, Instant now) {
    const auto found = filters_.find(id);
    if (found == filters_.end()) return nullptr;
    found->second.used = now;
    return &found->second;
}

void Hub::release(Filter& filter) {
    if (const auto owner = filter.owner.lock()) --owner->held;
}

bool Hub::remove_filter(std::string_view id) {
    const auto found = filters_.find(id);
    if (found == filters_.end()) return false;
    release(found->second);
    filters_.erase(found);
    count_listeners();
    return true;
}

std::vector<Hash32> Hub::pending_since(uint64_t& from) const {
    const uint64_t first = std::max(from, pending_first_);
    from = pending_sequence();
    if (first >= from) return {};
    return {pending_.begin() + static_cast<std::ptrdiff_t>(first - pending_first_), pending_.end()};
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

void Hub::on_block(const BlockPtr& executed) {
    if (!waiters_.empty()) {
        size_t log_index = 0, notified = 0;
        for (size_t i = 0; i < executed->receipts.size(); ++i) {
            const Hash32& hash = executed->block.transactions[i]->hash;
            if (waiters_.contains(hash)) {
                ++notified;
                JsonOut out(1536);
                write_receipt(out, *executed, i, log_index);
                notify_waiters(hash, out.take());
            }
            log_index += executed->receipts[i].logs.size();
        }
        if (notified > 0) awaited_in_block_ = notified;
        for (const ledger::SkippedTransaction& left_out : executed->left_out)
            if (!left_out.may_fit_later)
                notify_waiters(left_out.transaction->hash, rpc_fail(left_out.reason));
    }

    std::string head, receipts;
    for (const auto& [id, subscription] : subscriptions_) {
        const Topic topic = subscription.subject.topic;
        if (topic == Topic::logs)
            push_logs(id, subscription, executed->block, executed->receipts, false);
        if (topic == Topic::receipts && !executed->receipts.empty()) {
            if (subscription.subject.transactions.empty()) {
                if (receipts.empty()) receipts = receipts_json(*executed);
                push(id, subscription, receipts);
            } else {
                push_receipts(id, subscription, *executed);
            }
        }
        if (topic != Topic::new_heads) continue;
        if (head.empty()) {
            JsonOut out(2048);
            out.object();
            write_header_fields(out, executed->block.header, executed->block.hash);
            head = out.end_object().take();
        }
        push(id, subscription, head);
    }
}

void Hub::on_rolled_back(const ledger::RolledBack& taken) {
    for (size_t i = taken.blocks.size(); i-- > 0;)
        for (const auto& [id, subscription] : subscriptions_)
            if (subscription.subject.topic == Topic::logs)
                push_logs(id, subscription, taken.blocks[i], taken.receipts[i], true);
    const Height first = taken.blocks.front().header.number;
    for (auto& [id, filter] : filters_) filter.next_block = std::min(filter.next_block, first);
}

void Hub::on_pending(const Hash32& hash) {
    pending_.push_back(hash);
    if (pending_.size() > pending_ring_max) {
        pending_.pop_front();
        ++pending_first_;
    }
    for (const auto& [id, subscription] : subscriptions_)
        if (subscription.subject.topic == Topic::pending_transactions)
            push(id, subscription, json_data(hash.view()));
}

bool Hub::has_sync_listeners() const {
    return std::ranges::any_of(subscriptions_, [](const auto& entry) {
        return entry.second.subject.topic == Topic::syncing;
    });
}

void Hub::on_sync_state(const std::string& state) {
    for (auto& [id, subscription] : subscriptions_)
        if (subscription.subject.topic == Topic::syncing && subscription.sync_state != state) {
            subscription.sync_state = state;
            push(id, subscription, state);
        }
}

// There are a few thousand of each at most, and transactions come much more often than these.
void Hub::count_listeners() {
    const auto follows = [](const auto& entry) {
        return entry.second.topic == Topic::pending_transactions;
    };
    const auto subscribed = [](const auto& entry) {
        return entry.second.subject.topic == Topic::pending_transactions;
    };
    pending_listeners_ = static_cast<size_t>(std::ranges::count_if(subscriptions_, subscribed) +
                                             std::ranges::count_if(filters_, follows));
    filter_terms_ = 0;
    for (const auto& [id, subscription] : subscriptions_)
        filter_terms_ += terms_in(subscription.subject);
    count_block_listeners();
}

void Hub::expire_waiters(Instant now) {
    while (!deadlines_.empty() && deadlines_.begin()->first <= now) {
        const Hash32 hash = deadlines_.begin()->second;
        const auto [first, last] = waiters_.equal_range(hash);
        for (auto it = first; it != last; ++it) {
            if (it->second.deadline != deadlines_.begin()) continue;
            const ReceiptWaiter waiter = std::move(it->second.on_receipt);
            waiters_.erase(it);
            count_block_listeners();
            deadlines_.erase(deadlines_.begin());
            // [EIP-7966] the data of this error is the transaction's hash.
            waiter(rpc_fail(rpc_code::sync_timeout,
                            "The transaction was added to the mempool but wasn't processed within "
                            "the designated timeout.",
                            json_data(hash.view())));
            break;
        }
    }
}

void Hub::abandon() {
    const Waiters waiters = std::move(waiters_);
    waiters_.clear();
    deadlines_.clear();
    subscriptions_.clear();
    filters_.clear();
}

void Hub::tick(Instant now) {
    expire_waiters(now);
    if (now < next_sweep_) return;
    next_sweep_ = now + filter_sweep_interval;
    for (auto it = filters_.begin(); it != filters_.end();) {
        if (now - it->second.used > filter_idle_max) {
            release(it->second);
            it = filters_.erase(it);
        } else {
            ++it;
        }
    }
    count_listeners();
}

}  // namespace holdfast::api
