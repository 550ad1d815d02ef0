// A folder that `holdfast init` made, with all its nodes on this machine.
#pragma once

#include <filesystem>
#include <vector>

#include "app/config/config.h"

namespace holdfast::app {

struct ClusterNode {
    uint64_t id = 0;
    std::filesystem::path folder, config_file;
    std::string api, peers;  ///< endpoints
};

/// Every folder inside with a readable configuration, by ascending id. The errors of other
/// configurations are added to `unread`, if that is given.
std::vector<ClusterNode> cluster_nodes(const std::filesystem::path& folder,
                                       std::vector<Error>* unread = nullptr);

}  // namespace holdfast::app
