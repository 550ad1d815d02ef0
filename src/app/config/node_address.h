// The addresses of nodes in the settings.
#pragma once

#include "rpc_client/node_address.h"

namespace holdfast::app {

struct Config;

using rpc_client::node_address;
using rpc_client::NodeAddress;
using rpc_client::without_password;

/// Applies `without_password` to each address in the settings.
Config without_passwords(Config config);
/// Where this machine reaches a listener of a node with these settings. `listens`: "host:port".
NodeAddress local_address(const Config& config, const std::string& listens);

}  // namespace holdfast::app
