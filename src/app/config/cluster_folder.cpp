// Finding the nodes of a cluster's folder.
#include "app/config/cluster_folder.h"

#include <algorithm>

#include "app/config/node_address.h"

namespace holdfast::app {

std::vector<ClusterNode> cluster_nodes(const std::filesystem::path& folder,
                                       std::vector<Error>* unread) {
    std::vector<ClusterNode> nodes;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
        const auto file = entry.path() / "config.toml";
        if (!std::filesystem::exists(file, error) && error != std::errc::permission_denied)
            continue;
        if (entry.path().filename() == "lost+found") continue;
        const auto config = read_config(file);
        if (!config && unread != nullptr) unread->push_back(config.error());
        if (!config) continue;
        nodes.push_back({.id = config->id,
                         .folder = entry.path(),
                         .config_file = file,
                         .api = local_address(*config, config->listen.api).text(),
                         .peers = config->listen.peers});
    }
    std::ranges::sort(nodes, {}, &ClusterNode::id);
    return nodes;
}

}  // namespace holdfast::app
