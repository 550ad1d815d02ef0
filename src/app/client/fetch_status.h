// A node's status, for commands that show it or decide by it.
#pragma once

#include "app/client/rpc_client.h"
#include "app/client/status_response.h"

namespace holdfast::app {

/// As much of holdfast_status as this client can get: it signs a pass if it needs one, and can.
CallResult<StatusResponse> request_status(RpcClient& client);

/// A status with `facts` and `details`. One without them, as from an overloaded node, is refused.
/// Errors: those of RpcClient::call.
Result<StatusResponse> fetch_whole_status(RpcClient& client);

}  // namespace holdfast::app
