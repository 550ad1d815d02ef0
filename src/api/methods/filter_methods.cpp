// Subscriptions over WebSocket, and filters that are polled.
#include <algorithm>

#include "api/methods/methods.h"
#include "api/service/log_query.h"
#include "api/service/pages.h"
#include "api/wire/json.h"
#include "base/saved_text.h"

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

// Clients recognize the first three words.
std::unexpected<RpcError> no_filter(const Call& call) {
    if (call.retries() != Retries::safe)
        return rpc_fail(rpc_code::server_error, "filter not found");
    return rpc_fail(rpc_code::server_error,
                    "filter not found: it has expired, or another node created it. Behind a load "
                    "balancer, keep each client at one node, or use a WebSocket or "
                    "holdfast_logsAfter");
}

/// The block up to which the filter reports. With "up to finalized", a log is reported once it is
/// final.
Height reported_up_to(const Filter& filter, const ledger::LedgerView& reader) {
    const auto& to = filter.logs.to;
    return to && to->kind == BlockRef::Kind::finalized ? reader.finalized() : reader.head();
}

/// The first block that a new filter reports. The tags of the newest blocks mean "from now on".
Height first_reported(const Filter& filter, const ledger::LedgerView& reader) {
    const BlockRef from = filter.logs.from.value_or(BlockRef{});
    if (from.kind == BlockRef::Kind::number) return from.height;
    if (from.kind == BlockRef::Kind::earliest) return reader.lowest_block();
    if (from.kind == BlockRef::Kind::finalized) return reader.finalized().next();
    return reported_up_to(filter, reader).next();
}

/// Block 0 does not count: Go's client sends it if the program names none. [geth ethclient]
bool starts_in_past(const BlockRef& from, const ledger::LedgerView& reader) {
    if (from.kind == BlockRef::Kind::number)
        return from.height > Height{} && from.height <= reader.head();
    if (from.kind == BlockRef::Kind::finalized) return reader.is_final_by_work();
    return from.kind == BlockRef::Kind::earliest;
}

/// With true, geth sends whole transactions.
std::expected<void, RpcError> refuse_whole_transactions(const Call& call, size_t index) {
    const auto is_whole = TRY(call.params().boolean(index, false));
    if (!is_whole) return {};
    return bad_param(index,
                     "only hashes are sent: leave this out, and use eth_getTransactionByHash");
}

std::string unquoted(const std::string& id) {
    return id.substr(1, id.size() - 2);
}

RpcResult add_filter(Service& service, const Call& call, Topic topic, LogFilter logs) {
    Filter filter;
    filter.topic = topic;
    filter.logs = std::move(logs);
    filter.used = service.now();
    while (true) {
        const uint64_t rollbacks = service.filters().rollbacks();
        const LedgerView reader = service.backend().reader();
        filter.next_block = first_reported(filter, reader);
        filter.first_new = reported_up_to(filter, reader).next();
        std::string id = TRY(service.hub().add_filter(filter, call.caller().subscriber));
        if (service.filters().rollbacks() == rollbacks) return id;
        // That rollback may not have moved it back.
        service.filters().remove(unquoted(id));
    }
}

}  // namespace

RpcResult subscribe(Service& service, const Call& call) {
    const auto topic = TRY(call.params().text(0));
    if (call.caller().subscriber == nullptr) {
        auto refusal = rpc_fail(
            rpc_code::method_not_found, "the method eth_subscribe does not exist/is not available",
            R"({"code":"api.websocket_only","detail":"subscriptions need WebSocket"})");
        refusal.error().named_json = refusal.error().data_json;
        return refusal;
    }
    const auto known = std::ranges::find(topics(), topic, &NamedTopic::name);
    if (known == topics().end())
        return rpc_fail(
            rpc_code::invalid_params,
            fmt::format("no \"{}\" subscription in eth namespace", cut_text(topic, 32)));
    SubscriptionSpec subject{.topic = known->topic, .logs = {}, .transactions = {}};
    subject.needs_current = call.retries() == Retries::safe && known->topic != Topic::syncing;
    if (const Status is_fed = service.check_fed(); subject.needs_current && !is_fed)
        return rpc_fail(is_fed.error());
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
    const std::optional<BlockRef> from = subject.logs.from;
    std::string id = TRY(service.hub().subscribe(std::move(subject), call.caller().subscriber));
    // Only now, or a block between the check and the subscription would be missed.
    if (from && starts_in_past(*from, service.backend().reader())) {
        service.hub().unsubscribe(unquoted(id), *call.caller().subscriber);
        return bad_param(1,
                         "fromBlock: a subscription sends no earlier logs; leave it out, or use "
                         "holdfast_logsAfter");
    }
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
    return service.filters().remove(id) ? "true" : "false";
}

