// A call to a node, for code that does not care how the node is reached.
#pragma once

#include <functional>

#include "app/client/rpc_client.h"

namespace holdfast::app {

/// Errors: rpc.*.
using CallNode = std::function<RpcResponse(std::string_view method, boost::json::array params)>;

/// `client` has `call`, like RpcClient, and must outlive the result.
template <class Client>
CallNode calls_of(Client& client) {
    return [&client](std::string_view method, boost::json::array&& params) {
        return client.call(method, std::move(params));
    };
}

}  // namespace holdfast::app
