// Compares a node's listening address with the one that the other members connect to.
#pragma once

#include "app/config/config.h"

namespace holdfast::app {

/// `endpoint` is this node's address in the ledger.
inline bool listens_at(const Config& config, const std::string& endpoint) {
    const auto listens = parse_endpoint(config.listen.peers);
    const auto called = parse_endpoint(endpoint);
    if (!listens || !called || listens->port != called->port) return false;
    const bool is_everywhere = listens->host == "0.0.0.0" || listens->host == "::";
    return is_everywhere || listens->host == called->host;
}

}  // namespace holdfast::app
