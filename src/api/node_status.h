// How routes and methods get the node's status. An overloaded node may give a blank one, whose
// zeros must not reach a client as facts.
#pragma once

#include "api/rpc.h"

namespace holdfast::api {

/// Whether the node could not be asked. Then only `sheds`, `trouble`, `phase` and `is_ready` count.
[[nodiscard]] inline bool is_blank(const node::NodeStatus& status) {
    return status.engine.empty();
}
/// For a request that needs more than a blank status.
Error no_status();

/// Calls `use` on the loop's thread, unless the service has ended. The status comes on the node's
/// own thread, which has more urgent work.
void with_status(Service& service, std::function<void(Service&, const node::NodeStatus&)> use);
/// Replies with the result of `write`, which runs on the node's own thread, or with `no_status`.
void reply_from_status(Service& service, const Call& call,
                       std::string (*write)(const node::NodeStatus& status));

/// For a client that may not read the ledger: errors keep their names, and lose their details,
/// which may name files and devices.
node::NodeStatus status_for(const Caller& caller, node::NodeStatus status);

}  // namespace holdfast::api
