// Hands a node's folder, as `holdfast init` creates it, over to the service of this machine.
#pragma once

#include <filesystem>
#include <string>

#include "app/config/config.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc install_exists{"install.exists"};    ///< a node is there already
inline constexpr Errc install_no_user{"install.no_user"};  ///< the service's user is missing
}  // namespace errc

/// Where a service finds its node, and which user it has: the same as in
/// packaging/holdfast.service.in.
struct ServiceLayout {
    std::filesystem::path settings = "/etc/holdfast";
    std::filesystem::path data = "/var/lib/holdfast";
    std::string user = "holdfast";
};

struct Installed {
    std::filesystem::path config;
    uint64_t id = 0;
    bool has_data = false;     ///< else it has yet to be founded
    std::string backup_place;  ///< empty: it has no continuous backup
};

/// Copies settings, genesis and keys, and moves the data, because two nodes must never continue
/// from one journal. Keys and data then belong to the service's user. After an error, everything is
/// as it was. Errors: errc::install_*, config.*, genesis.*, storage.*.
Result<Installed> install_node(const std::filesystem::path& folder, const ServiceLayout& place);

/// Between two of its steps, a move to another disk leaves no folder `data`, but others next to it.
/// A node that was then founded again would forget its votes. Empty: there is none.
std::filesystem::path left_by_interrupted_move(const std::filesystem::path& data);

}  // namespace holdfast::app
