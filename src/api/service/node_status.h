// How routes and methods get the node's status. An overloaded node may give a blank one, whose
// zeros must not reach a client as facts.
#pragma once

#include "api/service/service.h"
#include "api/wire/json.h"
#include "node/shared/public_status.h"

namespace holdfast::api {

/// For a request that needs more than a blank status.
Error no_status();

/// Calls `use` on the loop's thread, unless the service has ended. The status comes on the node's
/// own thread, which has more urgent work. It also has what peers have reported.
void with_status(Service& service, std::function<void(Service&, const node::NodeStatus&)> use);

/// As eth_syncing returns it. Many balancers ask only that, so an outdated node is never "false",
/// even if it fetches nothing.
std::string sync_progress(const node::PublicStatus::Facts& status, const Backend& backend);
/// What subscribers to `syncing` get. [geth eth/downloader/api.go]
std::string sync_notice(const node::NodeStatus& status, const Backend& backend);

}  // namespace holdfast::api
