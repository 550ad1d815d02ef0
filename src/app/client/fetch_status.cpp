// A blank status has no engine: see api/service/node_status.h.
#include "app/client/fetch_status.h"

#include "app/client/json_at.h"

namespace holdfast::app {

Result<boost::json::value> fetch_status(RpcClient& client) {
    auto status = TRY(client.call("holdfast_status"));
    const std::string problem = text_at(status, "/trouble");
    if (text_at(status, "/engine").empty() && !problem.empty())
        return fail(errc::rpc_refused, problem + "; try again, or ask another node");
    return status;
}

}  // namespace holdfast::app
