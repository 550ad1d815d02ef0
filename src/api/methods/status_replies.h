// Replies that are written from the node's status.
#pragma once

#include "api/methods/rpc.h"
#include "api/service/node_status.h"

namespace holdfast::api {

/// Replies with the result of `write`, which runs on the node's own thread, or with `no_status`.
void reply_from_status(Service& service, const Call& call,
                       std::string (*write)(const node::NodeStatus& status));

/// For a client that may not read the ledger: errors keep their names, and lose their details,
/// which may name files and devices.
node::NodeStatus status_for(const Caller& caller, node::NodeStatus status);

}  // namespace holdfast::api
