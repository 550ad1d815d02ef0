// Merges the logs of several ledgers. A filter here has one filter on each ledger.
#include <algorithm>
#include <set>

#include <boost/json.hpp>

#include "api/wire/json.h"
#include "api/wire/params_scalar.h"
#include "crypto/ed25519.h"
#include "gateway/router.h"
#include "gateway/together.h"

namespace holdfast::gateway {
namespace {

namespace json = boost::json;

/// With more addresses, it is cheaper to ask all ledgers for logs than to look up the code.
constexpr size_t looked_up_max = 16;
/// One more than in the ids of a node's own filters, to tell them apart.
constexpr size_t filter_id_bytes = 17;
/// They may wait, and must leave connections to other requests.
constexpr size_t logs_after_calls_max = Client::connections_max / 2;
/// Of the logs that wait for a poll, of all filters. Above it, the filters with such logs end.
constexpr size_t held_bytes_max = api::response_bytes_max;

json::array logs_in(const std::string& text) {
    boost::system::error_code error;
    const json::value found = json::parse(text, error);
    const json::array* list = found.if_array();
    return list == nullptr ? json::array() : *list;
}

/// The first parameter is a filter with `fromBlock`.
UpstreamCall from_latest(UpstreamCall call) {
    json::value params = json::parse(call.params);
    json::object& filter = params.at(0).as_object();
    const json::value* bound = api::scalar::field(filter, "fromBlock");
    for (auto& member : filter)
        if (&member.value() == bound) member.value() = "latest";
    call.params = json::serialize(params);
    return call;
}

}  // namespace

boost::asio::awaitable<api::RpcResult> GatewayRouter::head_of(RoutedCall routed, Hash32 ledger,
                                                              api::Retries retries) {
    std::vector<UpstreamCall> upstream_calls;
    upstream_calls.push_back({"eth_blockNumber"});
    const CallOptions how{.timeout = timeout_,
                          .is_linearizable = is_linearizable(routed),
                          .may_be_outdated = retries != api::Retries::safe};
    const RpcResults numbers = co_await ledgers_.query(ledger, std::move(upstream_calls), how);
    co_return numbers.front();
}

boost::asio::awaitable<api::RpcResult> GatewayRouter::logs_at(RoutedCall routed, Hash32 ledger) {
    const json::value* filter = routed.call.params().at(0);
    if (filter == nullptr) co_return co_await forward(routed, ledger);
    const RpcResult number = co_await head_of(routed, ledger, api::Retries::as_geth);
    if (!number) co_return number;
    const auto head = quantity_in(*number);
    const auto fitting = log_filter_at(filter->get_object(), head.value_or(0));
    if (!fitting || *fitting != filter->get_object()) {
        // A node without a quorum cannot know that the other blocks do not exist.
        const RpcResult sure = co_await head_of(routed, ledger, routed.call.retries());
        if (!sure) co_return sure;
    }
    if (!fitting) co_return "[]";
    std::vector<UpstreamCall> upstream_calls;
    upstream_calls.push_back({"eth_getLogs", "[" + json::serialize(*fitting) + "]"});
    const CallOptions how{.timeout = timeout_, .is_linearizable = is_linearizable(routed)};
    const RpcResults found = co_await ledgers_.query(ledger, std::move(upstream_calls), how);
    co_return found.front();
}

boost::asio::awaitable<std::expected<std::vector<Hash32>, api::RpcError>>
GatewayRouter::ledgers_with_logs(std::vector<Address> addresses, bool is_linearizable) {
    std::vector<Hash32> everywhere;
    for (const GatewayLedgers::Part& part : ledgers_.parts()) everywhere.push_back(part.ledger);
    if (addresses.empty() || addresses.size() > looked_up_max) co_return everywhere;
    std::set<Hash32> wanted;
    for (const Address& address : addresses) {
        const CodeLocations places = co_await code_of(address, is_linearizable);
        if (places.unknown) co_return std::unexpected(ledgers_.silence_of(*places.unknown));
        // The contract may be created later, or the account may have borrowed code before.
        if (places.ledgers.empty()) co_return everywhere;
        wanted.insert(places.ledgers.begin(), places.ledgers.end());
    }
    co_return std::vector<Hash32>(wanted.begin(), wanted.end());
}

boost::asio::awaitable<api::RpcResult> GatewayRouter::logs(RoutedCall routed) {
    const auto filter = routed.call.params().log_filter(0);
    if (!filter) co_return std::unexpected(filter.error());
    if (filter->block_hash) {
        UpstreamCall upstream_call = call_for_block(*filter->block_hash);
        co_return co_await forward_to_holder(routed, std::move(upstream_call));
    }
    const auto ledgers =
        co_await ledgers_with_logs(filter->addresses.items(), is_linearizable(routed));
    if (!ledgers) co_return std::unexpected(ledgers.error());
    std::vector<Awaitable<RpcResult>> steps;
    for (const Hash32& ledger : *ledgers) steps.push_back(logs_at(routed, ledger));
    const auto responses = co_await together<RpcResult>(io_, std::move(steps));
    std::vector<json::array> logs;
    for (const std::optional<RpcResult>& response : responses) {
        if (!response->has_value()) co_return *response;
        logs.push_back(logs_in(**response));
    }
    co_return json::serialize(merge_logs(std::move(logs)));
}

// If `from` is the newest number of all ledgers, one with fewer blocks would report nothing until
// it has as many.
boost::asio::awaitable<api::RpcResult> GatewayRouter::forward_from(RoutedCall routed, Hash32 ledger,
                                                                   api::BlockRef from) {
    if (ledgers_.parts().size() == 1 || from.kind != api::BlockRef::Kind::number ||
        !newest_.means_latest(from.height.value, Clock::now()))
        co_return co_await forward(routed, ledger);
    const RpcResult number = co_await head_of(routed, ledger, routed.call.retries());
    if (!number) co_return number;
    if (from.height.value <= quantity_in(*number).value_or(0) + 1)
        co_return co_await forward(routed, ledger);
    std::vector<UpstreamCall> upstream_calls;
    upstream_calls.push_back(from_latest(upstream_call_of(routed)));
    const CallOptions how{.timeout = timeout_};
    RpcResults responses = co_await ledgers_.query(ledger, std::move(upstream_calls), how);
    co_return std::move(responses.front());
}

boost::asio::awaitable<api::RpcResult> GatewayRouter::logs_after(RoutedCall routed) {
    const auto filter = routed.call.params().log_filter(0);
    if (!filter) co_return std::unexpected(filter.error());
    Hash32 ledger = ledgers_.own();
    if (ledgers_.parts().size() > 1) {
        const auto ledgers =
            co_await ledgers_with_logs(filter->addresses.items(), is_linearizable(routed));
        if (!ledgers) co_return std::unexpected(ledgers.error());
        if (ledgers->size() != 1)
            co_return api::rpc_fail({errc::several_ledgers,
                                     "these logs may be on several ledgers; name contracts of one "
                                     "ledger, or follow each ledger at its own nodes"});
        ledger = ledgers->front();
    }
    if (logs_after_calls_ >= logs_after_calls_max)
        co_return api::rpc_fail({api::errc::overloaded, "calls that wait for logs"});
    const bool has_cursor = !routed.call.params().absent(1);
    const api::BlockRef from = filter->from && !has_cursor ? *filter->from : api::BlockRef{};
    ++logs_after_calls_;
    RpcResult page = co_await forward_from(routed, ledger, from);
    --logs_after_calls_;
    co_return page;
}

// ----------------------------------------------------------------------------------- filters

boost::asio::awaitable<api::RpcResult> GatewayRouter::new_filter(RoutedCall routed) {
    const auto filter = routed.call.params().log_filter(0);
    if (!filter) co_return std::unexpected(filter.error());
    const auto ledgers =
        co_await ledgers_with_logs(filter->addresses.items(), is_linearizable(routed));
    if (!ledgers) co_return std::unexpected(ledgers.error());
    std::vector<Awaitable<RpcResult>> steps;
    const api::BlockRef from = filter->from.value_or(api::BlockRef{});
    for (const Hash32& ledger : *ledgers) steps.push_back(forward_from(routed, ledger, from));
    const auto ids = co_await together<RpcResult>(io_, std::move(steps));
    std::vector<FilterAt> made;
    for (size_t i = 0; i < ids.size(); ++i) {
        if (!ids[i]->has_value()) co_return *ids[i];
        made.push_back({.ledger = (*ledgers)[i], .id = **ids[i]});
    }
    std::array<uint8_t, filter_id_bytes> id{};
    crypto::random_bytes(id);
    id.front() |= 0x80;  // clients that keep it as a number return it without leading zeros
    std::string name = to_hex0x(id);
    filters_.put(name, std::move(made));
    co_return api::json_text(name);
}

boost::asio::awaitable<std::expected<std::vector<api::RpcResult>, api::RpcError>>
GatewayRouter::query_filter(RoutedCall routed) {
    const auto* known = filters_.find(std::string(*routed.call.params().text(0)));
    if (known == nullptr || known->empty())
        co_return api::rpc_fail(api::rpc_code::server_error, "filter not found");
    std::vector<Awaitable<RpcResults>> steps;
    const CallOptions how{.timeout = timeout_, .is_linearizable = is_linearizable(routed)};
    for (const FilterAt& filter : *known) {
        std::vector<UpstreamCall> upstream_calls;
        upstream_calls.push_back({std::string(routed.row->method), "[" + filter.id + "]"});
        steps.push_back(ledgers_.query(filter.ledger, std::move(upstream_calls), how));
    }
    const auto all = co_await together<RpcResults>(io_, std::move(steps));
    std::vector<RpcResult> responses;
    for (const std::optional<RpcResults>& one : all) responses.push_back(one->front());
    co_return responses;
}

// Clients take the answer to a poll as complete, so it fails if one ledger fails. The filters of
// the other ledgers have advanced by then. So their logs are held until a poll succeeds.
boost::asio::awaitable<api::RpcResult> GatewayRouter::filter_changes(RoutedCall routed) {
    const std::string id(*routed.call.params().text(0));
    const auto responses = co_await query_filter(routed);
    if (!responses) co_return std::unexpected(responses.error());
    std::vector<json::array> logs;
    if (const auto held = held_logs_.extract(id)) {
        held_bytes_ -= held.mapped().size();
        logs.push_back(logs_in(held.mapped()));
    }
    std::optional<api::RpcError> error;
    for (const RpcResult& response : *responses) {
        if (response)
            logs.push_back(logs_in(*response));
        else if (!error || error->name == errc::ledger_silent)
            error = response.error();
    }
    std::string merged = json::serialize(merge_logs(std::move(logs)));
    if (merged.size() > api::response_bytes_max) {
        filters_.put(id, {});
        co_return api::rpc_fail(api::rpc_code::server_error,
                                "filter not found: it was deleted, because its changes do not fit "
                                "into one answer. Read them with eth_getLogs");
    }
    if (!error) co_return merged;
    if (held_bytes_ + merged.size() > held_bytes_max) {
        for (const auto& [filter, dropped] : std::exchange(held_logs_, {}))
            filters_.put(filter, {});
        held_bytes_ = 0;
    }
    if (merged != "[]") {
        held_bytes_ += merged.size();
        held_logs_.emplace(id, std::move(merged));
    }
    co_return std::unexpected(std::move(*error));
}

boost::asio::awaitable<api::RpcResult> GatewayRouter::filter_logs(RoutedCall routed) {
    const auto responses = co_await query_filter(routed);
    if (!responses) co_return std::unexpected(responses.error());
    std::vector<json::array> logs;
    for (const RpcResult& response : *responses) {
        if (!response) co_return response;
        logs.push_back(logs_in(*response));
    }
    co_return json::serialize(merge_logs(std::move(logs)));
}

boost::asio::awaitable<api::RpcResult> GatewayRouter::uninstall_filter(RoutedCall routed) {
    const auto responses = co_await query_filter(routed);
    const bool was_there =
        responses && std::ranges::any_of(*responses, [](const RpcResult& response) {
            return response && *response == "true";
        });
    co_return was_there ? "true" : "false";
}

bool GatewayRouter::is_own_filter(const api::Call& call, const Row& row) {
    if (row.route != &GatewayRouter::filter_changes && row.route != &GatewayRouter::filter_logs &&
        row.route != &GatewayRouter::uninstall_filter)
        return false;
    const auto id = call.params().text(0);
    return !id || id->size() != 2 + 2 * filter_id_bytes;
}

}  // namespace holdfast::gateway
