// A blank status has no engine: see node/shared/public_status.h.
#include "app/client/fetch_status.h"

namespace holdfast::app {
namespace {

/// Enough to know whether a status is whole. Callers that pass it on need no more of it.
struct StatusExtent {
    bool needs_pass = false;
    std::string engine, problem;
    void read(Fields& json) {
        json.if_present("passNeeded", needs_pass)
            .if_present("engine", engine)
            .if_present("trouble", problem);
    }
};

/// A client signs a pass when a call is refused, and holdfast_status never is.
RpcResponse status_with_pass(RpcClient& client) {
    auto guarded = client.call("holdfast_recoveries");
    if (!guarded) return guarded;
    return client.call("holdfast_status");
}

bool lacks_pass(const boost::json::value& status) {
    const auto extent = decode<StatusExtent>(status, "the status");
    return extent && extent->needs_pass;
}

}  // namespace

RpcResponse request_status(RpcClient& client) {
    auto status = client.call("holdfast_status");
    if (!status || !lacks_pass(*status)) return status;
    auto whole = status_with_pass(client);
    if (!whole && requires_pass(whole.error())) return status;
    return whole;
}

Result<boost::json::value> fetch_status(RpcClient& client) {
    auto status = TRY(client.call("holdfast_status"));
    if (lacks_pass(status)) status = TRY(status_with_pass(client));
    const auto extent = TRY(decode_response<StatusExtent>("holdfast_status", status));
    if (extent.engine.empty() && !extent.problem.empty())
        return fail(errc::rpc_refused, extent.problem + "; try again, or ask another node");
    return status;
}

Result<StatusResponse> fetch_whole_status(RpcClient& client) {
    const auto whole = TRY(fetch_status(client));
    auto status = TRY(decode_response<StatusResponse>("holdfast_status", whole));
    if (!status.facts || !status.details)
        return fail(errc::rpc_malformed, "the status lacks the facts about the node");
    return status;
}

}  // namespace holdfast::app
