// Starting over, on another network or on none, and what is reported about that network.
#include <boost/json.hpp>

#include "api/wire/params_scalar.h"
#include "base/check.h"
#include "crypto/ed25519.h"
#include "dev/request.h"

namespace holdfast::dev {
namespace {

namespace json = boost::json;

std::string read_headers(const json::value& given, std::vector<std::string>& headers) {
    if (!given.is_object()) return "httpHeaders: not an object";
    headers.clear();
    for (const auto& [name, value] : given.get_object()) {
        if (!value.is_string()) return "httpHeaders: a value is not a string";
        headers.push_back(std::string(name) + ": " + std::string(value.get_string()));
        if (headers.back().find_first_of("\r\n") != std::string::npos)
            return "httpHeaders: a header has a line break";
    }
    return {};
}

/// Reads {jsonRpcUrl, blockNumber, httpHeaders} into `options`. Returns the problem; empty: none.
std::string read_fork_options(const json::object& given, fork::Options& options) {
    options.block.reset();
    std::string problem =
        api::scalar::read_field(given, "blockNumber", &api::scalar::quantity, options.block);
    const json::value* url = api::scalar::field(given, "jsonRpcUrl");
    if (!problem.empty()) return problem;
    if (url != nullptr) {
        if (!url->is_string()) return "jsonRpcUrl: not a string";
        // Headers can contain a password, which is not for another server.
        const std::string text(api::scalar::view_of(url->get_string()));
        if (text != options.http.url) options.http.headers.clear();
        options.http.url = text;
    }
    if (options.block && options.http.url.empty()) return "blockNumber needs jsonRpcUrl";
    const json::value* headers = api::scalar::field(given, "httpHeaders");
    return headers == nullptr ? "" : read_headers(*headers, options.http.headers);
}

}  // namespace

// Without the URL of a node, the network is a new one, as with Hardhat and anvil.
RpcResult reset(const Request& request) {
    const json::value* given = request.params.at(0);
    const json::value* field = given != nullptr && given->is_object()
                                   ? api::scalar::field(given->get_object(), "forking")
                                   : nullptr;
    // anvil also takes these fields without "forking" around them.
    if (field == nullptr && given != nullptr && given->is_object() &&
        (given->get_object().contains("jsonRpcUrl") || given->get_object().contains("blockNumber")))
        field = given;
    if ((given != nullptr && !given->is_object()) || (field != nullptr && !field->is_object()))
        return api::bad_param(0, "expected {forking: {jsonRpcUrl, blockNumber}}");
    fork::ForkContext* forking = request.context.forking;
    fork::RemotePtr remote;
    if (field != nullptr) {
        fork::Options options = forking != nullptr ? forking->options : fork::Options{};
        if (const std::string problem = read_fork_options(field->get_object(), options);
            !problem.empty())
            return api::bad_param(0, problem);
        if (!options.http.url.empty()) {
            if (forking == nullptr) return api::bad_param(0, "forking is not supported here");
            auto connected = fork::connect(options, request.context.network.genesis());
            if (!connected) return api::rpc_fail(connected.error());
            remote = std::move(*connected);
            forking->options = std::move(options);
        }
    }
    crypto::random_bytes(request.context.instance.bytes);
    if (remote == nullptr && (forking == nullptr || forking->store.remote() == nullptr)) {
        request.context.network.with_chain([](Chain& chain) { chain.reset(); });
        return request.done();
    }
    const auto create = [&] {
        const Status created =
            fork::create(forking->store, request.context.network.genesis(), remote);
        CHECK(created.has_value(), "the same genesis was valid before");
    };
    request.context.network.with_chain([&](Chain& chain) { chain.restart(create); });
    return request.done();
}

void write_forked_network(api::JsonOut& out, const DevContext& context) {
    if (context.forking == nullptr || context.forking->store.remote() == nullptr) return;
    const ledger::ForkPoint& point = context.forking->store.remote()->point();
    out.key("forkedNetwork").object().key("chainId").number(point.chain_id);
    out.key("forkBlockNumber").number(point.header.number.value);
    out.key("forkBlockHash").data(point.hash).end_object();
}

// The URL without its secret part: clients need no more.
void write_fork_config(api::JsonOut& out, const DevContext& context) {
    out.key("forkConfig").object();
    if (context.forking == nullptr || context.forking->store.remote() == nullptr) {
        for (const auto* name : {"forkUrl", "forkBlockNumber", "forkRetryBackoff"})
            out.key(name).null();
    } else {
        const fork::RemoteState& remote = *context.forking->store.remote();
        out.key("forkUrl").text(remote.node_name());
        out.key("forkBlockNumber").number(remote.point().header.number.value);
        out.key("forkRetryBackoff")
            .number(static_cast<uint64_t>(context.forking->options.retry.backoff / 1ms));
    }
    out.end_object();
}

}  // namespace holdfast::dev
