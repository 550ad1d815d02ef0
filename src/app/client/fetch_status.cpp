// A blank status has no facts: see node/shared/public_status.h.
#include "app/client/fetch_status.h"

namespace holdfast::app {
namespace {

/// A client signs a pass when a call is refused, and holdfast_status never is.
CallResult<StatusResponse> status_with_pass(RpcClient& client) {
    TRY(client.call("holdfast_recoveries"));
    return client.fetch<StatusResponse>("holdfast_status");
}

}  // namespace

CallResult<StatusResponse> request_status(RpcClient& client) {
    auto status = client.fetch<StatusResponse>("holdfast_status");
    if (!status || !status->needs_pass) return status;
    auto whole = status_with_pass(client);
    if (!whole && requires_pass(whole.error())) return status;
    return whole;
}

Result<StatusResponse> fetch_whole_status(RpcClient& client) {
    auto status = TRY(client.fetch<StatusResponse>("holdfast_status"));
    if (status.needs_pass) status = TRY(status_with_pass(client));
    if (!status.facts && !status.problem.empty())
        return fail(errc::rpc_refused, status.problem + "; try again, or ask another node");
    if (!status.facts || !status.details)
        return fail(errc::rpc_malformed, "the status lacks the facts about the node");
    return status;
}

}  // namespace holdfast::app