namespace {

/// Only after so long does a closed connection mean that the client gave up. Some clients close
/// their sending side at once, and still read the response.
constexpr Duration slow_poll_min = 250ms;
/// Limits the work of one poll: pages.h has the limits of a page.
constexpr size_t poll_pages_max = 64;

/// One call of eth_getFilterChanges, for logs or blocks.
struct Poll {
    Call call;
    std::string_view id;
    Filter filter;  ///< as it was at the start
    uint64_t rollbacks = 0;
    Instant started;
    Result<std::optional<BlockPage>> page;  ///< null: no new block
};

/// The blocks that the filter has yet to report. Null: none.
std::optional<BlockRange> unreported(const Filter& filter, const ledger::LedgerView& reader) {
    constexpr auto number = BlockRef::Kind::number;
    const LogFilter& logs = filter.logs;
    Height from = filter.next_block, to = reported_up_to(filter, reader);
    if (logs.from && logs.from->kind == number) from = std::max(from, logs.from->height);
    if (logs.to && logs.to->kind == number) to = std::min(to, logs.to->height);
    if (from > to || logs.block_hash) return std::nullopt;
    return BlockRange{from, to};
}

/// All blocks that the filter has yet to report, as one page. Clients take the answer to a poll as
/// complete, and may move their checkpoint to the head. [firefly-evmconnect event_stream.go]
/// Errors: errc::too_old if that is too much, errc::pruned, errc::timeout.
Result<std::optional<BlockPage>> read_changes(Service& service, const ledger::LedgerView& reader,
                                              const Poll& poll) {
    const auto range = unreported(poll.filter, reader);
    if (!range) return std::nullopt;
    const BloomQuery blooms(poll.filter.logs);
    const auto page_from = [&](Height from) {
        return poll.filter.topic == Topic::new_heads
                   ? page_of_hashes(reader, from, range->to)
                   : page_of_logs(service, reader, poll.filter.logs, blooms, from, range->to);
    };
    BlockPage all = TRY(page_from(range->from));
    // The time before the filter can be of any length, so it comes in pages.
    if (all.last.next() < poll.filter.first_new) return all;
    for (size_t pages = 1; all.last < range->to; ++pages) {
        if (poll.call.is_over()) return fail(errc::timeout);
        if (pages == poll_pages_max) return fail(errc::too_old);
        const BlockPage next = TRY(page_from(all.last.next()));
        all.last = next.last;
        all.last_hash = next.last_hash;
        if (next.is_empty()) continue;
        if (all.is_empty())
            all.items = next.items;
        else
            all.items.replace(all.items.size() - 1, 1, ",").append(next.items, 1);
        if (all.items.size() > logs_bytes_max) return fail(errc::too_old);
    }
    return all;
}

/// Later polls would fail too. After geth's words, clients create a new filter, or read the blocks
/// since their checkpoint in smaller ranges.
void end_overfull_filter(Service& service, const Call& call, std::string_view id) {
    service.filters().remove(id);
    call.reply(rpc_fail(rpc_code::server_error,
                        "filter not found: it was deleted, because its changes do not fit into one "
                        "answer. Poll more often, and read missed logs with eth_getLogs"));
}

void fail_poll(Service& service, const Poll& poll, const Error& error) {
    if (error.code == errc::too_old) return end_overfull_filter(service, poll.call, poll.id);
    poll.call.reply(rpc_fail(error));
}

/// "Nothing is new" is an answer that a node cannot give if it is cut off. After the usual code for
/// that, viem would replace its filter, and miss the logs in between. [viem watchEvent.ts]
RpcResult no_changes(const Service& service, const Call& call) {
    const Status is_fed = call.retries() == Retries::safe ? service.check_fed() : Status();
    if (is_fed) return "[]";
    auto refusal = rpc_fail(is_fed.error());
    refusal.error().code = rpc_code::resource_unavailable;
    return refusal;
}

/// On the loop's thread. The filter advances only together with a response that has the page.
void finish_poll(Service& service, Poll& poll) {
    const Call& call = poll.call;
    const auto& has_gone = call.caller().has_gone;
    const bool is_slow = service.now() - poll.started >= slow_poll_min;
    if (call.is_over() || (is_slow && has_gone && has_gone()))
        return call.reply(rpc_fail({errc::timeout, "no client waits for the changes any more"}));
    Filters& filters = service.filters();
    const Height from = poll.filter.next_block;
    if (poll.page && *poll.page) {
        BlockPage& page = **poll.page;
        if (filters.advance(poll.id, from, page.last.next(), poll.rollbacks)) {
            if (!call.reply_page(std::move(page.items))) filters.move_back(poll.id, from);
            return;
        }
    }
    if (filters.rollbacks() != poll.rollbacks) return get_filter_changes(service, call);
    if (!poll.page) return fail_poll(service, poll, poll.page.error());
    // There is no new block, or another poll has reported it meanwhile.
    call.reply(no_changes(service, call));
}

/// On the loop's thread. Programs read the past with eth_getFilterLogs, and then poll for the rest.
/// Those polls must not repeat the past. [web3.py get_all_entries]
void reply_with_past(Service& service, const Call& call, std::string_view id, RpcResult logs) {
    // Otherwise FireFly would repeat the call without end. [firefly-evmconnect event_stream.go]
    if (!logs && logs.error().code == rpc_code::limit_exceeded) {
        service.filters().remove(id);
        return call.reply(
            rpc_fail(rpc_code::server_error,
                     "filter not found: it was deleted. Read its logs with eth_getLogs: " +
                         logs.error().message));
    }
    if (!logs) return call.reply(std::move(logs));
    const auto before = service.filters().find(id, service.now());
    // Before the reply, since the next poll may come on another loop.
    service.filters().skip_past(id);
    if (!call.reply_page(std::move(*logs)) && before)
        service.filters().move_back(id, before->next_block);
}

}  // namespace

