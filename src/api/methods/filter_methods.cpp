// Subscriptions over WebSocket, and filters that are polled.
#include <algorithm>

#include "api/methods/methods.h"
#include "api/service/log_query.h"
#include "api/wire/json.h"

namespace holdfast::api {

std::span<const NamedTopic> topics() {
    static constexpr auto all =
        std::to_array<NamedTopic>({{"newHeads", Topic::new_heads},
                                   {"logs", Topic::logs},
                                   {"newPendingTransactions", Topic::pending_transactions},
                                   {"syncing", Topic::syncing},
                                   {"transactionReceipts", Topic::receipts}});
    return all;
}

namespace method {

namespace {

std::unexpected<RpcError> no_filter() {
    return rpc_fail(rpc_code::server_error, "filter not found");
}

/// The block up to which the filter reports. With "up to finalized", a log is reported once it is
/// final.
Height reported_up_to(const Filter& filter, const ledger::LedgerView& reader) {
    const auto& to = filter.logs.to;
    return to && to->kind == BlockRef::Kind::finalized ? reader.finalized() : reader.head();
}

/// With true, geth sends whole transactions.
std::expected<void, RpcError> refuse_whole_transactions(const Call& call, size_t index) {
    const auto is_whole = TRY(call.params().boolean(index, false));
    if (!is_whole) return {};
    return bad_param(index,
                     "only hashes are sent: leave this out, and use eth_getTransactionByHash");
}

RpcResult add_filter(Service& service, const Call& call, Topic topic, LogFilter logs) {
    Filter filter;
    filter.topic = topic;
    filter.logs = std::move(logs);
    filter.next_block = reported_up_to(filter, service.backend().reader()).next();
    filter.next_pending = service.hub().pending_sequence();
    filter.used = service.now();
    return service.hub().add_filter(std::move(filter), call.caller().subscriber);
}

}  // namespace

RpcResult subscribe(Service& service, const Call& call) {
    const auto topic = TRY(call.params().text(0));
    if (call.caller().subscriber == nullptr)
        return rpc_fail(rpc_code::method_not_found,
                        "the method eth_subscribe does not exist/is not available",
                        R"({"code":"api.websocket_only","detail":"subscriptions need WebSocket"})");
    const auto known = std::ranges::find(topics(), topic, &NamedTopic::name);
    if (known == topics().end())
        return rpc_fail(
            rpc_code::invalid_params,
            fmt::format("no \"{}\" subscription in eth namespace", topic.substr(0, 32)));
    SubscriptionSpec subject{.topic = known->topic, .logs = {}, .transactions = {}};
    if (known->topic == Topic::logs) {
        auto wanted = TRY(call.params().log_filter(1));
        if (wanted.to && wanted.to->kind == BlockRef::Kind::finalized &&
            service.backend().genesis().traits().may_roll_back)
            return bad_param(
                1, "toBlock: a subscription does not wait for finality; use eth_newFilter");
        subject.logs = std::move(wanted);
    }
    if (known->topic == Topic::pending_transactions) TRY(refuse_whole_transactions(call, 1));
    if (known->topic == Topic::receipts)
        subject.transactions = TRY(call.params().transaction_hashes(1));
    RpcResult id = service.hub().subscribe(std::move(subject), call.caller().subscriber);
    if (known->topic == Topic::syncing) service.look_at_sync_state();
    return id;
}

RpcResult unsubscribe(Service& service, const Call& call) {
    const auto id = TRY(call.params().text(0));
    const auto& subscriber = call.caller().subscriber;
    if (subscriber == nullptr || !service.hub().unsubscribe(std::string(id), *subscriber))
        return rpc_fail(rpc_code::server_error, "subscription not found");
    return "true";
}

RpcResult new_filter(Service& service, const Call& call) {
    auto filter = TRY(call.params().log_filter(0));
    return add_filter(service, call, Topic::logs, std::move(filter));
}

RpcResult new_block_filter(Service& service, const Call& call) {
    return add_filter(service, call, Topic::new_heads, {});
}

RpcResult new_pending_filter(Service& service, const Call& call) {
    TRY(refuse_whole_transactions(call, 0));
    return add_filter(service, call, Topic::pending_transactions, {});
}

RpcResult uninstall_filter(Service& service, const Call& call) {
    const auto id = TRY(call.params().text(0));
    return service.hub().remove_filter(id) ? "true" : "false";
}

namespace {

RpcResult block_hashes(const ledger::LedgerView& reader, Height from, Height to) {
    JsonOut out;
    out.array();
    for (Height height = from; height <= to; ++height)
        if (const auto hash = reader.block_hash(height)) out.data(*hash);
    return out.end_array().take();
}

/// The part of [from, to] that the filter's own range allows.
RpcResult logs_since(Service& service, const ledger::LedgerView& reader, const LogFilter& filter,
                     Height from, Height to) {
    constexpr auto number = BlockRef::Kind::number;
    if (filter.from && filter.from->kind == number) from = std::max(from, filter.from->height);
    if (filter.to && filter.to->kind == number) to = std::min(to, filter.to->height);
    if (from > to || filter.block_hash) return "[]";
    return find_logs_between(service, reader, filter, from, to);
}

}  // namespace

void get_filter_changes(Service& service, const Call& call) {
    const auto id = call.params().text(0);
    if (!id) return call.reply(std::unexpected(id.error()));
    Filter* filter = service.hub().filter(*id, service.now());
    if (filter == nullptr) return call.reply(no_filter());

    if (filter->topic == Topic::pending_transactions) {
        JsonOut out;
        out.array();
        for (const Hash32& hash : service.hub().pending_since(filter->next_pending)) out.data(hash);
        return call.reply(out.end_array().take());
    }
    const Height from = filter->next_block;
    Height to = reported_up_to(*filter, service.backend().reader());
    if (from > to) return call.reply("[]");
    if (to - from >= filter_poll_blocks_max) to = from + (filter_poll_blocks_max - 1);
    // Changed before the read, so that two polls at once never report the same twice.
    filter->next_block = to.next();
    const bool logs = filter->topic == Topic::logs;
    const bool accepted = service.run(Work::read, [self = service.shared_from_this(), call, from,
                                                   to, logs, wanted = filter->logs] {
        const ledger::LedgerView reader = self->backend().reader();
        // If blocks were rolled back since then, those before them are still reported. The next
        // poll reports their replacements.
        const Height upto = std::min(to, reader.head());
        call.reply(logs ? logs_since(*self, reader, wanted, from, upto)
                        : block_hashes(reader, from, upto));
    });
    if (accepted) return;
    filter->next_block = from;
    call.reply(rpc_fail(Error{errc::overloaded, "reads"}));
}

void get_filter_logs(Service& service, const Call& call) {
    const auto id = call.params().text(0);
    if (!id) return call.reply(std::unexpected(id.error()));
    const Filter* filter = service.hub().filter(*id, service.now());
    if (filter == nullptr || filter->topic != Topic::logs) return call.reply(no_filter());
    reply_from_ledger(service, call, [&service, wanted = filter->logs](const LedgerView& reader) {
        return find_logs(service, reader, wanted);
    });
}

}  // namespace method

}  // namespace holdfast::api
