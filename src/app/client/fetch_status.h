// A node's status, for commands that decide by it.
#pragma once

#include "app/client/rpc_client.h"

namespace holdfast::app {

/// The answer to holdfast_status. An overloaded node gives one without facts, which is refused.
/// Errors: those of RpcClient::call.
Result<boost::json::value> fetch_status(RpcClient& client);

}  // namespace holdfast::app