void get_filter_changes(Service& service, const Call& call) {
    const auto id = call.params().text(0);
    if (!id) return call.reply(std::unexpected(id.error()));
    const uint64_t rollbacks = service.filters().rollbacks();
    const auto filter = service.filters().find(*id, service.now());
    if (!filter) return call.reply(no_filter(call));

    if (filter->topic == Topic::pending_transactions) {
        const auto hashes = service.filters().take_pending(*id);
        if (!hashes) return end_overfull_filter(service, call, *id);
        if (hashes->empty()) return call.reply(no_changes(service, call));
        JsonOut out;
        out.array();
        for (const Hash32& hash : *hashes) out.data(hash);
        return call.reply(out.end_array().take());
    }
    const auto range = unreported(*filter, service.backend().reader());
    if (!range) return call.reply(no_changes(service, call));
    const auto poll =
        std::make_shared<Poll>(Poll{call, *id, *filter, rollbacks, service.now(), std::nullopt});
    service.read(
        [&service, poll](const LedgerView& reader) -> Service::Completion {
            if (!poll->call.is_over()) poll->page = read_changes(service, reader, *poll);
            return [&service, poll] {
                service.dispatch([&service, poll] { finish_poll(service, *poll); });
            };
        },
        [&service, poll](const Error& error) { fail_poll(service, *poll, error); },
        work_for_page(range->from, range->to));
}

void get_filter_logs(Service& service, const Call& call) {
    const auto id = call.params().text(0);
    if (!id) return call.reply(std::unexpected(id.error()));
    const auto filter = service.filters().find(*id, service.now());
    if (!filter || filter->topic != Topic::logs) return call.reply(no_filter(call));
    service.read(
        [&service, call, id = *id, wanted = filter->logs](const LedgerView& reader) {
            // web3j asks for the past of each filter, also of one that starts later.
            const bool starts_later = wanted.from && wanted.from->kind == BlockRef::Kind::number &&
                                      wanted.from->height > reader.head();
            const auto logs = std::make_shared<RpcResult>(
                starts_later ? "[]" : find_logs(service, reader, wanted));
            const auto reply = [&service, call, id, logs] {
                reply_with_past(service, call, id, std::move(*logs));
            };
            return [&service, reply] { service.dispatch(reply); };
        },
        call.error_reply());
}

}  // namespace method

}  // namespace holdfast::api
