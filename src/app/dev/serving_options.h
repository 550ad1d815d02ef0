// The options of commands that serve the API on this machine: `dev` and `explore`.
#pragma once

#include <string>
#include <vector>

#include "api/service/server_config.h"

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace holdfast::app {

struct ServingOptions {
    std::string host = "127.0.0.1";
    uint16_t port = 8545;
    std::vector<std::string> hosts, origins;  ///< allowed in addition to this machine's

    [[nodiscard]] api::ServerConfig config() const;
};

void add_serving_options(CLI::App& command, ServingOptions& options);

}  // namespace holdfast::app
